package dev.converge.examples.ported;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.PNCounterKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Changed;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Delete;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetReplicaCount;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** A counter with an initial value, whose actor subscribes to it. */
public final class Turnstile implements DataProgram {
  private static final Key<PNCounter> KEY = PNCounterKey.create("inside");

  sealed interface Command {}

  record Pass(long entered, long left) implements Command {}

  record Close() implements Command {}

  record Replicas() implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, PNCounter>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, PNCounter> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();
    adapter.subscribe(
        KEY,
        change ->
            new Reply(
                change instanceof Changed<PNCounter> changed
                    ? "now " + changed.get(KEY).getValue()
                    : "closed"));
    return Behaviors.receive(Command.class)
        .onMessage(
            Pass.class,
            pass -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          PNCounter.create().increment(node, 10),
                          Replicator.writeLocal(),
                          replyTo,
                          count ->
                              count.increment(node, pass.entered()).decrement(node, pass.left())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Close.class,
            close -> {
              adapter.askDelete(
                  replyTo -> new Delete<>(KEY, Replicator.writeLocal(), replyTo),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Replicas.class,
            replicas -> {
              adapter.askReplicaCount(
                  GetReplicaCount::new, count -> new Reply(count.n() + " replica"));
              return Behaviors.same();
            })
        .onMessage(
            Reply.class,
            reply -> {
              client.tell(reply.text());
              if (reply.text().endsWith("Success")) {
                DistributedData.get(context.getSystem())
                    .replicator()
                    .tell(Replicator.flushChanges());
              }
              return Behaviors.same();
            })
        .build();
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    ActorRef<Command> actor = kit.spawn(create(replies.ref()));
    List<String> all = new ArrayList<>();
    for (Command command : List.of(new Pass(3, 1), new Pass(-1, 20), new Close())) {
      actor.tell(command);
      all.addAll(replies.receiveSeveralMessages(2));
    }
    actor.tell(new Replicas());
    all.add(replies.receiveMessage());
    return all;
  }
}
