package dev.converge.node.index.internal;

import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.index.Indexes;
import dev.converge.node.index.internal.IndexPlacement.Search;
import dev.converge.node.index.internal.IndexReads.EntityRow;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.pekko.EntityType;
import dev.converge.replica.Partitions;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.ThreadScheduler;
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
 */
public final class IndexService implements Indexes, AutoCloseable {
  private static final int MIN_QUERY_THREADS = 4;

  private final PartitionLayout layout;
  private final HostedIndexes hosted;
  private final Threads threads;
  private final IndexPlacement placement;

  /**
   * The parts of a node that its indexes need.
   *
   * @param directories returns the directory of a partition's local files
   * @param ended gets an {@link Error} of the service's threads
   */
  public record Setup(
      List<IndexDefinition> definitions,
      Partitions partitions,
      Function<PartitionId, Path> directories,
      MemoryBudget budget,
      CompletableFuture<Throwable> ended) {}

  private record Threads(
      ThreadScheduler updates, ThreadScheduler queries, ThreadScheduler callers) {
    static Threads create(CompletableFuture<Throwable> ended) {
      ThreadScheduler updates = new ThreadScheduler("converge-indexes", 1, ended);
      updates.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
      int count = Math.max(MIN_QUERY_THREADS, Runtime.getRuntime().availableProcessors());
      return new Threads(
          updates,
          new ThreadScheduler("converge-index-queries", count, ended),
          new ThreadScheduler("converge-index-calls", 2 * count, ended));
    }
  }

  /**
   * An entry of an index {@linkplain IndexDefinition#byTime by time}.
   *
   * @param time its key
   * @param id the entity
   * @param stamp changes whenever the entity is indexed again; valid within one index file
   */
  public record Due(Instant time, String id, long stamp) {}

  private IndexService(
      PartitionLayout layout, HostedIndexes hosted, Threads threads, IndexPlacement placement) {
    this.layout = layout;
    this.hosted = hosted;
    this.threads = threads;
    this.placement = placement;
  }

  /** Starts the indexes of a node that hosts all its partitions. */
  public static IndexService local(Setup setup) {
    PartitionLayout layout = setup.partitions().layout();
    Threads threads = Threads.create(setup.ended());
    HostedIndexes hosted = host(setup, threads, Optional.empty());
    IndexPlacement placement = new LocalIndexes(hosted, layout, orCaller(threads.queries()));
    return new IndexService(layout, hosted, threads, placement);
  }

  /** Starts the indexes of a worker, and serves the queries of the others. */
  public static IndexService inRegion(Setup setup, Region region) {
    PartitionLayout layout = setup.partitions().layout();
    // A worker that has crashed may never host these partitions again.
    for (int number = 0; number < layout.count(); number++) {
      IndexFile.in(setup.directories().apply(layout.id(number))).deleteUnused();
    }
    Threads threads = Threads.create(setup.ended());
    HostedIndexes hosted = host(setup, threads, Optional.of(region.sharedDir()));
    RegionProgress others = RegionProgress.exchange(region, hosted);
    Executor queries = orCaller(threads.queries());
    new IndexServer(hosted, queries).serve(region);
    IndexPlacement placement =
        new RegionIndexes(region, layout, others, queries, threads.callers());
    return new IndexService(layout, hosted, threads, placement);
  }

  private static HostedIndexes host(Setup setup, Threads threads, Optional<Path> sharedDir) {
    HostedIndexes hosted = new HostedIndexes(setup.definitions(), setup.partitions(), sharedDir);
    long bytes = setup.budget().bytes(MemoryBudget.Share.QUEUES) / 2;
    hosted.start(setup.directories(), threads.updates(), bytes);
    return hosted;
  }

  @Override
  public CompletionStage<IndexPage> find(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> placement.page(search(type, query), false));
  }

  /**
   * Works like {@link Indexes#find} for a caller that only serializes the states. Each state is an
   * opaque node with its JSON text, because a tree can take forty times as much heap.
   */
  public CompletionStage<IndexPage> findForResponse(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> placement.page(search(type, query), true));
  }

  /**
   * Works like {@link #findForResponse} among candidates.
   *
   * @param among must lie within the query's prefixes
   */
  public CompletionStage<IndexPage> findForResponse(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return staged(() -> among(search(type, query), among, false, CandidateSearch::page));
  }

  @Override
  public CompletionStage<IndexCount> count(EntityType<?, ?, ?> type, IndexQuery query) {
    return staged(() -> placement.count(search(type, query)));
  }

  /** Works like {@link Indexes#count} among candidates, and reads the state of each match. */
  public CompletionStage<IndexCount> count(
      EntityType<?, ?, ?> type, IndexQuery query, Candidates among) {
    return staged(() -> among(search(type, query), among, true, CandidateSearch::count));
  }

  @Override
  public CompletionStage<IndexGroups> aggregate(
      EntityType<?, ?, ?> type, IndexQuery query, int groupBy) {
    return staged(() -> placement.aggregate(search(type, query.unsorted()), groupBy));
  }

  /** Works like {@link Indexes#aggregate} among candidates, and reads the state of each match. */
  public CompletionStage<IndexGroups> aggregate(
      EntityType<?, ?, ?> type, IndexQuery query, int groupBy, Candidates among) {
    return staged(() -> {
      Search search = search(type, query.unsorted());
      Totals totals = new Totals(search.index(), search.query(), groupBy);
      return among(search, among, true, it -> it.aggregate(totals));
    });
  }

  private Search search(EntityType<?, ?, ?> type, IndexQuery query) {
    IndexDefinition index = hosted.named(type.name(), query.index());
    KeyRange range = query.range(index.paths());
    List<Integer> needed =
        query.idPrefixes().stream()
            .flatMap(prefix -> layout.partitionsOf(prefix).stream())
            .distinct()
            .toList();
    return new Search(index, query.checkedFor(index.paths()), range, needed);
  }

  private <T> CompletionStage<T> among(
      Search search, Candidates among, boolean mustBeCurrent, Function<CandidateSearch, T> result) {
    return placement.withEntries(
        search,
        mustBeCurrent,
        entries -> result.apply(new CandidateSearch(entries, search, among)));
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
    return staged(() ->
        hosted
            .caughtUp(
                hosted.of(partition),
                index,
                IndexQuery.by(index.name()),
                IndexQuery.DEFAULT_TIMEOUT,
                false)
            .thenApplyAsync(view -> dueIn(view, range, limit), orCaller(threads.queries())));
  }

  private static Position positionOf(Due entry) {
    return new Position(IndexKeys.time(entry.time()), entry.id());
  }

  private static List<Due> dueIn(IndexView view, KeyRange range, int limit) {
    List<Position> entries = view.scan(range, limit);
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
   * Moves an entry to other times until its entity is indexed again. Does nothing if that has
   * happened since the entry was returned.
   *
   * @param until empty to remove the entry
   */
  public CompletionStage<Void> postpone(
      int partition, IndexDefinition index, Due entry, List<Instant> until) {
    return staged(() -> {
      PartitionIndexes indexes = hosted.of(partition);
      return CompletableFuture.runAsync(
          () -> move(indexes, index, entry, until), orCaller(threads.updates()));
    });
  }

  private static void move(
      PartitionIndexes indexes, IndexDefinition index, Due entry, List<Instant> until) {
    try {
      indexes.move(
          index, positionOf(entry), entry.stamp(), until.stream().map(IndexKeys::time).toList());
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
    return hosted.progress(index).plus(placement.elsewhere(index)).status(index, layout.count());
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
    threads.callers().shutdown();
    threads.updates().shutdown();
    threads.queries().shutdown();
  }
}
