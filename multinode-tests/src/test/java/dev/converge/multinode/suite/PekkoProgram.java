package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.NodeContext;
import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.GCounter;
import dev.converge.node.ddata.GCounterKey;
import dev.converge.node.ddata.GSet;
import dev.converge.node.ddata.GSetKey;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.LWWRegister;
import dev.converge.node.ddata.LWWRegisterKey;
import dev.converge.node.ddata.ORSet;
import dev.converge.node.ddata.ORSetKey;
import dev.converge.node.ddata.PNCounter;
import dev.converge.node.ddata.PNCounterKey;
import dev.converge.node.ddata.ReplicatedData;
import dev.converge.node.ddata.Replicator;
import dev.converge.node.ddata.SelfUniqueAddress;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** A spawned actor and five keys of Distributed Data, inside a node's JVM. */
final class PekkoProgram {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Key<GCounter> WRITES = GCounterKey.create("program-writes");
  private static final Key<PNCounter> BALANCE = PNCounterKey.create("program-balance");
  private static final Key<GSet<String>> ALL = GSetKey.create("program-all");
  private static final Key<ORSet<String>> UNSEEN = ORSetKey.create("program-unseen");
  private static final Key<LWWRegister<String>> LAST = LWWRegisterKey.create("program-last");

  private static final Map<ActorSystem<?>, ActorRef<ActorLoad.Command>> ACTORS =
      new ConcurrentHashMap<>();

  private final ActorSystem<?> system;
  private final DistributedData data;
  private final ActorRef<ActorLoad.Command> notes;

  PekkoProgram(NodeContext node) {
    system = node.node(ConvergeTestNode.class).running().system();
    data = DistributedData.get(system);
    notes =
        ACTORS.computeIfAbsent(
            system,
            it ->
                it.systemActorOf(
                    ReplicatedEventSourcing.behavior(ActorLoad.ACTOR_NOTES, "n"),
                    "notes",
                    Props.empty()));
  }

  /** Writes a word to all six. In the observed-remove set, it replaces what this node has seen. */
  void write(String word) {
    SelfUniqueAddress self = data.selfUniqueAddress();
    List<String> all = ask(notes, replyTo -> new ActorLoad.Append(word, replyTo));
    assertThat(all).endsWith(word);
    update(WRITES, GCounter.create(), it -> it.increment(self, 1));
    update(BALANCE, PNCounter.create(), it -> it.increment(self, 1).decrement(self, 3));
    update(ALL, GSet.create(), it -> it.add(word));
    update(UNSEEN, ORSet.create(), it -> it.clear(self).add(self, word));
    update(LAST, LWWRegister.create(self, word), it -> it.withValue(self, word));
  }

  String read() {
    return List.of(
            this.<ActorLoad.Command, List<String>>ask(notes, ActorLoad.Read::new),
            get(WRITES, GCounter::getValue),
            get(BALANCE, PNCounter::getValue),
            get(ALL, it -> new TreeSet<>(it.getElements())),
            get(UNSEEN, it -> new TreeSet<>(it.getElements())),
            get(LAST, LWWRegister::getValue))
        .toString();
  }

  private <A extends ReplicatedData> void update(Key<A> key, A initial, Function<A, A> change) {
    Replicator.UpdateResponse<A> response =
        ask(
            data.replicator(),
            replyTo ->
                new Replicator.Update<A>(key, initial, Replicator.writeLocal(), replyTo, change));
    assertThat(response).isInstanceOf(Replicator.UpdateSuccess.class);
  }

  private <A extends ReplicatedData> Object get(Key<A> key, Function<A, Object> value) {
    Replicator.GetResponse<A> response =
        ask(
            data.replicator(),
            replyTo -> new Replicator.Get<A>(key, Replicator.readLocal(), replyTo));
    return response instanceof Replicator.GetSuccess<A> found
        ? value.apply(found.get(key))
        : response;
  }

  private <C, R> R ask(ActorRef<C> actor, Function<ActorRef<R>, C> message) {
    return AskPattern.<C, R>ask(actor, message::apply, LIMIT, system.scheduler())
        .toCompletableFuture()
        .join();
  }
}
