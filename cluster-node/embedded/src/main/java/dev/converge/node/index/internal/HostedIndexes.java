package dev.converge.node.index.internal;

import dev.converge.node.derived.DerivedFile;
import dev.converge.node.derived.IndexHandover;
import dev.converge.node.derived.JournalFollower.Setup;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexQuery;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.ThreadScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The indexes of the partitions that are open on this node. Thread-safe. */
final class HostedIndexes {
  /** How long a query that can check its hits waits for the index. */
  private static final Duration SHORT_WAIT = Duration.ofMillis(100);

  private final List<IndexDefinition> declared;
  private final List<IndexedType> types;
  private final Partitions partitions;
  private final Optional<Path> sharedDir;
  private final Map<Integer, PartitionIndexes> attached = new ConcurrentHashMap<>();

  /**
   * Creates the indexes, which do nothing until they are started.
   *
   * @param sharedDir present on a worker, which passes each file on to the next host
   */
  HostedIndexes(
      List<IndexDefinition> definitions, Partitions partitions, Optional<Path> sharedDir) {
    this.declared =
        definitions.stream()
            .filter(IndexDefinition::isDeclared)
            .sorted(
                Comparator.comparing(HostedIndexes::typeOf).thenComparing(IndexDefinition::name))
            .toList();
    Map<String, List<IndexDefinition>> byType =
        definitions.stream().collect(Collectors.groupingBy(HostedIndexes::typeOf));
    this.types = byType.values().stream().map(IndexedType::new).toList();
    this.partitions = partitions;
    this.sharedDir = sharedDir;
  }

  private static String typeOf(IndexDefinition index) {
    return index.type().name();
  }

  /**
   * Maintains the indexes of each partition that is open now or later.
   *
   * @param bytes the heap for the waiting changes of all partitions
   */
  void start(Function<PartitionId, Path> directories, ThreadScheduler updates, long bytes) {
    PartitionLayout layout = partitions.layout();
    partitions.onOpen(partition ->
        attach(partition, directories.apply(partition.id()), updates, bytes / layout.count()));
  }

  private void attach(Partition partition, Path directory, ThreadScheduler updates, long bytes) {
    int number = partition.id().number();
    DerivedFile file = IndexFile.in(directory);
    Optional<IndexHandover> handover =
        sharedDir.map(shared -> new IndexHandover(shared, number, file));
    if (types.isEmpty()) {
      file.deleteUnused();
      handover.ifPresent(IndexHandover::discard);
      return;
    }
    PartitionIndexes indexes =
        new PartitionIndexes(new Setup(partition, file, handover, updates, bytes), types);
    attached.put(number, indexes);
    indexes.start();
    partition.onClose(() -> {
      attached.remove(number, indexes);
      indexes.close();
    });
  }

  /** Returns the indexes that can be queried, sorted by type and name. */
  List<IndexDefinition> declared() {
    return declared;
  }

  IndexDefinition named(String type, String name) {
    List<String> names = new ArrayList<>();
    for (IndexDefinition index : declared) {
      if (typeOf(index).equals(type)) {
        if (index.name().equals(name)) {
          return index;
        }
        names.add(index.name());
      }
    }
    throw new IllegalArgumentException(
        "entity type '%s' has no index '%s'; %s"
            .formatted(
                type,
                name,
                names.isEmpty()
                    ? "declare it in converge.indexes"
                    : "its indexes are " + String.join(", ", names)));
  }

  /** Returns the indexes of a partition; throws unless it is open here. */
  PartitionIndexes of(int number) {
    Partition partition = partitions.get(number);
    PartitionIndexes indexes = attached.get(number);
    if (indexes == null || indexes.partition() != partition) {
      throw new PartitionUnavailableException(number, "it is closing");
    }
    LocalRef.requireConfirmed(partition.database());
    return indexes;
  }

  /** Throws unless this opening of the partition still serves. */
  void requireOpen(PartitionIndexes indexes) {
    int number = indexes.partition().id().number();
    if (of(number) != indexes) {
      throw new PartitionUnavailableException(number, "it closed during the request");
    }
  }

  /** Waits for the index as a query demands; one with a session needs a current index. */
  CompletableFuture<IndexView> view(
      PartitionIndexes indexes, IndexDefinition index, IndexQuery query, boolean mustBeCurrent) {
    SessionToken token = query.token();
    Duration timeout = query.timeout();
    if (token == null) {
      return caughtUp(indexes, index, query, timeout, mustBeCurrent);
    }
    long start = System.nanoTime();
    return indexes
        .partition()
        .entities()
        .awaitSession(token, "", timeout)
        .toCompletableFuture()
        .thenCompose(_ ->
            caughtUp(indexes, index, query, timeout.minusNanos(System.nanoTime() - start), true));
  }

  CompletableFuture<IndexView> caughtUp(
      PartitionIndexes indexes,
      IndexDefinition index,
      IndexQuery query,
      Duration timeout,
      boolean mustBeCurrent) {
    // A small index is built in the step that opens its file, so that step is worth waiting for.
    IndexFile before = indexes.file();
    boolean isStarting =
        before == null || (!before.stored(index).isBuilt() && before.stored(index).scanned() == 0);
    boolean waitsLong = mustBeCurrent || (isStarting && indexes.failure().isEmpty());
    return indexes
        .catchUp(waitsLong ? timeout : SHORT_WAIT)
        .thenApply(isCurrent -> built(indexes, index, query, isCurrent, mustBeCurrent));
  }

  private IndexView built(
      PartitionIndexes indexes,
      IndexDefinition index,
      IndexQuery query,
      boolean isCurrent,
      boolean mustBeCurrent) {
    IndexFile file = indexes.file();
    boolean isBehind = mustBeCurrent && !isCurrent;
    if (file != null && file.stored(index).isBuilt() && !isBehind) {
      return new IndexView(indexes, file, index, query, isCurrent);
    }
    int number = indexes.partition().id().number();
    if (attached.get(number) != indexes) {
      throw new PartitionUnavailableException(number, "it closed during the request");
    }
    if (indexes.failure().isPresent()) {
      throw IndexView.unavailable(index, "cannot be updated; see the node's log");
    }
    if (file == null || !file.stored(index).isBuilt()) {
      throw new IndexBuildingException(typeOf(index), index.name(), progress(index).scanned());
    }
    throw IndexView.unavailable(index, "did not catch up with the journal in time");
  }

  IndexProgress progress(IndexDefinition index) {
    return attached.values().stream()
        .map(indexes -> indexes.progress(index))
        .reduce(IndexProgress.NONE, IndexProgress::plus);
  }

  /** Closes the files. Blocks. */
  void close() {
    List<PartitionIndexes> all = List.copyOf(attached.values());
    attached.clear();
    all.forEach(PartitionIndexes::close);
  }
}
