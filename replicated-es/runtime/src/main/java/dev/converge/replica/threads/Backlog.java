package dev.converge.replica.threads;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The work that a node has accepted and not finished, counted in commands and reads. Work that only
 * waits for other nodes or for finality is not included. Thread-safe; updates are O(1).
 */
public final class Backlog {
  private final AtomicLong pending = new AtomicLong();
  private final AtomicLong finished = new AtomicLong();
  private final List<Backlog> parts = new CopyOnWriteArrayList<>();

  /** Creates an empty backlog. */
  public Backlog() {}

  /** Counts the work of a partition in this backlog, until it is {@linkplain #exclude excluded}. */
  public void include(Backlog part) {
    parts.add(part);
  }

  /** Drops the pending work of a partition that has closed, and keeps its finished work. */
  public synchronized void exclude(Backlog part) {
    // In this order, because finished() takes no lock once the last part is gone.
    finished.addAndGet(part.finished());
    parts.remove(part);
  }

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
    long sum = pending.get();
    for (Backlog part : parts) {
      sum += part.pending();
    }
    return sum;
  }

  /** Returns the total of all finished work, which never decreases. */
  public long finished() {
    if (parts.isEmpty()) {
      return finished.get();
    }
    synchronized (this) {
      long sum = finished.get();
      for (Backlog part : parts) {
        sum += part.finished();
      }
      return sum;
    }
  }
}
