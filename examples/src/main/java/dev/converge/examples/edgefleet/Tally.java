package dev.converge.examples.edgefleet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The figures of a whole fleet. Thread-safe. */
final class Tally {
  final AtomicInteger online = new AtomicInteger();
  final AtomicLong written = new AtomicLong();
  final AtomicLong bytesUp = new AtomicLong();
  final AtomicLong bytesDown = new AtomicLong();

  /** The times that a gateway asked a device to slow down. */
  final AtomicLong slowed = new AtomicLong();

  /** The connections that failed, or that a device or its gateway closed. */
  final AtomicInteger lost = new AtomicInteger();

  private final List<Long> latencies = new ArrayList<>();
  private final Map<String, Integer> errors = new TreeMap<>();

  /** Counts a write that a majority of nodes has, so long after it was made. */
  synchronized void confirmed(long millis) {
    latencies.add(millis);
  }

  synchronized int confirmed() {
    return latencies.size();
  }

  /** Returns the seconds within which this share of the confirmed writes was confirmed. */
  synchronized double percentile(double share) {
    Collections.sort(latencies);
    return latencies.isEmpty()
        ? 0
        : latencies.get((int) Math.ceil(share * latencies.size()) - 1) / 1_000.0;
  }

  /** Counts a failed sync, a lost connection or a refused write. */
  synchronized void error(String why) {
    errors.merge(why, 1, Integer::sum);
  }

  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }
}
