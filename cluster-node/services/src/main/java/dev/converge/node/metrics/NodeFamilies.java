package dev.converge.node.metrics;

import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.security.NodeTls;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.replica.entity.LinearizableOptions;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** Derives metrics from a {@link NodeState} and the alarms. */
final class NodeFamilies {
  private static final double MILLIS = 1_000;

  private final MetricSnapshots.Builder all;

  private NodeFamilies(MetricSnapshots.Builder all) {
    this.all = all;
  }

  /** Adds those of {@code state} to {@code all}. */
  static void add(NodeState state, Alarms alarms, MetricSnapshots.Builder all) {
    NodeFamilies families = new NodeFamilies(all);
    families.gauges(
        "converge_alarms",
        "Alarms that the status shows, up to 20 of a kind for each node or worker.",
        "kind",
        alarms.counts(state));
    families.health(state.health());
    families.node(state);
    families.entities(state);
    families.peers(state);
    state.replicas().ifPresent(status -> families.replicas(status, state));
    state.tls().ifPresent(families::tls);
    if (!state.partitions().isEmpty()) {
      families.partitions(state);
    }
  }

  private void partitions(NodeState state) {
    Map<String, Double> open = new LinkedHashMap<>();
    Map<String, Double> writable = new LinkedHashMap<>();
    Map<String, Double> rows = new LinkedHashMap<>();
    Map<String, Double> lag = new LinkedHashMap<>();
    for (PartitionStatus partition : state.partitions()) {
      int number = partition.id().number();
      String label = Integer.toString(number);
      boolean isUnavailable = state.health().unavailablePartitions().containsKey(number);
      open.put(label, bit(partition.isOpen()));
      writable.put(label, bit(partition.isOpen() && !isUnavailable));
      if (partition.isOpen()) {
        rows.put(label, (double) partition.rows());
      }
      partition.replicas().ifPresent(set -> lag.put(label, set.finalityLagMillis() / MILLIS));
    }
    gauges(
        "converge_partition_open", "1 if the partition is open on this node.", "partition", open);
    gauges(
        "converge_partition_accepts_writes",
        "1 if the partition is open and can commit.",
        "partition",
        writable);
    gauges(
        "converge_partition_rows",
        "Rows of all the partition's logs on this node, including compacted ones.",
        "partition",
        rows);
    gauges(
        "converge_partition_finality_lag_seconds",
        "Age of the partition's oldest data that is not final; 0 if everything is final.",
        "partition",
        lag);
  }

  private void tls(NodeTls.State tls) {
    gauges(
        "converge_tls_certificate_expires_seconds",
        "Expiry time of the node's certificate, in Unix seconds.",
        "file",
        Map.of(tls.certificate().toString(), (double) tls.expires().getEpochSecond()));
    counter(
        "converge_tls_reload_failures",
        "Failed reloads of the files configured in converge.security.tls.",
        tls.reloadFailures());
  }

  private void health(Health health) {
    gauge("converge_node_ready", "1 if the readiness check passes.", bit(health.isReady()));
    gauge(
        "converge_replica_accepts_writes",
        "1 if entities and the store can commit.",
        bit(health.acceptsWrites()));
    Map<String, Double> causes = new LinkedHashMap<>();
    for (Cause cause : Cause.values()) {
      causes.put(cause.code(), bit(health.causes().containsKey(cause)));
    }
    gauges(
        "converge_node_not_ready",
        "1 for each current reason why the node is not ready.",
        "cause",
        causes);
    health
        .disk()
        .ifPresent(disk -> {
          gauge("converge_disk_free_bytes", "Usable space for the data directory.", disk.free());
          gauge(
              "converge_disk_size_bytes",
              "Size of the data directory's file system.",
              disk.total());
          gauge(
              "converge_disk_low",
              "1 if the data directory's disk is almost full.",
              bit(disk.isLow()));
        });
  }

