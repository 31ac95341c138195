package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.protocol.Capabilities;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Drives one sync: uploads, downloads, conflict resolution and the return to idle. */
final class Rounds {
  /** The time after which a write that is not safe is resent to the gateway that has it. */
  private static final long FORGOTTEN = 60_000;

  /** The time that an application has to decide conflicts before they are left to a person. */
  private static final long DECISION = 5_000;

  /** An upload pauses while this many writes wait for their states, because those use more heap. */
  private static final int MAX_AWAITING_STATES = 10_000;

  private static final News.Synced NOTHING = new News.Synced(0, 0, 0, 0, null);

  private Rounds() {}

  static void start(Turn turn, Session session) {
    Session next = session.asking(0, false);
    for (Queued write : turn.queue.open()) {
      if (write.status() == Status.APPLIED
          && Math.abs(turn.now.wall() - write.lastTry()) > FORGOTTEN) {
        next = next.unverified(write.seq());
      }
    }
    turn.session = next;
    Retention.leaveOld(turn, next);
    Groups.askForUnconfirmed(turn);
    turn.round = turn.round == null ? NOTHING : turn.round;
    turn.transfers = Transfers.NONE;
    turn.schedule = turn.schedule.started(turn.nextSeq, turn.now);
    turn.go(Phase.SYNCING);
    go(turn);
  }

  static void count(Turn turn, int uploaded, int downloaded, int conflicts, int refused) {
    News.Synced round = turn.round == null ? NOTHING : turn.round;
    turn.round = round.plus(new News.Synced(uploaded, downloaded, conflicts, refused, null));
  }

  /**
   * Starts the next action: first the writes that the sync covers, then states, then the end.
   * States are also fetched during a long upload, and writes are sent between the pages of a long
   * download.
   */
  static void go(Turn turn) {
    Session session = turn.session;
    if (turn.phase != Phase.SYNCING
        || session == null
        || !session.flying().isEmpty()
        || turn.transfers.awaitsPiece()) {
      return;
    }
    boolean isFetching = session.asked() != 0;
    boolean isFarAhead = turn.transfers.awaitingStates() >= MAX_AWAITING_STATES;
    // After a failure the upload may be what ends sessions, so the states come first.
    boolean isUploading = turn.schedule.isInterim() && turn.failures == 0 && !isFarAhead;
    List<Queued> batch =
        isFetching ? Planner.duringFetch(turn, session, isUploading) : Planner.next(turn, session);
    if (batch.stream().anyMatch(write -> Retention.isTooOld(turn, session, write))) {
      Retention.leaveOld(turn, session);
      go(turn);
    } else if (isFetching) {
      if (!batch.isEmpty()) {
        Uploads.send(turn, session, batch);
      }
    } else if (batch.isEmpty()) {
      afterUploads(turn, session);
    } else if (turn.now.steady() >= turn.schedule.fetchAt() || isFarAhead) {
      Retention.forgetOld(turn);
      Downloads.ask(turn, true);
      go(turn);
    } else {
      Uploads.send(turn, session, batch);
    }
  }

  private static void afterUploads(Turn turn, Session session) {
    if (!session.isThrough() && !isLeftToPoll(turn, session)) {
      Downloads.ask(turn, false);
      go(turn);
    } else if (session.open().isEmpty()) {
      finish(turn);
    } else {
      resolve(turn, session);
    }
  }

  /** Returns whether the open long poll will bring all that a request for states would. */
  private static boolean isLeftToPoll(Turn turn, Session session) {
    return session.can(Capabilities.HISTORY)
        && !turn.schedule.isRequested()
        && turn.transfers.uploaded() > 0
        && session.open().isEmpty()
        && turn.connection.isCaughtUp()
        && Downloads.isPolling(turn, session)
        && !Downloads.lacksAny(turn);
  }

  /** Reports conflicts to the application, whose view now includes the concurrent writes. */
  private static void resolve(Turn turn, Session session) {
    turn.go(Phase.RESOLVING);
    turn.due = turn.now.steady() + DECISION;
    for (long seq : session.open()) {
      Queued write = turn.queue.get(seq);
      if (write != null) {
        turn.tell(new News.Conflict(write));
      }
    }
  }

  /** Records that a conflict was decided, or left to a person. */
  static void resolved(Turn turn, Input.Resolved resolved) {
    Queued write = turn.queue.get(resolved.seq());
    if (write != null && resolved.isDecided()) {
      turn.put(write.withConflict(null));
    }
    if (turn.session != null) {
      turn.session = turn.session.open(turn.session.open().remove(resolved.seq()));
      if (turn.phase == Phase.RESOLVING && turn.session.open().isEmpty()) {
        goOn(turn, turn.session);
      }
    }
  }

  /** Resumes the sync after conflict resolution, to send the resolutions. */
  static void goOn(Turn turn, Session session) {
    turn.session = session.open(PersistentSet.empty()).asking(0, false);
    turn.schedule = turn.schedule.horizon(turn.nextSeq).fetched(turn.now);
    turn.go(Phase.SYNCING);
    go(turn);
  }

  private static void finish(Turn turn) {
    turn.failures = 0;
    turn.health = turn.health.synced();
    turn.connection = turn.connection.synced();
    turn.lastSync = turn.now.wall();
    Removals.scrubDenied(turn);
    Groups.forgetAbsent(turn);
    Retention.forgetOld(turn);
    turn.go(Phase.FINALIZING);
  }

  /** Goes idle after the sync is finished and stored. */
  static void rest(Turn turn) {
    turn.go(Phase.IDLE);
    over(turn, null);
    long now = turn.now.steady();
    turn.due = now + turn.settings.every();
    Session session = turn.session;
    Related waiting = new Related(turn);
    turn.queue.forEachOpen(
        (seq, write) -> {
          long notBefore = Math.max(write.notBefore(), turn.pacing.notBefore());
          if (notBefore > now) {
            turn.due = Math.min(turn.due, notBefore);
            waiting.addWaiting(write);
          } else if (Dependencies.awaited(turn, write) != null
              || (write.place() == null && session != null && !Planner.isRead(write, session))) {
            waiting.addWaiting(write);
          } else if (write.place() == null && waiting.includes(write)) {
            waiting.addWaiting(write);
          } else if (write.place() == null) {
            turn.due = Math.min(turn.due, Math.max(now, dueOf(turn, write)));
          }
        });
    Asks.resend(turn, true);
    if (turn.isStale || turn.schedule.isRequested() || !turn.connection.suspects().isEmpty()) {
      turn.due = now;
    } else if (session != null) {
      Downloads.poll(turn, session);
    }
  }

  /** Returns when to send a write. One that was made during the sync has waited since then. */
  private static long dueOf(Turn turn, Queued write) {
    if (write.seq() < turn.schedule.horizon()) {
      return turn.now.steady() + turn.settings.debounce();
    }
    boolean isUrgent = write.handling().priority() == Priority.CRITICAL;
    return write.steady() + (isUrgent ? 0 : turn.settings.debounce());
  }

  /** Reports the result of the sync, if there was one. */
  static void over(Turn turn, @Nullable SyncError error) {
    News.Synced round = turn.round;
    if (round != null || error != null) {
      News.Synced end = new News.Synced(0, 0, 0, 0, error == null ? null : error.toString());
      turn.tell(round == null ? end : round.plus(end));
      turn.round = null;
    }
    turn.schedule = turn.schedule.ended();
  }
}
