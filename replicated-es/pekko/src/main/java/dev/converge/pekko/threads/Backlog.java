package dev.converge.pekko.threads;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The work that a node has accepted and not finished, counted in commands and reads. Work that only
 * waits for other nodes or for finality is not included. Thread-safe; O(1).
 */
public final class Backlog {
  private final AtomicLong pending = new AtomicLong();
  private final AtomicLong finished = new AtomicLong();

  /** Creates an empty backlog. */
  public Backlog() {}

  /** Adds accepted work. */
  public void add(long work) {
    pending.addAndGet(work);
  }

  /** Removes work that is finished, successfully or not. */
  public void finish(long work) {
    pending.addAndGet(-work);
    finished.addAndGet(work);
  }

  /** Removes work that a later stage adds again, so that it is not counted as finished twice. */
  public void handOver(long work) {
    pending.addAndGet(-work);
  }

  /** Returns the work that is queued or running. */
  public long pending() {
    return pending.get();
  }

  /** Returns the total of all finished work. */
  public long finished() {
    return finished.get();
  }
}
