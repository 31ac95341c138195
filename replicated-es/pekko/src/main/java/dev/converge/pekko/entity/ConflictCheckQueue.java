package dev.converge.pekko.entity;

import dev.converge.pekko.threads.Backoff;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The entities that are to be looked at, in the order in which they came, a few at a time. One that
 * cannot be loaded comes again, behind the others and after longer and longer pauses. Time is
 * counted in ticks. Whoever owns it guards it.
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
  private final Map<String, Failed> failed = new LinkedHashMap<>();

  boolean isEmpty() {
    return waiting.isEmpty() && inProgress.isEmpty() && failed.isEmpty();
  }

  /** Returns whether more can be taken in. */
  boolean hasRoom() {
    return waiting.size() < CAPACITY && failed.size() < CAPACITY;
  }

  /**
   * Takes one in. One that is in progress will see what there is now, and one that has failed keeps
   * its pause.
   */
  void add(String key) {
    if (!inProgress.contains(key) && !failed.containsKey(key)) {
      waiting.add(key);
    }
  }

  /** Returns the entities to check now; report each outcome to {@link #ended}. */
  List<String> next(long tick) {
    failed.forEach(
        (key, last) -> {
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
  void ended(String key, boolean isLookedAt, long tick) {
    inProgress.remove(key);
    Failed last = failed.remove(key);
    if (!isLookedAt) {
      long pause = PAUSE_TICKS.after(last == null ? 0 : last.pause());
      failed.put(key, new Failed(pause, tick + pause));
    }
  }

  /**
   * Returns whether every entity was tried at least once. O(those that were not yet), or O(all).
   */
  boolean hasTriedAll() {
    return failed.keySet().containsAll(waiting) && failed.keySet().containsAll(inProgress);
  }

  /** Returns the entities whose check failed. */
  List<String> failed() {
    return List.copyOf(failed.keySet());
  }
}
