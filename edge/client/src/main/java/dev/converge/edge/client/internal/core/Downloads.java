package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Requests states from the gateway and processes the responses. */
final class Downloads {
  /**
   * The estimated bytes of a state, so that a request names about as many as its response holds.
   */
  private static final int STATE = 128;

  /** The most unsent writes to an entity that are folded again for a state in mid-upload. */
  private static final int BACKLOG = 1_000;

  private Downloads() {}

  /**
   * Requests the changes since the sync cursor, and the states that are missing regardless of it.
   *
   * @param isInterim whether more writes are to be sent afterwards
   */
  static void request(SyncStep step, boolean isInterim) {
    Session session = Objects.requireNonNull(step.session);
    int most = step.pacing.down().size() / STATE;
    TreeSet<EntityName> names = new TreeSet<>();
    step.entities.forEach((name, tracked) -> {
      if (tracked.isBehind()
          && (names.size() < most || name.compareTo(names.last()) < 0)
          && !(tracked.isProvisional() && isBeingListed(step, name))
          && !step.transfers.skipped().contains(name)
          && step.health.isWorthRequesting(name, step.link)
          && !(isInterim && awaitsUpload(step, name, tracked))
          && step.queue.of(name).stream().noneMatch(Queued::isUnsure)) {
        names.add(name);
        if (names.size() > most) {
          names.pollLast();
        }
      }
    });
    long ask = ++step.counter;
    step.session = session.requesting(ask, false);
    step.schedule = step.schedule.fetching(isInterim);
    step.transfers =
        step.transfers
            .unfetched(isInterim ? step.transfers.awaitingStates() : 0)
            .uploaded(0)
            .requested(names.size() < most ? List.of() : List.copyOf(names));
    step.pacing = step.pacing.down(step.pacing.down().sent(step.now));
    step.expect();
    step.send(
        new Effect.Send(
            step.link,
            new Frame.Got(
                ask,
                step.checkpoint,
                Filters.of(names, step.ranges, true),
                0,
                step.pacing.down().size(),
                Divergence.digest(step, session),
                Groups.holds(step, ask),
                Losses.next(step))));
  }

  private static boolean isBeingListed(SyncStep step, EntityName name) {
    return step.ranges.findKey((range, isLacking) -> isLacking && range.has(name)) != null;
  }

  /** Returns whether an entity would have to be fetched again after its pending writes are sent. */
  private static boolean awaitsUpload(SyncStep step, EntityName name, TrackedEntity tracked) {
    Queued last = step.queue.last(name);
    return last != null
        && last.status() == Status.PENDING
        && (tracked.seen().equals(SessionToken.EMPTY) || hasBacklog(step, name));
  }

  /** Returns whether applying each state during an upload would make its cost quadratic. */
  static boolean hasBacklog(SyncStep step, EntityName name) {
    List<Queued> writes = step.queue.of(name);
    return writes.size() > BACKLOG
        && writes.get(writes.size() - BACKLOG).status() == Status.PENDING;
  }

  /** Returns whether a state is needed that the changes since the sync cursor would not include. */
  static boolean lacksAny(SyncStep step) {
    return step.connection.hasQuestions()
        || step.ranges.findKey((range, isLacking) -> isLacking) != null
        || step.entities.findKey((name, tracked) ->
            tracked.isBehind() && step.health.isWorthRequesting(name, step.link))
            != null;
  }

  /** Returns whether a range would be listed in vain, because cursors skip its changes so far. */
  static boolean needsHello(SyncStep step) {
    return step.ranges.findKey((range, isLacking) -> isLacking && !isInHello(step, range)) != null;
  }

  private static boolean isInHello(SyncStep step, EntityRange range) {
    return !step.isStale || step.connection.ranges().containsKey(range);
  }

  static boolean isPolling(SyncStep step, Session session) {
    return session.poll() != 0
        && step.now.steady() < session.pollAt() + step.settings.poll() + step.settings.answer();
  }

  /** Starts a long poll, so that the gateway sends changes as they happen. */
  static void poll(SyncStep step, Session session) {
    long most = step.settings.poll();
    if (most > 0 && !isPolling(step, session)) {
      long ask = ++step.counter;
      step.session = session.polling(ask, step.now.steady());
      step.send(
          new Effect.Send(
              step.link,
              new Frame.Got(ask, step.checkpoint, List.of(), most, step.pacing.down().size())));
    }
  }

