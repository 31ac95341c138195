package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.pekko.feed.FeedCursor;
import java.util.List;
import java.util.Optional;

/**
 * Feed cursors without the retired logs that their readers have passed. An entry under a reserved
 * name, like those of {@link AcceptedHoles}, has the number of omitted logs. Pure.
 */
public final class ShortCursors {
  private static final ReplicaId OMITTED = ReplicaId.of("...s");

  private ShortCursors() {}

  public static FeedCursor shorten(FeedCursor cursor, Lineage lineage) {
    VersionVector listed = lineage.shortenCursor(cursor.whole());
    return listed == cursor.whole()
        ? cursor
        : new FeedCursor(cursor.last(), listed.with(OMITTED, size(cursor.whole()) - size(listed)));
  }

  /** Returns the cursor with all its logs; empty if this node lacks a join record for that. */
  public static Optional<FeedCursor> expand(FeedCursor cursor, Lineage lineage) {
    long omitted = cursor.whole().get(OMITTED);
    if (omitted == 0) {
      return Optional.of(cursor);
    }
    List<Dot> listed = cursor.whole().lastDots();
    listed.remove(new Dot(OMITTED, omitted));
    VersionVector all = lineage.expand(VersionVector.ofLastDots(listed));
    return size(all) - listed.size() == omitted
        ? Optional.of(new FeedCursor(cursor.last(), all))
        : Optional.empty();
  }

  private static long size(VersionVector rows) {
    return rows.lastDots().size();
  }
}
