package dev.converge.node.sync.gateway;

import static dev.converge.node.sync.gateway.Caller.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.engine.event.OriginId;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.TagsType.Tag;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A gateway over four simulated partitions. */
class PartitionedGatewayTest {
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final int NORTH = 3;
  private static final int SOUTH = 0;
  private static final Filter ALL = Filter.all("tags", "");

  private long now = 1_000_000;
  private int writes;
  private final Map<Integer, List<SimulatedNode>> replicas = new HashMap<>();
  private final SimulatedHost node = SimulatedHost.of("node-1", LAYOUT, () -> now, replicas);
  private final Gateway gateway =
      new Gateway(
          node.name(),
          node,
          List.of(new TagsType()),
          Limits.DEFAULT,
          GatewayHistoriesTest.NO_CONFLICTS,
          new SyncMetrics(new PrometheusRegistry()),
          new ResponseLimits(
              Duration.ZERO,
              ResponseLimits.DEFAULT.size(),
              1_000,
              Duration.ofDays(1),
              Duration.ZERO),
          EdgeConfig.DEFAULT,
          new GatewayMemory(MemoryBudget.ofHeap()),
          PeerQuestions.NONE,
          Runnable::run);
  private final Caller phone = new Caller(() -> gateway);

  private void write(String... ids) {
    for (String id : ids) {
      String key = new TagsType().type().key(id);
      SimulatedNode partition = node.partitionOf(id);
      partition.next(key);
      writes++;
      partition.mint(
          key, new Tag("tea", false), new OriginId("r." + writes), CausalContext.empty());
    }
  }

  private Frame reconnect(Filter... want) {
    now += 1_000;
    phone.session = null;
    return phone.hello(want);
  }

  private static List<String> ids(Frame.Changes changes) {
    return changes.items().stream().map(EntityState::id).toList();
  }

  private static List<String> logs(Frame.Changes changes) {
    return SyncCursor.parse(changes.from()).rows().entries().keySet().stream()
        .map(ReplicaId::name)
        .toList();
  }

  @Test
  void aCursorNamesOnlyTheWantedPartitionsAndGrowsWithTheFilters() {
    write("north/a", "south/a", "acme/a");
    phone.hello(Filter.all("tags", "north/"));
    Frame.Changes north = phone.changes(null);
    assertThat(logs(north)).containsExactly("node-1.3");

    phone.hello(Filter.all("tags", "north/"), Filter.of("tags", "south/a"));
    Frame.Changes both = phone.changes(north.from());
    assertThat(ids(both)).containsExactly("south/a");
    assertThat(logs(both)).containsExactly("node-1.0", "node-1.3");
  }

  @Test
  void aChangeInAnyWantedPartitionEndsAPoll() {
    write("north/a");
    phone.hello(ALL);
    String from = phone.changes(null).from();
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(2, from, List.of(), 50_000));
    assertThat(poll).isNotDone();

    write("acme/a");