  /**
   * Applies the states of a response.
   *
   * @param hasChanges whether the message contains any change
   */
  static void changes(SyncStep step, Frame.Changes changes, boolean hasChanges) {
    if (changes.ask() < step.connection.firstRequest()) {
      return;
    }
    Frame.Access access = changes.access();
    step.facts =
        step.facts.growing(
            changes.more() && (step.facts.isGrowing() || Groups.gains(step, access)));
    if (access != null) {
      Groups.changed(step, access);
    }
    boolean isBlocked = false;
    for (EntityState state : changes.items()) {
      isBlocked |= state.together() && ResponseHandler.blocks(step, state, changes.finalTo());
    }
    isBlocked = isBlocked && !Batches.isStuck(step);
    boolean lacksBase = false;
    for (EntityState state : changes.items()) {
      if (isBlocked && state.together()) {
        continue;
      }
      step.batches = state.together() ? step.batches.showing() : step.batches;
      ResponseHandler.state(step, state, changes.finalTo());
      lacksBase |=
          state.patch() != null && isBehind(step, new EntityName(state.type(), state.id()));
    }
    Session session = Objects.requireNonNull(step.session);
    Groups.responded(step, changes);
    List<Frame.Sum> sums = changes.sums();
    if (sums != null) {
      Groups.compare(step, session.welcome().want(), sums);
    }
    step.batches =
        isBlocked
            ? step.batches.blockedAgain()
            : step.batches.stored(changes, step.counter + 1, step.before);
    boolean mustRequestAgain =
        lacksBase || step.connection.hasQuestions() || (isBlocked && step.batches.blocked() == 1);
    step.checkpoint = isBlocked ? step.checkpoint : changes.from();
    step.connection = step.connection.caughtUp(!changes.more() && !isBlocked);
    if (step.connection.isCaughtUp()) {
      caughtUp(step, changes);
      // What the lists have not replaced is requested by id, and thus found to be gone.
      mustRequestAgain |=
          step.ranges != step.before.ranges()
              && step.entities.findKey((name, tracked) -> tracked.isProvisional()) != null;
    } else if (!changes.items().isEmpty()) {
      // The states may be of a partition that the earlier final time did not cover. Stores take 0
      // for no change.
      step.finalTo = Math.min(step.finalTo, Math.max(1, changes.finalTo()));
    }
    if (step.phase == Phase.SYNCING) {
      SyncRound.count(step, 0, changes.items().size(), 0, 0);
    }
    if (changes.ask() == session.pendingRequest()) {
      responded(step, session, changes, mustRequestAgain);
    } else if (changes.ask() == session.poll()) {
      step.session = changes.continues() ? session : session.polling(0, session.pollAt());
      boolean isEarly =
          !hasChanges && step.now.steady() < session.pollAt() + step.settings.poll() / 2;
      if (step.phase == Phase.IDLE && isBlocked) {
        step.due = Math.min(step.due, Batches.retryAt(step));
      } else if (step.phase == Phase.IDLE && isEarly) {
        // A gateway that never holds a poll must not be asked in a loop.
        step.due = Math.min(step.due, step.now.steady() + step.settings.firstBackoff());
      } else if (step.phase == Phase.IDLE && !changes.more()) { // otherwise the next sync polls
        poll(step, step.session);
      }
      if (step.phase == Phase.IDLE
          && (mustRequestAgain || changes.more() || !session.lacking().isEmpty())) {
        step.due = step.now.steady(); // to fetch what has not arrived, or could not be applied
      }
    }
  }

  private static void responded(
      SyncStep step, Session session, Frame.Changes changes, boolean mustRequestAgain) {
    List<EntityName> requested = step.transfers.requested();
    boolean isFull = changes.more() || !requested.isEmpty();
    step.pacing = step.pacing.down(step.pacing.down().received(step.now, isFull));
    boolean isComplete = (!isFull && !mustRequestAgain) || awaitsVerdict(step);
    step.session = session.requesting(0, isComplete && !step.schedule.isInterim());
    if (isFull && !step.schedule.isInterim()) {
      step.schedule = step.schedule.horizon(step.nextSeq); // writes go between the pages
    }
    step.schedule = step.schedule.fetching(false).fetched(step.now);
    // Every state counts, also that of another writer, so that a long download cannot stop uploads.
    step.transfers =
        step.transfers.unfetched(isFull ? step.transfers.unfetched() - changes.items().size() : 0);
    if (isFull) {
      // States that could not be applied must not keep the others from being requested.
      List<EntityName> served = new ArrayList<>(changes.more() ? List.of() : requested);
      for (EntityState state : changes.items()) {
        if (state.patch() == null) {
          served.add(new EntityName(state.type(), state.id()));
        }
      }
      served.stream()
          .filter(name -> isBehind(step, name))
          .forEach(name -> step.transfers = step.transfers.skip(name));
      step.failures = 0;
    }
  }

  /** Returns whether the same page would come again until a later sync resends a waiting write. */
  private static boolean awaitsVerdict(SyncStep step) {
    return step.batches.blocked() > 1 && step.queue.open().stream().anyMatch(Queued::isUnsure);
  }

  private static boolean isBehind(SyncStep step, EntityName name) {
    TrackedEntity tracked = step.entities.get(name);
    return tracked != null && tracked.isBehind();
  }

  /** Records that all changes have arrived that the gateway had when it responded. */
  private static void caughtUp(SyncStep step, Frame.Changes changes) {
    long before = step.finalTo;
    step.finalTo = changes.finalTo();
    step.entities.forEach((name, tracked) -> {
      if (tracked.time() > before && tracked.time() <= step.finalTo) {
        step.publish(new News.Changed(name)); // its state is now final
      }
    });
    if (step.session != null && changes.ask() == step.session.pendingRequest()) {
      step.ranges.forEach((range, isLacking) -> {
        if (isLacking && isInHello(step, range) && !step.health.isUnknown(range.type())) {
          step.ranges = step.ranges.put(range, false);
        }
      });
    }
  }
}