  private void node(NodeState state) {
    gauge(
        "converge_cluster_members",
        "Cluster members and connected peers as seen by this node, including itself.",
        state.cluster().members().size());
    gauge(
        "converge_cluster_unreachable_members",
        "Cluster members that are unreachable from this node.",
        state.cluster().members().stream().filter(member -> !member.reachable()).count());
    gauge(
        "converge_cluster_absent_nodes",
        "Configured nodes that are neither cluster members nor connected peers.",
        state.cluster().absent().size());
    gauge("converge_store_keys", "Keys in the store, excluding deleted keys.", state.storeKeys());
    counter(
        "converge_log_rows_written",
        "Rows written to this replica's own log: its events and a few control records.",
        state.held().get(state.self()));
    counter(
        "converge_log_rows_replicated",
        "Rows replicated into the journal from the logs of other replicas.",
        state.rowsOfOthers());
  }

  private void entities(NodeState state) {
    EntitiesStatus entities = state.entities();
    gauge("converge_entities_live", "Entities in memory.", entities.live());
    gauge(
        "converge_entities_live_limit",
        "Maximum number of entities in memory.",
        entities.maxLive());
    gauge(
        "converge_entities_unsettled",
        "Entities in memory with events that are not final, or not known to be on all replicas.",
        entities.notSettled());
    gauge(
        "converge_entities_damaged",
        "Entities that are unavailable until they are repaired.",
        entities.damaged().size());
    gauge(
        "converge_entities_incompatible",
        "Entities that the deployed code cannot rebuild from their stored data.",
        state.types().incompatible().size());
    gauge(
        "converge_types_differing",
        "Entity types that a member defines differently, and members whose types are unknown.",
        state.types().differences().size());
    gauge(
        "converge_types_linearizable_mismatches",
        "Pairs of an entity type and a member that differs from this node in its linearizable option.",
        state.types().differences().stream().filter(LinearizableOptions::isMismatch).count());
    gauge(
        "converge_entities_parked",
        "Entities in memory with events whose schema version is too new for this node.",
        entities.parked().size());
    gauge(
        "converge_entities_differing",
        "Entities whose state was found to differ from a peer's at equal versions.",
        entities.differing().size());
    gauge(
        "converge_entities_too_late",
        "Entities in memory with late events, which are ordered before events that"
            + " were already final.",
        entities.cameTooLate().size());
    gauge(
        "converge_final_hooks_waiting",
        "Locally written events that are waiting to become final or for their hook to run.",
        entities.hooksWaiting());
    gauge(
        "converge_final_hooks_failing",
        "Entities whose latest hook call failed or timed out.",
        entities.hookFailures().size());
    gauge(
        "converge_conflicts_open",
        "Entities with a conflict that requires manual resolution.",
        state.conflicts());
  }

  private void peers(NodeState state) {
    Collection<PeerStatus> peers = new TreeMap<>(state.peers()).values();
    perPeer(
        "converge_peer_up", "1 if the link to the peer is up.", peers, peer -> bit(peer.isUp()));
    perPeer(
        "converge_peer_rows_behind",
        "Rows of this replica's log that the peer has not acknowledged.",
        peers,
        state::rowsBehind);
    perPeer(
        "converge_peer_rows_missing",
        "Rows of any log that the peer has reported and this node has not received yet.",
        peers,
        state::rowsMissing);
    perPeer(
        "converge_peer_converged_timestamp_seconds",
        "Unix time when this node and the peer were last in sync; 0 if not since startup.",
        peers,
        peer -> peer.convergedMillis() / MILLIS);
    perPeer(
        "converge_peer_round_trip_seconds",
        "Smoothed time from sending rows to their acknowledgement, including the peer's commit.",
        peers,
        peer -> peer.roundTripMillis() < 0 ? Double.NaN : peer.roundTripMillis() / MILLIS);
    perPeer(
        "converge_peer_clock_skew_seconds",
        "How far the peer's clock is ahead of this node's.",
        peers,
        peer -> peer.clockSkewMillis() / MILLIS);
    perPeer(
        "converge_peer_clock_off",
        "1 if the peer's clock skew exceeds the allowed maximum.",
        peers,
        peer -> bit(peer.clockIsOff()));
    perPeer(
        "converge_peer_link_narrow",
        "1 if the link to the peer has been full for a minute, and carries less than is written.",
        peers,
        peer -> bit(peer.saturation().fallsBehind()));
    perPeerTotal(
        "converge_peer_rows_sent",
        "Rows sent to the peer since startup, including retransmissions.",
        peers,
        PeerStatus::rowsSent);
    perPeerTotal(
        "converge_peer_rows_received",
        "Rows received from the peer since startup, including retransmissions.",
        peers,
        PeerStatus::rowsReceived);
    perPeerTotal(
        "converge_peer_resends",
        "Retransmissions to the peer since startup.",
        peers,
        PeerStatus::resends);
    Map<String, Double> reports = new LinkedHashMap<>();
    for (LinkReport.Kind kind : LinkReport.Kind.values()) {
      long count = state.reports().stream().filter(report -> report.kind() == kind).count();
      reports.put(kind.name().toLowerCase(Locale.ROOT), (double) count);
    }
    gauges(
        "converge_link_reports",
        "Replication faults between this node and its peers that do not resolve"
            + " automatically, by kind.",
        "kind",
        reports);
  }

