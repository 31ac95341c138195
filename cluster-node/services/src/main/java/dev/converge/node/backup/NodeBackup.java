package dev.converge.node.backup;

import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.node.files.FileService;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.BackupPart;
import java.io.IOException;
import java.io.OutputStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Streams a backup of a running node, as fast as the stream accepts it: first the store as of the
 * start, then the journals as of the time when the store has been written. It keeps only one page
 * in memory, and what is written to the store meanwhile. Thread-safe.
 */
public final class NodeBackup {
  private final String node;
  private final Partitions partitions;
  private final Supplier<StoreExport> store;
  private final Optional<FileService> files;
  private final Optional<TelemetryService> telemetry;
  private final Map<Part, BackupPart> parts = new EnumMap<>(Part.class);
  private final LongSupplier wallMillis;
  private final AtomicBoolean isUnderWay = new AtomicBoolean();

  /**
   * Creates the instance for a node that may have files and persistent actors, which follow the
   * journals.
   */
  public NodeBackup(
      String node,
      Partitions partitions,
      Supplier<StoreExport> store,
      Optional<FileService> files,
      Optional<TelemetryService> telemetry,
      Map<Part, BackupPart> actors,
      LongSupplier wallMillis) {
    this.files = files;
    this.telemetry = telemetry;
    parts.putAll(actors);
    telemetry.ifPresent(service -> parts.put(Part.COLD_TELEMETRY, service.backup()));
    this.node = node;
    this.partitions = partitions;
    this.store = store;
    this.wallMillis = wallMillis;
  }

  /** Returns whether a backup is in progress. */
  public boolean isUnderWay() {
    return isUnderWay.get();
  }

  /**
   * Returns the instances of all partitions, to check and then {@linkplain #write write} them. A
   * partition that is opened again in between may have lost its data, so it is not a substitute.
   *
   * @throws PartitionUnavailableException if one is not open
   */
  public List<Partition> select() {
    return partitions.covering("");
  }

  /**
   * Checks that none of these instances has been closed.
   *
   * @throws PartitionUnavailableException if one has
   */
  public void requireOpen(List<Partition> selected) {
    for (Partition partition : selected) {
      if (!source(partition).isIntact()) {
        throw new PartitionUnavailableException(
            partition.id().number(), "it was closed while the backup was being prepared");
      }
    }
  }

  /**
   * Writes it. Blocks on the database and on the stream. What keeps the node from going on is said
   * in the stream.
   *
   * @param selected what {@link #select} returned
   * @throws IOException if the stream takes no more
   * @throws dev.converge.replica.journal.JournalException if the header cannot be read from the
   *     journals; nothing is written then
   */
  public void write(List<Partition> selected, OutputStream out) throws IOException {
    write(selected, false, out);
  }

  /**
   * Works like {@link #write(List, OutputStream)}.
   *
   * @param isComplete whether to add the files that only reachable peers have
   */
  public void write(List<Partition> selected, boolean isComplete, OutputStream out)
      throws IOException {
    export(selected.stream().map(this::source).toList(), isComplete, out);
  }

  /** Returns whether a partition is rejoining, and still lacks writes of its former incarnation. */
  public static boolean isRecovering(Partition partition) {
    ReplicaLifecycle.Phase phase = partition.replicas().phase();
    return (phase == ReplicaLifecycle.Phase.JOINING || phase == ReplicaLifecycle.Phase.ACTIVE)
        && partition.database().missingData() != null;
  }

  /** A backup that has passed its checks. */
  public interface Prepared {
    /** Works like {@link NodeBackup#write(List, OutputStream)}. */
    void write(OutputStream out) throws IOException;
  }

  void export(List<? extends BackupSource> sources, boolean isComplete, OutputStream out)
      throws IOException {
    String failure = null;
    try {
      telemetry.filter(_ -> isComplete).ifPresent(TelemetryService::catchUp);
    } catch (IllegalStateException e) {
      failure = e.getMessage();
    }
    BackupExport export =
        new BackupExport(
            node,
            partitions.layout(),
            sources,
            files.map(FileService::store),
            parts,
            wallMillis,
            out);
    if (failure != null) {
      export.refuse(failure);
      return;
    }
    if (!isUnderWay.compareAndSet(false, true)) {
      export.refuse("another backup is already in progress on " + node);
      return;
    }
    try {
      export.write(store, isComplete ? files.map(FileService::remote) : Optional.empty());
    } finally {
      isUnderWay.set(false);
    }
  }

  private BackupExport.Source source(Partition partition) {
    return BackupExport.Source.of(partition, partitions);
  }
}
