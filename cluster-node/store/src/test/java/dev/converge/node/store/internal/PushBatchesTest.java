package dev.converge.node.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.node.store.internal.sync.PushPause;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreMessage;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.node.store.internal.sync.StoreMessage.Push;
import dev.converge.node.store.internal.sync.StoreSerializer;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** How writes are grouped into pushes, and which differences anti-entropy leaves to them. */
class PushBatchesTest {
  private static final Writer A = new Writer(ReplicaId.of("a"), new NodeClock(() -> 0));
  private static final Writer B = new Writer(ReplicaId.of("b"), new NodeClock(() -> 0));
  private static final ByteString DELTA = ByteString.fromArray(new byte[10]);
  private static final StoreSerializer SERIALIZER = new StoreSerializer();

  private final LocalStore here = store();
  private final LocalStore there = store();
  private final StoreGossip sync = new StoreGossip(here, A, 2);

  private static LocalStore store() {
    return new LocalStore(StoreLimits.DEFAULT, true, new Subscriptions(Runnable::run));
  }

  private static Part increment(LocalStore store, String key) {
    Key<CausalPNCounter> counter = Key.of(key, StoreType.PNCOUNTER);
    LocalBucket.Step step = store.update(counter, (c, w) -> c.increment(w.replica(), 1), B, false);
    save(store);
    return new Part(Buckets.of(key), step.base(), StoreLoop.encoded(step.delta()));
  }

  private static void save(LocalStore store) {
    store.takeChanged().forEach(taken -> store.bucket(taken.bucket()).saved(taken.unsaved()));
  }

  private void join(Part part) {
    here.join(part.bucket(), BucketCodec.decode(part.delta().toArray()));
    save(here);
  }

  private List<StoreGossip.Outgoing> receive(StoreMessage.Body body) {
    StoreMessage message = new StoreMessage(new StoreMessage.Sender("b", 0, 7), body);
    return sync.step(new StoreGossip.Received("b", message), 0);
  }

  private void meet() {
    sync.step(new StoreGossip.Up("b", 7), 0);
    receive(new StoreMessage.Equal(true));
  }

  private StoreMessage.Body digestsThere() {
    return new SyncResponder(there).respond(new StoreMessage.Compare(0, 0), BitSet::new);
  }

  private boolean pullsAfter(StoreMessage.Body digests) {
    return receive(digests).stream().anyMatch(it -> it.body() instanceof StoreMessage.PageRequest);
  }

  @Test
  void aPeerThatIsOnlyBehindIsNotPulledFrom() {
    meet();
    join(increment(there, "k"));
    StoreMessage.Body earlier = digestsThere();
    join(increment(there, "k"));

    for (int i = 0; i < 40; i++) {
      assertThat(pullsAfter(earlier)).isFalse();
    }
  }

  @Test
  void aPeerThatIsAheadIsPulledFromOnlyIfItsWritesStopArriving() {
    meet();
    join(increment(there, "k"));
    for (int i = 0; i < 40; i++) {
      Part inFlight = increment(there, "k");
      assertThat(pullsAfter(digestsThere())).isFalse();
      join(inFlight);
    }

    increment(there, "k");
    assertThat(pullsAfter(digestsThere())).isFalse();
    assertThat(pullsAfter(digestsThere())).isTrue();
  }

  @Test
  void onlyAPeerThatVersionsItsDigestsIsAskedForChangesAndAWrongResultIsDiscarded() {
    meet();
    List<Long> empty = Collections.nCopies(Buckets.COUNT, 0L);
    receive(new StoreMessage.Digests(empty, status(0)));
    assertThat(sinceOfComparisonAt(1_000)).as("without a version").isZero();
    receive(new StoreMessage.Digests(empty, status(5)));
    assertThat(sinceOfComparisonAt(2_000)).isEqualTo(5);

    assertThat(pullsAfter(new StoreMessage.ChangedDigests(Map.of(1, 7L), 0, status(6)))).isFalse();
    assertThat(sinceOfComparisonAt(3_000)).isZero();
  }

