package dev.converge.node.sync.gateway;

import static dev.converge.node.sync.gateway.Caller.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.LogMatch;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Devices at a node whose files were put back, so that it gives log positions out again. */
class LostHistoryTest {
  private static final Filter ALL = Filter.all("tags", "");

  private long now = 1_000_000;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private SimulatedGateway server = new SimulatedGateway(node("node-1"));
  private final Caller phone = new Caller(() -> server.gateway);

  private SimulatedNode node(String name) {
    return new SimulatedNode(name, () -> now, nodes);
  }

  private static String upTo(long lsn) {
    return SessionToken.of(VersionVector.empty().with(ReplicaId.of("node-1"), lsn)).text();
  }

  private void putBack(int rows) {
    now += 1_000;
    server.node.putBack(rows);
    server = new SimulatedGateway(server.node);
    phone.session = null;
  }

  /** Has the device write twice behind one other row, and returns its checkpoint. */
  private String writeAndSync() {
    server.write("kept");
    phone.hello(ALL);
    phone.write(item(1, "old", "", 0), item(2, "old", "", 0, 1));
    return phone.changes(null).from();
  }

  @Test
  void aDeviceIsToldWhatIsLeftWhetherOrNotThePositionsAreUsedAgain() {
    writeAndSync();
    putBack(2);
    for (String id : List.of("a", "b", "c")) {
      Frame.Reset reset = (Frame.Reset) phone.hello(ALL);
      assertThat(reset.kept()).isEqualTo(upTo(2));
      assertThat(reset.removed()).isFalse();
      server.write(id);
    }
    phone.history = ((Frame.Reset) phone.hello(ALL)).history();
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
  }

  @Test
  void aRestartAndALaggingGatewayResetNobody() {
    SimulatedGateway lagging = new SimulatedGateway(node("node-2"));
    writeAndSync();
    putBack(3);
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);

