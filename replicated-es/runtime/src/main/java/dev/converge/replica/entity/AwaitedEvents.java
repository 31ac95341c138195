package dev.converge.replica.entity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The own events whose outcomes final writes await. They stay in memory until those are read, or
 * else each write would fold its entity again from the last snapshot, or from the start.
 * Thread-safe.
 */
final class AwaitedEvents {
  /** The lists are never modified. */
  private final Map<String, List<Long>> holds = new ConcurrentHashMap<>();

  /** Keeps an entity's own events after an LSN, until the result is run. */
  Runnable hold(String key, long lsn) {
    change(key, lsn, true);
    return () -> change(key, lsn, false);
  }

  private void change(String key, Long lsn, boolean adds) {
    holds.compute(
        key,
        (_, old) -> {
          List<Long> all = new ArrayList<>(old == null ? List.of() : old);
          var unused = adds ? all.add(lsn) : all.remove(lsn);
          return all.isEmpty() ? null : all;
        });
  }

  /** See {@link EntityHost#holdBehind}. */
  long holdBehind(String key) {
    List<Long> all = holds.get(key);
    return all == null ? Long.MAX_VALUE : Collections.min(all);
  }
}