  @Test
  void aBucketThatOnePeerIsAlwaysPushingIsStillPulledFromAnother() {
    meet();
    sync.step(new StoreGossip.Up("c", 7), 0);
    increment(there, "k");
    int bucket = Buckets.of("k");
    BitSet pushing = new BitSet();
    pushing.set(bucket);
    List<StoreMessage.Body> ofBusyPeer =
        List.of(
            new Push(1, false, List.of(new Part(bucket, 0, StoreLoop.encoded(Buckets.EMPTY)))),
            new StoreMessage.Digests(
                Collections.nCopies(Buckets.COUNT, 0L),
                new StoreMessage.Status(new BitSet(), pushing, 1)));
    int comparisons = 0;
    do {
      for (StoreMessage.Body body : ofBusyPeer) {
        StoreMessage message = new StoreMessage(new StoreMessage.Sender("c", 0, 7), body);
        sync.step(new StoreGossip.Received("c", message), 0);
      }
    } while (!pullsAfter(digestsThere()) && ++comparisons < 100);
    assertThat(comparisons).isBetween(10, 40);
  }

  private StoreMessage.Compare comparisonAt(long millis) {
    return (StoreMessage.Compare) sync.step(StoreGossip.Tick.TICK, millis).get(0).body();
  }

  @Test
  void theFirstDigestsAreOnlyThoseOfBucketsWithData() {
    meet();
    increment(there, "k");
    SyncResponder responder = new SyncResponder(there);
    responder.respond(new StoreMessage.Compare(0, 0), BitSet::new); // to another peer

    StoreMessage.Body first = responder.respond(comparisonAt(1_000), BitSet::new);

    assertThat(first)
        .isInstanceOfSatisfying(
            StoreMessage.ChangedDigests.class,
            it -> assertThat(it.changed()).containsOnlyKeys(Buckets.of("k")));
    receive(first);
    assertThat(pullsAfter(responder.respond(comparisonAt(2_000), BitSet::new))).isTrue();
  }

  @Test
  void aFullStoreSendsAllDigestsBecauseTheyNeedNoNumbers() {
    meet();
    IntStream.range(0, 3 * Buckets.COUNT)
        .forEach(i ->
            there.update(
                Key.of("k" + i, StoreType.PNCOUNTER),
                (c, w) -> c.increment(w.replica(), 1),
                B,
                false));
    save(there);

    assertThat(new SyncResponder(there).respond(comparisonAt(1_000), BitSet::new))
        .isInstanceOf(StoreMessage.Digests.class);
  }

  @Test
  void aPeerWhoseFirstVersionHadDataIsAskedForAllDigests() {
    meet();
    increment(there, "k");

    // That is how 0.7.0 responds: nothing has changed since its first version.
    receive(new StoreMessage.ChangedDigests(Map.of(), new SyncResponder(there).root(), status(2)));

    assertThat(sinceOfComparisonAt(1_000)).isZero();
  }

  private static StoreMessage.Status status(long version) {
    return new StoreMessage.Status(new BitSet(), new BitSet(), version);
  }

  private long sinceOfComparisonAt(long millis) {
    return comparisonAt(millis).since();
  }

  @Test
  void aPushIsSavedOnlyOnceAllOfItIsJoined() {
    meet();
    List<Integer> keysAtWakeUp = new ArrayList<>();
    here.onChange(() -> keysAtWakeUp.add(here.size()));
    keysAtWakeUp.clear();

    receive(
        new Push(
            1, true, IntStream.range(0, 20).mapToObj(i -> increment(there, "k" + i)).toList()));

    assertThat(keysAtWakeUp).containsExactly(20);
  }

  @Test
  void thePauseGrowsWithTheLoadAndIsBounded() {
    assertThat(PushPause.afterSaved(1)).isZero();
    assertThat(PushPause.afterUnsaved(1, 1_000_000)).isZero();
    assertThat(PushPause.afterSaved(100)).isGreaterThan(PushPause.afterSaved(10));
    assertThat(PushPause.afterSaved(1_000_000)).isEqualTo(Duration.ofMillis(50));
    assertThat(PushPause.afterUnsaved(100, 200_000))
        .isGreaterThan(PushPause.afterUnsaved(100, 100_000));
    assertThat(PushPause.afterUnsaved(Buckets.COUNT, 60_000_000_000L))
        .isLessThan(Duration.ofMillis(500));
  }

