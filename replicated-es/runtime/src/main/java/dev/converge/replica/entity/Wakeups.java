package dev.converge.replica.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Decides when entities are notified of committed rows. Under load, an entity that nobody watches
 * is notified later, and folds several rows in one turn. Responses are not affected, because an
 * entity applies its rows before any work. Thread-safe.
 */
final class Wakeups {
  /** The number of rows in a commit from which the node counts as under load. */
  static final int BUSY = 16;

  /** The number of waiting rows from which a turn pays, so that no request finds a long backlog. */
  static final int ENOUGH = 32;

  /** The state of one entity, accessed only under the lock of its {@link Wakeups}. */
  static final class Entry {
    /** True while the entity is owed a turn. */
    private boolean isAsleep;
  }

  private final Executor soon;
  private final List<EntityHandle> asleep = new ArrayList<>();
  private boolean wasBusy;
  private boolean isLookDue;

  /**
   * Creates an instance.
   *
   * @param soon runs a task after a pause that is long enough to show that the load has ended
   */
  Wakeups(Executor soon) {
    this.soon = soon;
  }

  /** Wakes these entities now or later; their inboxes have a row each time that they are named. */
  synchronized void committed(List<EntityHandle> touched) {
    boolean isBusy = touched.size() >= BUSY;
    for (EntityHandle entity : touched) {
      if (!isBusy || entity.status.isWatched() || entity.inbox.rows.count() >= ENOUGH) {
        entity.wake();
      } else if (!entity.wakeupEntry.isAsleep) {
        entity.wakeupEntry.isAsleep = true;
        asleep.add(entity);
      }
    }
    wasBusy |= isBusy;
    if (isBusy && !isLookDue) {
      isLookDue = true;
      soon.execute(this::look);
    }
  }

  private void look() {
    if (isStillBusy()) {
      soon.execute(this::look);
    } else {
      wakeAll();
    }
  }

  private synchronized boolean isStillBusy() {
    isLookDue = wasBusy;
    wasBusy = false;
    return isLookDue;
  }

  /** Wakes all that were left asleep. */
  void wakeAll() {
    takeAsleep().forEach(EntityHandle::catchUp);
  }

  private synchronized List<EntityHandle> takeAsleep() {
    List<EntityHandle> all = List.copyOf(asleep);
    asleep.clear();
    all.forEach(entity -> entity.wakeupEntry.isAsleep = false);
    return all;
  }
}
