package dev.converge.edge.client.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits how long a device retains and resends its writes. */
final class Retention {
  /** The most writes that are remembered when they are done. */
  private static final int KEPT = 5_000;

  private Retention() {}

  /**
   * Returns whether the cluster may have forgotten a write's name, so that a retry could be applied
   * twice.
   */
  static boolean isTooOld(Turn turn, Session session, Queued write) {
    return write.tried() > 0
        && write.tried() < session.time(turn.now) - session.welcome().remember();
  }

  /** Stops resending the writes that are {@linkplain #isTooOld too old}. */
  static void leaveOld(Turn turn, Session session) {
    turn.queue.forEachOpen(
        (seq, write) -> {
          if (!isTooOld(turn, session, write)) {
            return;
          }
          if (write.place() == null || session.lacking().contains(seq)) {
            turn.put(
                write.left(Status.ASKED, "forgotten", "sent too long ago to be retried safely"));
          } else {
            Applier.safe(turn, write); // or it was lost long ago, with all nodes that had it
          }
        });
  }

  /** Forgets the safe writes that are old or too many. */
  static void forgetOld(Turn turn) {
    List<Queued> done = turn.queue.done();
    Map<EntityName, Boolean> isQuiet = new HashMap<>();
    for (int i = 0; i < done.size(); i++) {
      Queued write = done.get(i);
      boolean isSurplus = i < done.size() - KEPT && write.conflict() == null;
      if (write.status() == Status.SAFE
          && (isSurplus || Math.abs(turn.now.wall() - write.lastTry()) > turn.settings.keepSynced())
          && !turn.hasChanged(write) // the application has not been notified of the change yet
          && isQuiet.computeIfAbsent(
              write.entity(), name -> turn.queue.of(name).stream().allMatch(Queued::isDone))) {
        turn.forget(write);
      }
    }
  }
}
