package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;

/**
 * A position in the merged feed. Its size does not depend on the number of logs.
 *
 * <p>Instead of an LSN for each log, it holds the number of events up to its {@link #anchor}. A
 * node knows how many events its logs have ever had, and which of them remain after the anchor. The
 * difference equals that number exactly if no event after the anchor is missing. So compaction
 * needs to record nothing, and the check also holds on a node that joined or was restored.
 *
 * @param last the last position that was read
 * @param accepted the time up to which a reader from the oldest event may miss compacted events;
 *     zero once it has passed that time
 * @param count the number of events up to the anchor, compacted ones included; negative until it is
 *     known, and all missing events are accepted meanwhile
 */
record MergedCursor(FeedPlace last, HybridTimestamp accepted, long count) {
  private static final ReplicaId COUNT = ReplicaId.of("...n");
  private static final ReplicaId ACCEPTED = ReplicaId.of("...to");
  private static final ReplicaId NO_ORIGIN = ReplicaId.of("end");

  /** Decodes a cursor of the merged feed, or the start. */
  static MergedCursor of(FeedCursor cursor) {
    FeedPlace last = cursor.last();
    return new MergedCursor(
        last == null ? endOf(HybridTimestamp.ZERO) : last,
        HybridTimestamp.ofPacked(cursor.whole().get(ACCEPTED)),
        cursor.whole().get(COUNT) - 1);
  }

  /**
   * Returns whether a cursor has a count in place of log positions. A node that ignores counts adds
   * positions, and the count is then outdated.
   */
  static boolean hasCount(FeedCursor cursor) {
    return cursor.whole().get(COUNT) > 0 && AcceptedHoles.removedFrom(cursor.whole()).isEmpty();
  }

  /** Returns the position after all events of this time, whatever their origin. */
  static FeedPlace endOf(HybridTimestamp time) {
    return new FeedPlace(time, NO_ORIGIN, Long.MAX_VALUE);
  }

  /** Returns whether an event follows a position, which may be one from {@link #endOf}. */
  static boolean follows(FeedPlace event, FeedPlace position) {
    return position.lsn() == Long.MAX_VALUE
        ? event.time().compareTo(position.time()) > 0
        : event.compareTo(position) > 0;
  }

  boolean isCounted() {
    return count >= 0;
  }

  /** Returns whether the reader may still miss compacted events. */
  boolean isAccepting() {
    return !isCounted() || !accepted.equals(HybridTimestamp.ZERO);
  }

  boolean accepts(FeedPlace event) {
    return !isCounted() || event.time().compareTo(accepted) <= 0;
  }

  /** Returns the position after which no event may be missing. */
  FeedPlace anchor() {
    return isAccepting() ? endOf(accepted) : last;
  }

  /** Returns the cursor after the next event. */
  MergedCursor after(FeedPlace event) {
    return accepts(event)
        ? new MergedCursor(event, accepted, count)
        : new MergedCursor(event, HybridTimestamp.ZERO, count + 1);
  }

  /** Returns the cursor of a reader that has read all that is final at {@code finalTime}. */
  MergedCursor caughtUp(HybridTimestamp finalTime) {
    return isCounted() && accepted.compareTo(finalTime) <= 0
        ? new MergedCursor(anchor(), HybridTimestamp.ZERO, count)
        : this;
  }

  FeedCursor encode(FeedScope scope) {
    if (last.time().equals(HybridTimestamp.ZERO)) {
      return FeedCursor.START;
    }
    VersionVector entries = VersionVector.empty();
    if (isCounted()) {
      entries = entries.with(COUNT, count + 1);
    }
    if (accepted.packed() > 0) {
      entries = entries.with(ACCEPTED, accepted.packed());
    }
    return scope.stamp(new FeedCursor(last, entries));
  }
}