  @Test
  void theWritesOfACommitSharePushesInOrderAndAnAwaitedOneEndsAPause() {
    try (ManualLoop manual = new ManualLoop()) {
      StoreLoop loop = manual.loop;
      loop.together(() -> {
        loop.await(new Quorum(1, 1, 0, DELTA, 2));
        manual.runTasks();
        loop.await(new Quorum(2, 2, 0, DELTA, 2));
        loop.push(parts(3, 4, 5, 6));
      });
      assertThat(manual.acknowledgedPush()).containsExactly(1, 2, 3, 4, 5, 6);

      loop.push(parts(7));
      manual.runTasks();
      assertThat(manual.pushes).isEmpty();
      loop.await(new Quorum(3, 8, 0, DELTA, 2));
      assertThat(manual.acknowledgedPush()).containsExactly(7, 8);
    }
  }

  @Test
  void writesDuringAPauseAreSentAtItsEnd() {
    try (ManualLoop manual = new ManualLoop()) {
      manual.loop.push(parts(1, 2, 3, 4));
      assertThat(manual.acknowledgedPush()).hasSize(4);
      manual.loop.push(parts(5));
      manual.loop.push(parts(6));

      manual.runTasks();
      assertThat(manual.pushes).isEmpty();

      manual.fireLastTimer();
      assertThat(manual.acknowledgedPush()).containsExactly(5, 6);
    }
  }

  private static List<Part> parts(int... buckets) {
    return IntStream.of(buckets).mapToObj(bucket -> new Part(bucket, 0, DELTA)).toList();
  }

  /** A loop with one peer, whose tasks run on the test's thread and whose timers are held. */
  private final class ManualLoop implements PeerTransport, StoreResources, AutoCloseable {
    final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    final List<Push> pushes = new ArrayList<>();
    final CompletableFuture<Void> timersMayRun = new CompletableFuture<>();
    final ThreadScheduler timer = new ThreadScheduler("timer", 1, new CompletableFuture<>());
    final StoreLoop loop = new StoreLoop(here, A, 0, 2, this, new CompletableFuture<>());
    private Consumer<byte[]> receiver = frame -> {};

    ManualLoop() {
      timer.execute(timersMayRun::join);
      loop.connect(this);
      runTasks();
    }

    void runTasks() {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
    }

    void fireLastTimer() {
      Collections.max(timer.getQueue(), (a, b) -> ((Delayed) a).compareTo((Delayed) b)).run();
    }

    List<Integer> acknowledgedPush() {
      runTasks();
      assertThat(pushes).hasSize(1);
      Push push = pushes.remove(0);
      StoreMessage.Sender peer = new StoreMessage.Sender("b", 0, 0);
      receiver.accept(
          SERIALIZER.toBinary(new StoreMessage(peer, new StoreMessage.PushAck(push.batch()))));
      runTasks();
      return push.parts().stream().map(Part::bucket).toList();
    }

    @Override
    public SerialExecutor exchange(String name, CompletableFuture<Throwable> ended) {
      return new SerialExecutor(name, tasks::add, timer, ended);
    }

    @Override
    public void send(String peer, byte[] frame) {
      StoreMessage message = (StoreMessage) SERIALIZER.fromBinary(frame, StoreSerializer.MANIFEST);
      if (message.body() instanceof Push push) {
        pushes.add(push);
      }
    }

    @Override
    public void onReceive(Consumer<byte[]> receiver) {
      this.receiver = receiver;
    }

    @Override
    public void onNewWay(Consumer<String> listener) {
      listener.accept("b");
    }

    @Override
    public void setPeer(String peer, String address) {}

    @Override
    public void removePeer(String peer) {}

    @Override
    public void close() {
      timersMayRun.complete(null);
      loop.close();
      timer.shutdown();
    }
  }
}
