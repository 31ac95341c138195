package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.pekko.SessionToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the verdicts and states that a gateway sends. They may arrive in any order, and more than
 * once.
 */
final class ResponseHandler {
  private ResponseHandler() {}

  static void verdict(SyncStep step, Verdict verdict) {
    Session session = step.session;
    Queued write = step.queue.find(verdict.name());
    Long tried = session == null || write == null ? null : session.inFlight().get(write.seq());
    if (session == null || write == null || tried == null) {
      return;
    }
    step.failures = 0;
    boolean isVerified = verdict.is() != Verdict.Is.WAIT && verdict.is() != Verdict.Is.AGAIN;
    step.session =
        session.responded(
            write.seq(), isVerified && verdict.is() != Verdict.Is.RENAMED, tried != 0);
    SyncRound.count(
        step,
        isVerified ? 1 : 0,
        0,
        verdict.is() == Verdict.Is.CONFLICT && write.conflict() == null ? 1 : 0,
        verdict.is() == Verdict.Is.REFUSED ? 1 : 0);
    boolean isPart = step.queue.position(write) != null;
    if (write.isScrubbed() && !isPart) {
      return; // its entity was erased meanwhile
    }
    if (write.isScrubbed() && verdict.place() != null) {
      step.put(write.ledToNothing(write.rule(), write.why()));
      return;
    }
    if (write.isScrubbed()
        && verdict.is() == Verdict.Is.REFUSED
        && "command".equals(verdict.rule())) {
      // The gateway has only seen that the command is empty.
      step.put(write.left(Status.REFUSED, SyncError.ERASED, Removals.WHY_ERASED));
      return;
    }
    switch (verdict.is()) {
      case APPLIED, CONFLICT -> {
        SessionToken place = step.tokens.parse(verdict.place());
        // A part that had no effect may have one if another gateway runs its batch again.
        // A write that the cluster had lost stays in the provisional state that shows it.
        boolean isShown = write.isIn() && write.isUnsure() && step.isProvisional(write.entity());
        Queued unapplied =
            write.place() == null && (isPart || write.isIn()) ? write.lost().in(isShown) : write;
        step.put(
            unapplied
                .applied(place, seen(step, write).covers(place), verdict.rule(), verdict.why())
                .withConflict(verdict.conflict()));
        if (verdict.rule() != null && !step.isWanted(write.entity())) {
          Losses.leaving(step, write.entity());
        }
        if (verdict.conflict() != null
            && write.conflict() == null
            && step.session != null
            && step.entities.containsKey(write.entity())) {
          step.session = step.session.open(step.session.open().add(write.seq()));
        }
      }
      case NONE -> step.put(write.ledToNothing(verdict.rule(), verdict.why()));
      case REFUSED ->
          step.put(
              write
                  .left(Status.REFUSED, verdict.rule(), reason(verdict))
                  .withRefusalCode(verdict.code()));
      case RENAMED -> renamed(step, write);
      case WAIT -> {
        Queued waiting = Verdict.UNDECIDED.equals(verdict.rule()) ? write : write.notTaken(tried);
        boolean isHeld = Verdict.HELD.equals(verdict.rule());
        if (isHeld) {
          step.transfers = step.transfers.held(step.transfers.held().with(write.seq()));
        }
        Queued later = postponed(step, waiting, verdict.after(), verdict.why());
        step.put(isHeld ? later.held() : later);
      }
      case AGAIN -> again(step, write.notTaken(tried), verdict);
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
  static Queued postponed(SyncStep step, Queued write, long after, @Nullable String why) {
    long now = step.now.steady();
    if (after > 0) {
      return write.later(now + after, write.tries(), why);
    }
    long pause = write.tries() == 0 ? 0 : step.settings.backoff(write.tries(), step.now.chance());
    return write.later(now + pause, write.tries() + 1, why);
  }

  private static void renamed(SyncStep step, Queued write) {
    // On a disk that was restored from a backup, this is an early version of a write into which
    // more commands were merged before it was sent.
    boolean isContained =
        write.handling().coalesces() && !write.name().run().equals(step.self.run());
    step.put(
        isContained
            ? write.ledToNothing(null, null)
            : postponed(
                step, write.renamed(new WriteName(step.self.run(), step.nextNumber++)), 0, null));
  }

  static boolean lacksOwn(Verdict verdict) {
    return verdict.is() == Verdict.Is.AGAIN && "own".equals(verdict.rule());
  }

  private static void again(SyncStep step, Queued write, Verdict verdict) {
    if (Frame.Problem.LATE_BATCH.equals(verdict.rule()) || lacksOwn(verdict)) {
      step.put(postponed(step, write, verdict.after(), verdict.why()));
    } else if (write.tries() + 1 >= step.settings.maxTries()) {
      step.put(write.left(Status.ASKED, verdict.rule(), verdict.why()));
    } else {
      long pause = step.settings.backoff(write.tries() + 1, step.now.chance());
      long next = step.now.steady() + Math.max(verdict.after(), pause);
      step.put(write.later(next, write.tries() + 1, verdict.why()));
    }
  }

  static void safe(SyncStep step, List<WriteName> names) {
    for (WriteName name : names) {
      Queued write = step.queue.find(name);
      if (write == null) {
        continue;
      }
      Session session = step.session;
      if (session != null && session.inFlight().containsKey(write.seq())) {
        step.session = session.safeEarly(write.seq());
      }
      safe(step, write);
    }
  }

  /**
   * Records that a write is safe. It is done at once if no state will arrive that could include it.
   */
  static void safe(SyncStep step, Queued write) {
    if (write.status() == Status.APPLIED) {
      EntityName name = write.entity();
      step.put(write.safe().in(write.isIn() || !step.isWanted(name) || step.health.isDenied(name)));
    }
  }

  /**
   * Accepts a state if that loses nothing: it includes all events of the current state, or the
   * missing events can never arrive because the node that had them is lost.
   */
  static void state(SyncStep step, EntityState state, long finalTo) {
    EntityName name = new EntityName(state.type(), state.id());
    if (state.erased() != null) {
      Removals.erased(step, name);
    }
    TrackedEntity tracked = step.entities.get(name);
    if (tracked == null && step.isInRange(name)) {
      tracked = TrackedEntity.ABSENT;
    } else if (tracked == null && !state.gone() && step.mayMatch(name)) {
      tracked = TrackedEntity.ABSENT.match(true);
    }
    if (tracked == null || step.health.isDenied(name)) {
      return; // not wanted any more
    }
    if (state.problem() != null) {
      failed(step, name, tracked, SyncError.of(state.problem()));
      return;
    }
    SessionToken seen = step.tokens.parse(state.seen());
    boolean isMore = seen.covers(tracked.seen()) && !tracked.isProvisional();
    boolean isAllThereIs = isReplaceable(tracked, finalTo);
    if (state.gone()) {
      if (Groups.govern(step) && !step.isStale && (isMore || isAllThereIs)) {
        Groups.gone(step, name, tracked, seen, isUnsure(step, name, seen));
      } else if (tracked.isMatch()
          && !step.isInRange(name)
          && !step.isStale
          && (isMore || isAllThereIs)) {
        step.leave(name);
      } else {
        step.behind(name, tracked);
      }
      return;
    }
    if (tracked.seen().equals(seen) && !tracked.groups().equals(state.groups())) {
      step.regroup(name, state.groups());
      tracked = tracked.withGroups(state.groups());
    }
    if (state.patch() != null) { // the shell did not have its base
      if (!tracked.seen().equals(seen)) {
        step.health = step.health.without(name);
        step.behind(name, tracked);
      }
      return;
    }
    if (state.erased() == null) {
      if ((step.schedule.isInterim() && Downloads.hasBacklog(step, name))
          || isUnsure(step, name, seen)
          || !(isMore || isAllThereIs)) {
        step.behind(name, tracked);
        return;
      }
      if (isMore && tracked.seen().covers(seen) && !tracked.isBehind()) {
        return; // the device already has this state
      }
    }
    TrackedEntity taken =
        new TrackedEntity(seen, state.time(), false, tracked.isMatch(), state.groups());
    Losses.taking(step, name, tracked);
    step.take(name, state, taken);
    if (tracked.isBehind() && step.isStale) {
      // The session may not know that the entity is wanted, so its sync cursors would skip changes.
      step.behind(name, taken);
    }
    for (Queued write : step.queue.of(name)) {
      if (write.status() == Status.APPLIED || write.status() == Status.SAFE) {
        SessionToken place = write.place();
        step.put(write.in((isMore && write.isIn()) || place == null || seen.covers(place)));
      }
    }
  }

  /** Returns whether {@link #state} would leave an entity without what a state adds to it. */
  static boolean blocks(SyncStep step, EntityState state, long finalTo) {
    EntityName name = new EntityName(state.type(), state.id());
    TrackedEntity tracked = step.entities.get(name);
    tracked = tracked == null ? TrackedEntity.ABSENT : tracked;
    SessionToken seen = step.tokens.parse(state.seen());
    if (state.gone()
        || !(step.isWanted(name) || step.mayMatch(name))
        || step.health.isDenied(name)
        || (tracked.seen().covers(seen) && !tracked.isProvisional())) {
      return false;
    }
    return isUnsure(step, name, seen)
        || state.patch() != null
        || (step.schedule.isInterim() && Downloads.hasBacklog(step, name))
        || !(seen.covers(tracked.seen()) || isReplaceable(tracked, finalTo));
  }

  /** Returns whether a state gives way to one that lacks some of its events. */
  private static boolean isReplaceable(TrackedEntity tracked, long finalTo) {
    return tracked.isProvisional() || (tracked.time() > 0 && tracked.time() <= finalTo);
  }

  /** Excludes an entity from syncing. It keeps its state, unless access is denied. */
  private static void failed(
      SyncStep step, EntityName name, TrackedEntity tracked, SyncError error) {
    // The gateway would send the same bytes again; other causes may have passed by the next sync.
    boolean isLasting = error.code().equals(SyncError.UNREADABLE);
    step.behind(name, tracked);
    if (error.code().equals(SyncError.NOT_ALLOWED)) {
      Removals.denied(step, name);
    }
    step.health = step.health.with(name, error, isLasting ? step.link : 0);
    step.transfers = step.transfers.skip(name);
    step.publish(new News.Changed(name));
  }

  /**
   * Returns whether it is unknown if a state contains one of the device's writes, which could then
   * be shown twice or not at all. A write without a verdict may be at any log position. A write
   * with a position may have a second one if a response was lost; the gateway reports which one
   * applies when the write is resent.
   */
  private static boolean isUnsure(SyncStep step, EntityName name, SessionToken seen) {
    boolean isUnsure = false;
    boolean isProvisional = step.isProvisional(name);
    for (Queued write : step.queue.of(name)) {
      SessionToken place = write.place();
      if ((write.isOnTop() || isProvisional) && place != null) {
        boolean isClear =
            seen.covers(place) || (step.isVerified(write) && !mayHaveCopy(step, write));
        if (!isClear && write.isDone()) {
          step.put(write.notSafe());
        }
        step.session =
            isClear || step.session == null ? step.session : step.session.lacking(write.seq());
        isUnsure |= !isClear;
      } else {
        isUnsure |= write.isUnsure();
      }
    }
    return isUnsure;
  }

  /** A list may have states from its start at another gateway, with only that one's event. */
  private static boolean mayHaveCopy(SyncStep step, Queued write) {
    return !step.connection.isCaughtUp()
        && step.session != null
        && step.session.repeated().contains(write.seq());
  }

  private static SessionToken seen(SyncStep step, Queued write) {
    TrackedEntity tracked = step.entities.get(write.entity());
    return tracked == null ? SessionToken.EMPTY : tracked.seen();
  }
}
