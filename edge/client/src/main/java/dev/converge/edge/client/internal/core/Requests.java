package dev.converge.edge.client.internal.core;

import dev.converge.crdt.internal.Backports;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.pekko.SessionToken;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Handles the application's inputs: writes, subscriptions, reads and changes to the queue. */
final class Requests {
  private Requests() {}

  static void write(SyncStep step, Input.Command command) {
    step.add(made(step, command));
    queued(step, command.handling().priority());
  }

  static void batch(SyncStep step, List<Input.Command> parts) {
    parts.forEach(part -> step.addPart(made(step, part), parts.size()));
    queued(
        step,
        Collections.min(Backports.listOf(parts.stream().map(part -> part.handling().priority()))));
  }

  private static Queued made(SyncStep step, Input.Command command) {
    want(step, command.entity());
    // One instance for all writes to the entity.
    EntityName name = Objects.requireNonNull(step.entities.presentKey(command.entity()));
    TrackedEntity tracked = step.entities.get(name);
    return Queued.made(
        step.nextSeq++,
        new WriteName(step.self.run(), step.nextNumber++),
        name,
        tracked == null ? SessionToken.EMPTY : tracked.seen(),
        command.schema(),
        command.size(),
        command.handling(),
        step.now);
  }

  private static void queued(SyncStep step, Priority priority) {
    if (step.phase == Phase.OFFLINE) {
      step.go(Phase.QUEUING);
    }
    soon(step);
    if (priority == Priority.CRITICAL) {
      step.due = step.phase == Phase.IDLE ? step.now.steady() : step.due;
      SyncRound.go(step);
    }
  }

  static void take(SyncStep step, Input input) {
    if (input instanceof Input.Want want) {
      want.entities().forEach(name -> want(step, name));
    } else if (input instanceof Input.Leave leave) {
      leave.entities().forEach(name -> leave(step, name));
    } else if (input instanceof Input.WantAll want) {
      if (step.ranges.get(want.range()) == null) {
        step.ranges = step.ranges.put(want.range(), true);
        step.isStale = true;
        soon(step);
      }
    } else if (input instanceof Input.LeaveAll leave) {
      leaveAll(step, leave.range());
    } else if (input instanceof Input.Coalesced merged) {
      Queued into = merged.into();
      step.add(
          Queued.made(
              into.seq(),
              into.name(),
              into.entity(),
              into.seen(),
              into.schema(),
              merged.size(),
              into.handling(),
              step.now));
    } else if (input instanceof Input.Announce announce) {
      Rooms.announce(step, announce.presence());
    } else if (input instanceof Input.Network network) {
      step.pacing =
          Pacing.on(network.quality())
              .slowed(step.pacing.notBefore(), step.pacing.items())
              .criticalOnly(step.pacing.isCriticalOnly());
    } else if (input instanceof Input.CriticalOnly restriction) {
      step.pacing = step.pacing.criticalOnly(restriction.isOn());
      soon(step);
    } else if (input instanceof Input.Read ask) {
      GatewayReads.begin(step, ask);
    } else if (input instanceof Input.Outdated outdated) {
      outdated(step, outdated);
    } else if (input instanceof Input.Resolved resolved) {
      SyncRound.resolved(step, resolved);
    } else if (input instanceof Input.Drop drop) {
      failedUnit(step, drop.seq()).forEach(write -> drop(step, write));
    } else if (input instanceof Input.Again again) {
      again(step, failedUnit(step, again.seq()));
    }
  }

  /** Returns a failed write with the other parts of its batch; nothing if it has not failed. */
  private static List<Queued> failedUnit(SyncStep step, long seq) {
    Queued write = step.queue.get(seq);
    return write != null && write.isFailed() ? step.queue.unit(write) : List.of();
  }

