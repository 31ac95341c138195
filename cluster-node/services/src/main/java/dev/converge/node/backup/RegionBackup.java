package dev.converge.node.backup;

import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Backs up all partitions of a region, wherever they are hosted. Thread-safe. */
public final class RegionBackup {
  private final NodeBackup backup;
  private final Region region;
  private final int count;

  /** Also serves this worker's partitions to the backups of the other workers. */
  public RegionBackup(NodeBackup backup, Region region, Partitions partitions) {
    this.backup = backup;
    this.region = region;
    this.count = partitions.layout().count();
    new BackupService(partitions).addTo(region);
  }

  /**
   * Prepares a backup. Fails with a {@code PartitionUnavailableException} if a partition has no
   * host or is still joining.
   *
   * @param isComplete whether to first get what reachable regions have, within {@code limit}
   */
  public CompletionStage<NodeBackup.Prepared> prepare(boolean isComplete, Duration limit) {
    List<CompletableFuture<BackupSource>> sources =
        IntStream.range(0, count)
            .mapToObj(number -> RemoteSource.open(region, number, isComplete, limit))
            .toList();
    return CompletableFuture.allOf(sources.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> sources.stream().map(CompletableFuture::join).toList())
        .thenApply(all -> out -> backup.export(all, isComplete, out));
  }
}
