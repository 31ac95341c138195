package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds the time up to which no event can get a duplicate any more: every replica has stored it for
 * {@link #MARGIN}, so none runs its request again, and the events of earlier executions have
 * arrived. Entities then keep only the numbers of such device writes. Single-threaded.
 */
final class DuplicateWindow {
  /** Covers a command that was decided just before its node received the first execution. */
  static final Duration MARGIN = Duration.ofHours(1);

  /** Every event up to {@code finalTime} is in {@code held}. */
  private record Candidate(HybridTimestamp finalTime, VersionVector held) {}

  private @Nullable Candidate candidate;
  private @Nullable HybridTimestamp stableSince;
  private HybridTimestamp closed = HybridTimestamp.ZERO;

  /** Returns the time of the newest event that cannot be repeated. */
  HybridTimestamp closed() {
    return closed;
  }

  /**
   * Takes the present frontiers.
   *
   * @param wallMillis the wall clock's time, because event time may have jumped ahead of it
   * @param held the rows at this replica, read after {@code finalTime}
   */
  void advance(
      HybridTimestamp now,
      long wallMillis,
      HybridTimestamp finalTime,
      VersionVector held,
      VersionVector stable) {
    if (candidate != null
        && stableSince != null
        && Math.min(finalTime.millis(), wallMillis) - stableSince.millis() >= MARGIN.toMillis()) {
      closed = closed.max(candidate.finalTime());
      candidate = null;
      stableSince = null;
    }
    if (candidate == null) {
      candidate = new Candidate(finalTime, held);
    }
    if (stableSince == null && stable.covers(candidate.held())) {
      stableSince = now;
    }
  }
}
