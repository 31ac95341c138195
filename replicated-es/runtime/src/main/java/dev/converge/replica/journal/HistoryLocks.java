package dev.converge.replica.journal;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps the removal of all of an entity's rows apart from its loads. A load that found no snapshot,
 * and then no rows, would take the entity for new and reuse its dots. Thread-safe.
 */
final class HistoryLocks {
  private final Map<String, Integer> loads = new HashMap<>();
  private final Set<String> removing = new HashSet<>();

  /** Runs a load. It first waits for a removal of the entity's rows, which is one transaction. */
  <T> T load(String key, Supplier<T> load) {
    begin(key);
    try {
      return load.get();
    } finally {
      end(key);
    }
  }

  private synchronized void begin(String key) {
    while (removing.contains(key)) {
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new JournalException("interrupted while " + key + " was being compacted", e);
      }
    }
    loads.merge(key, 1, Integer::sum);
  }

  private synchronized void end(String key) {
    loads.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
  }

  /** Locks an entity for a removal; returns false if it is being loaded. */
  synchronized boolean tryLock(String key) {
    return !loads.containsKey(key) && removing.add(key);
  }

  synchronized void unlock(Collection<String> keys) {
    keys.forEach(removing::remove);
    notifyAll();
  }
}
