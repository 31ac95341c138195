package dev.converge.node.sync.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The entries of the {@link DeviceRegistry} in one partition. Thread-safe; nothing blocks. */
public final class DeviceRecords {
  private static final Logger LOG = Loggers.of(DeviceRegistry.class);

  /** The most cached entries of all partitions together. */
  private static final int CACHED = 100_000;

  private static final String PREFIX = Keys.key(DeviceEntity.TYPE.name(), "");

  private final Entities entities;
  private final ReplicaLog log;
  private final Executor blocking;
  private final Cache<String, CompletableFuture<DeviceRecord>> records;

  public DeviceRecords(Partition partition, Executor blocking) {
    this.entities = partition.entities();
    this.log = partition.database();
    this.blocking = blocking;
    this.records =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(CACHED / partition.id().count())
            .build();
  }

  /**
   * Follows commits from now on, and notifies {@code changed} of each device whose entry changes.
   */
  public void follow(Consumer<String> changed) {
    log.addRowListener(rows -> {
      for (LogRow row : rows) {
        if (row.entry() instanceof LogEntry.Event event && event.key().startsWith(PREFIX)) {
          records.invalidate(Keys.idOf(event.key()));
          changed.accept(Keys.idOf(event.key()));
        }
      }
    });
  }

  /** Drops the cache, after rows have come of which no listener was notified. */
  public void reload() {
    records.invalidateAll();
  }

  public CompletableFuture<DeviceRecord> find(String device) {
    if (!log.isConfirmed()) {
      // Another process may have stored a revocation. The read fails unless the owner is confirmed.
      return load(device);
    }
    return records
        .asMap()
        .compute(
            device,
            (name, known) ->
                known == null || known.isCompletedExceptionally() ? load(name) : known);
  }

  /** Asks the journal first, so that an unknown name starts no entity. */
  private CompletableFuture<DeviceRecord> load(String device) {
    return names(device, "", 1)
        .thenCompose(found ->
            found.contains(device)
                ? entities
                    .get(DeviceEntity.TYPE, device)
                    .get(ReadLevel.session(SessionToken.of(log.held())), null)
                    .thenApply(EntityAnswer::state)
                : completedFuture(DeviceRecord.UNKNOWN))
        .thenApply(entry -> {
          if (device.equals(DeviceRegistry.READER) && entry.hasEnrolled() && !entry.revoked()) {
            LOG.warn(
                "The device name '{}' is also that of readers of live states, so /v1/devices"
                    + " mixes their sessions; enroll the device under another name and revoke"
                    + " this one",
                device);
          }
          return entry;
        });
  }

  public CompletableFuture<List<String>> names(String prefix, String after, int limit) {
    return CompletableFuture.supplyAsync(
        () -> entities.ids(DeviceEntity.TYPE, prefix, after, limit), blocking);
  }
}
