package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.engine.event.OriginId;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.TagsType.Tag;
import dev.converge.node.sync.session.SessionState;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.entity.storage.FastPath;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The long polls of sessions that are up to date. */
class RoutedPollTest {
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final Filter NORTH = Filter.all("tags", "north/");

  private long now = 1_000_000;
  private int writes;
  private SyncLink socket;
  private final Map<Integer, List<SimulatedNode>> replicas = new HashMap<>();
  private final SimulatedHost node = SimulatedHost.of("node-1", LAYOUT, () -> now, replicas);
  private final SimulatedHost peer = SimulatedHost.of("node-2", LAYOUT, () -> now, replicas);
  private final Gateway gateway = gatewayOf(node);
  private final Caller phone = device(gateway);

  private static Gateway gatewayOf(SimulatedHost host) {
    return new Gateway(
        host.name(),
        host,
        List.of(new TagsType()),
        Limits.DEFAULT,
        GatewayHistoriesTest.NO_CONFLICTS,
        new SyncMetrics(new PrometheusRegistry()),
        new ResponseLimits(
            Duration.ZERO,
            ResponseLimits.DEFAULT.size(),
            1_000,
            Duration.ofDays(1),
            Duration.ofMillis(1)),
        EdgeConfig.DEFAULT,
        new GatewayMemory(MemoryBudget.ofHeap()),
        PeerQuestions.NONE,
        Runnable::run);
  }

  private static Caller device(Gateway at) {
    return new Caller(() -> at);
  }

  private void write(SimulatedHost at, String id) {
    String key = new TagsType().type().key(id);
    at.partitionOf(id).next(key);
    writes++;
    at.partitionOf(id)
        .mint(
            key, new Tag("t" + writes, false), new OriginId("r." + writes), CausalContext.empty());
  }

  /** Starts a session on a node that has data, and returns its cursor. */
  private String connect(Caller device, Filter... want) {
    write(node, "north/first");
    device.hello(want);
    return device.changes(null).from();
  }

  private static CompletableFuture<List<Frame>> poll(Caller device, String from) {
    return device.send(new Frame.Got(1, from, List.of(), 50_000));
  }

  private static Frame.Changes changes(CompletableFuture<List<Frame>> poll) {
    List<Frame> response = poll.orTimeout(30, TimeUnit.SECONDS).join();
    return (Frame.Changes) response.get(response.size() - 1);
  }

  private SessionState stateOf(Caller device) {
    return gateway.sessions().find(device.session, device.who).state();
  }

  @Test
  void aChangeThatArrivesWhileAPollLooksIsSentOnce() {
    CompletableFuture<List<Frame>> first = poll(phone, connect(phone, Filter.all("tags", "")));
    write(node, "north/a");
    String from = changes(first).from();
    // A poll reads that time between the positions and the keys.
    node.partitionOf("north/b").onNewestEvent = () -> write(node, "north/b");
    Frame.Changes second = changes(poll(phone, from));
    assertThat(second.items()).extracting(EntityState::id).containsExactly("north/b");
    assertThat(phone.changes(second.from()).items()).isEmpty();
  }

  private CompletableFuture<List<Frame>> pollThatFailsOnce(Runnable failure) {
    String from = connect(phone, Filter.all("tags", ""));
    write(node, "north/a");
    from = changes(poll(phone, from)).from();
    write(node, "north/b");
    node.partitionOf("north/b").onNewestEvent = failure;
    return poll(phone, from);
  }

  @Test
  void aDefectIsCountedAndTheListResponds() {
    long before = FastPath.ROUTED_POLL.unexpectedFailures();
    CompletableFuture<List<Frame>> poll =
        pollThatFailsOnce(() -> {
          throw new IllegalStateException("a defect");
        });
    assertThat(changes(poll).items()).extracting(EntityState::id).containsExactly("north/b");
    assertThat(FastPath.ROUTED_POLL.unexpectedFailures()).isEqualTo(before + 1);
  }

  @Test
  void aFatalErrorFailsThePoll() {
    CompletableFuture<List<Frame>> poll =
        pollThatFailsOnce(() -> {
          throw new OutOfMemoryError("simulated");
        });
    assertThat(poll.orTimeout(30, TimeUnit.SECONDS).join())
        .singleElement()
        .isInstanceOfSatisfying(
            Frame.Problem.class, it -> assertThat(it.detail()).isEqualTo("simulated"));
  }

