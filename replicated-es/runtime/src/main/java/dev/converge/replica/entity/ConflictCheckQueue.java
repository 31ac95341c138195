package dev.converge.replica.entity;

import dev.converge.replica.threads.Backoff;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A queue of the entities to check for open conflicts, in arrival order and a few at a time. An
 * entity that cannot be loaded is queued again with exponential backoff. Time is counted in ticks.
 * Not thread-safe.
 */
final class ConflictCheckQueue {
  /** The limit on waiting entities, and separately on remembered failures. */
  static final int CAPACITY = 10_000;

  /** The most entities checked at once. */
  static final int AT_ONCE = 100;

  private static final Backoff PAUSE_TICKS = new Backoff(2, 256);

  private record Failed(long pause, long again) {}

  private final Set<String> waiting = new LinkedHashSet<>();
  private final Set<String> inProgress = new HashSet<>();

  /** Those in progress whose check may have begun before their latest rows. */
  private final Set<String> outdated = new HashSet<>();

  private final Map<String, Failed> failed = new LinkedHashMap<>();

  boolean isEmpty() {
    return waiting.isEmpty() && inProgress.isEmpty() && failed.isEmpty();
  }

  int waiting() {
    return waiting.size();
  }

  /** Returns whether more entities can be added. */
  boolean hasRoom() {
    return waiting.size() < CAPACITY && failed.size() < CAPACITY;
  }

  /**
   * Adds an entity. One that is being checked is checked again afterwards, and one that has failed
   * keeps its backoff.
   */
  void add(String key) {
    if (inProgress.contains(key)) {
      outdated.add(key);
    } else if (!failed.containsKey(key)) {
      waiting.add(key);
    }
  }

  /** Returns the entities to check now; report each outcome to {@link #ended}. */
  List<String> next(long tick) {
    failed.forEach((key, last) -> {
      if (last.again() <= tick && !inProgress.contains(key)) {
        waiting.add(key);
      }
    });
    List<String> next = new ArrayList<>();
    Iterator<String> keys = waiting.iterator();
    while (keys.hasNext() && inProgress.size() < AT_ONCE) {
      String key = keys.next();
      keys.remove();
      inProgress.add(key);
      next.add(key);
    }
    return next;
  }

  /** Records the success or failure of a check. */
  void ended(String key, boolean isChecked, long tick) {
    inProgress.remove(key);
    Failed last = failed.remove(key);
    if (!isChecked) {
      long pause = PAUSE_TICKS.after(last == null ? 0 : last.pause());
      failed.put(key, new Failed(pause, tick + pause));
    }
    if (outdated.remove(key)) {
      add(key);
    }
  }

  /** Returns whether every entity was tried at least once. O(untried entities), or O(all). */
  boolean hasTriedAll() {
    return failed.keySet().containsAll(waiting) && failed.keySet().containsAll(inProgress);
  }

  /** Returns the entities whose check has not succeeded yet. */
  List<String> pending() {
    Set<String> all = new LinkedHashSet<>(inProgress);
    all.addAll(waiting);
    all.addAll(failed.keySet());
    return List.copyOf(all);
  }
}
