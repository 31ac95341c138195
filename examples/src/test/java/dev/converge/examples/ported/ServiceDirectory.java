package dev.converge.examples.ported;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ORMultiMap;
import org.apache.pekko.cluster.ddata.ORMultiMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** A registry of actors by the service that they offer. */
public final class ServiceDirectory implements DataProgram {
  private static final Key<ORMultiMap<String, ActorRef<String>>> KEY =
      ORMultiMapKey.create("services");

  sealed interface Command {}

  record Offer(String service, ActorRef<String> actor) implements Command {}

  record Replace(String service, ActorRef<String> old, ActorRef<String> actor) implements Command {}

  record Withdraw(String service, ActorRef<String> actor) implements Command {}

  record Check(Map<String, Set<ActorRef<String>>> expected) implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, ORMultiMap<String, ActorRef<String>>>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, ORMultiMap<String, ActorRef<String>>> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();

    return Behaviors.receive(Command.class)
        .onMessage(
            Offer.class,
            offer -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          ORMultiMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map -> map.addBinding(node, offer.service(), offer.actor())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Replace.class,
            replace -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          ORMultiMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map ->
                              map.replaceBinding(
                                  node, replace.service(), replace.old(), replace.actor())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Withdraw.class,
            withdraw -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          ORMultiMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map -> map.removeBinding(node, withdraw.service(), withdraw.actor())),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Check.class,
            check -> {
              adapter.askGet(
                  replyTo -> new Get<>(KEY, Replicator.readLocal(), replyTo),
                  response ->
                      new Reply(
                          response instanceof GetSuccess<ORMultiMap<String, ActorRef<String>>> found
                              ? found.dataValue().size()
                                  + " "
                                  + found.dataValue().getEntries().equals(check.expected())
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
    ActorRef<String> one = kit.spawn(Behaviors.ignore());
    ActorRef<String> two = kit.spawn(Behaviors.ignore());
    var dialog = new Dialog<>(kit.spawn(create(replies.ref())), replies);
    dialog.ask(new Offer("mail", one));
    dialog.ask(new Offer("mail", two));
    dialog.ask(new Offer("print", one));
    dialog.ask(new Replace("print", one, two));
    dialog.ask(new Check(Map.of("mail", Set.of(one, two), "print", Set.of(two))));
    dialog.ask(new Withdraw("print", two));
    dialog.ask(new Withdraw("mail", one));
    dialog.ask(new Check(Map.of("mail", Set.of(two))));
    return dialog.replies();
  }
}
