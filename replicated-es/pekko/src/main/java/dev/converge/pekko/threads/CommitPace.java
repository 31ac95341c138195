package dev.converge.pekko.threads;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The pacing of group commits. A transaction costs as much as dozens of rows, so under load waiting
 * speeds up all writers; a lone writer does not wait. Single-threaded.
 */
public final class CommitPace {
  /** The number of writers in a transaction from which the next one is delayed. */
  private static final int BUSY = 6;

  /** The interval between transaction starts under load. */
  private static final long APART_NANOS = 3_000_000;

  /** What each writer adds to the interval if the writers are spread over several journals. */
  private static final long WRITER_NANOS = 400_000;

  /** The most by which that multiplies the interval. */
  private static final int MAX_FACTOR = 5;

  private long next = System.nanoTime();

  /**
   * Waits for the time of the next transaction.
   *
   * @param isEnough whether it is to begin at once; asked now and then
   */
  public void await(BooleanSupplier isEnough) {
    for (long wait = next - System.nanoTime();
        wait > 0 && !isEnough.getAsBoolean();
        wait = next - System.nanoTime()) {
      LockSupport.parkNanos(wait);
    }
  }

  /** Records the start of a transaction with this many writers. */
  public void begin(int writers) {
    began(System.nanoTime(), writers, 1);
  }

  /** Records a round of commits that started at a {@link System#nanoTime}. */
  public void began(long start, int writers, int journals) {
    next = start + interval(writers, journals);
  }

  /**
   * Returns the nanoseconds between the starts of two rounds. Each journal in a round has a fixed
   * cost, so writers that are spread over several need a longer interval for the same efficiency.
   * It grows with their number, so that a light load keeps its latency.
   */
  static long interval(int writers, int journals) {
    long longest = APART_NANOS * Math.min(journals, MAX_FACTOR);
    return writers < BUSY ? 0 : Math.max(APART_NANOS, Math.min(writers * WRITER_NANOS, longest));
  }
}
