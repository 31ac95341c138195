package dev.converge.examples.ported;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.GCounter;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ORMap;
import org.apache.pekko.cluster.ddata.ORMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** Counts of requests by host, from which one update removes all hosts that have left. */
public final class HostMetrics implements DataProgram {
  private static final Key<ORMap<String, GCounter>> KEY = ORMapKey.create("requests");

  sealed interface Command {}

  record Count(String host, long requests) implements Command {}

  record Retain(Set<String> hosts) implements Command {}

  record Report() implements Command {}

  private record Reply(String text) implements Command {}

  static Behavior<Command> create(ActorRef<String> client) {
    return Behaviors.setup(context ->
        DistributedData.<Command, ORMap<String, GCounter>>withReplicatorMessageAdapter(
            adapter -> running(context, adapter, client)));
  }

  private static Behavior<Command> running(
      ActorContext<Command> context,
      ReplicatorMessageAdapter<Command, ORMap<String, GCounter>> adapter,
      ActorRef<String> client) {
    SelfUniqueAddress node = DistributedData.get(context.getSystem()).selfUniqueAddress();

    return Behaviors.receive(Command.class)
        .onMessage(
            Count.class,
            count -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          ORMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map ->
                              map.update(
                                  node,
                                  count.host(),
                                  GCounter.create(),
                                  it -> it.increment(node, count.requests()))),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Retain.class,
            retain -> {
              adapter.askUpdate(
                  replyTo ->
                      new Update<>(
                          KEY,
                          ORMap.create(),
                          Replicator.writeLocal(),
                          replyTo,
                          map -> only(retain.hosts(), map, node)),
                  response -> new Reply(response.getClass().getSimpleName()));
              return Behaviors.same();
            })
        .onMessage(
            Report.class,
            report -> {
              adapter.askGet(
                  replyTo -> new Get<>(KEY, Replicator.readLocal(), replyTo),
                  response ->
                      new Reply(
                          response instanceof GetSuccess<ORMap<String, GCounter>> found
                              ? describe(found.dataValue())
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

  private static ORMap<String, GCounter> only(
      Set<String> hosts, ORMap<String, GCounter> map, SelfUniqueAddress node) {
    ORMap<String, GCounter> rest = map;
    for (String host : map.getEntries().keySet()) {
      rest = hosts.contains(host) ? rest : rest.remove(node, host);
    }
    return rest;
  }

  private static String describe(ORMap<String, GCounter> map) {
    Map<String, BigInteger> counts = new TreeMap<>();
    map.getEntries().forEach((host, counter) -> counts.put(host, counter.getValue()));
    return counts.toString();
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    var dialog = new Dialog<>(kit.spawn(create(replies.ref())), replies);
    dialog.ask(new Count("a", 4));
    dialog.ask(new Count("b", 0));
    dialog.ask(new Count("c", 2));
    dialog.ask(new Count("a", 1));
    dialog.ask(new Count("a", -1));
    dialog.ask(new Report());
    dialog.ask(new Retain(Set.of("c")));
    dialog.ask(new Count("a", 1));
    dialog.ask(new Report());
    return dialog.replies();
  }
}
