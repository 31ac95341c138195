package dev.converge.node.telemetry;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.wire.LogRow;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The telemetry of a running node: answers queries, and archives in the background, on one thread
 * for all partitions. Thread-safe.
 */
public final class TelemetryService implements AutoCloseable {
  private static final Logger LOG = Loggers.of(TelemetryService.class);
  private static final long SHORTEST_PAUSE = 1_000;
  private static final long LONGEST_PAUSE = 3_600_000;

  private final Partitions partitions;
  private final ThreadScheduler worker;
  private final BackupPart backup;
  private final Map<Integer, PartitionTelemetry> attached = new ConcurrentHashMap<>();

  private TelemetryService(Partitions partitions, ThreadScheduler worker, BackupPart backup) {
    this.backup = backup;
    this.partitions = partitions;
    this.worker = worker;
  }

  /** Adds the telemetry type to the served ones, unless a type has its name. */
  public static void addType(List<HostedType<?, ?, ?>> served, List<EntityType<?, ?, ?>> unserved) {
    if (Stream.concat(served.stream().map(HostedType::type), unserved.stream())
        .noneMatch(type -> type.name().equals(TelemetryType.NAME))) {
      served.add(new TelemetryType(ReadingSchemas.NONE));
    }
  }

  /**
   * Starts the service, if the telemetry type is served.
   *
   * @param ended completed if its thread meets an {@link Error}
   * @throws StartupException if a worker has cold files outside the shared directory
   */
  public static Optional<TelemetryService> start(
      NodeConfig node,
      List<HostedType<?, ?, ?>> served,
      Partitions partitions,
      ColdLocations cold,
      LongSupplier wallMillis,
      CompletableFuture<Throwable> ended)
      throws StartupException {
    TelemetryConfig config = node.edge().telemetry();
    for (HostedType<?, ?, ?> type : served) {
      if (type instanceof TelemetryType telemetry) {
        cold.requireComplete(partitions.layout());
        TelemetryService service =
            new TelemetryService(
                partitions,
                new ThreadScheduler("converge-telemetry", 1, ended),
                new ColdBackup(
                    cold,
                    partitions.layout(),
                    () -> TelemetryTiers.forgottenBefore(config, wallMillis)));
        partitions.onOpen(partition -> {
          Path root = cold.root(partition.id());
          PrivateFiles.restrict(root);
          HotSegments.Journal journal = journalOf(partition.database());
          service.attach(
              partition,
              new TelemetryTiers(journal, root, config, telemetry.schemas(), wallMillis),
              cold.lock(partition.id()));
        });
        long pause = Math.clamp(config.hot().toMillis() / 10, SHORTEST_PAUSE, LONGEST_PAUSE);
        service.worker.repeat(
            Duration.ofMillis(SHORTEST_PAUSE + pause),
            Duration.ofMillis(pause),
            () -> service.attached.values().forEach(PartitionTelemetry::sweep));
        return Optional.of(service);
      }
    }
    return Optional.empty();
  }

  private static HotSegments.Journal journalOf(JournalDatabase log) {
    return new HotSegments.Journal(
        log.self().toString(),
        (key, after, maxRows) -> {
          List<LogRow> rows = log.entityRows(key, after, maxRows);
          // Another host may have compacted these rows, or this node may not have its data yet.
          LocalRef.requireConfirmed(log);
          return rows;
        },
        key -> BaseSnapshot.of(log.checkpoints(key)));
  }

  private void attach(Partition partition, TelemetryTiers tiers, ColdLock lock) {
    int number = partition.id().number();
    PartitionTelemetry own = new PartitionTelemetry(partition, tiers, lock, worker);
    partition.database().addRowListener(rows -> rows.forEach(own::committed));
    attached.put(number, own);
    partition.onClose(() -> {
      attached.remove(number, own);
      own.close();
    });
    own.sweepUntilComplete(Duration.ofMillis(SHORTEST_PAUSE));
  }

  /**
   * Archives an entity's rows up to a position if they are telemetry, and returns whether the
   * journal may drop them. Blocks.
   */
  public boolean release(String key, long position) {
    if (!key.startsWith(PartitionTelemetry.KEYS)) {
      return true;
    }
    String device = Keys.idOf(key);
    PartitionTelemetry own = attached.get(partitionOf(device));
    return own != null && own.maintain(device, position);
  }

  /** Returns the cold files of all partitions, wherever these are hosted. */
  public BackupPart backup() {
    return backup;
  }

  /**
   * Copies the cold files that the partitions in this process lack, and reachable peers have.
   * Blocks.
   *
   * @throws IllegalStateException if that fails or takes too long
   */
  public void catchUp() {
    attached.values().forEach(PartitionTelemetry::catchUp);
  }

  /** Returns the partition that must be open on this node for a query of a device. */
  public int partitionOf(String device) {
    return partitions.layout().partitionOf(device);
  }

  /**
   * Begins a query. Blocks.
   *
   * @throws EntityErasedException if the device's telemetry is erased
   * @throws PartitionUnavailableException if the partition of its name is closed
   */
  public ReadingCursor open(TelemetryQuery query) throws IOException {
    int number = partitionOf(query.device());
    PartitionTelemetry own = attached.get(number);
    if (own == null) {
      throw new PartitionUnavailableException(number, "it is not open on this node");
    }
    return own.open(query);
  }

  @Override
  public void close() {
    worker.shutdownNow();
    try {
      if (!worker.awaitTermination(10, TimeUnit.SECONDS)) {
        LOG.warn("telemetry archiving did not stop in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
