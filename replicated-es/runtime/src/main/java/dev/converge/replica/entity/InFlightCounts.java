package dev.converge.replica.entity;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts of the work in transit through the {@link Registry}. While there is any, later work for
 * the same entity takes the same route, so that the commands of one sender keep their order. Keys
 * share counters by hash: a collision costs a detour, but does not affect the order.
 *
 * <p>Thread-safe; all operations are O(1).
 */
final class InFlightCounts {
  private static final int STRIPES = 1 << 12;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(STRIPES);

  private static int stripe(String key) {
    int hash = key.hashCode();
    return (hash ^ (hash >>> 16)) & (STRIPES - 1);
  }

  void sent(String key) {
    counts.incrementAndGet(stripe(key));
  }

  /** Records that work reached the entity's inbox or was refused. */
  void arrived(String key) {
    counts.decrementAndGet(stripe(key));
  }

  boolean any(String key) {
    return count(key) != 0;
  }

  int count(String key) {
    return counts.get(stripe(key));
  }
}
