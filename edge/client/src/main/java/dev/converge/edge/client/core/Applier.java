package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.pekko.SessionToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the verdicts and states that a gateway sends. They may arrive in any order, and more than
 * once.
 */
final class Applier {
  private Applier() {}

  static void verdict(Turn turn, Verdict verdict) {
    Session session = turn.session;
    Queued write = turn.queue.find(verdict.name());
    Long tried = session == null || write == null ? null : session.flying().get(write.seq());
    if (session == null || write == null || tried == null) {
      return;
    }
    turn.failures = 0;
    boolean isVerified = verdict.is() != Verdict.Is.WAIT && verdict.is() != Verdict.Is.AGAIN;
    turn.session = session.answered(write.seq(), isVerified && verdict.is() != Verdict.Is.RENAMED);
    Rounds.count(
        turn,
        isVerified ? 1 : 0,
        0,
        verdict.is() == Verdict.Is.CONFLICT ? 1 : 0,
        verdict.is() == Verdict.Is.REFUSED ? 1 : 0);
    if (write.isScrubbed()) {
      return; // its entity was erased meanwhile
    }
    switch (verdict.is()) {
      case APPLIED, CONFLICT -> {
        SessionToken place = turn.tokens.parse(verdict.place());
        turn.put(
            write
                .applied(place, seen(turn, write).covers(place), verdict.rule(), verdict.why())
                .withConflict(verdict.conflict()));
        if (verdict.conflict() != null
            && write.conflict() == null
            && turn.session != null
            && turn.entities.containsKey(write.entity())) {
          turn.session = turn.session.open(turn.session.open().add(write.seq()));
        }
      }
      case NONE -> turn.put(write.ledToNothing(verdict.rule(), verdict.why()));
      case REFUSED -> turn.put(write.left(Status.REFUSED, verdict.rule(), reason(verdict)));
      case RENAMED -> renamed(turn, write);
      case WAIT -> {
        Queued waiting = Verdict.UNDECIDED.equals(verdict.rule()) ? write : write.notTaken(tried);
        turn.put(postponed(turn, waiting, verdict.after(), verdict.why()));
      }
      case AGAIN -> again(turn, session, write.notTaken(tried), verdict);
    }
  }

  /** Returns why a write was refused, with the errors by path that the reason does not quote. */
  private static @Nullable String reason(Verdict verdict) {
    String why = verdict.why();
    for (Verdict.Violation error : verdict.errors()) {
      String line = error.path() + ": " + error.message();
      if (why == null) {
        why = line;
      } else if (!why.contains(line)) {
        why += "; " + line;
      }
    }
    return why;
  }

  /**
   * Delays a write for as long as the gateway requests. If it requests no delay, the first retry is
   * immediate and later ones back off.
   */
  static Queued postponed(Turn turn, Queued write, long after, @Nullable String why) {
    long now = turn.now.steady();
    if (after > 0) {
      return write.later(now + after, write.tries(), why);
    }
    long pause = write.tries() == 0 ? 0 : turn.settings.backoff(write.tries(), turn.now.chance());
    return write.later(now + pause, write.tries() + 1, why);
  }

  private static void renamed(Turn turn, Queued write) {
    // On a disk that was restored from a backup, this is an early version of a write into which
    // more commands were merged before it was sent.
    boolean isContained =
        write.handling().coalesces() && !write.name().run().equals(turn.self.run());
    turn.put(
        isContained
            ? write.ledToNothing(null, null)
            : postponed(
                turn, write.renamed(new WriteName(turn.self.run(), turn.nextNumber++)), 0, null));
  }

  static boolean lacksOwn(Verdict verdict) {
    return verdict.is() == Verdict.Is.AGAIN && "own".equals(verdict.rule());
  }

  private static void again(Turn turn, Session session, Queued write, Verdict verdict) {
    boolean isLate = Frame.Problem.LATE_BATCH.equals(verdict.rule());
    if (isLate || lacksOwn(verdict)) {
      // An older gateway reports the time only in its welcome.
      turn.isStale |= isLate && write.tries() > 0 && !session.can(Capabilities.HISTORY);
      turn.put(postponed(turn, write, verdict.after(), verdict.why()));
    } else if (write.tries() + 1 >= turn.settings.maxTries()) {
      turn.put(write.left(Status.ASKED, verdict.rule(), verdict.why()));
    } else {
      long pause = turn.settings.backoff(write.tries() + 1, turn.now.chance());
      long next = turn.now.steady() + Math.max(verdict.after(), pause);
      turn.put(write.later(next, write.tries() + 1, verdict.why()));
    }
  }

  static void safe(Turn turn, List<WriteName> names) {
    for (WriteName name : names) {
      Queued write = turn.queue.find(name);
      if (write == null) {
        continue;
      }
      Session session = turn.session;
      if (session != null && session.flying().containsKey(write.seq())) {
        turn.session = session.safeEarly(write.seq());
      }
      safe(turn, write);
    }
  }

