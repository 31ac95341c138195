package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Limits how long a device retains and resends its writes. */
final class Retention {
  /** The most writes that are remembered when they are done. */
  private static final int KEPT = 5_000;

  private Retention() {}

  /**
   * Returns whether the cluster may have forgotten a write's name, so that a retry could be applied
   * twice.
   */
  private static boolean isTooOld(SyncStep step, Session session, Queued write) {
    return write.tried() > 0
        && write.tried() < session.time(step.now) - session.welcome().remember();
  }

  /** Returns whether {@link #leaveOld} changes a write. It skips the finished parts of a batch. */
  static boolean mustLeave(SyncStep step, Session session, Queued write) {
    return isTooOld(step, session, write)
        && !write.isDone()
        && (write.status() != Status.SAFE || session.lacking().contains(write.seq()));
  }

  /** Stops resending the writes that are {@linkplain #isTooOld too old}. */
  static void leaveOld(SyncStep step, Session session) {
    step.queue.forEachOpen((seq, write) -> {
      if (!isTooOld(step, session, write)) {
        return;
      }
      if (write.place() == null || session.lacking().contains(seq)) {
        step.put(write.left(Status.ASKED, "forgotten", "sent too long ago to be retried safely"));
      } else {
        ResponseHandler.safe(step, write); // or it was lost long ago, with all nodes that had it
      }
    });
  }

  /** Forgets the safe writes that are too many, or older than {@code age}. Lost ones stay. */
  static void forget(SyncStep step, long age) {
    List<Queued> done = step.queue.done();
    Map<EntityName, Boolean> isQuiet = new HashMap<>();
    long firstKept = done.size() > KEPT ? done.get(done.size() - KEPT).seq() : 0;
    Predicate<Queued> isOld =
        write ->
            write.isSettled()
                && ((write.seq() < firstKept && write.conflict() == null)
                    || Math.abs(step.now.wall() - write.lastTry()) > age)
                && !step.hasChanged(
                    write) // the application has not been notified of the change yet
                && isQuiet.computeIfAbsent(
                    write.entity(), name -> step.queue.of(name).stream().allMatch(Queued::isDone));
    long last = 0;
    for (Queued write : done) {
      if (write.seq() > last) {
        // If the cluster loses a batch, all its parts have to be sent again.
        List<Queued> unit = step.queue.unit(write);
        last = unit.get(unit.size() - 1).seq();
        if (unit.stream().allMatch(isOld)) {
          unit.forEach(step::forget);
        }
      }
    }
  }
}
