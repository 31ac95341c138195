package dev.converge.replica.threads;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The pacing of group commits. A transaction costs as much as dozens of rows, so under load waiting
 * speeds up all writers; a lone writer does not wait.
 *
 * <p>The wait ends as soon as most of the known writers are ready: those of the last transaction,
 * and those that arrived during it. Callers that wait for their responses are thus not held up by a
 * timer. For independent callers, the same rule keeps the committer busy for a third of the time.
 *
 * <p>Callers that also wait for replicas return later, and would divide into several small groups,
 * each with its own commit on every node. A transaction waits longer for them, so that they form
 * one <em>round</em>.
 *
 * <p>Single-threaded, unless a method says otherwise.
 */
public final class CommitPace {
  /** The number of writers in a transaction from which the next one is delayed. */
  private static final int BUSY = 6;

  /** The longest interval between transaction starts under load. */
  private static final long APART_NANOS = 3_000_000;

  /** What each writer adds to the interval if the writers are spread over several journals. */
  private static final long WRITER_NANOS = 400_000;

  /** The most by which that multiplies the interval. */
  private static final int MAX_FACTOR = 5;

  /** The writers that fill a round. Further ones gain more from overlapping than from sharing. */
  private static final int ROUND = 32;

  /** Writers whose replicas take longer to confirm are not worth waiting for. */
  public static final long MAX_CONFIRMATION_NANOS = APART_NANOS * MAX_FACTOR;

  /** The writers that were last reported to wait for replicas, and until when that counts. */
  private record Replicating(int writers, long until) {}

  private volatile Replicating replicating = new Replicating(0, 0);
  private volatile boolean isPeerWaiting;
  private volatile boolean isInRound;
  private volatile boolean isHurried;

  /** The writers that have arrived since the last transaction took its own. */
  private final AtomicInteger arrivals = new AtomicInteger();

  /** The number of arrivals at which {@link #waiter} is woken; 0 while none waits. */
  private volatile int awaited;

  private volatile @Nullable Thread waiter;
  private long next = System.nanoTime();
  private int lastWriters;
  private long lastStart = next;

  /** Counts a writer that has been queued for the next transaction. Thread-safe. */
  public void arrived() {
    if (arrivals.incrementAndGet() == awaited) {
      LockSupport.unpark(waiter);
    }
  }

  /** Reports how many writers were waiting when replicas confirmed rows. Thread-safe. */
  public void confirmed(long nanoTime, int writers) {
    replicating = new Replicating(writers, nanoTime + 2 * MAX_CONFIRMATION_NANOS);
  }

  /** Ends the wait for a round, because the writers of another node need a commit. Thread-safe. */
  public void peerArrived() {
    isPeerWaiting = true;
    if (isInRound) {
      LockSupport.unpark(waiter);
    }
  }

  /**
   * Ends any wait, because the writers that it expects are waiting for this commit. Thread-safe.
   */
  public void hurry() {
    isHurried = true;
    LockSupport.unpark(waiter);
  }

  /**
   * Waits for the time of the next transaction.
   *
   * @param isEnough whether it is to begin at once; asked now and then
   */
  public void await(BooleanSupplier isEnough) {
    int expected = expected(lastWriters, arrivals.get());
    waiter = Thread.currentThread();
    await(expected, next, isEnough);
    Replicating known = replicating;
    if (known.writers() >= BUSY && known.until() - System.nanoTime() > 0) {
      int round = Math.min(ROUND, Math.max(expected, known.writers() * 7 / 8));
      isInRound = true;
      await(
          round,
          lastStart + interval(round, MAX_FACTOR),
          () -> isPeerWaiting || isEnough.getAsBoolean());
      isInRound = false;
    }
    isPeerWaiting = false;
    isHurried = false;
    arrivals.set(0);
  }

  private void await(int writers, long deadline, BooleanSupplier isEnough) {
    awaited = writers;
    for (long wait = deadline - System.nanoTime();
        wait > 0 && !isHurried && arrivals.get() < writers && !isEnough.getAsBoolean();
        wait = deadline - System.nanoTime()) {
      LockSupport.parkNanos(wait);
    }
    awaited = 0;
  }

  /** Returns how many writers to wait for. Some of the last ones may never return. */
  static int expected(int lastWriters, int waiting) {
    return (lastWriters + waiting) * 3 / 4;
  }

  /** Records the start of a transaction with this many writers. */
  public void begin(int writers) {
    began(System.nanoTime(), writers, 1);
  }

  /** Records a round of commits that started at a {@link System#nanoTime}. */
  public void began(long start, int writers, int journals) {
    lastWriters = writers;
    lastStart = start;
    next = start + interval(writers, journals);
  }

  /**
   * Returns the most nanoseconds between the starts of two rounds. Each journal in a round has a
   * fixed cost, so writers that are spread over several need a longer interval for the same
   * efficiency. It grows with their number, so that a light load keeps its latency.
   */
  static long interval(int writers, int journals) {
    long longest = APART_NANOS * Math.min(journals, MAX_FACTOR);
    return writers < BUSY ? 0 : Math.max(APART_NANOS, Math.min(writers * WRITER_NANOS, longest));
  }
}
