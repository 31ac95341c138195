package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Drives one sync: uploads, downloads, conflict resolution and the return to idle. */
final class SyncRound {
  /** The time after which a write that is not safe is resent to the gateway that has it. */
  private static final long FORGOTTEN = 60_000;

  /** The time that an application has to decide conflicts before they are left to a person. */
  private static final long DECISION = 5_000;

  /** An upload pauses while this many writes wait for their states, because those use more heap. */
  private static final int MAX_AWAITING_STATES = 10_000;

  private static final News.Synced NOTHING = new News.Synced(0, 0, 0, 0, null);

  private SyncRound() {}

  static void start(SyncStep step, Session session) {
    Session next = session.requesting(0, false);
    for (Queued write : step.queue.open()) {
      if (write.status() == Status.APPLIED
          && Math.abs(step.now.wall() - write.lastTry()) > FORGOTTEN) {
        next = next.unverified(write.seq());
      }
    }
    step.session = next;
    Retention.leaveOld(step, next);
    Groups.requestUnconfirmed(step);
    Losses.checkDue(step);
    OrderedWrites.resendPermissions(step);
    step.round = step.round == null ? NOTHING : step.round;
    step.transfers = Transfers.NONE.held(step.transfers.held().inNextSync());
    step.schedule = step.schedule.started(step.nextSeq, step.now);
    step.go(Phase.SYNCING);
    go(step);
  }

  static void count(SyncStep step, int uploaded, int downloaded, int conflicts, int refused) {
    News.Synced round = step.round == null ? NOTHING : step.round;
    step.round = round.plus(new News.Synced(uploaded, downloaded, conflicts, refused, null));
  }

  /**
   * Starts the next action: first the writes that the sync covers, then states, then the end.
   * States are also fetched during a long upload, and writes are sent between the pages of a long
   * download.
   */
  static void go(SyncStep step) {
    Session session = step.session;
    if (step.phase != Phase.SYNCING
        || session == null
        || !session.inFlight().isEmpty()
        || step.transfers.awaitsPiece()) {
      return;
    }
    boolean isFetching = session.pendingRequest() != 0;
    boolean isFarAhead = step.transfers.awaitingStates() >= MAX_AWAITING_STATES;
    // After a failure the upload may be what ends sessions, so the states come first.
    boolean isUploading = step.schedule.isInterim() && step.failures == 0 && !isFarAhead;
    List<Queued> batch =
        isFetching ? Planner.duringFetch(step, session, isUploading) : Planner.next(step, session);
    if (batch.stream().anyMatch(write -> Retention.mustLeave(step, session, write))) {
      Retention.leaveOld(step, session);
      go(step);
    } else if (isFetching) {
      if (!batch.isEmpty()) {
        Uploads.send(step, session, batch);
      }
    } else if (batch.isEmpty()) {
      afterUploads(step, session);
    } else if (step.now.steady() >= step.schedule.fetchAt() || isFarAhead) {
      Retention.forget(step, Long.MAX_VALUE); // the old ones may be about to be reported as lost
      Downloads.request(step, true);
      go(step);
    } else {
      Uploads.send(step, session, batch);
    }
  }

  private static void afterUploads(SyncStep step, Session session) {
    if (Downloads.needsHello(step) && session.open().isEmpty()) {
      Messages.helloAgain(step, session);
    } else if (!session.isComplete() && !isLeftToPoll(step, session)) {
      Downloads.request(step, false);
      go(step);
    } else if (session.open().isEmpty()) {
      finish(step);
    } else {
      resolve(step, session);
    }
  }

  /** Returns whether the open long poll will bring all that a request for states would. */
  private static boolean isLeftToPoll(SyncStep step, Session session) {
    return !step.schedule.isRequested()
        && step.transfers.uploaded() > 0
        && session.open().isEmpty()
        && step.connection.isCaughtUp()
        && Downloads.isPolling(step, session)
        && !Downloads.lacksAny(step);
  }

  /** Reports conflicts to the application, whose view now includes the concurrent writes. */
  private static void resolve(SyncStep step, Session session) {
    step.go(Phase.RESOLVING);
    step.due = step.now.steady() + DECISION;
    for (long seq : session.open()) {
      Queued write = step.queue.get(seq);
      if (write != null) {
        step.publish(new News.Conflict(write));
      }
    }
  }

