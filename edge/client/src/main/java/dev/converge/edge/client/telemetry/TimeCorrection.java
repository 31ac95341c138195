package dev.converge.edge.client.telemetry;

import dev.converge.telemetry.Reading;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The translation of a device's times into the cluster's, during one run. Not thread-safe. */
final class TimeCorrection {
  /** Two clocks that are read in turn differ a little each time. */
  private static final long JITTER_MILLIS = 20;

  private final long started;

  /**
   * The wall clock's lead over the steady one, from each sequence number on at which it was set.
   */
  private final NavigableMap<Long, Long> wallLeads = new TreeMap<>();

  private boolean isKnown;
  private long clusterLead;
  private long wallError;

  TimeCorrection(long steady) {
    this.started = steady;
  }

  void learn(long cluster, long wall, long steady) {
    isKnown = true;
    clusterLead = cluster - steady;
    wallError = cluster - wall;
  }

  /** Corrects a new reading that has the wall clock's time, or notes how to do so later. */
  Reading stamp(Reading reading, long steady) {
    if (isKnown) {
      return reading.at(steady + clusterLead, Reading.Clock.STEADY);
    }
    long lead = reading.timestamp() - steady;
    if (wallLeads.isEmpty() || Math.abs(wallLeads.lastEntry().getValue() - lead) > JITTER_MILLIS) {
      wallLeads.put(reading.sequence(), lead);
    }
    return reading;
  }

  /** Corrects a reading that was taken before the cluster's time was known. */
  Reading correct(Reading reading) {
    if (!isKnown || reading.clock() != Reading.Clock.UNKNOWN) {
      return reading;
    }
    Map.Entry<Long, Long> lead = wallLeads.floorEntry(reading.sequence());
    if (lead != null) {
      return reading.at(reading.timestamp() - lead.getValue() + clusterLead, Reading.Clock.STEADY);
    }
    // The reading is of an earlier run. A time after this run's start shows that the clock was set
    // since.
    long start = started + clusterLead;
    long time = reading.timestamp() + wallError;
    return time >= 0 && time <= start + JITTER_MILLIS
        ? reading.at(time, Reading.Clock.OFFSET)
        : reading.at(Math.min(reading.timestamp(), start), Reading.Clock.UNKNOWN);
  }
}
