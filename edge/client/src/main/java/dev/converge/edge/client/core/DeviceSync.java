package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Moment;
import dev.converge.edge.protocol.Frame;
import java.util.List;

/**
 * The state machine that syncs a device with a cluster. It decides what to send and store, what to
 * report to the application, and when to wake up. It is pure: time, randomness and messages are
 * arguments, and a shell executes its effects.
 *
 * <pre>
 * IDLE, OFFLINE --wake--> CONNECTING --opened--> HANDSHAKE --welcome--> SYNCING
 * SYNCING --nothing to send, nothing new--> FINALIZING --stored--> IDLE
 * SYNCING --the same, with conflicts--> RESOLVING --decided, or time over--> SYNCING
 * any --link lost, no response--> OFFLINE --back-off--> CONNECTING
 * OFFLINE --write--> QUEUING --stored--> OFFLINE
 * any --upgrade required, revoked--> STOPPED
 * any --pause--> PAUSED --resume--> IDLE
 * </pre>
 *
 * <p>As long as anything is to be sent and the device is neither paused nor stopped, there is a
 * next time to wake up: {@link DeviceState#wakeAt}.
 */
public final class DeviceSync {
  /** The time limit for a gateway to commit a batch as events. */
  private static final long BATCH_TIME = 15_000;

  /** How often a gateway that holds pieces is tried again before the next one. */
  private static final int STAYS = 3;

  private DeviceSync() {}

  /**
   * The result of a step.
   *
   * @param state the next state
   * @param effects what to do, in this order
   */
  public record Next(DeviceState state, List<Effect> effects) {}

  /** Processes one input and returns the next state and its effects. */
  public static Next step(DeviceState state, Moment now, Input input) {
    Turn turn = new Turn(state, now);
    if (input instanceof Input.Received received) {
      if (received.link() != state.link() || state.phase().isAtRest()) {
        return turn.end();
      }
      try {
        Messages.take(turn, received.frames());
      } catch (IllegalArgumentException e) {
        // Nothing of a message counts if a part of it cannot be read.
        turn = new Turn(state, now);
        String why = "the gateway's response is invalid: " + e.getMessage();
        fail(turn, new SyncError(Frame.Problem.BAD_FRAME, why), 0);
      }
    } else {
      take(turn, input);
    }
    return turn.end();
  }

  /**
   * Continues after a step that could not be stored, with the back-off of any other failure.
   *
   * @param before the state before that step
   * @param stored the state that the store holds
   */
  public static Next recover(DeviceState before, DeviceState stored, Moment now, SyncError error) {
    Turn turn = new Turn(stored, now);
    turn.continueFrom(before);
    // Failed writes of the application must not postpone the next attempt forever.
    if (turn.phase == Phase.PAUSED || (turn.phase == Phase.OFFLINE && now.steady() < turn.due)) {
      turn.health = turn.health.failed(error);
      Rounds.over(turn, error);
    } else if (turn.phase != Phase.STOPPED) {
      fail(turn, error, 0);
    }
    return turn.end();
  }

  private static void take(Turn turn, Input input) {
    if (input instanceof Input.Command command) {
      Requests.write(turn, command);
    } else if (input instanceof Input.Stored) {
      stored(turn);
    } else if (input instanceof Input.Wake wake) {
      Asks.expire(turn);
      if (wake.isWanted() && !turn.phase.isAtRest()) {
        turn.schedule = turn.schedule.requested(turn.before.isCoveredByNextSync());
      }
      wake(turn, wake.isWanted());
    } else if (input instanceof Input.Opened opened) {
      if (opened.link() == turn.link && turn.phase == Phase.CONNECTING) {
        turn.connection = Link.of(opened);
        Messages.hello(turn);
      }
    } else if (input instanceof Input.Lost lost) {
      if (lost.link() == turn.link && !turn.phase.isAtRest() && turn.phase != Phase.OFFLINE) {
        fail(turn, lost.error(), lost.after());
      }
    } else if (input instanceof Input.Unsendable unsendable) {
      Uploads.unsendable(turn, unsendable.reasons());
    } else if (input instanceof Input.Progress progress) {
      if (progress.link() == turn.link
          && (turn.phase == Phase.SYNCING || turn.phase == Phase.HANDSHAKE)) {
        turn.expect();
      }
    } else if (input instanceof Input.Pause) {
      end(turn, new SyncError(SyncError.PAUSED, ""));
      turn.go(Phase.PAUSED);
    } else if (input instanceof Input.AcceptNewUser) {
      turn.facts = turn.facts.withoutUser();
      if (turn.phase != Phase.PAUSED) {
        begin(turn);
      }
    } else if (input instanceof Input.Claim claim) {
      turn.facts = turn.facts.ownedBy(claim.owner());
    } else if (input instanceof Input.NewToken) {
      if (turn.phase == Phase.IDLE) {
        begin(turn);
      }
    } else if (input instanceof Input.Resume) {
      if (turn.phase.isAtRest()) {
        turn.failures = 0;
        begin(turn);
      }
    } else {
      Requests.take(turn, input);
    }
  }