  private void replicas(ReplicasStatus status, NodeState state) {
    gauge("converge_replicas_epoch", "Epoch of the replica set.", status.epoch());
    gauge("converge_replicas_members", "Members of the replica set.", status.members().size());
    gauge(
        "converge_replicas_undecided",
        "Proposed membership changes that are not decided yet.",
        status.open().size());
    gauge(
        "converge_finality_lag_seconds",
        "Age of the oldest data on this node that is not final; 0 if everything is final.",
        status.finalityLagMillis() / MILLIS);
    gauge(
        "converge_replica_return_step",
        "Step of this node's return: 1 suspended, 2 copying, 3 returning, 4 recovering; otherwise 0.",
        List.of("suspended", "copying", "returning", "recovering").indexOf(status.phase()) + 1);
    Map<String, Double> suspended = new LinkedHashMap<>();
    Map<String, Double> ages = new LinkedHashMap<>();
    Map<String, Double> behind = new LinkedHashMap<>();
    for (ReplicasStatus.Member member : status.members()) {
      suspended.put(member.replica().name(), bit(member.suspended()));
      if (!member.replica().equals(state.self())) {
        // Of two incarnations of one name, which are there for a moment, the newer one.
        String name = member.replica().name();
        double age = member.promiseAgeMillis() < 0 ? Double.NaN : member.promiseAgeMillis();
        ages.put(name, age / MILLIS);
        behind.put(
            name, (double) member.lagRows().values().stream().mapToLong(Long::longValue).sum());
      }
    }
    gauges(
        "converge_replica_suspended",
        "1 if the replica is suspended, so that finality does not wait for it.",
        "replica",
        suspended);
    gauges(
        "converge_replica_promise_age_seconds",
        "Age of the replica's latest watermark known to this node; finality depends on it.",
        "replica",
        ages);
    gauges(
        "converge_replica_rows_behind",
        "Known rows of all logs that the replica has not acknowledged.",
        "replica",
        behind);
  }

  private static double bit(boolean is) {
    return is ? 1 : 0;
  }

  private void gauge(String name, String help, Number value) {
    all.metricSnapshot(
        GaugeSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(GaugeDataPointSnapshot.builder().value(value.doubleValue()).build())
            .build());
  }

  private void gauges(String name, String help, String label, Map<String, Double> values) {
    GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name).help(help);
    values.forEach((which, value) ->
        family.dataPoint(
            GaugeDataPointSnapshot.builder().labels(Labels.of(label, which)).value(value).build()));
    all.metricSnapshot(family.build());
  }

  /** Adds a counter; {@code name} omits {@code _total}. */
  private void counter(String name, String help, Number value) {
    all.metricSnapshot(
        CounterSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(CounterDataPointSnapshot.builder().value(value.doubleValue()).build())
            .build());
  }

  private void perPeer(
      String name, String help, Collection<PeerStatus> peers, ToDoubleFunction<PeerStatus> value) {
    Map<String, Double> values = new LinkedHashMap<>();
    peers.forEach(peer -> values.put(peer.name(), value.applyAsDouble(peer)));
    gauges(name, help, "peer", values);
  }

  private void perPeerTotal(
      String name, String help, Collection<PeerStatus> peers, ToDoubleFunction<PeerStatus> value) {
    CounterSnapshot.Builder family = CounterSnapshot.builder().name(name).help(help);
    for (PeerStatus peer : peers) {
      family.dataPoint(
          CounterDataPointSnapshot.builder()
              .labels(Labels.of("peer", peer.name()))
              .value(value.applyAsDouble(peer))
              .build());
    }
    all.metricSnapshot(family.build());
  }
}
