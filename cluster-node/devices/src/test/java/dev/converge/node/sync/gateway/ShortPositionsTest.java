package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.HistoryCheck;
import dev.converge.node.sync.partition.LogMatch;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.ShortCursors;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The stored forms of short cursors. */
class ShortPositionsTest {
  private static final VersionVector OLD = VersionVector.empty().with(new ReplicaId("a", 1), 7);
  private static final ReplicaId NEW = new ReplicaId("a", 2);
  private static final Lineage LINEAGE =
      new Lineage(Map.of(NEW, OLD), OLD.entries().keySet(), Map.of());

  @Test
  void onlyAMarkedSyncCursorIsExpanded() {
    SyncCursor whole = new SyncCursor(SessionToken.of(OLD.with(NEW, 3)), null);
    String stored = "AQICX3OAgICAgICAgEABAWECAw";
    assertThat(whole.shortened(LINEAGE).text()).isEqualTo(stored);
    assertThat(SyncCursor.parse(stored).expanded(LINEAGE)).isEqualTo(whole);

    SyncCursor lagging = new SyncCursor(SessionToken.of(VersionVector.empty().with(NEW, 3)), null);
    assertThat(lagging.shortened(LINEAGE).expanded(LINEAGE)).isEqualTo(lagging);
    assertThat(SyncCursor.parse(stored).expanded(Lineage.NONE)).isEqualTo(lagging);
  }

  @Test
  void aFeedCursorIsExpandedEntirelyOrNotAtAll() {
    FeedCursor whole =
        new FeedCursor(new FeedPlace(HybridTimestamp.ofPacked(9), NEW, 3), OLD.with(NEW, 3));
    String stored = "MSA5IGF-MiAzIC4uLnMgMSBhfjIgMw";
    assertThat(ShortCursors.shorten(whole, LINEAGE).text()).isEqualTo(stored);
    assertThat(ShortCursors.expand(FeedCursor.parse(stored), LINEAGE)).contains(whole);
    assertThat(ShortCursors.expand(FeedCursor.parse(stored), Lineage.NONE)).isEmpty();
  }

  @Test
  void aResetNamesAThousandLogsAndAmongThemThePresentOnes() {
    VersionVector held = OLD;
    for (int incarnation = 1; incarnation <= 1_200; incarnation++) {
      held = held.with(new ReplicaId("b", incarnation), 1);
    }
    assertThat(HistoryVerifier.newest(held).entries())
        .hasSize(1_000)
        .containsAllEntriesOf(OLD.entries())
        .containsKey(new ReplicaId("b", 1_200));
  }

  /** The node's files are from before its predecessor's end, and rows 5 to 9 were written again. */
  @Test
  void aHistoryWhoseOnlyLogIsLostFindsTheReusedRowsOfThoseThatItOmits() {
    ReplicaId former = OLD.entries().firstKey();
    GatewayPartition restored =
        (GatewayPartition)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GatewayPartition.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "held" -> OLD.with(former, 9);
                      case "finalTo" -> 2_000L;
                      case "match" -> CompletableFuture.completedFuture(new LogMatch(4, true));
                      default -> InvocationHandler.invokeDefault(proxy, method, arguments);
                    });
    TimedPositions stamp = new TimedPositions(LINEAGE.shorten(OLD.with(NEW, 3)), 1_000);
    assertThat(HistoryCheck.ofRows(restored, stamp).toCompletableFuture().join().lost())
        .isEqualTo(Map.of(NEW, 0L, former, 4L));
  }
}