  /**
   * Records that a write is safe. It is done at once if no state will arrive that could include it.
   */
  static void safe(Turn turn, Queued write) {
    if (write.status() == Status.APPLIED) {
      EntityName name = write.entity();
      turn.put(write.safe().in(write.isIn() || !turn.isWanted(name) || turn.health.isDenied(name)));
    }
  }

  /**
   * Accepts a state if that loses nothing: it includes all events of the current state, or the
   * missing events can never arrive because the node that had them is lost.
   */
  static void state(Turn turn, EntityState state, long finalTo) {
    EntityName name = new EntityName(state.type(), state.id());
    if (state.erased() != null) {
      Removals.erased(turn, name);
    }
    Known known = turn.entities.get(name);
    if (known == null && turn.isInArea(name)) {
      known = Known.ABSENT;
    } else if (known == null && !state.gone() && turn.mayMatch(name)) {
      known = Known.ABSENT.match(true);
    }
    if (known == null || turn.health.isDenied(name)) {
      return; // not wanted any more
    }
    if (state.problem() != null) {
      failed(turn, name, known, SyncError.of(state.problem()));
      return;
    }
    SessionToken seen = turn.tokens.parse(state.seen());
    boolean isMore = seen.covers(known.seen());
    boolean isAllThereIs = known.time() > 0 && known.time() <= finalTo;
    if (state.gone()) {
      if (Groups.govern(turn) && !turn.isStale && (isMore || isAllThereIs)) {
        Groups.gone(turn, name, known, seen, isUnsure(turn, name, seen));
      } else if (known.isMatch()
          && !turn.isInArea(name)
          && !turn.isStale
          && (isMore || isAllThereIs)) {
        turn.leave(name);
      } else {
        turn.behind(name, known);
      }
      return;
    }
    if (known.seen().equals(seen) && !known.groups().equals(state.groups())) {
      turn.regroup(name, state.groups());
      known = known.withGroups(state.groups());
    }
    if (state.patch() != null) { // the shell did not have its base
      if (!known.seen().equals(seen)) {
        turn.health = turn.health.without(name);
        turn.behind(name, known);
      }
      return;
    }
    if (state.erased() == null) {
      if ((turn.schedule.isInterim() && Downloads.hasBacklog(turn, name))
          || isUnsure(turn, name, seen)
          || !(isMore || isAllThereIs)) {
        turn.behind(name, known);
        return;
      }
      if (isMore && known.seen().covers(seen) && !known.isBehind()) {
        return; // the device already has this state
      }
    }
    Known taken = new Known(seen, state.time(), false, known.isMatch(), state.groups());
    turn.take(name, state, taken);
    if (known.isBehind() && turn.isStale) {
      // The session may not know that the entity is wanted, so its sync cursors would skip changes.
      turn.behind(name, taken);
    }
    for (Queued write : turn.queue.of(name)) {
      if (write.status() == Status.APPLIED || write.status() == Status.SAFE) {
        SessionToken place = write.place();
        turn.put(write.in((isMore && write.isIn()) || place == null || seen.covers(place)));
      }
    }
  }

  /** Excludes an entity from syncing. It keeps its state, unless access is denied. */
  private static void failed(Turn turn, EntityName name, Known known, SyncError error) {
    // The gateway would send the same bytes again; other causes may have passed by the next sync.
    boolean isLasting = error.code().equals(SyncError.UNREADABLE);
    turn.behind(name, known);
    if (error.code().equals(SyncError.NOT_ALLOWED)) {
      Removals.denied(turn, name);
    }
    turn.health = turn.health.with(name, error, isLasting ? turn.link : 0);
    turn.transfers = turn.transfers.skip(name);
    turn.tell(new News.Changed(name));
  }

  /**
   * Returns whether it is unknown if a state contains one of the device's writes, which could then
   * be shown twice or not at all. A write without a verdict may be at any log position. A write
   * with a position may have a second one if a response was lost; the gateway reports which one
   * applies when the write is resent.
   */
  private static boolean isUnsure(Turn turn, EntityName name, SessionToken seen) {
    boolean isUnsure = false;
    for (Queued write : turn.queue.of(name)) {
      SessionToken place = write.place();
      if (write.isOnTop() && place != null) {
        boolean isClear = seen.covers(place) || turn.isVerified(write);
        turn.session =
            isClear || turn.session == null ? turn.session : turn.session.lacking(write.seq());
        isUnsure |= !isClear;
      } else {
        isUnsure |= write.isUnsure();
      }
    }
    return isUnsure;
  }

  private static SessionToken seen(Turn turn, Queued write) {
    Known known = turn.entities.get(write.entity());
    return known == null ? SessionToken.EMPTY : known.seen();
  }
}
