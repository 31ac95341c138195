package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;

/** Runs the application's reads that need a gateway. Each ends with a state or an error. */
final class GatewayReads {
  /** A read may need a connection and a handshake first, so it gets this many timeouts. */
  private static final int TIMEOUTS = 3;

  private GatewayReads() {}

  /**
   * A read in progress.
   *
   * @param deadline by the monotonic clock
   * @param isParked whether its state could not be applied, so that it is repeated after a sync
   */
  record Open(Input.Read read, long deadline, boolean isParked) {}

  static void begin(SyncStep step, Input.Read read) {
    if (step.phase.isAtRest()) {
      SyncError stop = step.health.error();
      fail(
          step,
          read.ask(),
          step.phase == Phase.STOPPED && stop != null
              ? stop
              : new SyncError(SyncError.PAUSED, "the device is " + step.phase));
      return;
    }
    long deadline = step.now.steady() + TIMEOUTS * step.settings.answer();
    step.asks = step.asks.put(read.ask(), new Open(read, deadline, false));
    if (step.session != null && step.phase != Phase.HANDSHAKE) {
      send(step, read);
    } else if (step.phase.isQuiet()) {
      DeviceSync.begin(step);
    }
  }

  static void resend(SyncStep step, boolean isParkedOnly) {
    step.asks.forEach((number, open) -> {
      if (open.isParked() || !isParkedOnly) {
        step.asks = step.asks.put(number, new Open(open.read(), open.deadline(), false));
        send(step, open.read());
      }
    });
  }

  private static void send(SyncStep step, Input.Read read) {
    EntityName name = read.entity();
    step.send(
        new Effect.Send(
            step.link,
            new Frame.Read(
                read.ask(),
                name.type(),
                name.id(),
                read.strong(),
                read.after(),
                read.linearizable())));
  }

  static void onResponse(SyncStep step, Frame.Answer answer) {
    Open open = step.asks.get(answer.ask());
    if (open == null) {
      return;
    }
    EntityState item = answer.item();
    Frame.Problem problem = item == null ? answer.problem() : item.problem();
    EntityName name = open.read().entity();
    if (item != null) {
      TrackedEntity before = step.entities.get(name);
      ResponseHandler.state(step, item, 0);
      TrackedEntity now = step.entities.get(name);
      if (before != null && before.isBehind() && now != null) {
        // Other nodes may have events that this gateway lacks and that the sync cursor covers.
        step.behind(name, now);
      }
    }
    if (item == null || problem != null) {
      fail(
          step,
          answer.ask(),
          problem == null
              ? new SyncError(Frame.Problem.BAD_FRAME, "the response has no state")
              : SyncError.of(problem));
    } else if (open.read().linearizable() && !answer.linearizable()) {
      fail(
          step,
          answer.ask(),
          new SyncError(
              Frame.Problem.UNAVAILABLE,
              "the gateway has no linearizable reads; upgrade its node"));
    } else if (isUnmet(step, open.read(), item)) {
      step.asks = step.asks.put(answer.ask(), new Open(open.read(), open.deadline(), true));
      if (step.phase == Phase.IDLE) {
        step.due = Math.min(step.due, step.now.steady() + step.settings.firstBackoff());
      }
    } else {
      step.asks = step.asks.remove(answer.ask());
      step.publish(new News.Answered(answer.ask(), item, null));
    }
  }

  /** Returns whether the view still lacks what a strong or causal read has to include. */
  private static boolean isUnmet(SyncStep step, Input.Read read, EntityState item) {
    TrackedEntity tracked = step.entities.get(read.entity());
    return (read.strong() || read.after() != null)
        && tracked != null
        && !item.gone()
        && !tracked.seen().covers(step.tokens.parse(item.seen()));
  }

  static void expire(SyncStep step) {
    step.asks.forEach((number, open) -> {
      if (open.deadline() <= step.now.steady()) {
        fail(
            step,
            number,
            new SyncError(SyncError.TIMEOUT, "no usable response within the read timeout"));
      }
    });
  }

  static void failAll(SyncStep step, SyncError error) {
    step.asks.forEach((number, open) -> fail(step, number, error));
  }

  private static void fail(SyncStep step, long number, SyncError error) {
    step.asks = step.asks.remove(number);
    step.publish(new News.Answered(number, null, error.toString()));
  }
}
