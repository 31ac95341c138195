package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Moment;
import dev.converge.edge.protocol.WriteItem.Corrected;

/** A write's creation time, in cluster time. */
record DeviceClock(long at, Corrected how) {
  /**
   * Corrects the device's time. The steady clock tells exactly for writes of this run. For those of
   * an earlier one the device's clock is taken to be off by as much as now, unless the write would
   * be of the future then.
   */
  static DeviceClock of(Queued write, String run, Session session, Moment now) {
    long present = session.time(now);
    if (write.name().run().equals(run)) {
      return new DeviceClock(present - (now.steady() - write.steady()), Corrected.STEADY);
    }
    long at = write.at() + (present - now.wall());
    return at > present || at < 0
        ? new DeviceClock(present, Corrected.UNKNOWN)
        : new DeviceClock(at, Corrected.OFFSET);
  }
}
