package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.pekko.SessionToken;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles writes that depend on an earlier write and are refused with it; see {@link
 * Handling#needs}.
 */
final class Dependencies {
  static final String RULE = "needs";

  private Dependencies() {}

  /** Returns the write whose verdict this one waits for, or null. */
  static @Nullable Queued awaited(SyncStep step, Queued write) {
    if (write.handling().needs() == 0 || write.lastTry() != 0) {
      return null;
    }
    Queued needed = step.queue.get(write.handling().needs());
    if (isUndecided(needed)) {
      return needed;
    }
    Queued creation = creation(step, write);
    return isUndecided(creation) ? creation : null;
  }

  private static boolean isUndecided(@Nullable Queued write) {
    return write != null
        && switch (write.status()) {
          case PENDING, SENDING, ASKED -> true;
          case APPLIED, SAFE, REFUSED -> false;
        };
  }

  /**
   * Returns the creation of a write's entity if the write cannot name it, because it already names
   * a write to another entity.
   */
  private static @Nullable Queued creation(SyncStep step, Queued write) {
    Queued needed = step.queue.get(write.handling().needs());
    Queued first = step.queue.first(write.entity());
    return first != null
            && needed != null
            && !needed.entity().equals(write.entity())
            && first.handling().needs() != write.handling().needs()
            && first.seen().equals(SessionToken.EMPTY)
            && write.seen().equals(SessionToken.EMPTY)
        ? first
        : null;
  }

  /** Refuses a retried write again while its entity's creation is refused. */
  static void refuseWithCreation(SyncStep step, Queued write) {
    Queued needed = step.queue.get(write.handling().needs());
    Queued creation =
        needed != null && needed.entity().equals(write.entity()) ? needed : creation(step, write);
    if (creation != null && creation.status() == Status.REFUSED) {
      refuseWith(step, Set.of(creation.seq()));
    }
  }

  /** Refuses the writes that need one of these, directly or not. They were never sent. */
  static void refuseWith(SyncStep step, Set<Long> failed) {
    if (failed.isEmpty()) {
      return;
    }
    Set<Long> all = new HashSet<>(failed);
    step.queue.forEachOpen((seq, write) -> {
      long needs = write.handling().needs();
      if (needs == 0 || write.lastTry() != 0) {
        return;
      }
      Queued creation = creation(step, write);
      long cause = all.contains(needs) || creation == null ? needs : creation.seq();
      if (all.contains(cause)) {
        all.add(seq);
        step.put(
            write.left(
                Status.REFUSED,
                RULE,
                "the write depends on write " + cause + ", which was refused or dropped"));
      }
    });
  }
}
