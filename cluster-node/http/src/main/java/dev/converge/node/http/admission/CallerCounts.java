package dev.converge.node.http.admission;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A count for each caller, and their total; callers at zero take no memory. Thread-safe. */
final class CallerCounts {
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();
  private final AtomicInteger total = new AtomicInteger();

  void add(String caller, int more) {
    total.addAndGet(more);
    counts.merge(caller, more, (a, b) -> a + b == 0 ? null : a + b);
  }

  int total() {
    return total.get();
  }

  int of(String caller) {
    return counts.getOrDefault(caller, 0);
  }

  /** Returns the number of callers whose count is not zero. */
  int callers() {
    return counts.size();
  }
}
