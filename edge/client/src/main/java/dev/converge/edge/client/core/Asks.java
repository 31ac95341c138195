package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;

/** Runs the application's reads that need a gateway. Each ends with a state or an error. */
final class Asks {
  /** A read may need a connection and a handshake first, so it gets this many timeouts. */
  private static final int TIMEOUTS = 3;

  private Asks() {}

  /**
   * A read in progress.
   *
   * @param deadline by the monotonic clock
   * @param isParked whether its state could not be applied, so that it is repeated after a sync
   */
  record Open(Input.Ask ask, long deadline, boolean isParked) {}

  static void begin(Turn turn, Input.Ask ask) {
    if (turn.phase.isAtRest()) {
      SyncError stop = turn.health.error();
      fail(
          turn,
          ask.ask(),
          turn.phase == Phase.STOPPED && stop != null
              ? stop
              : new SyncError(SyncError.PAUSED, "the device is " + turn.phase));
      return;
    }
    long deadline = turn.now.steady() + TIMEOUTS * turn.settings.answer();
    turn.asks = turn.asks.put(ask.ask(), new Open(ask, deadline, false));
    if (turn.session != null && turn.phase != Phase.HANDSHAKE) {
      send(turn, ask);
    } else if (turn.phase.isQuiet()) {
      DeviceSync.begin(turn);
    }
  }

  static void resend(Turn turn, boolean isParkedOnly) {
    turn.asks.forEach(
        (number, open) -> {
          if (open.isParked() || !isParkedOnly) {
            turn.asks = turn.asks.put(number, new Open(open.ask(), open.deadline(), false));
            send(turn, open.ask());
          }
        });
  }

  private static void send(Turn turn, Input.Ask ask) {
    EntityName name = ask.entity();
    turn.send(
        new Effect.Send(
            turn.link,
            new Frame.Read(ask.ask(), name.type(), name.id(), ask.strong(), ask.after())));
  }

  static void answer(Turn turn, Frame.Answer answer) {
    Open open = turn.asks.get(answer.ask());
    if (open == null) {
      return;
    }
    EntityState item = answer.item();
    Frame.Problem problem = item == null ? answer.problem() : item.problem();
    EntityName name = open.ask().entity();
    if (item != null) {
      Known before = turn.entities.get(name);
      Applier.state(turn, item, 0);
      Known now = turn.entities.get(name);
      if (before != null && before.isBehind() && now != null) {
        // Other nodes may have events that this gateway lacks and that the sync cursor covers.
        turn.behind(name, now);
      }
    }
    if (item == null || problem != null) {
      fail(
          turn,
          answer.ask(),
          problem == null
              ? new SyncError(Frame.Problem.BAD_FRAME, "the response has no state")
              : SyncError.of(problem));
    } else if (isUnmet(turn, open.ask(), item)) {
      turn.asks = turn.asks.put(answer.ask(), new Open(open.ask(), open.deadline(), true));
      if (turn.phase == Phase.IDLE) {
        turn.due = Math.min(turn.due, turn.now.steady() + turn.settings.firstBackoff());
      }
    } else {
      turn.asks = turn.asks.remove(answer.ask());
      turn.tell(new News.Answered(answer.ask(), item, null));
    }
  }

  /** Returns whether the view still lacks what a strong or causal read has to include. */
  private static boolean isUnmet(Turn turn, Input.Ask ask, EntityState item) {
    Known known = turn.entities.get(ask.entity());
    return (ask.strong() || ask.after() != null)
        && known != null
        && !item.gone()
        && !known.seen().covers(turn.tokens.parse(item.seen()));
  }

  static void expire(Turn turn) {
    turn.asks.forEach(
        (number, open) -> {
          if (open.deadline() <= turn.now.steady()) {
            fail(
                turn,
                number,
                new SyncError(SyncError.TIMEOUT, "no usable response within the read timeout"));
          }
        });
  }

  static void failAll(Turn turn, SyncError error) {
    turn.asks.forEach((number, open) -> fail(turn, number, error));
  }

  private static void fail(Turn turn, long number, SyncError error) {
    turn.asks = turn.asks.remove(number);
    turn.tell(new News.Answered(number, null, error.toString()));
  }
}