  private static void drop(SyncStep step, Queued write) {
    step.forget(write);
    step.mustScrub |=
        SyncError.NOT_ALLOWED.equals(write.rule()) || step.health.isDenied(write.entity());
    step.publish(new News.Changed(write.entity())); // for its files, and the status
    if (write.status() == Status.ASKED) {
      Dependencies.refuseWith(step, Set.of(write.seq()));
    }
  }

  private static void again(SyncStep step, List<Queued> unit) {
    if (unit.isEmpty() || unit.stream().anyMatch(write -> write.isScrubbed() || write.isLost())) {
      return;
    }
    boolean isRefused = unit.stream().allMatch(write -> write.status() == Status.REFUSED);
    boolean needsContext = unit.stream().anyMatch(Requests::needsContext);
    for (Queued write : unit) {
      want(step, write.entity());
      step.put(isRefused ? retried(step, write, needsContext) : write.again());
      // The present session has given it a verdict, and would not send it a second time.
      step.session = step.session == null ? null : step.session.unverified(write.seq());
    }
    unit.forEach(write -> Dependencies.refuseWithCreation(step, write));
    soon(step);
  }

  /** Returns whether a write would be refused again with its old context. */
  private static boolean needsContext(Queued refused) {
    return Verdict.STALE_CONTEXT.equals(refused.rule())
        || Verdict.NOT_LOADED.equals(refused.rule())
        || (Dependencies.RULE.equals(refused.rule()) && refused.seen().equals(SessionToken.EMPTY));
  }

  private static Queued retried(SyncStep step, Queued refused, boolean needsContext) {
    TrackedEntity tracked = step.entities.get(refused.entity());
    Queued write = tracked != null && needsContext ? refused.madeFrom(tracked.seen()) : refused;
    return write.renamed(new WriteName(step.self.run(), step.nextNumber++));
  }

  private static void want(SyncStep step, EntityName name) {
    TrackedEntity tracked = step.entities.get(name);
    if (tracked == null && step.isInRange(name)) {
      step.entities = step.entities.put(name, TrackedEntity.ABSENT); // it arrives with its range
    } else if (tracked == null || tracked.isMatch()) {
      step.behind(name, tracked == null ? TrackedEntity.NOTHING : tracked.match(false));
      step.isStale |= !step.isInRange(name);
      soon(step);
    }
    if (tracked == null) {
      step.showOwnWrites(name);
      if (step.queue.last(name) != null) {
        step.publish(new News.Changed(name)); // queries include it again
      }
    }
  }

  private static void leave(SyncStep step, EntityName name) {
    TrackedEntity tracked = step.entities.get(name);
    if (tracked == null || step.isInRange(name)) {
      return;
    }
    step.isStale = true;
    if (step.mayMatch(name) && !step.health.isDenied(name)) {
      step.behind(name, tracked.match(true)); // the gateway says whether it stays
      soon(step);
    } else {
      step.leave(name);
    }
  }

  private static void leaveAll(SyncStep step, EntityRange range) {
    if (step.ranges.get(range) != null) {
      step.ranges = step.ranges.remove(range);
      step.connection = step.connection.withRanges(step.connection.ranges().remove(range));
      step.isStale = true;
    }
    step.entities.forEach((name, tracked) -> {
      if (range.has(name)) {
        leave(step, name);
      }
    });
  }

  /** Fetches a state again, which a node may have folded differently since. */
  private static void outdated(SyncStep step, Input.Outdated outdated) {
    EntityName name = outdated.entity();
    TrackedEntity tracked = step.entities.get(name);
    if (tracked == null) {
      return;
    }
    if (outdated.isUnreadable()) {
      step.discard(name);
      step.behind(name, TrackedEntity.NOTHING.match(tracked.isMatch()));
    } else {
      step.behind(name, tracked);
    }
    soon(step);
  }

  /** Schedules a sync after a short delay, so that a burst of writes travels together. */
  private static void soon(SyncStep step) {
    if (step.phase == Phase.IDLE) {
      step.due = Math.min(step.due, step.now.steady() + step.settings.debounce());
    }
  }
}
