package dev.converge.examples.ported;

import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** A set that starts with elements, and must not get them back once it is empty. */
public final class FreeSeats implements DataProgram {
  private static final Key<ORSet<Seat>> KEY = ORSetKey.create("seats");

  public record Seat(int number) implements Stored {}

  sealed interface Command {}

  record Take(Seat seat) implements Command {}

  record Reset(Seat seat) implements Command {}

  record Show() implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, ORSet<Seat>>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, ORSet<Seat>> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();
    ORSet<Seat> all = ORSet.<Seat>create().add(node, new Seat(1)).add(node, new Seat(2));
    return Behaviors.receive(Command.class)
        .onMessage(
            Take.class,
            take -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          all,
                          Replicator.writeLocal(),
                          replyTo,
                          seats -> seats.remove(node, take.seat())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Reset.class,
            reset -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          all,
                          Replicator.writeLocal(),
                          replyTo,
                          seats ->
                              seats.add(node, new Seat(9)).clear(node).add(node, reset.seat())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Show.class,
            show -> {
              adapter.askGet(
                  replyTo -> new Get<>(KEY, Replicator.readLocal(), replyTo),
                  response ->
                      new Reply(
                          response instanceof GetSuccess<ORSet<Seat>> found
                              ? found.dataValue().getElements()
                                  + " "
                                  + found.dataValue().contains(new Seat(2))
                              : response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Reply.class,
            reply -> {
              client.tell(reply.text());
              return Behaviors.same();
            })
        .build();
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    var dialog = new Dialog<>(kit.spawn(create(replies.ref())), replies);
    dialog.ask(new Take(new Seat(1)));
    dialog.ask(new Show());
    dialog.ask(new Take(new Seat(2)));
    dialog.ask(new Take(new Seat(1)));
    dialog.ask(new Show());
    dialog.ask(new Reset(new Seat(3)));
    dialog.ask(new Show());
    return dialog.replies();
  }
}