  /** Records that a conflict was decided, or left to a person. */
  static void resolved(SyncStep step, Input.Resolved resolved) {
    Queued write = step.queue.get(resolved.seq());
    if (write != null && resolved.isDecided()) {
      step.put(write.withConflict(null));
    }
    if (step.session != null) {
      step.session = step.session.open(step.session.open().remove(resolved.seq()));
      if (step.phase == Phase.RESOLVING && step.session.open().isEmpty()) {
        resume(step, step.session);
      }
    }
  }

  /** Resumes the sync after conflict resolution, to send the resolutions. */
  static void resume(SyncStep step, Session session) {
    step.session = session.open(PersistentSet.empty()).requesting(0, false);
    step.schedule = step.schedule.horizon(step.nextSeq).fetched(step.now);
    step.go(Phase.SYNCING);
    go(step);
  }

  private static void finish(SyncStep step) {
    step.failures = 0;
    step.health = step.health.synced();
    step.connection = step.connection.synced();
    step.lastSync = step.now.wall();
    Removals.scrubDenied(step);
    Groups.forgetAbsent(step);
    Retention.forget(step, step.settings.keepSynced());
    step.go(Phase.FINALIZING);
  }

  /** Goes idle after the sync is finished and stored. */
  static void rest(SyncStep step) {
    step.go(Phase.IDLE);
    over(step, null);
    long now = step.now.steady();
    step.due = now + step.settings.every();
    Session session = step.session;
    OrderedWrites waiting = new OrderedWrites(step);
    step.queue.openUnits().forEach(unit -> plan(step, unit, waiting));
    if (step.pacing.isCriticalOnly() && session != null && Planner.hasUrgent(step, session)) {
      step.due = now;
    }
    GatewayReads.resend(step, true);
    if (step.isStale || step.schedule.isRequested() || step.connection.hasQuestions()) {
      step.due = now;
    } else if (step.batches.blocked() > 0) {
      step.due = Math.min(step.due, Batches.retryAt(step));
    } else if (session != null) {
      Downloads.poll(step, session);
    }
  }

  /** Schedules the next sync for a write, or for the parts of a batch. */
  private static void plan(SyncStep step, List<Queued> unit, OrderedWrites waiting) {
    Session session = step.session;
    long notBefore = step.pacing.notBefore();
    boolean isHeld = false;
    boolean isUnsent = false;
    for (Queued write : unit) {
      notBefore = write.isDone() ? notBefore : Math.max(notBefore, write.notBefore());
      isUnsent |=
          (write.place() == null || write.isHeld())
              && !write.isDone()
              && !step.pacing.restricts(write);
      isHeld |= waiting.includes(write);
      if (session != null) {
        isHeld |= !Planner.isRead(write, session);
      }
    }
    if (notBefore > step.now.steady()) {
      step.due = Math.min(step.due, notBefore);
      waiting.addWaiting(unit);
    } else if ((isUnsent && isHeld)
        || unit.stream().anyMatch(write -> Dependencies.awaited(step, write) != null)) {
      waiting.addWaiting(unit);
    } else if (isUnsent) {
      for (Queued write : unit) {
        step.due = Math.min(step.due, Math.max(step.now.steady(), dueOf(step, write)));
      }
    }
  }

  /** Returns when to send a write. One that was made during the sync has waited since then. */
  private static long dueOf(SyncStep step, Queued write) {
    if (write.seq() < step.schedule.horizon()) {
      return step.now.steady() + step.settings.debounce();
    }
    boolean isUrgent = write.handling().priority() == Priority.CRITICAL;
    return write.steady() + (isUrgent ? 0 : step.settings.debounce());
  }

  /** Reports the result of the sync, if there was one. */
  static void over(SyncStep step, @Nullable SyncError error) {
    News.Synced round = step.round;
    if (round != null || error != null) {
      News.Synced end = new News.Synced(0, 0, 0, 0, error == null ? null : error.toString());
      step.publish(round == null ? end : round.plus(end));
      step.round = null;
    }
    step.schedule = step.schedule.ended();
  }
}