  @Test
  void aChangeWakesOnlyItsSubscribers() {
    Caller neighbor = device(gateway);
    CompletableFuture<List<Frame>> other =
        poll(neighbor, connect(neighbor, Filter.of("tags", "north/b")));
    CompletableFuture<List<Frame>> own = poll(phone, connect(phone, Filter.all("tags", "north/a")));
    assertThat(stateOf(phone).attachment()).isInstanceOf(SessionFeed.class);

    write(node, "north/a1");

    assertThat(changes(own).items()).extracting(EntityState::id).containsExactly("north/a1");
    assertThat(other).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyResponseEqualsTheListForItsCursor(boolean hasBatches) {
    Random random = new Random(1);
    Filter[] want = {NORTH, Filter.of("tags", "south/1")};
    Caller lister = device(gateway);
    connect(lister, want);
    String from = connect(phone, want);
    for (int round = 0; round < 300; round++) {
      now++;
      // Sometimes more than a subscription keeps.
      for (int i = random.nextInt(20) == 0 ? 100 : random.nextInt(3); i > 0; i--) {
        String id = (random.nextBoolean() ? "north/" : "south/") + random.nextInt(40);
        write(random.nextBoolean() ? node : peer, id);
      }
      node.pull(peer, Integer.MAX_VALUE);
      CompletableFuture<List<Frame>> poll = poll(phone, from);
      assertThat(poll.isDone()).isNotEqualTo(lister.changes(from).items().isEmpty());
      if (!poll.isDone() && hasBatches && random.nextBoolean()) {
        node.partitionOf("north/1").writeBatch(Map.of("b" + round, "tags|north/" + round % 40));
      } else if (!poll.isDone()) {
        write(node, random.nextBoolean() ? "south/1" : "north/" + random.nextInt(40));
      }
      Frame.Changes live = changes(poll);
      Frame.Changes listed = lister.changes(from);

      assertThat(live).isEqualTo(listed);
      from = random.nextInt(10) == 0 ? from : live.from(); // the response may be lost
    }
  }

  @Test
  void aPollEndsEmptyAfterItsDelayEvenIfAnEarlierOneHadALongerDelay() {
    CompletableFuture<List<Frame>> first = poll(phone, connect(phone, NORTH));
    write(node, "north/a");

    Frame.Got brief = new Frame.Got(2, changes(first).from(), List.of(), 10);

    assertThat(changes(phone.send(brief)).items()).isEmpty();
  }

  @Test
  void aPollEndsAfterItsDelayEvenIfAnEarlierOneHadAShorterDelay() {
    CompletableFuture<List<Frame>> first =
        phone.send(new Frame.Got(1, connect(phone, NORTH), List.of(), 100));
    write(node, "north/a");

    Frame.Got longer = new Frame.Got(2, changes(first).from(), List.of(), 300);

    assertThat(changes(phone.send(longer)).ask()).isEqualTo(2);
  }

  @Test
  void otherFiltersEndThePollAndTheSubscription() {
    String from = connect(phone, NORTH);
    CompletableFuture<List<Frame>> before = poll(phone, from);

    phone.hello(Filter.all("tags", "north/b"));
    assertThat(changes(before).items()).isEmpty();
    CompletableFuture<List<Frame>> after = poll(phone, from);
    write(node, "north/a");
    assertThat(after).isNotDone();
    write(node, "north/b");
    assertThat(changes(after).items()).extracting(EntityState::id).containsExactly("north/b");

    gateway.close();
    assertThat(stateOf(phone).attachment()).isNull();
  }

  @Test
  void twoPollsOfOneSessionBothGetTheChange() {
    String from = connect(phone, NORTH);
    List<CompletableFuture<List<Frame>>> polls = List.of(poll(phone, from), poll(phone, from));

    write(node, "north/a");

    assertThat(polls).allSatisfy(poll -> assertThat(changes(poll).items()).hasSize(1));
  }

  @Test
  void aPollGoesOnWaitingWhenItsNodeGetsWhatTheDeviceHasAlready() {
    connect(phone, NORTH);
    peer.pull(node, Integer.MAX_VALUE);
    write(peer, "north/a");
    Caller elsewhere = device(gatewayOf(peer));
    now += 1_000;
    elsewhere.hello(NORTH);
    CompletableFuture<List<Frame>> poll = poll(phone, elsewhere.changes(null).from());

    node.pull(peer, Integer.MAX_VALUE);
    assertThat(poll).isNotDone();
    write(node, "north/b");

    assertThat(changes(poll).items()).extracting(EntityState::id).containsExactly("north/b");
  }

  @Test
  void aWritersStateComesTogetherWithTheNoticeThatItIsSafe() {
    String from = connect(phone, NORTH);
    boolean wasTogether = false;
    // The gateway waits only briefly, and the JVM may stall.
    for (int number = 1; number <= 20 && !wasTogether; number++) {
      CompletableFuture<List<Frame>> poll = poll(phone, from);
      phone.write(Caller.item(number, "north/" + number, "", 0));
      peer.pull(node, Integer.MAX_VALUE);

      assertThat(changes(poll).items()).hasSize(1);
      Frame safe = new Frame.Verdicts(0, List.of(), List.of(new WriteName("r", number)));
      wasTogether = poll.join().contains(safe);
      from = phone.changes(changes(poll).from()).from();
    }
    assertThat(wasTogether).isTrue();
  }

  /** Opens a socket whose device takes pushed pages, and sends a long poll. */
  private SyncLink.Responses pushing(int room) {
    phone.can = Caller.deviceWith(Capabilities.PUSH);
    String from = connect(phone, NORTH);
    socket = gateway.link(Optional.of(phone.session), phone.who, "websocket");
    return request(new Frame.Got(7, from, List.of(), 50_000, room));
  }

  private SyncLink.Responses request(Frame frame) {
    return socket.request(FrameCodec.write(List.of(frame)), () -> {});
  }

  private static Frame.Changes page(CompletionStage<byte[]> response) {
    return changes(
        response.thenApply(it -> FrameCodec.read(it, Limits.DEFAULT)).toCompletableFuture());
  }

  @Test
  void onePollGetsAWindowOfPages() {
    SyncLink.Responses all = pushing(0);
    CompletionStage<byte[]> next = all.first();
    for (int i = 1; i <= PushWindow.MOST_PAGES; i++) {
      assertThat(next).isNotDone();
      write(node, "north/" + i);
      assertThat(page(next).items()).extracting(EntityState::id).containsExactly("north/" + i);
      assertThat(page(next).ask()).isEqualTo(7);
      assertThat(page(next).continues()).isEqualTo(i < PushWindow.MOST_PAGES);
      next = all.next(100);
    }
    assertThat(next).isNull();
  }

  @Test
  void aSlowDeviceGetsOnlyTheNewestStateAndNoMoreThanItsRoom() {
    SyncLink.Responses all = pushing(1_000);
    IntStream.range(0, 5).forEach(i -> write(node, "north/a"));

    Frame.Changes second = page(all.next(1_000));

    assertThat(second.items()).singleElement().satisfies(it -> assertThat(it.state()).hasSize(5));
    assertThat(second.continues()).isFalse();
  }

  @Test
  void aBatchEndsTheWindowBecauseTheDeviceMayRejectIt() {
    SyncLink.Responses all = pushing(0);

    node.partitionOf("north/a").writeBatch(Map.of("a", "tags|north/a", "b", "tags|north/b"));

    assertThat(page(all.first()).items()).hasSize(2).allMatch(EntityState::together);
    assertThat(page(all.first()).continues()).isFalse();
  }

  @Test
  void anotherRequestForStatesEndsTheWindow() {
    SyncLink.Responses all = pushing(0);
    request(new Frame.Got(8, null, List.of(), 0));
    write(node, "north/a");
    assertThat(page(all.first()).continues()).isFalse();

    all = request(new Frame.Got(9, page(all.first()).from(), List.of(), 50_000));
    write(node, "north/a");
    assertThat(page(all.first()).continues()).isTrue();
    request(phone.helloFrame(NORTH));
    assertThat(all.next(100)).isNull();
  }

  @Test
  void aWriterGetsItsStateWithoutAMajorityToo() {
    CompletableFuture<List<Frame>> poll = poll(phone, connect(phone, NORTH));

    phone.write(Caller.item(1, "north/a", "", 0));

    assertThat(changes(poll).items()).extracting(EntityState::id).containsExactly("north/a");
  }
}
