package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A sync from its first write to its last state. */
final class Rounds {
  /** The time after which a write that is not safe is resent to the gateway that has it. */
  private static final long FORGOTTEN = 60_000;

  /** The time that an application has to decide conflicts before they are left to a person. */
  private static final long DECISION = 5_000;

  /**
   * After so many writes states are fetched, so that a long queue neither hides news nor piles up
   * in memory.
   */
  private static final int STRETCH = 10_000;

  /** The most writes that are remembered when they are done. */
  private static final int KEPT = 5_000;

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
    turn.round = NOTHING;
    turn.transfers = Transfers.NONE;
    turn.go(Phase.SYNCING);
    go(turn);
  }

  static void count(Turn turn, int uploaded, int downloaded, int conflicts, int refused) {
    News.Synced round = turn.round == null ? NOTHING : turn.round;
    turn.round =
        new News.Synced(
            round.uploaded() + uploaded,
            round.downloaded() + downloaded,
            round.conflicts() + conflicts,
            round.refused() + refused,
            null);
  }

  /** Does what comes next: writes, then states, then the end. */
  static void go(Turn turn) {
    Session session = turn.session;
    if (turn.phase != Phase.SYNCING
        || session == null
        || !session.flying().isEmpty()
        || turn.transfers.awaitsPiece()) {
      return;
    }
    leaveOld(turn, session);
    if (session.isThrough() && turn.transfers.uploaded() >= STRETCH) {
      turn.transfers = turn.transfers.uploaded(0);
      turn.session = session.asking(0, false);
      forgetOld(turn);
      go(turn);
      return;
    }
    List<Queued> batch =
        Planner.next(
            turn, session, turn.transfers.uploaded() < STRETCH ? Priority.LOW : Priority.CRITICAL);
    if (!batch.isEmpty()) {
      Uploads.send(turn, session, batch);
    } else if (session.asked() == 0 && !session.isThrough()) {
      Downloads.ask(turn, session);
    } else if (session.isThrough() && session.open().isEmpty()) {
      finish(turn);
    } else if (session.isThrough()) {
      resolve(turn, session);
    }
  }

  /** Asks the application, which sees now what the others have written. */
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

  /** Sends what was decided. */
  static void goOn(Turn turn, Session session) {
    turn.session = session.open(PersistentSet.empty()).asking(0, false);
    turn.go(Phase.SYNCING);
    go(turn);
  }

  /**
   * Stops resending writes that are older than the cluster's deduplication window, since they could
   * count twice.
   */
  static void leaveOld(Turn turn, Session session) {
    long oldest = session.time(turn.now) - session.welcome().remember();
    for (Queued write : turn.queue.open()) {
      if (write.tried() > 0 && write.tried() < oldest) {
        turn.put(
            write.status() == Status.APPLIED
                ? write.safe() // or lost long ago, with all who had it
                : write.left(Status.ASKED, "forgotten", "sent too long ago to be sent again"));
      }
    }
  }

  private static void finish(Turn turn) {
    turn.failures = 0;
    turn.lastSync = turn.now.wall();
    forgetOld(turn);
    turn.go(Phase.FINALIZING);
  }

  private static void forgetOld(Turn turn) {
    List<Queued> done = turn.queue.done();
    Map<EntityName, Boolean> isQuiet = new HashMap<>();
    for (int i = 0; i < done.size(); i++) {
      Queued write = done.get(i);
      boolean isSurplus = i < done.size() - KEPT && write.conflict() == null;
      if (write.status() == Status.SAFE
          && (isSurplus || Math.abs(turn.now.wall() - write.lastTry()) > turn.settings.keepSynced())
          && !turn.hasChanged(write) // its news is not out yet
          && isQuiet.computeIfAbsent(
              write.entity(), name -> turn.queue.of(name).stream().allMatch(Queued::isDone))) {
        turn.forget(write);
      }
    }
  }

  /** Goes idle after the sync is finished and stored. */
  static void rest(Turn turn) {
    turn.go(Phase.IDLE);
    over(turn, null);
    long now = turn.now.steady();
    turn.due = now + turn.settings.every();
    Session session = turn.session;
    Set<EntityName> waiting = new HashSet<>();
    turn.queue.forEachOpen(
        (seq, write) -> {
          long notBefore = Math.max(write.notBefore(), turn.pacing.notBefore());
          if (notBefore > now) {
            turn.due = Math.min(turn.due, notBefore);
            waiting.add(write.entity());
          } else if (Dependencies.awaited(turn, write) != null) {
            waiting.add(write.entity());
          } else if (write.place() == null
              && !waiting.contains(write.entity())
              && (session == null || Planner.isRead(write, session))) {
            turn.due = Math.min(turn.due, now + turn.settings.debounce());
          }
        });
    if (turn.isStale) {
      turn.due = now;
    } else if (session != null) {
      Downloads.poll(turn, session);
    }
  }

  /** Tells how the sync went, if there was one. */
  static void over(Turn turn, @Nullable String error) {
    News.Synced round = turn.round;
    if (round != null || error != null) {
      News.Synced told = round == null ? NOTHING : round;
      turn.tell(
          new News.Synced(
              told.uploaded(), told.downloaded(), told.conflicts(), told.refused(), error));
      turn.round = null;
    }
  }
}
