package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.VersionVector;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The events that stay in memory because the authors of recent commands had not seen them.
 *
 * <p>A device that receives states while its queue lags has a different context in each write. If
 * the events after that context left memory at once, each write would fold the journal again.
 * Single-threaded, without I/O.
 */
public final class AuthorRetention {
  /** Events stay this many times as long as their fold took, which bounds the share of folds. */
  private static final int FACTOR = 20;

  private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Most entities need only one fold for a queue, so the first retains nothing. */
  private boolean hasFolded;

  private @Nullable VersionVector seenByAll;

  /** Never extended, so that steady late writes cannot prevent snapshots. */
  private long deadline;

  /**
   * Records a fold of the journal for a command; times are in nanoseconds.
   *
   * @param seen {origin → LSN} of the state that its author had read
   */
  public void folded(VersionVector seen, long start, long end) {
    if (seenByAll != null) {
      seenByAll = seenByAll.meet(seen);
    } else if (hasFolded) {
      seenByAll = seen;
      deadline = end + Math.clamp(FACTOR * (end - start), MIN_NANOS, MAX_NANOS);
    }
    hasFolded = true;
  }

  /**
   * Ends the period if it has expired, and returns {origin → LSN} of the last events that may leave
   * memory; null if none are retained.
   */
  public @Nullable VersionVector limit(long nanoTime) {
    if (nanoTime - deadline >= 0) {
      seenByAll = null;
    }
    return seenByAll;
  }
}
