package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;

/**
 * The feed that a cursor belongs to. A partitioned node records it in its cursors, under reserved
 * names like those of {@link AcceptedHoles}; the cursors of other nodes have no such entries.
 *
 * @param partitions the number of partitions
 * @param partition the number of one partition, or -1 for all
 */
public record FeedScope(long partitions, long partition) {
  /** The feed of a node with one partition. */
  public static final FeedScope SINGLE = merged(1);

  private static final ReplicaId PARTITIONS = ReplicaId.of("...of");
  private static final ReplicaId PARTITION = ReplicaId.of("...part");

  /** Returns the scope of the feed of all partitions. */
  public static FeedScope merged(int partitions) {
    return new FeedScope(partitions, -1);
  }

  /**
   * Checks that a cursor is the start, or was issued by this feed.
   *
   * @throws FeedGoneException if it is from before a split
   * @throws IllegalArgumentException if it belongs to another feed
   */
  public void require(FeedCursor cursor) {
    VersionVector entries = cursor.whole();
    FeedScope issuer =
        new FeedScope(Math.max(1, entries.get(PARTITIONS)), entries.get(PARTITION) - 1);
    if (cursor.last() != null && issuer.partitions < partitions) {
      throw new FeedGoneException(
          "the cursor belongs to %s, but the data is now split into %s partitions; rebuild the read model from 'states'"
              .formatted(issuer, partitions));
    }
    if (cursor.last() != null && !issuer.equals(this)) {
      throw new IllegalArgumentException(
          "the cursor belongs to "
              + issuer
              + ", but this is "
              + this
              + "; use it with the feed that issued it, or read from 'start'");
    }
  }

  /** Returns the cursor with this scope recorded in it. */
  public FeedCursor stamp(FeedCursor cursor) {
    if (cursor.last() == null) {
      return cursor;
    }
    VersionVector entries = cursor.whole().with(PARTITIONS, partitions);
    return new FeedCursor(
        cursor.last(), partition < 0 ? entries : entries.with(PARTITION, partition + 1));
  }

  /** Returns the page with this scope recorded in all of its cursors. */
  public FinalRows.Page stamp(FinalRows.Page page) {
    return page.withCursors(this::stamp);
  }

  @Override
  public String toString() {
    if (partition >= 0) {
      return "the feed of partition " + partition + " of " + partitions;
    }
    return partitions == 1
        ? "the feed of a cluster without partitions"
        : "the merged feed of " + partitions + " partitions";
  }
}
