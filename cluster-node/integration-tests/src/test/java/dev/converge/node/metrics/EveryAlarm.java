package dev.converge.node.metrics;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.ConvergeNode;
import dev.converge.node.health.Cause;
import dev.converge.node.health.DiskSpace;
import dev.converge.node.health.Health;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.connection.LayoutMismatch;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import dev.converge.replica.remote.Region.WorkerState;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the parts of a running node report every fault at once, also those that no test causes. */
final class EveryAlarm {
  private static final ReplicaId SELF = ReplicaId.of("a");
  private static final ReplicaId PEER = ReplicaId.of("b");

  private EveryAlarm() {}

  /** A full disk takes the place of a low one, so no node has both alarms. */
  static void raiseIn(ConvergeNode node, boolean isDiskFull) throws ReflectiveOperationException {
    // By reflection, so that the product has no way to replace a node's state.
    Object wiring = field(node, "wiring").get(node);
    Object features = field(wiring, "features").get(wiring);
    NodeMetrics metrics = (NodeMetrics) field(features, "metrics").get(features);
    Supplier<?> states = () -> CompletableFuture.completedFuture(state(isDiskFull));
    field(metrics, "states").set(metrics, states);
    WorkerState lost = new WorkerState("w2", 1, "Up", false, List.of(), Map.of());
    metrics.alarms().addRegion(() -> RegionView.of("a", "w1", 1, List.of(lost)));
    metrics
        .stuck()
        .add(() ->
            Stream.of(
                    AlarmKind.STORE_PEER_IGNORED,
                    AlarmKind.LOST_COMMITS,
                    AlarmKind.DUPLICATE_PEER,
                    AlarmKind.SET_ASIDE,
                    AlarmKind.OVERSOLD,
                    AlarmKind.TIMER,
                    AlarmKind.TIMERS_PAUSED,
                    AlarmKind.PROJECTION)
                .map(kind -> new StuckWork.Alarm(kind, null, "detail"))
                .toList());
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static NodeState state(boolean isDiskFull) {
    Map<String, String> entity = Map.of("cart/c", "detail");
    PeerStatus.Saturation rates = new PeerStatus.Saturation(2, 1);
    return new NodeState(
        SELF,
        new Health(
            Stream.of(Cause.values())
                .filter(it -> isDiskFull || it != Cause.DISK_FULL)
                .collect(Collectors.toMap(it -> it, Cause::summary)),
            Optional.of(new DiskSpace(1, 100)),
            Map.of(0, "closed"),
            Optional.of("the store is large")),
        NodeMetricsTest.state(1, 1).cluster(),
        VersionVector.empty(),
        new EntitiesStatus(
            0,
            1,
            0,
            entity,
            Map.of("cart/c", 2L),
            entity,
            Map.of("cart/c", List.of("b:1")),
            1,
            entity),
        0,
        0,
        Map.of(
            "b",
            new PeerStatus(
                "b", true, PEER, VersionVector.empty(), 0, 1, 0, false, 0, 0, 0, 0, rates)),
        Stream.of(LinkReport.Kind.values())
            .map(kind -> new LinkReport(kind, "b", PEER, 1, "detail"))
            .toList(),
        Optional.of(replicas()),
        Optional.empty(),
        new TypesStatus(
            List.of(
                new TypesStatus.Difference("cart", "b", "revision 1", "revision 1, linearizable")),
            entity),
        List.of(),
        List.of(new LayoutMismatch("a", PartitionLayout.SINGLE, "c", PartitionLayout.SINGLE)));
  }

  private static ReplicasStatus replicas() {
    return new ReplicasStatus(
        SELF,
        1,
        "active",
        null,
        List.of(new ReplicasStatus.Member(PEER, false, Map.of(), 0, true, false)),
        HybridTimestamp.ZERO,
        Duration.ofHours(1).toMillis(),
        List.of(),
        List.of(),
        List.of(),
        List.of(
            ReplicasStatus.UNRECOVERED,
            ReplicasStatus.FOREIGN,
            ReplicasStatus.EVENTS_AHEAD,
            ReplicasStatus.FORKED,
            ReplicasStatus.DIVERGED,
            ReplicasStatus.NO_MAJORITY));
  }
}
