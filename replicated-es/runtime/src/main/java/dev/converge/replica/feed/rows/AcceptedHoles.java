package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a cursor that began at the oldest event: for each log, the LSN up to which it may
 * pass rows that compaction has removed.
 *
 * <p>The limits are extra entries of {@link FeedCursor#whole} under reserved names. That leaves the
 * cursor's text form unchanged. An entry is dropped once the reader has passed it.
 */
public final class AcceptedHoles {
  private static final String PREFIX = "..";

  /** Five digits in base 36. */
  private static final int NAMES = 36 * 36 * 36 * 36 * 36;

  private AcceptedHoles() {}

  /** Names an entry by a hash, because readers may store cursors in short columns. */
  private static ReplicaId entryOf(ReplicaId origin) {
    int hash = Math.floorMod(origin.toString().hashCode(), NAMES);
    return ReplicaId.of(PREFIX + Integer.toString(hash, 36));
  }

  /** Returns the limits for the logs that are held, as {origin → LSN}. */
  static VersionVector of(FeedCursor cursor, VersionVector held) {
    Map<ReplicaId, Long> limits = new TreeMap<>();
    held.forEach((origin, _) -> limits.put(origin, cursor.whole().get(entryOf(origin))));
    limits.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(limits);
  }

  /** Returns a cursor with those of the limits that it has not reached. */
  static FeedCursor addedTo(FeedCursor cursor, VersionVector limits) {
    VersionVector whole = cursor.whole();
    for (Map.Entry<ReplicaId, Long> limit : limits.entries().entrySet()) {
      if (limit.getValue() > whole.get(limit.getKey())) {
        whole = whole.with(entryOf(limit.getKey()), limit.getValue());
      }
    }
    return new FeedCursor(cursor.last(), whole);
  }

  /** Returns the entries that are positions in real logs. */
  public static VersionVector removedFrom(VersionVector whole) {
    Map<ReplicaId, Long> logs = new TreeMap<>(whole.entries());
    logs.keySet().removeIf(one -> one.incarnation() == 0 && one.name().startsWith(PREFIX));
    return VersionVector.of(logs);
  }
}
