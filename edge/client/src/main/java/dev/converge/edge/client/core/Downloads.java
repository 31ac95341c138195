package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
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
  static void ask(Turn turn, boolean isInterim) {
    Session session = Objects.requireNonNull(turn.session);
    int most = turn.pacing.down().size() / STATE;
    TreeSet<EntityName> names = new TreeSet<>();
    turn.entities.forEach(
        (name, known) -> {
          if (known.isBehind()
              && (names.size() < most || name.compareTo(names.last()) < 0)
              && !turn.transfers.skipped().contains(name)
              && turn.health.isWorthAsking(name, turn.link)
              && !(isInterim && awaitsUpload(turn, name, known))
              && turn.queue.of(name).stream().noneMatch(Queued::isUnsure)) {
            names.add(name);
            if (names.size() > most) {
              names.pollLast();
            }
          }
        });
    long ask = ++turn.counter;
    turn.session = session.asking(ask, false);
    turn.schedule = turn.schedule.fetching(isInterim);
    turn.transfers =
        turn.transfers
            .unfetched(isInterim ? turn.transfers.awaitingStates() : 0)
            .uploaded(0)
            .requested(names.size() < most ? List.of() : List.copyOf(names));
    turn.pacing = turn.pacing.down(turn.pacing.down().sent(turn.now));
    turn.expect();
    turn.send(
        new Effect.Send(
            turn.link,
            new Frame.Got(
                ask,
                turn.checkpoint,
                Filters.of(names, turn.areas, true),
                0,
                room(turn, session),
                Divergence.digest(turn, session),
                Groups.holds(turn, ask))));
  }

  /** Returns whether an entity would have to be fetched again after its pending writes are sent. */
  private static boolean awaitsUpload(Turn turn, EntityName name, Known known) {
    Queued last = turn.queue.last(name);
    return last != null
        && last.status() == Status.PENDING
        && (known.seen().equals(SessionToken.EMPTY) || hasBacklog(turn, name));
  }

  /** Returns whether applying each state during an upload would make its cost quadratic. */
  static boolean hasBacklog(Turn turn, EntityName name) {
    List<Queued> writes = turn.queue.of(name);
    return writes.size() > BACKLOG
        && writes.get(writes.size() - BACKLOG).status() == Status.PENDING;
  }

  /** Returns whether a state is needed that the changes since the sync cursor would not include. */
  static boolean lacksAny(Turn turn) {
    return !turn.connection.suspects().isEmpty()
        || turn.areas.findKey((area, isLacking) -> isLacking) != null
        || turn.entities.findKey(
                (name, known) -> known.isBehind() && turn.health.isWorthAsking(name, turn.link))
            != null;
  }

  static boolean isPolling(Turn turn, Session session) {
    return session.poll() != 0
        && turn.now.steady() < session.pollAt() + turn.settings.poll() + turn.settings.answer();
  }

  /** Starts a long poll, so that the gateway sends changes as they happen. */
  static void poll(Turn turn, Session session) {
    long most = turn.settings.poll();
    if (most > 0 && !isPolling(turn, session)) {
      long ask = ++turn.counter;
      turn.session = session.polling(ask, turn.now.steady());
      turn.send(
          new Effect.Send(
              turn.link,
              new Frame.Got(ask, turn.checkpoint, List.of(), most, room(turn, session))));
    }
  }

  /** Gateways without any capability are older than {@link Frame.Got#room}. */
  private static int room(Turn turn, Session session) {
    return session.welcome().can().isEmpty() ? 0 : turn.pacing.down().size();
  }

  /**
   * Applies the states of a response.
   *
   * @param isNews whether the message contains any change
   */
  static void changes(Turn turn, Frame.Changes changes, boolean isNews) {
    if (changes.ask() < turn.connection.firstAsk()) {
      return;
    }
    Frame.Access access = changes.access();
    turn.facts =
        turn.facts.growing(
            changes.more() && (turn.facts.isGrowing() || Groups.gains(turn, access)));
    if (access != null) {
      Groups.changed(turn, access);
    }
    boolean lacksBase = false;
    for (EntityState state : changes.items()) {
      Applier.state(turn, state, changes.finalTo());
      lacksBase |=
          state.patch() != null && isBehind(turn, new EntityName(state.type(), state.id()));
    }
    Session session = Objects.requireNonNull(turn.session);
    Groups.answered(turn, changes);
    List<Frame.Sum> sums = changes.sums();
    if (sums != null) {
      Groups.compare(turn, session.welcome().want(), sums);
    }
    boolean mustAskAgain = lacksBase || !turn.connection.suspects().isEmpty();
    turn.checkpoint = changes.from();
    turn.connection = turn.connection.caughtUp(!changes.more());
    if (!changes.more()) {
      whole(turn, changes);
    } else if (!changes.items().isEmpty()) {
      // The states may be of a partition that the earlier final time did not cover. Stores take 0
      // for no change.
      turn.finalTo = Math.min(turn.finalTo, Math.max(1, changes.finalTo()));
    }
    if (turn.phase == Phase.SYNCING) {
      Rounds.count(turn, 0, changes.items().size(), 0, 0);
    }
    if (changes.ask() == session.asked()) {
      answered(turn, session, changes, mustAskAgain);
    } else if (changes.ask() == session.poll()) {
      turn.session = session.polling(0, session.pollAt());
      boolean isEarly = !isNews && turn.now.steady() < session.pollAt() + turn.settings.poll() / 2;
      if (turn.phase == Phase.IDLE
          && !isEarly
          && !changes.more()) { // otherwise the next sync polls again
        poll(turn, turn.session);
      }
      if (turn.phase == Phase.IDLE
          && (mustAskAgain || changes.more() || !session.lacking().isEmpty())) {
        turn.due = turn.now.steady(); // to fetch what has not arrived, or could not be applied
      }
    }
  }

  private static void answered(
      Turn turn, Session session, Frame.Changes changes, boolean mustAskAgain) {
    List<EntityName> requested = turn.transfers.requested();
    boolean isFull = changes.more() || !requested.isEmpty();
    Window down = turn.pacing.down();
    turn.pacing = turn.pacing.down(down.answered(turn.now, isFull ? down.size() : 0));
    turn.session = session.asking(0, !isFull && !mustAskAgain && !turn.schedule.isInterim());
    if (isFull && !turn.schedule.isInterim()) {
      turn.schedule = turn.schedule.horizon(turn.nextSeq); // writes go between the pages
    }
    turn.schedule = turn.schedule.fetching(false).fetched(turn.now);
    // Every state counts, also that of another writer, so that a long download cannot stop uploads.
    turn.transfers =
        turn.transfers.unfetched(isFull ? turn.transfers.unfetched() - changes.items().size() : 0);
    if (isFull) {
      // States that could not be applied must not keep the others from being requested.
      List<EntityName> served = new ArrayList<>(changes.more() ? List.of() : requested);
      for (EntityState state : changes.items()) {
        if (state.patch() == null) {
          served.add(new EntityName(state.type(), state.id()));
        }
      }
      served.stream()
          .filter(name -> isBehind(turn, name))
          .forEach(name -> turn.transfers = turn.transfers.skip(name));
      turn.failures = 0;
    }
  }

  private static boolean isBehind(Turn turn, EntityName name) {
    Known known = turn.entities.get(name);
    return known != null && known.isBehind();
  }

  /** Records that all changes have arrived that the gateway had when it responded. */
  private static void whole(Turn turn, Frame.Changes changes) {
    long before = turn.finalTo;
    turn.finalTo = changes.finalTo();
    turn.entities.forEach(
        (name, known) -> {
          if (known.time() > before && known.time() <= turn.finalTo) {
            turn.tell(new News.Changed(name)); // its state is now final
          }
        });
    if (turn.session != null && changes.ask() == turn.session.asked() && !turn.isStale) {
      turn.areas.forEach(
          (area, isLacking) -> {
            if (isLacking && !turn.health.isUnknown(area.type())) {
              turn.areas = turn.areas.put(area, false);
            }
          });
    }
  }
}
