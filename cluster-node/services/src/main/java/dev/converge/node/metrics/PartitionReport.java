package dev.converge.node.metrics;

import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.replica.Partition;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * An open partition, as its host reports it to another worker.
 *
 * @param replicas empty if the replica set did not respond in time
 * @param problem why it rejects writes, with the details for an operator
 */
record PartitionReport(
    ReplicaSample sample, Optional<ReplicasStatus> replicas, Optional<String> problem) {
  /** Collects the report. The future does not fail. */
  static CompletableFuture<PartitionReport> of(
      Partition partition, Optional<String> problem, Duration limit) {
    ReplicaSample sample = ReplicaSample.of(partition);
    return partition
        .replicas()
        .status()
        .toCompletableFuture()
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .handle((status, _) -> new PartitionReport(sample, Optional.ofNullable(status), problem));
  }

  PartitionStatus status(PartitionId id) {
    long rows = sample.held().entries().values().stream().mapToLong(Long::longValue).sum();
    return new PartitionStatus(id, Optional.empty(), rows, replicas);
  }
}
