package dev.converge.replica.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One entity's queue of work and committed rows. Work that arrives during a commit is taken
 * together afterwards, and shares the next commit: a busy entity runs many commands in one
 * transaction, and an idle one responds at once.
 *
 * <p>One thread adds work, one adds rows, and another takes them. At most {@link #capacity} work
 * items wait, and {@link CommittedRows} bounds the rows.
 */
public final class Inbox {
  /** The most that share one commit. */
  static final int BATCH = 200;

  /** The most work items that may wait; further ones are refused. */
  final int capacity;

  final CommittedRows rows = new CommittedRows();

  private final Queue<EntityMsg.Work> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicBoolean isNotified = new AtomicBoolean();
  private volatile boolean closed;

  Inbox(int capacity) {
    this.capacity = capacity;
  }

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
    if (waiting.incrementAndGet() > capacity) {
      waiting.decrementAndGet();
      return Added.FULL;
    }
    queue.add(work);
    // The closing thread drains the queue afterwards. The work is still here only if that drain
    // missed it.
    return closed && queue.remove(work) ? Added.CLOSED : Added.YES;
  }

  /** Rejects further additions; the caller must then drain the inbox. */
  void close() {
    closed = true;
  }

  /** Returns whether the entity must be notified of work; true once until the next take. */
  boolean mustNotify() {
    return isNotified.compareAndSet(false, true);
  }

  /** Suppresses notifications while the entity polls the inbox itself. */
  void attended() {
    isNotified.set(true);
  }

  /** Re-enables notifications. */
  void unattended() {
    isNotified.set(false);
  }

  /** Takes up to one batch of work, in order. The caller must check {@link #isEmpty} afterwards. */
  List<EntityMsg.Work> take() {
    // First, so that work which arrives from now on causes a new notification.
    isNotified.set(false);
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
