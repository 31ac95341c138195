package dev.converge.pekko.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One entity's queue of work and committed rows. Work that arrives during a commit is taken
 * together afterwards, and shares the next commit: a hot entity does many commands in one
 * transaction, an idle one answers at once.
 *
 * <p>One thread adds work, one adds rows, another takes. Bounded: at most {@value #CAPACITY} pieces
 * of work wait, and {@link CommittedRows} bounds the rows.
 */
public final class Inbox {
  /** The most work items that may wait; further ones are refused. */
  static final int CAPACITY = 1_000;

  /** The most that share one commit. */
  private static final int BATCH = 200;

  final CommittedRows rows = new CommittedRows();

  private final Queue<EntityMsg.Work> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicBoolean told = new AtomicBoolean();
  private volatile boolean closed;

  /** The result of adding work. */
  enum Added {
    YES,
    /** The inbox is full. */
    FULL,
    /** The inbox no longer has a consumer. */
    CLOSED
  }

  /** Adds work. */
  Added add(EntityMsg.Work work) {
    if (closed) {
      return Added.CLOSED;
    }
    if (waiting.incrementAndGet() > CAPACITY) {
      waiting.decrementAndGet();
      return Added.FULL;
    }
    queue.add(work);
    // SUBTLE: who closes empties the queue afterwards; only if that came too early is it still
    // here.
    return closed && queue.remove(work) ? Added.CLOSED : Added.YES;
  }

  /** Rejects further additions; the caller must then drain the inbox. */
  void close() {
    closed = true;
  }

  /**
   * Returns whether the entity must be told now that there is work: true once until the next take.
   */
  boolean mustTell() {
    return told.compareAndSet(false, true);
  }

  /** Suppresses notifications while the entity polls the inbox itself. */
  void attended() {
    told.set(true);
  }

  /** Re-enables notifications. */
  void unattended() {
    told.set(false);
  }

  /** Takes what waits, in order, up to a batch. Whoever took must ask {@link #isEmpty} after it. */
  List<EntityMsg.Work> take() {
    // First, so that what comes from now on is told again.
    told.set(false);
    List<EntityMsg.Work> batch = new ArrayList<>();
    while (batch.size() < BATCH) {
      EntityMsg.Work work = queue.poll();
      if (work == null) {
        break;
      }
      waiting.decrementAndGet();
      batch.add(work);
    }
    return batch;
  }

  /** Returns whether no work waits. */
  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Returns whether rows wait. */
  boolean hasRows() {
    return rows.count() > 0;
  }
}
