package dev.converge.edge.client.core;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes that stand or fall with an earlier one: see {@link Handling#needs}. */
final class Dependencies {
  private Dependencies() {}

  /** Returns the write whose verdict this one waits for, or null. */
  static @Nullable Queued awaited(Turn turn, Queued write) {
    Queued needed = turn.queue.get(write.handling().needs());
    return needed == null || write.lastTry() != 0
        ? null
        : switch (needed.status()) {
          case PENDING, SENDING, ASKED -> needed;
          case APPLIED, SAFE, REFUSED -> null;
        };
  }

  /** Refuses the writes that need one of these, directly or not. They were never sent. */
  static void refuseWith(Turn turn, Set<Long> failed) {
    if (failed.isEmpty()) {
      return;
    }
    Set<Long> all = new HashSet<>(failed);
    turn.queue.forEachOpen(
        (seq, write) -> {
          long needs = write.handling().needs();
          if (needs != 0 && write.lastTry() == 0 && all.contains(needs)) {
            all.add(seq);
            turn.put(
                write.left(
                    Status.REFUSED,
                    "needs",
                    "the write depends on write " + needs + ", which was refused or dropped"));
          }
        });
  }
}
