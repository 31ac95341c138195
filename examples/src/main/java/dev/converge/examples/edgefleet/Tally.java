package dev.converge.examples.edgefleet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Statistics for the whole fleet. Thread-safe. */
final class Tally {
  final AtomicInteger online = new AtomicInteger();
  final AtomicLong written = new AtomicLong();
  final AtomicLong bytesUp = new AtomicLong();
  final AtomicLong bytesDown = new AtomicLong();

  /** The number of times that a gateway applied backpressure to a device. */
  final AtomicLong slowed = new AtomicLong();

  /** The number of connections that failed or were closed by a device or its gateway. */
  final AtomicInteger lost = new AtomicInteger();

  private final List<Long> latencies = new ArrayList<>();
  private final Map<String, Integer> errors = new TreeMap<>();

  /** Records the latency of a write that a majority of nodes has stored. */
  synchronized void confirmed(long millis) {
    latencies.add(millis);
  }

  synchronized int confirmed() {
    return latencies.size();
  }

  /** Returns a percentile of the confirmation latency, in seconds; {@code share} is a fraction. */
  synchronized double percentile(double share) {
    Collections.sort(latencies);
    return latencies.isEmpty()
        ? 0
        : latencies.get((int) Math.ceil(share * latencies.size()) - 1) / 1_000.0;
  }

  /** Counts a failed sync, a lost connection or a rejected write. */
  synchronized void error(String why) {
    errors.merge(why, 1, Integer::sum);
  }

  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }
}
