package dev.converge.edge.client.core;

import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** The way down: questions for states, and their answers. */
final class Downloads {
  /**
   * A guess at the bytes of a state, so that a question names about as many as its answer holds.
   */
  private static final int STATE = 128;

  private Downloads() {}

  /** Asks for what is new, and for what is lacking whatever the checkpoint says. */
  static void ask(Turn turn, Session session) {
    int most = turn.pacing.down().size() / STATE;
    TreeSet<EntityName> names = new TreeSet<>();
    turn.entities.forEach(
        (name, known) -> {
          if (known.isBehind()
              && (names.size() < most || name.compareTo(names.last()) < 0)
              && !turn.transfers.skipped().contains(name)
              && turn.queue.of(name).stream().noneMatch(Queued::isUnsure)) {
            names.add(name);
            if (names.size() > most) {
              names.pollLast();
            }
          }
        });
    long ask = ++turn.counter;
    turn.session = session.asking(ask, false);
    turn.transfers = turn.transfers.requested(names.size() < most ? List.of() : List.copyOf(names));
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
                room(turn, session))));
  }

  /** Lets the gateway tell what is new as soon as it is. */
  static void poll(Turn turn, Session session) {
    long now = turn.now.steady();
    long most = turn.settings.poll();
    boolean isWaiting =
        session.poll() != 0 && now < session.pollAt() + most + turn.settings.answer();
    if (most > 0 && !isWaiting) {
      long ask = ++turn.counter;
      turn.session = session.polling(ask, now);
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
   * Takes states.
   *
   * @param isNews whether the message has told anything
   */
  static void changes(Turn turn, Frame.Changes changes, boolean isNews) {
    boolean lacksBase = false;
    for (EntityState state : changes.items()) {
      Applier.state(turn, state, changes.finalTo());
      lacksBase |=
          state.patch() != null && isBehind(turn, new EntityName(state.type(), state.id()));
    }
    Session session = Objects.requireNonNull(turn.session);
    turn.checkpoint = changes.from();
    if (!changes.more()) {
      whole(turn, changes);
    }
    if (turn.phase == Phase.SYNCING) {
      Rounds.count(turn, 0, changes.items().size(), 0, 0);
    }
    if (changes.ask() == session.asked()) {
      answered(turn, session, changes, lacksBase);
    } else if (changes.ask() == session.poll()) {
      turn.session = session.polling(0, session.pollAt());
      boolean isEarly = !isNews && turn.now.steady() < session.pollAt() + turn.settings.poll() / 2;
      if (turn.phase == Phase.IDLE
          && !isEarly
          && !changes.more()) { // else the next sync asks again
        poll(turn, turn.session);
      }
      if (turn.phase == Phase.IDLE
          && (lacksBase || changes.more() || !session.lacking().isEmpty())) {
        turn.due = turn.now.steady(); // to fetch what has not come, or could not be taken
      }
    }
  }

  private static void answered(
      Turn turn, Session session, Frame.Changes changes, boolean lacksBase) {
    List<EntityName> requested = turn.transfers.requested();
    boolean isFull = changes.more() || !requested.isEmpty();
    Window down = turn.pacing.down();
    turn.pacing = turn.pacing.down(down.answered(turn.now, isFull ? down.size() : 0));
    turn.session = session.asking(0, !isFull && !lacksBase);
    if (isFull) {
      // Those that could not be taken must not keep the others from being asked for.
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

  /** All has come that was there when the gateway answered. */
  private static void whole(Turn turn, Frame.Changes changes) {
    long before = turn.finalTo;
    turn.finalTo = changes.finalTo();
    turn.entities.forEach(
        (name, known) -> {
          if (known.time() > before && known.time() <= turn.finalTo) {
            turn.tell(new News.Changed(name)); // to its last form
          }
        });
    if (turn.session != null && changes.ask() == turn.session.asked() && !turn.isStale) {
      turn.areas.forEach(
          (area, isLacking) -> {
            if (isLacking) {
              turn.areas = turn.areas.put(area, false);
            }
          });
    }
  }
}
