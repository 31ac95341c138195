package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.internal.WriteItem.Corrected;

/** A write's creation time, in cluster time. */
record DeviceClock(long at, Corrected how) {
  /**
   * Converts a write's creation time to cluster time. The monotonic clock gives the exact time for
   * writes of this process run. For those of an earlier run, the wall clock is assumed to have had
   * its current offset, unless that would put the write in the future.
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
