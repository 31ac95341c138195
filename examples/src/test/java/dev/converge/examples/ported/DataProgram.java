package dev.converge.examples.ported;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** A program on Pekko's Distributed Data, with the messages that a test sends to it. */
public interface DataProgram {
  /** Marks the classes that Pekko's Jackson serializer writes. */
  interface Stored {}

  /** Sends one message at a time, because Pekko's Java DSL can reorder concurrent responses. */
  record Dialog<C>(ActorRef<C> actor, TestProbe<String> probe, List<String> replies) {
    public Dialog(ActorRef<C> actor, TestProbe<String> probe) {
      this(actor, probe, new ArrayList<>());
    }

    public void ask(C message) {
      actor.tell(message);
      replies.add(probe.receiveMessage());
    }
  }

  /** Runs the program, and returns the replies in the order of their arrival. */
  List<String> run(ActorTestKit kit, TestProbe<String> replies);
}
