package dev.converge.projection.query;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.rows.MergedRows;
import java.util.Objects;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/**
 * The offset of an event in a query by slice. It is valid on every node and across restarts, and
 * fits the offset tables of Pekko Projections. Immutable.
 */
public final class FeedOffset extends Offset {
  private static final int PROVISIONAL = 1;
  private static final int ENDS_TIME = 2;

  private final FeedCursor cursor;
  private final int flags;

  /**
   * Creates an offset.
   *
   * @param isProvisional see {@link dev.converge.replica.feed.rows.MergedRows#recounting}
   * @param endsTime whether no wanted event follows that has the cursor's time
   */
  FeedOffset(FeedCursor cursor, boolean isProvisional, boolean endsTime) {
    this.cursor = cursor;
    this.flags = (isProvisional ? PROVISIONAL : 0) | (endsTime ? ENDS_TIME : 0);
  }

  /**
   * Parses the output of {@link #text}.
   *
   * @throws IllegalArgumentException if the string is not an offset
   */
  public static FeedOffset parse(String text) {
    FeedCursor cursor = text.matches("[0-3].+") ? FeedCursor.parse(text.substring(1)) : null;
    if (cursor == null || cursor.last() == null || !MergedRows.hasIssued(cursor)) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an offset of Converge's read journal");
    }
    int flags = text.charAt(0) - '0';
    return new FeedOffset(cursor, (flags & PROVISIONAL) != 0, (flags & ENDS_TIME) != 0);
  }

  /** Returns an opaque ASCII string of at most 255 characters, for a custom offset store. */
  public String text() {
    return flags + cursor.text();
  }

  FeedCursor cursor() {
    return cursor;
  }

  boolean isProvisional() {
    return (flags & PROVISIONAL) != 0;
  }

  /** Returns a time up to which the reader has every wanted event. */
  HybridTimestamp completeUpTo() {
    long time = timeOf(cursor).packed();
    return HybridTimestamp.ofPacked((flags & ENDS_TIME) != 0 ? time : Math.max(0, time - 1));
  }

  static HybridTimestamp timeOf(FeedCursor cursor) {
    return Objects.requireNonNull(cursor.last()).time();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FeedOffset offset
        && cursor.equals(offset.cursor)
        && flags == offset.flags;
  }

  @Override
  public int hashCode() {
    return 31 * cursor.hashCode() + flags;
  }

  @Override
  public String toString() {
    return "FeedOffset(" + text() + ")";
  }
}
