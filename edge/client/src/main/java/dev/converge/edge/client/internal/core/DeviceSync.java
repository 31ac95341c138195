package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.Moment;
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
    SyncStep step = new SyncStep(state, now);
    if (input instanceof Input.Received received) {
      if (received.link() != state.link() || state.phase().isAtRest()) {
        return step.end();
      }
      Probe.heard(step);
      try {
        Messages.take(step, received.frames());
      } catch (IllegalArgumentException e) {
        // Nothing of a message counts if a part of it cannot be read.
        step = new SyncStep(state, now);
        String why = "the gateway's response is invalid: " + e.getMessage();
        fail(step, new SyncError(Frame.Problem.BAD_FRAME, why), 0);
      }
    } else {
      take(step, input);
    }
    return step.end();
  }

  /**
   * Continues after a step that could not be stored, with the back-off of any other failure.
   *
   * @param before the state before that step
   * @param stored the state that the store holds
   */
  public static Next recover(DeviceState before, DeviceState stored, Moment now, SyncError error) {
    SyncStep step = new SyncStep(stored, now);
    step.continueFrom(before);
    // Failed writes of the application must not postpone the next attempt forever.
    if (step.phase == Phase.PAUSED || (step.phase == Phase.OFFLINE && now.steady() < step.due)) {
      step.health = step.health.failed(error);
      SyncRound.over(step, error);
    } else if (step.phase != Phase.STOPPED) {
      fail(step, error, 0);
    }
    return step.end();
  }

  private static void take(SyncStep step, Input input) {
    if (input instanceof Input.Command command) {
      Requests.write(step, command);
    } else if (input instanceof Input.Batch batch) {
      Requests.batch(step, batch.parts());
    } else if (input instanceof Input.Stored) {
      stored(step);
    } else if (input instanceof Input.Wake wake) {
      GatewayReads.expire(step);
      Probe.wake(step);
      if (wake.isWanted() && !step.phase.isAtRest()) {
        step.schedule = step.schedule.requested(step.before.isCoveredByNextSync());
      }
      wake(step, wake.isWanted());
    } else if (input instanceof Input.Opened opened) {
      if (opened.link() == step.link && step.phase == Phase.CONNECTING) {
        step.connection = Link.of(opened);
        Messages.hello(step);
      }
    } else if (input instanceof Input.Lost lost) {
      if (lost.link() == step.link && !step.phase.isAtRest() && step.phase != Phase.OFFLINE) {
        fail(step, lost.error(), lost.after());
      }
    } else if (input instanceof Input.Unsendable unsendable) {
      Uploads.unsendable(step, unsendable.reasons());
    } else if (input instanceof Input.Progress progress) {
      if (progress.link() == step.link) {
        Probe.heard(step);
        if (step.phase == Phase.SYNCING || step.phase == Phase.HANDSHAKE) {
          step.expect();
        }
      }
    } else if (input instanceof Input.Pause) {
      end(step, new SyncError(SyncError.PAUSED, ""));
      step.go(Phase.PAUSED);
    } else if (input instanceof Input.AcceptNewUser) {
      step.facts = step.facts.withoutUser();
      if (step.phase != Phase.PAUSED) {
        begin(step);
      }
    } else if (input instanceof Input.Claim claim) {
      step.facts = step.facts.ownedBy(claim.owner());
    } else if (input instanceof Input.NewToken) {
      if (step.phase == Phase.IDLE) {
        begin(step);
      }
    } else if (input instanceof Input.Resume) {
      if (step.phase.isAtRest()) {
        step.failures = 0;
        begin(step);
      }
    } else {
      Requests.take(step, input);
    }
  }

  private static void stored(SyncStep step) {
    if (step.phase == Phase.QUEUING) {
      step.go(Phase.OFFLINE);
    } else if (step.phase == Phase.FINALIZING) {
      SyncRound.rest(step);
    }
  }

  private static void wake(SyncStep step, boolean isWanted) {
    if (step.phase.isAtRest() || (!isWanted && step.now.steady() < step.due)) {
      return;
    }
    switch (step.phase) {
      case IDLE -> {
        if (step.session == null) {
          begin(step);
        } else if (step.isStale || step.session.hasDrifted(step.now)) {
          Messages.helloAgain(step, step.session);
        } else {
          SyncRound.start(step, step.session);
        }
      }
      case OFFLINE, QUEUING -> begin(step);
      case RESOLVING -> {
        if (step.now.steady() >= step.due && step.session != null) {
          SyncRound.resume(step, step.session);
        }
      }
      default -> {
        if (step.now.steady() >= step.due) {
          String why = "no response within " + step.settings.answer() + " ms";
          fail(step, new SyncError(SyncError.TIMEOUT, why), 0);
        }
      }
    }
  }

  /** Opens a new connection. */
  static void begin(SyncStep step) {
    if (step.session != null) {
      step.send(new Effect.Close(step.link));
      step.session = null;
    }
    step.link++;
    step.connection = Link.NONE;
    step.go(Phase.CONNECTING);
    step.expect();
    step.send(new Effect.Open(step.link, step.gateway));
  }

  /** Abandons the current gateway, and tries the next after a back-off. */
  static void fail(SyncStep step, SyncError error, long after) {
    Session session = step.session;
    if (session != null && (!session.inFlight().isEmpty() || step.transfers.awaitsPiece())) {
      step.pacing = step.pacing.up(step.pacing.up().halved());
      step.schedule = step.schedule.disconnects(step.schedule.disconnects() + 1);
    } else if (session != null && session.pendingRequest() != 0) {
      step.pacing = step.pacing.down(step.pacing.down().halved());
    }
    // The pieces of a large command are at this gateway alone.
    Transfers.Large large = step.transfers.large();
    boolean staysHere = large != null && large.upTo() > 0 && step.failures < STAYS && after == 0;
    end(step, error);
    step.health = step.health.failed(error);
    step.failures++;
    step.gateway += staysHere ? 0 : 1;
    step.due =
        step.now.steady()
            + Math.max(after, step.settings.backoff(step.failures, step.now.chance()));
    step.go(Phase.OFFLINE);
    if (session != null
        && !session.inFlight().isEmpty()
        && (error.code().equals(Frame.Problem.BAD_FRAME)
            || error.code().equals(Frame.Problem.TOO_LARGE))) {
      Uploads.rejected(step, session.inFlight(), error, step.due);
    }
  }

  /** Stops syncing, because no gateway will accept this device. */
  static void stop(SyncStep step, Frame.Problem problem) {
    end(step, SyncError.of(problem));
    step.health = step.health.failed(SyncError.of(problem));
    step.go(Phase.STOPPED);
    step.publish(new News.Stopped(problem));
  }

  /**
   * Closes the connection and fails what depends on it. Writes in flight remain without a verdict.
   */
  private static void end(SyncStep step, SyncError error) {
    Rooms.disconnected(step);
    step.send(new Effect.Close(step.link));
    step.link++;
    step.session = null;
    GatewayReads.failAll(step, error);
    SyncRound.over(step, error);
  }

  /** Returns the deadline by which a gateway must commit a batch that is sent now. */
  static long until(Session session, Moment now) {
    return session.time(now) + BATCH_TIME;
  }
}