  private static void stored(Turn turn) {
    if (turn.phase == Phase.QUEUING) {
      turn.go(Phase.OFFLINE);
    } else if (turn.phase == Phase.FINALIZING) {
      Rounds.rest(turn);
    }
  }

  private static void wake(Turn turn, boolean isWanted) {
    if (turn.phase.isAtRest() || (!isWanted && turn.now.steady() < turn.due)) {
      return;
    }
    switch (turn.phase) {
      case IDLE -> {
        if (turn.session == null) {
          begin(turn);
        } else if (turn.isStale || turn.session.hasDrifted(turn.now)) {
          Messages.helloAgain(turn, turn.session);
        } else {
          Rounds.start(turn, turn.session);
        }
      }
      case OFFLINE, QUEUING -> begin(turn);
      case RESOLVING -> {
        if (turn.now.steady() >= turn.due && turn.session != null) {
          Rounds.goOn(turn, turn.session);
        }
      }
      default -> {
        if (turn.now.steady() >= turn.due) {
          String why = "no response within " + turn.settings.answer() + " ms";
          fail(turn, new SyncError(SyncError.TIMEOUT, why), 0);
        }
      }
    }
  }

  /** Opens a new connection. */
  static void begin(Turn turn) {
    if (turn.session != null) {
      turn.send(new Effect.Close(turn.link));
      turn.session = null;
    }
    turn.link++;
    turn.connection = Link.NONE;
    turn.go(Phase.CONNECTING);
    turn.expect();
    turn.send(new Effect.Open(turn.link, turn.gateway));
  }

  /** Abandons the current gateway, and tries the next after a back-off. */
  static void fail(Turn turn, SyncError error, long after) {
    Session session = turn.session;
    if (session != null && (!session.flying().isEmpty() || turn.transfers.awaitsPiece())) {
      turn.pacing = turn.pacing.up(turn.pacing.up().halved());
      turn.schedule = turn.schedule.cuts(turn.schedule.cuts() + 1);
    } else if (session != null && session.asked() != 0) {
      turn.pacing = turn.pacing.down(turn.pacing.down().halved());
    }
    // The pieces of a large command are at this gateway alone.
    Transfers.Large large = turn.transfers.large();
    boolean staysHere = large != null && large.upTo() > 0 && turn.failures < STAYS && after == 0;
    end(turn, error);
    turn.health = turn.health.failed(error);
    turn.failures++;
    turn.gateway += staysHere ? 0 : 1;
    turn.due =
        turn.now.steady()
            + Math.max(after, turn.settings.backoff(turn.failures, turn.now.chance()));
    turn.go(Phase.OFFLINE);
    if (session != null
        && !session.flying().isEmpty()
        && (error.code().equals(Frame.Problem.BAD_FRAME)
            || error.code().equals(Frame.Problem.TOO_LARGE))) {
      Uploads.rejected(turn, session.flying(), error, turn.due);
    }
  }

  /** Stops syncing, because no gateway will accept this device. */
  static void stop(Turn turn, Frame.Problem problem) {
    end(turn, SyncError.of(problem));
    turn.health = turn.health.failed(SyncError.of(problem));
    turn.go(Phase.STOPPED);
    turn.tell(new News.Stopped(problem));
  }

  /**
   * Closes the connection and fails what depends on it. Writes in flight remain without a verdict.
   */
  private static void end(Turn turn, SyncError error) {
    Rooms.disconnected(turn);
    turn.send(new Effect.Close(turn.link));
    turn.link++;
    turn.session = null;
    Asks.failAll(turn, error);
    Rounds.over(turn, error);
  }

  /** Returns the deadline by which a gateway must commit a batch that is sent now. */
  static long until(Session session, Moment now) {
    return session.time(now) + BATCH_TIME;
  }
}
