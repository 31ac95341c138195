package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.actors.StockReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcing;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/** Two replicas for an event-sourced program, and the record of its replies. */
public final class Stage {
  private final List<ActorTestKit> replicas;
  private final Consumer<Boolean> network;
  private final TestProbe<Object> probe;
  final List<String> replies = new ArrayList<>();

  /** Pekko's factory for one replica. A ported program calls Converge's instead. */
  public record Site(int index) {
    public <C, E, S> Behavior<C> replicated(
        String type,
        String id,
        Function<ReplicationContext, EventSourcedBehavior<C, E, S>> factory) {
      return ReplicatedEventSourcing.commonJournalConfig(
          new ReplicationId(type, id, StockReplicas.IDS.get(index)),
          Set.copyOf(StockReplicas.IDS),
          "read-journal",
          factory);
    }
  }

  Stage(List<ActorTestKit> replicas, Consumer<Boolean> network) {
    this.replicas = replicas;
    this.network = network;
    this.probe = replicas.get(0).createTestProbe();
  }

  public <C> ActorRef<C> spawn(int replica, Function<Site, Behavior<C>> behavior) {
    return replicas.get(replica).spawn(behavior.apply(new Site(replica)));
  }

  /** Returns the reference whose messages {@link #receive} records. */
  public <R> ActorRef<R> out() {
    return probe.ref().narrow();
  }

  public void receive(int count) {
    probe.receiveSeveralMessages(count).forEach(reply -> replies.add(reply.toString()));
  }

  public <C> void ask(ActorRef<C> actor, C command) {
    actor.tell(command);
    receive(1);
  }

  /** Repeats a query until replication has led to a reply, and records that one. */
  public <C> void awaitReply(ActorRef<C> actor, C query, String expected) {
    probe.awaitAssert(() -> {
      actor.tell(query);
      return assertThat(probe.receiveMessage()).hasToString(expected);
    });
    replies.add(expected);
  }

  public void awaitStop(ActorRef<?> actor) {
    probe.expectTerminated(actor);
  }

  /** Runs steps while the replicas cannot reach each other. */
  public void partitioned(Runnable steps) {
    network.accept(true);
    try {
      steps.run();
    } finally {
      network.accept(false);
    }
  }
}
