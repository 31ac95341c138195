package dev.converge.pekko.journal;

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
    long now = System.nanoTime();
    next = writers < BUSY ? now : now + APART_NANOS;
  }
}
