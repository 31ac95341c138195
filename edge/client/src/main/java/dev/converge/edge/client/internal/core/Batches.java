package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.BatchPart;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps all-or-nothing batches whole: the device's own in its queue, and those of other writers in
 * its states. Each part of an own batch is a write in the queue, and their numbers are consecutive.
 */
public final class Batches {

  private static final int MAX_BLOCKED = 3;

  private Batches() {}

  /** The position of a write in its batch. */
  public record Position(int index, int count) {}

  /**
   * How far the states are known to contain whole batches.
   *
   * @param isWhole whether no list of changes is partly stored; false until this run has finished
   *     one
   * @param firstRequest the first request that was sent after the last page of an unfinished list
   * @param blocked the number of responses in a row whose batches could not be accepted
   * @param shown see {@link DeviceState#batchesShown}
   */
  record Progress(boolean isWhole, long firstRequest, int blocked, long shown) {
    static final Progress NONE = new Progress(false, 0, 0, 0);

    /** A lagging gateway keeps batches whole, but cannot complete those that the device has. */
    Progress stored(Frame.Changes changes, long nextRequest, DeviceState before) {
      if (!changes.more()) {
        boolean isComplete = !changes.lagging() || before.isLoaded();
        return new Progress(isComplete && changes.ask() >= firstRequest, firstRequest, 0, shown);
      }
      return changes.items().isEmpty() ? this : new Progress(false, nextRequest, 0, shown);
    }

    Progress blockedAgain() {
      return new Progress(isWhole, firstRequest, blocked + 1, shown);
    }

    Progress showing() {
      return new Progress(isWhole, firstRequest, blocked, shown + 1);
    }
  }

  /** Returns when to ask again for states that were blocked. */
  static long retryAt(SyncStep step) {
    int blocked = step.batches.blocked();
    return step.now.steady()
        + (blocked == 1 ? 0 : step.settings.backoff(blocked - 1, step.now.chance()));
  }

  /**
   * Returns whether the states may stay blocked for days, because a write waits for the application
   * or for an upgrade. Its entity then falls behind the others instead.
   */
  static boolean isStuck(SyncStep step) {
    Session session = step.session;
    boolean[] isStuck = {false};
    if (session != null && step.batches.blocked() > MAX_BLOCKED) {
      step.queue.forEachOpen((seq, write) -> {
        Queued needed = Dependencies.awaited(step, write);
        isStuck[0] |=
            !Planner.isRead(write, session)
                || step.pacing.restricts(write)
                || (needed != null && needed.status() == Status.ASKED);
      });
    }
    return isStuck[0];
  }

  /** Makes the other parts fail with each that has failed in this step, for whatever reason. */
  static void failTogether(SyncStep step) {
    Set<Long> refused = new HashSet<>();
    for (Queued failed : step.changedWrites()) {
      for (Queued part : failed.status().isLeft() ? step.queue.unit(failed) : List.<Queued>of()) {
        if (part.status().isLeft()) {
          continue;
        }
        boolean isRefusal = failed.status() == Status.REFUSED;
        String why = "the batch's write to " + failed.entity() + " has failed: " + failed.why();
        step.put(part.left(failed.status(), isRefusal ? BatchPart.RULE : failed.rule(), why));
        if (isRefusal) {
          refused.add(part.seq());
        }
      }
    }
    if (!refused.isEmpty()) {
      Dependencies.refuseWith(step, refused);
      failTogether(step);
    }
  }
}
