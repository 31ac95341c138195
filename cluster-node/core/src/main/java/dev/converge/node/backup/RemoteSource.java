package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.journal.ReplicaLog.ExportPage;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A partition on any worker of the region, read through {@link BackupService}. Not thread-safe. */
final class RemoteSource implements BackupSource {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Far shorter than a cursor lasts. */
  private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(20).toNanos();

  private final Region region;
  private final int partition;
  private final long instance;
  private final BackupHeader.Settings settings;
  private long readAt = System.nanoTime();

  private RemoteSource(Region region, int partition, BinaryReader opened) {
    if (opened.readBoolean()) {
      throw new PartitionUnavailableException(
          partition, "it is still joining and does not have all data yet");
    }
    this.region = region;
    this.partition = partition;
    this.instance = opened.readLong();
    this.settings =
        new BackupHeader.Settings(opened.readFixed32(), new String(opened.readBytes32(), UTF_8));
  }

  /** See {@link NodeBackup#prepareRegion}. */
  static CompletableFuture<BackupSource> open(
      Region region, int partition, boolean isComplete, Duration limit) {
    long millis = isComplete ? Math.max(1, limit.toMillis()) : 0;
    BinaryWriter request = new BinaryWriter();
    request.writeLong(millis);
    return region
        .call(
            partition,
            BackupService.OPEN,
            request.toByteArray(),
            Region.Delivery.POLL,
            Region.DEFAULT_TIMEOUT.plusMillis(millis))
        .toCompletableFuture()
        .handle(
            (bytes, error) -> {
              if (error != null) {
                Throwable cause = Failures.cause(error);
                throw cause instanceof PartitionUnavailableException unavailable
                    ? unavailable
                    : new PartitionUnavailableException(
                        partition, String.valueOf(cause.getMessage()));
              }
              return new RemoteSource(region, partition, BackupService.reader(bytes));
            });
  }

  @Override
  public BackupHeader.Settings settings() {
    return settings;
  }

  @Override
  public Optional<byte[]> hookProgress() {
    BinaryReader in = call(request(BackupService.HOOK_PROGRESS));
    return in.readBoolean() ? Optional.of(in.readBytes32()) : Optional.empty();
  }

  @Override
  public ExportPage page(byte[] cursor, int maxBytes) {
    BinaryReader in = call(request(BackupService.PAGE).writeBytes32(cursor).writeFixed32(maxBytes));
    readAt = System.nanoTime();
    return new ExportPage(in.readBytes32(), in.readBytes32(), BackupService.readVector(in));
  }

  @Override
  public void keepAlive(byte[] cursor) {
    if (System.nanoTime() - readAt > KEEP_ALIVE_NANOS) {
      page(cursor, 0);
    }
  }

  @Override
  public VersionVector hooks() {
    return BackupService.readVector(call(request(BackupService.HOOKS)));
  }

  @Override
  public boolean isIntact() {
    return true; // the host checks after each read
  }

  private BinaryWriter request(int what) {
    BinaryWriter out = new BinaryWriter();
    out.writeLong(instance);
    return out.writeByte(what);
  }

  private BinaryReader call(BinaryWriter request) {
    byte[] response;
    try {
      response =
          region
              .call(
                  partition,
                  BackupService.READ,
                  request.toByteArray(),
                  Region.Delivery.REPEATABLE,
                  TIMEOUT)
              .toCompletableFuture()
              .join();
    } catch (CompletionException e) {
      throw new IllegalStateException(
          "cannot read partition " + partition + ": " + Failures.cause(e).getMessage(), e);
    }
    BinaryReader in = BackupService.reader(response);
    if (!in.readBoolean()) {
      throw BackupSource.closed(partition);
    }
    return in;
  }
}
