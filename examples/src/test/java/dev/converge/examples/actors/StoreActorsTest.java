package dev.converge.examples.actors;

import static dev.converge.examples.actors.TwoNodes.LIMIT;
import static dev.converge.examples.actors.TwoNodes.eventually;
import static dev.converge.examples.actors.TwoNodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.ConvergeNode;
import dev.converge.node.replicator.Keys;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.replicator.Replicator.Changed;
import dev.converge.node.replicator.Replicator.Delete;
import dev.converge.node.replicator.Replicator.DeleteFailure;
import dev.converge.node.replicator.Replicator.DeleteSuccess;
import dev.converge.node.replicator.Replicator.Get;
import dev.converge.node.replicator.Replicator.GetFailure;
import dev.converge.node.replicator.Replicator.GetSuccess;
import dev.converge.node.replicator.Replicator.ModifyFailure;
import dev.converge.node.replicator.Replicator.NotFound;
import dev.converge.node.replicator.Replicator.ReadAll;
import dev.converge.node.replicator.Replicator.ReadConsistency;
import dev.converge.node.replicator.Replicator.ReadMajority;
import dev.converge.node.replicator.Replicator.StoreFailure;
import dev.converge.node.replicator.Replicator.Subscribe;
import dev.converge.node.replicator.Replicator.SubscribeResponse;
import dev.converge.node.replicator.Replicator.Unsubscribe;
import dev.converge.node.replicator.Replicator.Update;
import dev.converge.node.replicator.Replicator.UpdateResponse;
import dev.converge.node.replicator.Replicator.UpdateSuccess;
import dev.converge.node.replicator.Replicator.UpdateTimeout;
import dev.converge.node.replicator.Replicator.WriteAll;
import dev.converge.node.replicator.Replicator.WriteConsistency;
import dev.converge.node.replicator.Replicator.WriteMajority;
import dev.converge.node.replicator.ReplicatorMessageAdapter;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreType;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store's actor protocol. */
@Tag("integration")
class StoreActorsTest {
  private static final Mutation<CausalPNCounter> ADD_ONE =
      (counter, writer) -> counter.increment(writer.replica(), 1);

  private static TwoNodes cluster;

  private final TestProbe<Object> probe = cluster.kit.createTestProbe();

