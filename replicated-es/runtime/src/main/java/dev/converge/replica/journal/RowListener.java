package dev.converge.replica.journal;

import dev.converge.replica.wire.LogRow;
import java.util.List;

/** A listener for committed rows of all origins, in commit order. */
public interface RowListener {
  /**
   * Receives rows that are now in the journal at their positions, and included in {@link
   * ReplicaLog#held}. Called on the commit thread before the writers are answered: must not block
   * or throw.
   */
  void committed(List<LogRow> rows);
}
