package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.pekko.SessionToken;
import java.util.Objects;
import java.util.Set;

/** Handles the application's inputs: writes, subscriptions, reads and changes to the queue. */
final class Requests {
  private Requests() {}

  static void write(Turn turn, Input.Command command) {
    want(turn, command.entity());
    // One instance for all writes to the entity.
    EntityName name = Objects.requireNonNull(turn.entities.presentKey(command.entity()));
    Known known = turn.entities.get(name);
    turn.add(
        Queued.made(
            turn.nextSeq++,
            new WriteName(turn.self.run(), turn.nextNumber++),
            name,
            known == null ? SessionToken.EMPTY : known.seen(),
            command.schema(),
            command.size(),
            command.handling(),
            turn.now));
    if (turn.phase == Phase.OFFLINE) {
      turn.go(Phase.QUEUING);
    }
    soon(turn);
    if (command.handling().priority() == Priority.CRITICAL) {
      turn.due = turn.phase == Phase.IDLE ? turn.now.steady() : turn.due;
      Rounds.go(turn);
    }
  }

  static void take(Turn turn, Input input) {
    if (input instanceof Input.Want want) {
      want.entities().forEach(name -> want(turn, name));
    } else if (input instanceof Input.Leave leave) {
      leave.entities().forEach(name -> leave(turn, name));
    } else if (input instanceof Input.WantAll want) {
      if (turn.areas.get(want.area()) == null) {
        turn.areas = turn.areas.put(want.area(), true);
        turn.isStale = true;
        soon(turn);
      }
    } else if (input instanceof Input.LeaveAll leave) {
      leaveAll(turn, leave.area());
    } else if (input instanceof Input.Coalesced merged) {
      Queued into = merged.into();
      turn.add(
          Queued.made(
              into.seq(),
              into.name(),
              into.entity(),
              into.seen(),
              into.schema(),
              merged.size(),
              into.handling(),
              turn.now));
    } else if (input instanceof Input.Announce announce) {
      Rooms.announce(turn, announce.presence());
    } else if (input instanceof Input.Network network) {
      turn.pacing =
          Pacing.on(network.quality()).slowed(turn.pacing.notBefore(), turn.pacing.items());
    } else if (input instanceof Input.Ask ask) {
      Asks.begin(turn, ask);
    } else if (input instanceof Input.Outdated outdated) {
      outdated(turn, outdated);
    } else if (input instanceof Input.Resolved resolved) {
      Rounds.resolved(turn, resolved);
    } else if (input instanceof Input.Drop drop) {
      Queued write = turn.queue.get(drop.seq());
      if (write != null && write.status().isLeft()) {
        turn.forget(write);
        turn.mustScrub |= SyncError.NOT_ALLOWED.equals(write.rule());
        if (write.status() == Status.ASKED) {
          Dependencies.refuseWith(turn, Set.of(write.seq()));
        }
      }
    } else if (input instanceof Input.Again again) {
      Queued write = turn.queue.get(again.seq());
      if (write != null && write.status().isLeft() && !write.isScrubbed()) {
        want(turn, write.entity());
        turn.put(write.status() == Status.REFUSED ? retried(turn, write) : write.again());
        // The present session has given it a verdict, and would not send it a second time.
        turn.session = turn.session == null ? null : turn.session.unverified(write.seq());
        Dependencies.refuseWithCreation(turn, write);
        soon(turn);
      }
    }
  }

  private static Queued retried(Turn turn, Queued refused) {
    Known known = turn.entities.get(refused.entity());
    // With its old context it would be refused again.
    boolean needsContext =
        Verdict.STALE_CONTEXT.equals(refused.rule())
            || Verdict.NOT_LOADED.equals(refused.rule())
            || (Dependencies.RULE.equals(refused.rule())
                && refused.seen().equals(SessionToken.EMPTY));
    Queued write = known != null && needsContext ? refused.madeFrom(known.seen()) : refused;
    return write.renamed(new WriteName(turn.self.run(), turn.nextNumber++));
  }

  private static void want(Turn turn, EntityName name) {
    Known known = turn.entities.get(name);
    if (known == null && turn.isInArea(name)) {
      turn.entities = turn.entities.put(name, Known.ABSENT); // it arrives with its range
    } else if (known == null || known.isMatch()) {
      turn.behind(name, known == null ? Known.NOTHING : known.match(false));
      turn.isStale |= !turn.isInArea(name);
      soon(turn);
    }
    if (known == null) {
      turn.showOwnWrites(name);
      if (turn.queue.last(name) != null) {
        turn.tell(new News.Changed(name)); // queries include it again
      }
    }
  }

  private static void leave(Turn turn, EntityName name) {
    Known known = turn.entities.get(name);
    if (known == null || turn.isInArea(name)) {
      return;
    }
    turn.isStale = true;
    if (turn.mayMatch(name) && !turn.health.isDenied(name)) {
      turn.behind(name, known.match(true)); // the gateway says whether it stays
      soon(turn);
    } else {
      turn.leave(name);
    }
  }

  private static void leaveAll(Turn turn, Area area) {
    if (turn.areas.get(area) != null) {
      turn.areas = turn.areas.remove(area);
      turn.isStale = true;
    }
    turn.entities.forEach(
        (name, known) -> {
          if (area.has(name)) {
            leave(turn, name);
          }
        });
  }

  /** Fetches a state again, which a node may have folded differently since. */
  private static void outdated(Turn turn, Input.Outdated outdated) {
    EntityName name = outdated.entity();
    Known known = turn.entities.get(name);
    if (known == null) {
      return;
    }
    if (outdated.isUnreadable()) {
      turn.discard(name);
      turn.behind(name, Known.NOTHING.match(known.isMatch()));
    } else {
      turn.behind(name, known);
    }
    soon(turn);
  }

  /** Schedules a sync after a short delay, so that a burst of writes travels together. */
  private static void soon(Turn turn) {
    if (turn.phase == Phase.IDLE) {
      turn.due = Math.min(turn.due, turn.now.steady() + turn.settings.debounce());
    }
  }
}
