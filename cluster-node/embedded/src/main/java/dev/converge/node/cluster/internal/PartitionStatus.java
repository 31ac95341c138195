package dev.converge.node.cluster.internal;

import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One partition of this node at one moment.
 *
 * @param id the partition
 * @param closedBecause why it is not open; empty if it is open
 * @param rows the number of rows that it has received or written, including compacted ones
 * @param replicas its replica set; empty if it is closed, or did not respond in time
 */
public record PartitionStatus(
    PartitionId id, Optional<String> closedBecause, long rows, Optional<ReplicasStatus> replicas) {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** Returns the status of a partition that is not open. */
  public static PartitionStatus closed(PartitionId id, String because) {
    return new PartitionStatus(id, Optional.of(because), 0, Optional.empty());
  }

  /** Returns whether the partition is open. */
  public boolean isOpen() {
    return closedBecause.isEmpty();
  }

  /** Collects the status of every partition, in order. The stage does not fail. */
  public static CompletionStage<List<PartitionStatus>> collect(Partitions partitions) {
    List<CompletableFuture<PartitionStatus>> all = new ArrayList<>();
    for (int number = 0; number < partitions.layout().count(); number++) {
      Optional<Partition> open = partitions.find(number);
      all.add(
          open.isPresent()
              ? collect(open.get())
              : CompletableFuture.completedFuture(
                  closed(partitions.layout().id(number), partitions.closedBecause(number))));
    }
    return CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  private static CompletableFuture<PartitionStatus> collect(Partition partition) {
    long rows =
        partition.database().held().entries().values().stream().mapToLong(Long::longValue).sum();
    return partition
        .replicas()
        .status()
        .toCompletableFuture()
        .orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((status, _) ->
            new PartitionStatus(
                partition.id(), Optional.empty(), rows, Optional.ofNullable(status)));
  }
}
