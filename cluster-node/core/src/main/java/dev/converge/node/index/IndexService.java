package dev.converge.node.index;

import dev.converge.node.index.IndexReads.EntityRow;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.threads.ThreadScheduler;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of a node: one thread that updates those of all partitions, and a few for queries. On
 * a worker, queries and the status cover the region. Without definitions it starts no thread and
 * keeps no file. Thread-safe; only closing blocks.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class IndexService implements Indexes, AutoCloseable {
  private static final int MIN_QUERY_THREADS = 4;

  private final Partitions partitions;
  private final HostedIndexes hosted;
  private final Optional<RegionProgress> others;
  private final ThreadScheduler updates;
  private final ThreadScheduler queries;

  /** Waits for other workers. On the threads of queries, two workers could wait for each other. */
  private final ThreadScheduler callers;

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
    this.partitions = partitions;
    this.updates = new ThreadScheduler("converge-indexes", 1, ended);
    updates.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    int threads = Math.max(MIN_QUERY_THREADS, Runtime.getRuntime().availableProcessors());
    this.queries = new ThreadScheduler("converge-index-queries", threads, ended);
    this.callers = new ThreadScheduler("converge-index-calls", 2 * threads, ended);
    this.hosted = new HostedIndexes(definitions, partitions);
    hosted.start(folders, updates, budget.bytes(MemoryBudget.Share.QUEUES) / 2);
    this.others = partitions.region().map(region -> RegionProgress.exchange(region, hosted));
    partitions.region().ifPresent(new IndexServer(hosted, orCaller(queries))::serve);
  }

  @Override
  public CompletionStage<IndexPage> find(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> new Search(type, query).page(false));
  }

  /**
   * Works like {@link Indexes#find} for a caller that only serializes the states. Each state is an
   * opaque node with its JSON text, because a tree can take forty times as much heap.
   */
  public CompletionStage<IndexPage> findForResponse(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> new Search(type, query).page(true));
  }

  /**
   * Works like {@link #findForResponse} among candidates, in O(their number).
   *
   * @param among must lie within the query's prefixes
   */
  public CompletionStage<IndexPage> findForResponse(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return staged(() -> new Search(type, query).among(among, false, CandidateSearch::page));
  }

  @Override
  public CompletionStage<IndexCount> count(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> new Search(type, query).count());
  }

  /** Works like {@link Indexes#count} among candidates, and reads the state of each match. */
  public CompletionStage<IndexCount> count(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return staged(() -> new Search(type, query).among(among, true, CandidateSearch::count));
  }

  /** A valid query, which runs in this node's partitions or at the hosts in its region. */
  private final class Search {
    private final IndexQuery query;
    private final IndexDefinition index;
    private final KeyRange range;
    private final List<Integer> needed;
    private final Optional<RegionSearch> hosts;

    Search(EntityType<?, ?, ?> type, IndexQuery query) {
      this.query = query;
      this.index = hosted.named(type.name(), query.index());
      this.range = query.range(index.paths());
      this.needed =
          query.idPrefixes().stream()
              .flatMap(prefix -> partitions.layout().partitionsOf(prefix).stream())
              .distinct()
              .toList();
      this.hosts = partitions.region().map(it -> new RegionSearch(it, needed, index, query));
    }

    CompletionStage<IndexPage> page(boolean isRaw) {
      if (hosts.isPresent()) {
        return hosts.get().page(isRaw, orCaller(queries));
      }
      return here(
          false,
          views -> new IndexSearch(views, query, range).slice(isRaw, Slice.PAGE_BYTES).page());
    }

    CompletionStage<IndexCount> count() {
      return hosts.isPresent()
          ? hosts.get().count()
          : here(true, views -> new IndexSearch(views, query, range).count(query.timeout()));
    }

    <T> CompletionStage<T> among(
        Candidates candidates, boolean mustBeCurrent, Function<CandidateSearch, T> result) {
      Function<CandidateEntries, T> search =
          entries -> result.apply(new CandidateSearch(entries, query, range, candidates));
      PartitionLayout layout = partitions.layout();
      if (hosts.isPresent()) {
        CandidateEntries entries = new RegionEntries(hosts.get(), layout, index, mustBeCurrent);
        return CompletableFuture.supplyAsync(() -> search.apply(entries), callers);
      }
      return here(mustBeCurrent, views -> search.apply(CandidateEntries.in(views, layout)));
    }

    private <T> CompletionStage<T> here(
        boolean mustBeCurrent, Function<List<IndexView>, T> result) {
      List<CompletableFuture<IndexView>> views =
          needed.stream()
              .map(number -> hosted.view(hosted.of(number), index, query, mustBeCurrent))
              .toList();
      return CompletableFuture.allOf(views.toArray(new CompletableFuture<?>[0]))
          .thenApplyAsync(
              done -> result.apply(views.stream().map(CompletableFuture::join).toList()),
              orCaller(queries));
    }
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
            hosted
                .caughtUp(hosted.of(partition), index, IndexQuery.DEFAULT_TIMEOUT, false)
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
          PartitionIndexes indexes = hosted.of(partition);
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
    return hosted.declared().stream().map(this::statusOf).toList();
  }

  private IndexStatus statusOf(IndexDefinition index) {
    return hosted
        .progress(index)
        .plus(others.map(it -> it.elsewhere(index)).orElse(IndexProgress.NONE))
        .status(index, partitions.layout().count());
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
    hosted.close();
    callers.shutdown();
    updates.shutdown();
    queries.shutdown();
  }
}
