package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SyncError;

/**
 * Finds a socket that has died silently while the device waits for changes. After a silence, the
 * device sends an empty message, which the gateway returns.
 *
 * @param since when anything last arrived or the message was sent, by the monotonic clock
 * @param isSent whether the message has had no response yet
 */
record Probe(long since, boolean isSent) {
  static final Probe NONE = new Probe(0, false);

  /** Returns when to send the message, or to give the connection up. */
  static long dueAt(DeviceState state) {
    Session session = state.session();
    Probe probe = state.connection().probe();
    if (session == null || !state.connection().keepsOrder()) {
      return DeviceState.NEVER;
    }
    if (probe.isSent) {
      return probe.since + state.settings().answer() / 2;
    }
    return state.phase() == Phase.IDLE && session.poll() != 0
        ? probe.since + state.settings().answer()
        : DeviceState.NEVER;
  }

  /** Notes that bytes have arrived. */
  static void heard(SyncStep step) {
    step.connection = step.connection.probing(new Probe(step.now.steady(), false));
  }

  static void wake(SyncStep step) {
    if (step.now.steady() < dueAt(step.before)) {
      return;
    }
    if (step.connection.probe().isSent) {
      DeviceSync.fail(step, new SyncError(SyncError.TIMEOUT, "the connection has gone silent"), 0);
    } else {
      step.connection = step.connection.probing(new Probe(step.now.steady(), true));
      step.send(new Effect.SendEmpty(step.link));
    }
  }
}
