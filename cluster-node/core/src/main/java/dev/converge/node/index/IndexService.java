package dev.converge.node.index;

import dev.converge.node.index.IndexReads.EntityRow;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.entity.LocalRef;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.threads.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of a node: one thread that updates those of all partitions, and a few for queries.
 * Without definitions it starts no thread and keeps no file. Thread-safe; only closing blocks.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class IndexService implements Indexes, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IndexService.class);

  /** How long a query that can check its hits waits for the index. */
  private static final Duration SHORT_WAIT = Duration.ofMillis(100);

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
  private static final int MIN_QUERY_THREADS = 4;

  private final List<IndexDefinition> declared;
  private final Partitions partitions;
  private final Map<Integer, PartitionIndexes> attached = new ConcurrentHashMap<>();
  private final Worker updates;
  private final Worker queries;

  /**
   * An entry of an index {@linkplain IndexDefinition#byTime by time}.
   *
   * @param time its key
   * @param id the entity
   * @param stamp changes whenever the entity is indexed again; valid within one index file
   */
  public record Due(Instant time, String id, long stamp) {}

  /**
   * Starts maintaining indexes in the partitions that are open now or later.
   *
   * @param folders returns the directory of a partition's local files
   * @param ended gets an {@link Error} of the service's threads
   */
  public IndexService(
      List<IndexDefinition> definitions,
      Partitions partitions,
      Function<PartitionId, Path> folders,
      MemoryBudget budget,
      CompletableFuture<Throwable> ended) {
    this.declared =
        definitions.stream()
            .filter(IndexDefinition::isDeclared)
            .sorted(Comparator.comparing(IndexService::typeOf).thenComparing(IndexDefinition::name))
            .toList();
    this.partitions = partitions;
    this.updates = new Worker("converge-indexes", 1, ended);
    updates.setRemoveOnCancelPolicy(true);
    updates.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    int threads = Math.max(MIN_QUERY_THREADS, Runtime.getRuntime().availableProcessors());
    this.queries = new Worker("converge-index-queries", threads, ended);
    Map<String, List<IndexDefinition>> byType =
        definitions.stream().collect(Collectors.groupingBy(IndexService::typeOf));
    List<IndexedType> types = byType.values().stream().map(IndexedType::new).toList();
    long bytes = budget.bytes(MemoryBudget.Share.QUEUES) / 2 / partitions.layout().count();
    partitions.onOpen(partition -> attach(partition, folders.apply(partition.id()), types, bytes));
  }

  private static String typeOf(IndexDefinition index) {
    return index.type().name();
  }

  private void attach(Partition partition, Path folder, List<IndexedType> types, long bytes) {
    if (types.isEmpty()) {
      deleteUnused(folder);
      return;
    }
    int number = partition.id().number();
    PartitionIndexes indexes = new PartitionIndexes(partition, folder, types, updates, bytes);
    attached.put(number, indexes);
    indexes.start();
    partition.onClose(
        () -> {
          attached.remove(number, indexes);
          indexes.close();
        });
  }

  /** Deletes the file of former indexes, which would keep the states of entities erased later. */
  private static void deleteUnused(Path folder) {
    try {
      if (IndexFile.exists(folder)) {
        IndexFile.delete(folder);
      }
    } catch (IOException e) {
      LOG.warn("the unused indexes.db in {} cannot be deleted; delete it by hand", folder, e);
    }
  }

  @Override
  public CompletionStage<IndexPage> find(EntityType<?, ?, ?> type, IndexQuery query) {
    return search(
        type,
        query,
        query.token() != null,
        (views, range) -> new IndexSearch(views, query, range).page(false));
  }

  /**
   * Works like {@link Indexes#find} for a caller that only serializes the states. A state may then
   * be an opaque node with the stored JSON text, which saves parsing and rendering it again.
   */
  public CompletionStage<IndexPage> findForResponse(EntityType<?, ?, ?> type, IndexQuery query) {
    return search(
        type,
        query,
        query.token() != null,
        (views, range) -> new IndexSearch(views, query, range).page(true));
  }

  /**
   * Works like {@link Indexes#find} among candidates, in O(their number).
   *
   * @param among must lie within the query's prefixes
   */
  public CompletionStage<IndexPage> find(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return search(
        type,
        query,
        query.token() != null,
        (views, range) -> new CandidateSearch(views, query, range, among).page());
  }

  @Override
  public CompletionStage<IndexCount> count(EntityType<?, ?, ?> type, IndexQuery query) {
    return search(
        type,
        query,
        true,
        (views, range) -> new IndexSearch(views, query, range).count(timeoutOf(query)));
  }

  /** Works like {@link Indexes#count} among candidates, and reads the state of each match. */
  public CompletionStage<IndexCount> count(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return search(
        type,
        query,
        true,
        (views, range) -> new CandidateSearch(views, query, range, among).count());
  }

  private static Duration timeoutOf(IndexQuery query) {
    Duration asked = query.timeout();
    return asked == null ? DEFAULT_TIMEOUT : asked;
  }

  private <T> CompletionStage<T> search(
      EntityType<?, ?, ?> type,
      IndexQuery query,
      boolean mustBeCurrent,
      BiFunction<List<IndexView>, KeyRange, T> result) {
    return staged(
        () -> {
          IndexDefinition index = named(type.name(), query.index());
          KeyRange range = query.range(index.paths());
          List<CompletableFuture<IndexView>> views =
              query.idPrefixes().stream()
                  .flatMap(prefix -> partitions.layout().partitionsOf(prefix).stream())
                  .distinct()
                  .map(number -> view(indexesOf(number), index, query, mustBeCurrent))
                  .toList();
          return CompletableFuture.allOf(views.toArray(new CompletableFuture<?>[0]))
              .thenApplyAsync(
                  done -> {
                    List<IndexView> all = views.stream().map(CompletableFuture::join).toList();
                    return result.apply(all, range);
                  },
                  orCaller(queries));
        });
  }

  private IndexDefinition named(String type, String name) {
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

  private PartitionIndexes indexesOf(int number) {
    Partition partition = partitions.get(number);
    PartitionIndexes indexes = attached.get(number);
    if (indexes == null || indexes.partition() != partition) {
      throw new PartitionUnavailableException(number, "it is closing");
    }
    LocalRef.requireConfirmed(partition.database());
    return indexes;
  }

  private CompletableFuture<IndexView> view(
      PartitionIndexes indexes, IndexDefinition index, IndexQuery query, boolean mustBeCurrent) {
    SessionToken token = query.token();
    Duration timeout = timeoutOf(query);
    if (token == null) {
      return caughtUp(indexes, index, timeout, mustBeCurrent);
    }
    long start = System.nanoTime();
    return indexes
        .partition()
        .entities()
        .awaitSession(token, "", timeout)
        .toCompletableFuture()
        .thenCompose(
            done -> caughtUp(indexes, index, timeout.minusNanos(System.nanoTime() - start), true));
  }

  private CompletableFuture<IndexView> caughtUp(
      PartitionIndexes indexes, IndexDefinition index, Duration timeout, boolean mustBeCurrent) {
    // A small index is built in the step that opens its file, so that step is worth waiting for.
    IndexFile before = indexes.file();
    boolean isStarting =
        before == null || (!before.stored(index).isBuilt() && before.stored(index).scanned() == 0);
    boolean waitsLong = mustBeCurrent || (isStarting && indexes.failure().isEmpty());
    return indexes
        .catchUp(waitsLong ? timeout : SHORT_WAIT)
        .thenApply(isCurrent -> built(indexes, index, isCurrent, mustBeCurrent));
  }

  private IndexView built(
      PartitionIndexes indexes, IndexDefinition index, boolean isCurrent, boolean mustBeCurrent) {
    IndexFile file = indexes.file();
    boolean isBehind = mustBeCurrent && !isCurrent;
    if (file != null && file.stored(index).isBuilt() && !isBehind) {
      return new IndexView(indexes, file, index, isCurrent);
    }
    int number = indexes.partition().id().number();
    if (attached.get(number) != indexes) {
      throw new PartitionUnavailableException(number, "it closed during the request");
    }
    if (indexes.failure().isPresent()) {
      throw IndexView.unavailable(index, "cannot be updated; see the node's log");
    }
    if (file == null || !file.stored(index).isBuilt()) {
      throw new IndexBuildingException(typeOf(index), index.name(), statusOf(index).scanned());
    }
    throw IndexView.unavailable(index, "did not catch up with the journal in time");
  }

  /**
   * Returns a partition's entries up to and including a time, in the order of time and id. It waits
   * only briefly for the index, so the caller must check each entity's state.
   *
   * @param after the last entry of the previous page; null for the first page
   * @return fails with {@code EntityUnavailableException} during a build or if the partition is
   *     closed
   */
  public CompletionStage<List<Due>> due(
      int partition, IndexDefinition index, @Nullable Due after, Instant until, int limit) {
    KeyRange all = KeyRange.of(IndexKeys.time(Instant.MIN), IndexKeys.after(IndexKeys.time(until)));
    KeyRange range = after == null ? all : all.following(positionOf(after), false);
    return staged(
        () ->
            caughtUp(indexesOf(partition), index, DEFAULT_TIMEOUT, false)
                .thenApplyAsync(view -> dueIn(view, range, limit), orCaller(queries)));
  }

  private static Position positionOf(Due entry) {
    return new Position(IndexKeys.time(entry.time()), entry.id());
  }

  private static List<Due> dueIn(IndexView view, KeyRange range, int limit) {
    List<Position> entries = view.scan(range, IndexReads.ALL_IDS, false, limit);
    Map<String, EntityRow> rows = view.rows(entries.stream().map(Position::id).toList(), false);
    List<Due> due = new ArrayList<>(entries.size());
    for (Position entry : entries) {
      // An entity that was removed since the scan still fills its place; no row has the stamp 0.
      EntityRow row = rows.get(entry.id());
      due.add(new Due(IndexKeys.timeOf(entry.key()), entry.id(), row == null ? 0 : row.stamp()));
    }
    return due;
  }

  /**
   * Moves an entry to another time until its entity is indexed again. Does nothing if that has
   * happened since the entry was returned.
   *
   * @param until null to remove the entry
   */
  public CompletionStage<Void> postpone(
      int partition, IndexDefinition index, Due entry, @Nullable Instant until) {
    return staged(
        () -> {
          PartitionIndexes indexes = indexesOf(partition);
          return CompletableFuture.runAsync(
              () -> move(indexes, index, entry, until), orCaller(updates));
        });
  }

  private static void move(
      PartitionIndexes indexes, IndexDefinition index, Due entry, @Nullable Instant until) {
    try {
      indexes.move(
          index, positionOf(entry), entry.stamp(), until == null ? null : IndexKeys.time(until));
    } catch (SQLException e) {
      indexes.rebuildIfDamaged(e);
      throw IndexView.unavailable(index, "cannot be updated: " + e.getMessage());
    }
  }

  @Override
  public List<IndexStatus> status() {
    return declared.stream().map(this::statusOf).toList();
  }

  private IndexStatus statusOf(IndexDefinition index) {
    int built = 0;
    long scanned = 0;
    long lag = 0;
    long unreadable = 0;
    Optional<String> failure = Optional.empty();
    for (PartitionIndexes indexes : attached.values()) {
      IndexFile file = indexes.file();
      if (file != null) {
        IndexCatalog.Stored stored = file.stored(index);
        built += stored.isBuilt() ? 1 : 0;
        scanned += stored.scanned();
        unreadable += stored.unreadable();
      }
      lag += indexes.lag();
      failure = failure.or(indexes::failure);
    }
    boolean isReady = built == partitions.layout().count();
    return new IndexStatus(
        typeOf(index), index.name(), index.paths(), isReady, scanned, lag, unreadable, failure);
  }

  private static <T> CompletionStage<T> staged(Supplier<CompletionStage<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Lets a task that comes after {@link #close} fail on the closed file instead of being lost. */
  private static Executor orCaller(Executor executor) {
    return task -> {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException e) {
        task.run();
      }
    };
  }

  @Override
  public void close() {
    List<PartitionIndexes> all = List.copyOf(attached.values());
    attached.clear();
    all.forEach(PartitionIndexes::close);
    updates.shutdown();
    queries.shutdown();
  }
}
