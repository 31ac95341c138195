package dev.converge.node.index;

import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The secondary indexes that {@code converge.indexes} declares. They cover the present states on
 * this node, so they keep working during a network partition. On a worker they cover its region.
 * Thread-safe; nothing blocks.
 *
 * <p>A stage fails with {@link IllegalArgumentException} if the index does not exist or has too few
 * columns for the query, with {@link IndexBuildingException} during a build, and with another
 * {@link dev.converge.pekko.EntityUnavailableException} on a timeout or if a partition is closed.
 */
public interface Indexes {
  /**
   * Returns a page of hits, in O(log entries + limit) for each partition.
   *
   * <p>The query first waits up to 100 ms for the index to include this node's journal. If the
   * index lags further, each hit is checked against the entity's state: the page can then omit
   * entities, but has no wrong hit. With a {@linkplain IndexQuery#session session}, the query waits
   * until its timeout instead.
   */
  CompletionStage<IndexPage> find(EntityType<?, ?, ?> type, IndexQuery query);

  /**
   * Counts the matching entries, in O(their number), once the index includes this node's journal.
   * Ignores the query's limit and cursor, and fails if counting outlasts the query's timeout.
   */
  CompletionStage<IndexCount> count(EntityType<?, ?, ?> type, IndexQuery query);

  /**
   * Returns the count, exact sum, minimum and maximum of the index's last column, for each group of
   * the matching entries. Waits and fails like {@link #count}, and takes O(entries of the page's
   * groups). The query's limit and cursor apply to groups, and its sort column is ignored.
   *
   * @param groupBy the number of leading columns that form a group; 0 for one total
   */
  default CompletionStage<IndexGroups> aggregate(
      EntityType<?, ?, ?> type, IndexQuery query, int groupBy) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " has no aggregates"));
  }

  /** Returns the status of each index, sorted by type and name. Does not access the database. */
  List<IndexStatus> status();
}