    List<Frame> answer = poll.orTimeout(30, TimeUnit.SECONDS).join();
    assertThat(ids((Frame.Changes) answer.get(answer.size() - 1))).containsExactly("acme/a");
  }

  @Test
  void theFinalTimeIsTheLowestAndIsRequestedFromAnIdlePartition() {
    SimulatedNode idle = node.partitions.get(SOUTH);
    long stuck = idle.finalTo();
    idle.isIdle = true;
    now += 1_000;
    write("north/a");
    now += 1_000;

    phone.hello(Filter.all("tags", "north/"));
    assertThat(phone.changes(null).finalTo()).isGreaterThan(stuck + 1_000);
    assertThat(idle.finalityRequests).isZero();

    phone.hello(ALL);
    assertThat(phone.changes(null).finalTo()).isEqualTo(stuck);
    assertThat(idle.finalityRequests).isEqualTo(1);

    idle.isIdle = false;
    phone.changes(null);
    assertThat(idle.finalityRequests).as("no request once all events are final").isEqualTo(1);
  }

  @Test
  void writesToAClosedPartitionWaitWhileTheRestOfTheirBatchProceeds() {
    phone.hello();
    node.close(NORTH);

    List<Verdict> verdicts =
        phone.write(
            item(1, "north/a", "", 0), item(2, "south/a", "", 0), item(3, "north/a", "", 0, 1));

    assertThat(verdicts)
        .extracting(Verdict::is)
        .containsExactly(Verdict.Is.WAIT, Verdict.Is.APPLIED, Verdict.Is.WAIT);
    assertThat(verdicts.get(0).rule()).isEqualTo(Verdict.UNDECIDED);
    node.reopenAll(gateway);
    assertThat(phone.write(item(1, "north/a", "", now), item(3, "north/a", "", now, 1)))
        .extracting(Verdict::is)
        .containsOnly(Verdict.Is.APPLIED);
  }

  @Test
  void aPartitionWithoutAMajorityDoesNotHoldUpTheConfirmationOfOthers() {
    SimulatedHost other = SimulatedHost.of("node-2", LAYOUT, () -> now, replicas);
    phone.hello();
    phone.write(item(1, "north/a", "", 0), item(2, "south/a", "", 0));

    other.close(NORTH);
    other.pull(node, Integer.MAX_VALUE);

    assertThat(phone.send(new Frame.Got(1, null, List.of(), 0)).join())
        .contains(new Frame.Verdicts(0, List.of(), List.of(new WriteName("r", 2))));
  }

  @Test
  void aFirstLoadDoesNotEndWhileAPartitionIsClosed() {
    write("north/a", "south/a");
    node.close(NORTH);
    phone.hello(ALL);

    Frame.Changes partial = phone.changes(null, ALL);
    assertThat(ids(partial)).containsExactly("south/a");
    assertThat(partial.more()).isTrue();
    assertThat(partial.finalTo()).isZero();
    Frame.Changes waiting = phone.changes(partial.from(), ALL, Filter.of("tags", "north/a"));
    assertThat(waiting.items()).isEmpty();
    assertThat(waiting.more()).isTrue();

    node.reopenAll(gateway);
    reconnect(ALL);
    Frame.Changes rest = phone.changes(waiting.from());
    assertThat(ids(rest)).containsExactly("north/a");
    assertThat(rest.more()).isFalse();
  }

  @Test
  void noPatchBuildsOnAResponseThatAClosingPartitionHasDiscarded() {
    phone.can = Caller.deviceWith(Capabilities.PATCH);
    phone.hello(ALL);
    write("north/a");
    String from = phone.changes(null).from();
    SimulatedNode south = node.partitions.get(SOUTH);
    south.next("tags|south/a");
    Tag large = new Tag("x".repeat(1_000), false);
    south.mint("tags|south/a", large, new OriginId("large"), CausalContext.empty());
    south.readGate =
        () -> {
          node.close(NORTH);
          return CompletableFuture.allOf();
        };
    assertThat(phone.changes(from).items()).isEmpty();

    Frame.Changes again = phone.changes(from);

    assertThat(ids(again)).containsExactly("south/a");
    assertThat(again.items().get(0).patch()).isNull();
  }

  @Test
  void aLogFromBeforeASplitDoesNotAdvanceWhileAPartitionIsClosed() {
    ReplicaId old = ReplicaId.of("before-the-split");
    node.partitions.forEach(one -> one.recent().skipTo(VersionVector.empty().with(old, 9)));
    SyncCursor from = new SyncCursor(SessionToken.of(VersionVector.empty().with(old, 5)), null);
    KeySelection all = KeySelection.of(List.of(ALL));
    assertThat(
            new SelectedPartitions(node, all, KeySelection.NOTHING).upTo(from).positions().get(old))
        .isEqualTo(9);

    node.close(NORTH);

    assertThat(
            new SelectedPartitions(node, all, KeySelection.NOTHING).upTo(from).positions().get(old))
        .isEqualTo(5);
  }

  @Test
  void cachedStatesAreNotSentWhileAnotherProcessMayOwnTheJournal() {
    write("north/a");
    phone.hello(ALL);
    phone.changes(null);

    node.partitions.get(NORTH).isConfirmed = false;
    Frame.Problem problem = (Frame.Problem) phone.ask(new Frame.Got(2, null, List.of(), 0));
    assertThat(problem.code()).isEqualTo(Frame.Problem.OVERLOADED);

    node.partitions.get(NORTH).isConfirmed = true;
    assertThat(ids(phone.changes(null))).containsExactly("north/a");
  }

  @Test
  void aDeviceThatHasWaitedLongIsSentToAnotherGateway() {
    node.close(NORTH);
    phone.hello(ALL);
    phone.changes(null);

    now += Downstream.LONGEST_OUTAGE;

    Frame.Problem problem = (Frame.Problem) phone.ask(new Frame.Got(2, null, List.of(), 0));
    assertThat(problem.code()).isEqualTo(Frame.Problem.OVERLOADED);
    assertThat(problem.detail()).contains("partition 3 is unavailable");
  }

  @Test
  void reopeningWakesTheDevicesOfThatPartitionAndTheyMissNothing() {
    write("north/a", "north/b", "south/a");
    Caller southern = new Caller(() -> gateway);
    southern.hello(Filter.all("tags", "south/"));
    phone.hello(ALL);
    String from = phone.changes(null).from();
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(2, from, List.of(), 50_000));

    node.close(NORTH);
    node.partitions.get(NORTH).restart();
    write("north/b");
    assertThat(poll).isNotDone();
    node.reopenAll(gateway);

    assertThat(poll.orTimeout(30, TimeUnit.SECONDS).join()).containsExactly(Sessions.UNKNOWN);
    assertThat(reconnect(ALL)).isInstanceOf(Frame.Welcome.class);
    assertThat(ids(phone.changes(from))).containsExactly("north/b");
    assertThat(ids(southern.changes(null))).containsExactly("south/a");
  }

  @Test
  void aCursorThatAdvancedDuringAnOutageStillRevealsLostHistory() {
    phone.can = Set.of();
    write("north/a", "south/a");
    phone.hello(ALL);
    String before = phone.changes(null).from();
    node.close(NORTH);
    now += 1_000;
    node.partitions.get(NORTH).putBack(0);
    write("north/b", "south/b");
    reconnect(ALL);
    Frame.Changes during = phone.changes(before);
    assertThat(ids(during)).containsExactly("south/b");

    node.reopenAll(gateway);
    reconnect(ALL);

    assertThat(ids(phone.changes(during.from()))).contains("north/b");
  }

  @Test
  void aResetWaitsForAllPartitionsAndKeepsTheWritesOfTheIntactOnes() {
    phone.hello(ALL);
    List<Verdict> verdicts = phone.write(item(1, "north/a", "", 0), item(2, "south/a", "", 0));
    node.close(NORTH);
    assertThat(reconnect(ALL))
        .as("a closed partition is no loss")
        .isInstanceOf(Frame.Welcome.class);

    node.partitions.get(SOUTH).putBack(0);
    assertThat(((Frame.Problem) reconnect(ALL)).code()).isEqualTo(Frame.Problem.OVERLOADED);

    node.reopenAll(gateway);
    assertThat(((Frame.Reset) reconnect(ALL)).kept()).isEqualTo(verdicts.get(0).place());
  }

  @Test
  void aDigestIsComparedAcrossPartitionsUnlessOneIsClosed() {
    write("north/a", "south/a");
    phone.hello(ALL);
    Frame.Changes all = phone.changes(null);
    Digest lacking = with(new Digest(0, 1, 0), all.items().get(0));
    Digest right = with(lacking, all.items().get(1));
    Frame.Got wrong = new Frame.Got(1, all.from(), List.of(), 0, 0, lacking);
    assertThat(phone.ask(new Frame.Got(1, all.from(), List.of(), 0, 0, right)))
        .isInstanceOf(Frame.Changes.class);

    node.close(NORTH);
    assertThat(phone.ask(wrong)).isInstanceOf(Frame.Changes.class);

    node.reopenAll(gateway);
    reconnect(ALL);
    assertThat(phone.ask(wrong)).isInstanceOf(Frame.Reset.class);
  }

  private static Digest with(Digest digest, EntityState state) {
    return digest.with(state.type(), state.id(), state.seen(), state.time());
  }

  @Test
  void aReadIgnoresTheEntriesOfOtherPartitions() {
    phone.hello();
    List<Verdict> verdicts = phone.write(item(1, "north/a", "", 0), item(2, "south/a", "", 0));
    SessionToken north = SessionToken.parse(Objects.requireNonNull(verdicts.get(0).place()));
    SessionToken south = SessionToken.parse(Objects.requireNonNull(verdicts.get(1).place()));

    Frame.Answer answer =
        (Frame.Answer)
            phone.ask(new Frame.Read(1, "tags", "north/a", false, north.merge(south).text()));

    assertThat(Objects.requireNonNull(answer.item()).seen()).isEqualTo(north.text());
  }

  @Test
  void aDeviceWhoseRegistryPartitionIsClosedHasToRetry() {
    phone.hello(ALL);
    node.close(LAYOUT.partitionOf("phone"));

    gateway.review(device -> true);

    assertThat(gateway.sessions().all()).isEmpty();
    assertThat(((Frame.Problem) reconnect(ALL)).code()).isEqualTo(Frame.Problem.OVERLOADED);
    node.reopenAll(gateway);
    assertThat(reconnect(ALL)).isInstanceOf(Frame.Welcome.class);
  }

  @Test
  void theCursorFormatWithATimeForOnePartitionStaysReadable() {
    String text = "AQQBX4CAgICAgICAQMgBB190aW1lLjOAgICAgICAgEBkCG5vZGUtMS4wAAkIbm9kZS0xLjMABw";

    SyncCursor cursor = SyncCursor.parse(text);

    assertThat(cursor.timeOf(LAYOUT.id(NORTH))).isEqualTo(100);
    assertThat(cursor.timeOf(LAYOUT.id(SOUTH))).isEqualTo(200);
    assertThat(cursor.rows().entries())
        .isEqualTo(Map.of(ReplicaId.of("node-1.0"), 9L, ReplicaId.of("node-1.3"), 7L));
    assertThat(cursor.text()).isEqualTo(text);
  }
}
