package dev.converge.node.backup;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.backup.BackupService.Opened;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.journal.ReplicaLog.ExportPage;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A partition on any worker of the region, read through {@link BackupService}. Not thread-safe. */
final class RemoteSource implements BackupSource {
  /** Far shorter than a cursor lasts. */
  private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(20).toNanos();

  private final Region region;
  private final int partition;
  private final Opened opened;
  private long readAt = System.nanoTime();

  private RemoteSource(Region region, int partition, Opened opened) {
    this.region = region;
    this.partition = partition;
    this.opened = opened;
  }

  /** See {@link RegionBackup#prepare}. */
  static CompletableFuture<BackupSource> open(
      Region region, int partition, boolean isComplete, Duration limit) {
    long millis = isComplete ? Math.max(1, limit.toMillis()) : 0;
    return BackupService.OPEN
        .withTimeout(Region.DEFAULT_TIMEOUT.plusMillis(millis))
        .call(region, partition, millis)
        .toCompletableFuture()
        .handle((opened, error) -> {
          if (error != null) {
            Throwable cause = Failures.cause(error);
            throw cause instanceof PartitionUnavailableException unavailable
                ? unavailable
                : new PartitionUnavailableException(partition, String.valueOf(cause.getMessage()));
          }
          if (opened.isEmpty()) {
            throw new PartitionUnavailableException(
                partition, "it is still joining and does not have all data yet");
          }
          return new RemoteSource(region, partition, opened.get());
        });
  }

  @Override
  public BackupHeader.Settings settings() {
    return opened.settings();
  }

  @Override
  public Optional<byte[]> hookProgress() {
    return BackupService.PROGRESS.decode(read(new BackupService.HookProgress()));
  }

  @Override
  public ExportPage page(byte[] cursor, int maxBytes) {
    byte[] page = read(new BackupService.Page(cursor, maxBytes));
    readAt = System.nanoTime();
    return BackupService.PAGE.decode(page);
  }

  @Override
  public void keepAlive(byte[] cursor) {
    if (System.nanoTime() - readAt > KEEP_ALIVE_NANOS) {
      page(cursor, 0);
    }
  }

  @Override
  public VersionVector hooks() {
    return BackupService.VECTOR.decode(read(new BackupService.Hooks()));
  }

  @Override
  public boolean isIntact() {
    return true; // the host checks after each read
  }

  private byte[] read(BackupService.Part part) {
    try {
      return BackupService.READ
          .call(region, partition, new BackupService.Read(opened.instance(), part))
          .toCompletableFuture()
          .join()
          .orElseThrow(() -> BackupSource.closed(partition));
    } catch (CompletionException e) {
      throw new IllegalStateException(
          "cannot read partition " + partition + ": " + Failures.cause(e).getMessage(), e);
    }
  }
}
