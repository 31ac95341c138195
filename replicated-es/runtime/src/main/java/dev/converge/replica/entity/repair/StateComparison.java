package dev.converge.replica.entity.repair;

import dev.converge.entity.internal.StateHash;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Selects entities in turn to compare their states between replicas, and records the differences.
 * Pure; the caller sends the requests. Not thread-safe.
 *
 * <p>Equal versions must have equal states. A difference raises an alarm, because it means a
 * nondeterministic handler, different code or damaged memory. The alarm lasts until the states are
 * found equal again.
 */
final class StateComparison {
  /** The most differences kept. */
  private static final int MAX_DIFFERING = 1_000;

  private final TreeMap<String, String> differing = new TreeMap<>();
  private String last = "";
  private String rechecked = "";

  /** The result of a comparison. */
  enum Outcome {
    /** Equal. */
    EQUAL,
    /** The states have different events, or were written by different code. */
    NOT_COMPARABLE,
    /** Known to differ already. */
    STILL_DIFFERENT,
    /** A new difference, which raises an alarm. */
    DIFFERENT
  }

  /**
   * Returns the key to compare next: the first after the last one.
   *
   * @param page keys behind {@link #after}, sorted; empty to begin again with the next page
   */
  @Nullable String next(List<String> page) {
    if (page.isEmpty()) {
      last = "";
      return null;
    }
    last = page.get(0);
    return last;
  }

  /** Returns the key after which the next page begins. */
  String after() {
    return last;
  }

  /**
   * Compares two hashes of one entity.
   *
   * @param entity the entity's display name
   * @param peer the node that sent {@code other}
   */
  Outcome compared(String entity, StateHash own, String peer, StateHash other) {
    String name = entity + " at " + peer;
    if (own.contradicts(other)) {
      String evidence = "this node has " + own + ", and " + peer + " has " + other;
      boolean known = differing.containsKey(name);
      if (known || differing.size() < MAX_DIFFERING) {
        differing.put(name, evidence);
      }
      return known ? Outcome.STILL_DIFFERENT : Outcome.DIFFERENT;
    }
    if (own.equals(other)) {
      differing.remove(name);
      return Outcome.EQUAL;
    }
    return Outcome.NOT_COMPARABLE;
  }

  /**
   * Returns some of the entities that differ, in turn, so that an alarm ends soon after a repair.
   *
   * @return their display names
   */
  List<String> toRecheck(int limit) {
    List<String> names =
        differing.tailMap(rechecked, false).keySet().stream().limit(limit).toList();
    rechecked = names.size() < limit ? "" : names.get(limit - 1);
    return names.stream()
        .map(name -> name.substring(0, name.lastIndexOf(" at ")))
        .distinct()
        .toList();
  }

  /** Returns the entities that differ at peers, with the evidence. */
  Map<String, String> differing() {
    return Map.copyOf(differing);
  }
}
