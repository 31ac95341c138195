package dev.converge.edge.client.core;

import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.pekko.SessionToken;
import java.util.List;

/** Takes in what a gateway says of writes and states. In any order, and as often as it likes. */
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
    long later = turn.now.steady() + verdict.after();
    switch (verdict.is()) {
      case APPLIED, CONFLICT -> {
        SessionToken place = turn.tokens.parse(verdict.place());
        turn.put(
            write
                .applied(place, seen(turn, write).covers(place), verdict.rule(), verdict.why())
                .withConflict(verdict.conflict()));
        if (verdict.conflict() != null && write.conflict() == null && turn.session != null) {
          turn.session = turn.session.open(turn.session.open().add(write.seq()));
        }
      }
      case NONE -> turn.put(write.ledToNothing());
      case REFUSED -> turn.put(write.left(Status.REFUSED, verdict.rule(), verdict.why()));
      case RENAMED -> renamed(turn, write);
      case WAIT -> {
        Queued waiting = Verdict.UNDECIDED.equals(verdict.rule()) ? write : write.notTaken(tried);
        turn.put(waiting.later(later, write.tries(), verdict.why()));
      }
      case AGAIN -> again(turn, write.notTaken(tried), verdict, later);
    }
  }

  private static void renamed(Turn turn, Queued write) {
    // In a disk that was put back, this is an early form of a write that grew before it was sent.
    boolean isContained =
        write.handling().coalesces() && !write.name().run().equals(turn.self.run());
    turn.put(
        isContained
            ? write.ledToNothing()
            : write.renamed(new WriteName(turn.self.run(), turn.nextNumber++)));
  }

  private static void again(Turn turn, Queued write, Verdict verdict, long later) {
    if ("own".equals(verdict.rule())) {
      for (Queued other : turn.queue.of(write.entity())) {
        if (other.seq() < write.seq() && other.isBeyond(write.seen())) {
          turn.put(other.notSafe());
          turn.session = turn.session == null ? null : turn.session.lacking(other.seq());
        }
      }
      turn.put(write.later(later, write.tries(), verdict.why()));
    } else if (Frame.Problem.LATE_BATCH.equals(verdict.rule())) {
      turn.put(write.later(later, write.tries(), verdict.why()));
    } else if (write.tries() + 1 >= turn.settings.maxTries()) {
      turn.put(write.left(Status.ASKED, verdict.rule(), verdict.why()));
    } else {
      long pause = turn.settings.backoff(write.tries() + 1, turn.now.chance());
      turn.put(
          write.later(
              Math.max(later, turn.now.steady() + pause), write.tries() + 1, verdict.why()));
    }
  }

  static void safe(Turn turn, List<WriteName> names) {
    for (WriteName name : names) {
      Queued write = turn.queue.find(name);
      if (write != null && write.status() == Status.APPLIED) {
        turn.put(write.safe());
      }
    }
  }

  /**
   * Takes a state if nothing is lost by that: if it has all that the present one has, or if what it
   * lacks can never come any more, as the node that had it is lost.
   */
  static void state(Turn turn, EntityState state, long finalTo) {
    EntityName name = new EntityName(state.type(), state.id());
    Known known = turn.entities.get(name);
    if (known == null && turn.isInArea(name)) {
      known = Known.ABSENT;
    } else if (known == null && !state.gone() && turn.mayMatch(name)) {
      known = Known.ABSENT.match(true);
    }
    if (known == null) {
      return; // not wanted any more
    }
    SessionToken seen = turn.tokens.parse(state.seen());
    boolean isMore = seen.covers(known.seen());
    boolean isAllThereIs = known.time() > 0 && known.time() <= finalTo;
    if (state.gone()) {
      if (known.isMatch() && !turn.isInArea(name) && !turn.isStale && (isMore || isAllThereIs)) {
        turn.leave(name);
      } else {
        turn.behind(name, known);
      }
      return;
    }
    if (state.patch() != null) { // the shell did not have its base
      if (!known.seen().equals(seen)) {
        turn.behind(name, known);
      }
      return;
    }
    if (isUnsure(turn, name, seen) || !(isMore || isAllThereIs)) {
      turn.behind(name, known);
      return;
    }
    if (isMore && known.seen().covers(seen) && !known.isBehind()) {
      return; // it is here
    }
    Known taken = new Known(seen, state.time(), false, known.isMatch());
    turn.take(name, state, taken);
    if (known.isBehind() && turn.isStale) {
      // The session may not know that it is wanted: its checkpoints would pass over changes.
      turn.behind(name, taken);
    }
    for (Queued write : turn.queue.of(name)) {
      if (write.status() == Status.APPLIED || write.status() == Status.SAFE) {
        SessionToken place = write.place();
        turn.put(write.in((isMore && write.isIn()) || place == null || seen.covers(place)));
      }
    }
  }

  /**
   * Returns whether it is unknown if a state contains one of the device's writes, which could then
   * be shown twice or not at all. A write without a verdict may be anywhere. One that has a place
   * may have another one too, where an answer was lost; the gateway tells which, once it is asked.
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
