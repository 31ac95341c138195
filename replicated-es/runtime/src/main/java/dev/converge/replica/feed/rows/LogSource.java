package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The logs, as the feed reads them. May block on the database. */
interface LogSource {
  /** Returns the next rows of a log behind {@code after}, in order; none if there are none. */
  List<LogRow> rows(ReplicaId origin, long after);

  /**
   * Returns a lower bound on the times of the log's events after {@code after}; null if there are
   * none. A loose bound causes needless reads.
   */
  @Nullable HybridTimestamp earliest(ReplicaId origin, long after);
}