    server = lagging;
    phone.session = null;
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
    lagging.node.pull(nodes.get(0), Integer.MAX_VALUE);
    assertThat(phone.changes(null).items()).hasSize(2);
  }

  @Test
  void aLossThatCannotBeProvedAtTheHelloIsFoundWhenItsTimeIsFinal() {
    SimulatedGateway other = new SimulatedGateway(node("node-2"));
    writeAndSync();
    putBack(0);
    server = other;
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
    phone.write(item(3, "new", "", 0));

    phone.session = null;
    phone.hello(ALL);
    other.node.pull(nodes.get(0), Integer.MAX_VALUE);
    Frame reset = phone.ask(new Frame.Got(1, null, List.of(), 0));
    assertThat(reset).isInstanceOf(Frame.Reset.class);
    assertThat(phone.ask(phone.batch(item(4, "new", "", 0)))).isEqualTo(reset);
  }

  @Test
  void aReadAfterATokenFromBeforeARestoreFailsWithoutAReset() {
    server.write("kept");
    server.node.cutOffs.put(ReplicaId.of("node-1"), 1L);
    server.node.isRestored = true;
    phone.hello(ALL);
    Frame answer = phone.ask(new Frame.Read(7, "tags", "kept", false, upTo(3)));
    assertThat(answer)
        .isInstanceOfSatisfying(
            Frame.Answer.class,
            failed -> {
              assertThat(failed.ask()).isEqualTo(7);
              assertThat(failed.problem()).hasFieldOrPropertyWithValue("code", "stale-context");
            });
    assertThat(phone.changes(null).items()).hasSize(1);
  }

  /** Retires node-1 behind its second row, which is no event, while the device has seen three. */
  private void retireByForce() {
    writeAndSync();
    putBack(2);
    for (SimulatedNode node : nodes) {
      node.cutOffs.put(ReplicaId.of("node-1"), 2L);
      node.otherRows = Set.of(2L);
    }
  }

  private void assertIsNeverReset() {
    for (int session = 0; session < 2; session++) {
      assertThat(phone.ask(new Frame.Read(1, "tags", "kept", false, null)))
          .isInstanceOf(Frame.Answer.class);
      phone.session = null;
      assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
    }
  }

  @Test
  void aCutOffThatIsNoEventResetsNobody() {
    retireByForce();
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
    assertIsNeverReset();
  }

  @Test
  void aCutOffThatIsNoEventResetsNobodyAtALaggingGateway() {
    SimulatedGateway lagging = new SimulatedGateway(node("node-2"));
    retireByForce();
    server = lagging;
    assertThat(phone.hello(ALL)).isInstanceOf(Frame.Welcome.class);
    lagging.node.pull(nodes.get(0), Integer.MAX_VALUE);
    assertIsNeverReset();
  }

  /** Gives the device a batch that only node-1 has, and moves it to node-2; returns its cursor. */
  private String moveWithBatchToLaggingGateway() {
    SimulatedGateway other = new SimulatedGateway(node("node-2"));
    server.node.writeBatch(Map.of("first", "tags|a", "second", "tags|b"));
    other.node.pull(server.node, Integer.MAX_VALUE);
    server.node.writeBatch(Map.of("third", "tags|a", "fourth", "tags|b"));
    phone.hello(ALL);
    Frame.Changes loaded = phone.changes(null);
    assertThat(loaded.lagging()).isFalse();
    server = other;
    phone.session = null;
    phone.hello(ALL);
    Frame.Changes lagging = phone.changes(loaded.from());
    assertThat(lagging.lagging()).isTrue();
    return lagging.from();
  }

  @Test
  void aGatewayStopsLaggingWhenItHasTheEventsOfTheDevice() {
    String from = moveWithBatchToLaggingGateway();
    server.node.pull(nodes.get(0), Integer.MAX_VALUE);
    assertThat(phone.changes(from).lagging()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeviceWithABatchThatIsCutOffReloadsOnceAlthoughItsCursorIsShorter(boolean reconnects) {
    String from = moveWithBatchToLaggingGateway();
    server.node.cutOffs.put(ReplicaId.of("node-1"), 2L);
    if (reconnects) {
      phone.session = null;
      phone.hello(ALL);
    }
    assertThat(phone.ask(new Frame.Got(1, from, List.of(), 0)))
        .isInstanceOfSatisfying(
            Frame.Reset.class,
            reset -> {
              assertThat(reset.kept()).isNull();
              phone.history = reset.history();
            });
    phone.hello(ALL);
    assertThat(phone.changes(null).items()).hasSize(2);
  }

  @Test
  void aLongPollDoesNotReplaceOnePartOfABatchThatIsCutOffMeanwhile() {
    String from = moveWithBatchToLaggingGateway();
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(2, from, List.of(), 30_000));
    assertThat(poll).isNotDone();
    server.node.cutOffs.put(ReplicaId.of("node-1"), 2L);
    server.write("a");
    assertThat(poll.join()).last().isInstanceOf(Frame.Reset.class);
  }

  @Test
  void aCheckpointFromALostHistoryHidesNothing() {
    phone.can = Set.of();
    String from = writeAndSync();
    putBack(1);
    List.of("a", "b", "c").forEach(server::write);
    phone.hello(ALL);
    assertThat(phone.changes(from).items())
        .extracting(EntityState::id)
        .containsExactly("a", "b", "c", "kept");
  }

  @Test
  void aWriteThatWasMadeFromALostStateDoesNotWaitForEver() {
    phone.can = Set.of();
    writeAndSync();
    putBack(1);
    phone.hello(ALL);
    assertThat(phone.write(item(3, "old", upTo(3), 0), item(4, "kept", upTo(1), 0)))
        .extracting(Verdict::rule)
        .containsExactly("stale-context", null);
  }

  @Test
  void aWrongDigestMakesADeviceReloadUnlessItMayJustBeBehind() {
    List.of("a", "b").forEach(server::write);
    phone.hello(ALL);
    Frame.Changes all = phone.changes(null);
    Digest lacking = with(new Digest(0, 1, 0), all.items().get(0));
    Digest right = with(lacking, all.items().get(1));
    assertThat(check(all.from(), right)).isInstanceOf(Frame.Changes.class);

    server.write("c");
    Frame.Changes next = (Frame.Changes) check(all.from(), right);
    Frame.Reset reset = (Frame.Reset) check(next.from(), with(lacking, next.items().get(0)));
    assertThat(reset.kept()).isNull();
  }

  private static Digest with(Digest digest, EntityState state) {
    return digest.with(state.type(), state.id(), state.seen(), state.time());
  }

  private Frame check(String from, Digest digest) {
    return phone.ask(new Frame.Got(1, from, List.of(), 0, 0, digest));
  }

  @Test
  void theEndOfTheCommonHistoryIsFoundPastOtherRowsAndGaps() {
    long none = LogMatch.Row.NO_EVENT;
    TreeMap<Long, Long> log =
        new TreeMap<>(Map.of(2L, 10L, 3L, none, 6L, 20L, 7L, none, 8L, 90L, 9L, none, 10L, 95L));
    Map<Long, LogMatch> expected =
        Map.of(
            5L, new LogMatch(5, false),
            6L, new LogMatch(6, false),
            7L, new LogMatch(6, false),
            8L, new LogMatch(6, true),
            9L, new LogMatch(6, true),
            10L, new LogMatch(6, true));
    expected.forEach((lsn, match) ->
        assertThat(
                LogMatch.of(
                    lsn,
                    50,
                    from ->
                        Optional.ofNullable(log.ceilingEntry(from))
                            .map(row -> new LogMatch.Row(row.getKey(), row.getValue()))))
            .as("at %s", lsn)
            .isEqualTo(match));
  }

  @Test
  void aCheckpointKeepsItsTimeAndStaysAToken() {
    SessionToken token = SessionToken.parse(upTo(7));
    assertThat(SyncCursor.parse("AQIBX4WAgICAgICAQGQGbm9kZS0xAAc"))
        .isEqualTo(new SyncCursor(token, null, 100, 5));
    String marked = "AQEGbm9kZS0xAAc.+100";
    List<TimedPositions> stamps = TimedPositions.parse(marked, PartitionLayout.SINGLE);
    assertThat(
            TimedPositions.text(
                stamps.get(0), List.of(), TimedPositions.batchless(marked, PartitionLayout.SINGLE)))
        .isEqualTo(marked);
    assertThat(TimedPositions.batchless("AQEGbm9kZS0xAAc.100", PartitionLayout.SINGLE).isEmpty())
        .isTrue();
    assertThat(TimedPositions.parse("AQEGbm9kZS0xAAc.100", PartitionLayout.SINGLE))
        .isEqualTo(stamps)
        .containsExactly(new TimedPositions(token.positions(), 100));
    for (SyncCursor.Page page : new SyncCursor.Page[] {null, new SyncCursor.Page(token, "k", "")}) {
      SyncCursor stamped = new SyncCursor(token, page, 1_797_724_800_000L, Integer.MAX_VALUE);
      assertThat(SyncCursor.parse(stamped.text())).isEqualTo(stamped);
      assertThat(SessionToken.parse(stamped.text().split("\\.", -1)[0]).covers(token)).isTrue();
    }
  }
}