  @BeforeAll
  static void start() throws Exception {
    cluster = new TwoNodes();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void heal() {
    cluster.partition(false);
  }

  private <R> ActorRef<R> replyTo() {
    return probe.ref().narrow();
  }

  private Object ask(int node, Replicator.Command command) {
    cluster.node(node).replicator().tell(command);
    return probe.receiveMessage();
  }

  private Object increment(int node, Key<CausalPNCounter> key, WriteConsistency level) {
    return ask(node, new Update<>(key, level, replyTo(), ADD_ONE));
  }

  private int count(int node, Key<CausalPNCounter> key, ReadConsistency level) {
    return ((GetSuccess<?>) ask(node, new Get<>(key, level, replyTo())))
        .get(key)
        .value()
        .intValue();
  }

  @Test
  void chainedMutatorsAndInOrderMakeAllChanges() {
    Key<CausalPNCounter> key = Keys.pnCounter("chained");
    increment(0, key, Replicator.writeLocal());
    Mutation<CausalPNCounter> chained =
        (counter, writer) -> counter.increment(writer.replica(), 5).decrement(writer.replica(), 5);
    assertThat(ask(0, new Update<>(key, Replicator.writeLocal(), replyTo(), chained)))
        .isInstanceOf(Replicator.UpdateSuccess.class);
    assertThat(
            ask(
                0,
                new Update<>(key, Replicator.writeLocal(), replyTo(), (counter, writer) -> null)))
        .isInstanceOf(ModifyFailure.class);
    assertThat(count(0, key, Replicator.readLocal())).isEqualTo(1);

    Mutation<CausalPNCounter> three =
        Replicator.inOrder(ADD_ONE, Replicator.inOrder(ADD_ONE, ADD_ONE));
    assertThat(ask(0, new Update<>(key, new WriteMajority(LIMIT), replyTo(), three)))
        .isEqualTo(new UpdateSuccess<>(key));
    assertThat(count(1, key, Replicator.readLocal())).isEqualTo(4);
  }

  private <V extends CausalCrdt<V>> Object update(Key<V> key, Mutation<V> modify) {
    return ask(0, new Update<>(key, new WriteAll(LIMIT), replyTo(), modify));
  }

  @Test
  void aChainOfOperationsReachesAllNodesAndAWriteToAnotherValueFails() {
    Key<ORSet<Element>> key = Keys.orSet("swapped");
    update(key, (set, writer) -> set.with(writer.replica(), Element.of("milk")));
    Mutation<ORSet<Element>> swap =
        (set, writer) -> set.without(Element.of("milk")).with(writer.replica(), Element.of("tea"));

    assertThat(update(key, swap)).isEqualTo(new UpdateSuccess<>(key));
    assertThat(update(key, (set, w) -> ORSet.<Element>empty().add(w.replica(), Element.of("c"))))
        .isInstanceOf(ModifyFailure.class);
    GetSuccess<?> read = (GetSuccess<?>) ask(1, new Get<>(key, Replicator.readLocal(), replyTo()));
    assertThat(read.get(key)).containsExactly(Element.of("tea"));
  }

  @Test
  void repeatingAnElementOfAGrowOnlySetOrTheStateOfAFlagIsNoChange() {
    Mutation<CausalGSet<Element>> addA = (set, w) -> set.add(w.replica(), Element.of("a"));
    notifiesOnlyOfChanges(StoreType.GSET, addA, (set, w) -> set.add(w.replica(), Element.of("b")));
    notifiesOnlyOfChanges(
        StoreType.GSET, addA, (set, w) -> set.clear().merge(set.add(w.replica(), Element.of("b"))));
    notifiesOnlyOfChanges(StoreType.EWFLAG, (f, w) -> f.enable(w.replica()), (f, w) -> f.disable());
    notifiesOnlyOfChanges(
        StoreType.DWFLAG, (f, w) -> f.enable(w.replica()), (f, w) -> f.disable(w.replica()));
  }

  private <V extends CausalCrdt<V>> void notifiesOnlyOfChanges(
      StoreType<V> type, Mutation<V> repeated, Mutation<V> change) {
    Key<V> key = Key.of("repeated", type);
    TestProbe<SubscribeResponse<V>> subscriber = cluster.kit.createTestProbe();
    cluster.node(0).replicator().tell(new Subscribe<>(key, subscriber.ref()));
    update(key, repeated);
    V first = ((Changed<?>) subscriber.receiveMessage()).get(key);

    update(key, repeated);
    update(key, change);

    V second = ((Changed<?>) subscriber.receiveMessage()).get(key);
    assertThat(type.json(second)).isNotEqualTo(type.json(first));
    ask(0, new Delete<>(key, new WriteAll(LIMIT), replyTo()));
  }

  @Test
  void aKeyIsUpdatedReadDeletedAndUsedAgain() {
    ConvergeNode node = cluster.node(0);
    ActorRef<UpdateResponse<CausalPNCounter>> replyTo = replyTo();
    Key<CausalPNCounter> hits = Keys.pnCounter("hits");
    node.replicator()
        .tell(
            new Update<>(
                hits,
                Replicator.writeLocal(),
                replyTo,
                (counter, writer) -> counter.withIncrement(writer.replica(), 1)));
    node.replicator().tell(new Get<>(hits, Replicator.readLocal(), replyTo()));

    probe.expectMessage(new UpdateSuccess<>(hits));
    GetSuccess<?> read = probe.expectMessageClass(GetSuccess.class);
    assertThat(read.get(hits).value()).isEqualTo(1);
    assertThatThrownBy(() -> read.get(Keys.gCounter("hits")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(count(1, hits, new ReadMajority(LIMIT))).isEqualTo(1);
    assertThat(ask(1, new Delete<>(hits, new WriteAll(LIMIT), replyTo())))
        .isEqualTo(new DeleteSuccess<>(hits));
    assertThat(ask(0, new Get<>(hits, new ReadAll(LIMIT), replyTo())))
        .isEqualTo(new NotFound<>(hits));
    assertThat(increment(0, hits, new WriteMajority(LIMIT))).isEqualTo(new UpdateSuccess<>(hits));
    assertThat(count(1, hits, Replicator.readLocal())).isEqualTo(1);
  }

  @Test
  void aMissedConsistencyLevelIsAFailureAndTheWriteIsStillReplicated() throws Exception {
    Key<CausalPNCounter> key = Keys.pnCounter("late");
    Key<CausalPNCounter> gone = Keys.pnCounter("gone");
    Duration brief = Duration.ofMillis(100);
    increment(1, key, new WriteAll(LIMIT));
    increment(0, gone, Replicator.writeLocal());
    cluster.partition(true);

    assertThat(increment(0, key, new WriteMajority(brief))).isEqualTo(new UpdateTimeout<>(key));
    assertThat(ask(0, new Get<>(key, new ReadAll(brief), replyTo())))
        .isInstanceOf(GetFailure.class);
    assertThat(ask(0, new Delete<>(gone, new WriteAll(brief), replyTo())))
        .isEqualTo(new DeleteFailure<>(gone));
    cluster.partition(false);
    eventually(() -> count(1, key, Replicator.readLocal()), 2);
  }

  @Test
  void anUpdateThatChangesNothingIsAModifyFailure() {
    Key<CausalPNCounter> key = Keys.pnCounter("typed");
    increment(0, key, Replicator.writeLocal());
    RuntimeException thrown = new IllegalStateException("on purpose");

    assertThat(
            ask(
                0,
                new Update<>(
                    key,
                    Replicator.writeLocal(),
                    replyTo(),
                    (counter, writer) -> {
                      throw thrown;
                    })))
        .isEqualTo(new ModifyFailure<>(key, thrown.toString(), thrown));
    assertThat(
            ask(
                0,
                new Update<>(
                    Keys.ewFlag("typed"),
                    Replicator.writeLocal(),
                    replyTo(),
                    (flag, writer) -> flag.enable(writer.replica()))))
        .isInstanceOfSatisfying(
            ModifyFailure.class,
            it -> assertThat(it.cause()).isInstanceOf(KeyTypeMismatchException.class));
    assertThat(count(0, key, Replicator.readLocal())).isEqualTo(1);
  }

  @Test
  void aSubscriberGetsChangesAndTheDeletionOfOtherNodes() {
    Key<CausalPNCounter> key = Keys.pnCounter("watched");
    TestProbe<SubscribeResponse<CausalPNCounter>> subscriber = cluster.kit.createTestProbe();
    cluster.node(1).replicator().tell(new Subscribe<>(key, subscriber.ref()));

    increment(0, key, Replicator.writeLocal());
    Changed<?> changed = (Changed<?>) subscriber.receiveMessage();
    assertThat(changed.get(key).value()).isEqualTo(1);
    ask(0, new Delete<>(key, Replicator.writeLocal(), replyTo()));
    while (subscriber.receiveMessage() instanceof Changed<?> again) {
      assertThat(again).isEqualTo(changed);
    }
  }

  @Test
  void anActorWithTwoAdaptersGetsEachKeysChangesThroughItsOwnFunction() {
    TestProbe<String> seen = cluster.kit.createTestProbe();
    ActorRef<Replicator.Command> replicator = cluster.node(0).replicator();
    Key<CausalPNCounter> counter = Keys.pnCounter("adapted");
    Key<ORSet<Element>> set = Keys.orSet("adapted-set");
    cluster.kit.spawn(
        Behaviors.<String>setup(context -> {
          var counters =
              new ReplicatorMessageAdapter<String, CausalPNCounter>(context, replicator, LIMIT);
          var sets =
              new ReplicatorMessageAdapter<String, ORSet<Element>>(context, replicator, LIMIT);
          counters.subscribe(counter, change -> "counter " + change.key().name());
          sets.subscribe(set, change -> "set " + change.key().name());
          counters.askUpdate(
              to -> new Update<>(counter, Replicator.writeLocal(), to, ADD_ONE),
              response -> "updated");
          sets.askUpdate(
              to ->
                  new Update<>(
                      set,
                      Replicator.writeLocal(),
                      to,
                      (value, writer) -> value.add(writer.replica(), Element.of(1))),
              response -> "added");
          return Behaviors.receiveMessage(message -> {
            seen.ref().tell(message);
            return Behaviors.same();
          });
        }));

    Set<String> messages = new HashSet<>();
    while (messages.size() < 4) {
      messages.add(seen.receiveMessage());
    }
    assertThat(messages)
        .containsExactlyInAnyOrder("counter adapted", "set adapted-set", "updated", "added");
  }

  /** Returns a replicator whose store responds to every call with the result of {@code respond}. */
  private static ActorRef<Replicator.Command> replicatorOf(Supplier<Object> respond) {
    Object store =
        Proxy.newProxyInstance(
            DistributedData.class.getClassLoader(),
            new Class<?>[] {DistributedData.class},
            (proxy, method, arguments) -> respond.get());
    return cluster.kit.spawn(Replicator.behavior((DistributedData) store));
  }

  @Test
  void overloadIsReported() {
    ActorRef<Replicator.Command> stalled = replicatorOf(CompletableFuture::new);
    for (int i = 0; i <= 10_000; i++) {
      stalled.tell(
          new Update<>(Keys.pnCounter("key-" + i), Replicator.writeLocal(), replyTo(), ADD_ONE));
    }

    StoreFailure<?> failure = probe.expectMessageClass(StoreFailure.class);
    assertThat(failure.key().name()).isEqualTo("key-10000");
    assertThat(failure.cause()).isInstanceOf(RejectedExecutionException.class);
  }

  private static final class Watch implements DistributedData.Subscription {
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    @Override
    public void close() {
      ended.complete(null);
    }

    @Override
    public CompletionStage<Void> ended() {
      return ended;
    }
  }

  @Test
  void aSubscriptionIsRenewedAfterAnOutageAndEndsWithItsSubscriberOrTheReplicator() {
    TestProbe<Watch> opened = cluster.kit.createTestProbe();
    ActorRef<Replicator.Command> replicator =
        replicatorOf(() -> {
          Watch watch = new Watch();
          opened.ref().tell(watch);
          return watch;
        });
    Key<CausalPNCounter> key = Keys.pnCounter("any");
    TestProbe<SubscribeResponse<CausalPNCounter>> subscriber = cluster.kit.createTestProbe();

    replicator.tell(new Subscribe<>(key, subscriber.ref()));
    opened.receiveMessage().close();
    Watch renewed = opened.receiveMessage();
    subscriber.stop();
    join(renewed.ended);

    replicator.tell(new Subscribe<>(key, replyTo()));
    replicator.tell(new Unsubscribe<>(key, replyTo()));
    join(opened.receiveMessage().ended);

    replicator.tell(new Subscribe<>(key, replyTo()));
    Watch last = opened.receiveMessage();
    assertThat(last.ended).isNotDone();
    cluster.kit.stop(replicator, LIMIT);
    join(last.ended);
  }

  @Test
  void everyTypeOfTheStoreHasATypedKey() throws Exception {
    Set<String> types = new HashSet<>();
    for (var factory : Keys.class.getMethods()) {
      if (factory.getReturnType() == Key.class) {
        types.add(((Key<?>) factory.invoke(null, "key")).type().name());
      }
    }
    assertThat(types).isEqualTo(StoreType.names());
  }
}
