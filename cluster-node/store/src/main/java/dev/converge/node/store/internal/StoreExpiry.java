package dev.converge.node.store.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rules for deleting keys that are no longer written. Immutable.
 *
 * <p>A key expires when no node has changed it for the duration of its rule. Each node measures
 * this time on its own monotonic clock, from the last change that it observed from any node. Time
 * counts only while the node is running and in contact with all members and configured nodes that
 * are not retired, because an unreachable node may still be writing the key. A key therefore lives
 * at least as long as its rule specifies, and longer if a node is unreachable. Wall clocks are
 * never compared.
 *
 * <p>Expiry deletes only what the node has observed, so a concurrent write survives.
 *
 * @param rules the rule with the longest matching prefix applies; keys that match no rule never
 *     expire
 * @param peers the names of the other configured nodes
 */
public record StoreExpiry(List<Rule> rules, Set<String> peers) {
  /** No key expires. */
  public static final StoreExpiry NONE = new StoreExpiry(List.of(), Set.of());

  /** The maximum number of rules. */
  public static final int MAX_RULES = 100;

  /**
   * Deletes keys that start with {@code prefix} once they have not been written for {@code after}.
   *
   * @param after at least 100 ms
   */
  public record Rule(String prefix, Duration after) {
    /** The minimum expiry time. */
    public static final Duration LEAST = Duration.ofMillis(100);

    /**
     * Checks that the time is at least 100 ms.
     *
     * @throws IllegalArgumentException if it is too short
     */
    public Rule {
      if (after.compareTo(LEAST) < 0) {
        throw new IllegalArgumentException(
            "the expiry time must be at least 100 ms, but was " + after);
      }
    }
  }

  /**
   * Sorts the rules by descending prefix length.
   *
   * @throws IllegalArgumentException if two rules have the same prefix, or there are too many rules
   */
  public StoreExpiry {
    Set<String> prefixes = new HashSet<>();
    for (Rule rule : rules) {
      if (!prefixes.add(rule.prefix())) {
        throw new IllegalArgumentException(
            "duplicate expiry rule for the prefix '" + rule.prefix() + "'");
      }
    }
    if (rules.size() > MAX_RULES) {
      throw new IllegalArgumentException(
          rules.size() + " expiry rules exceed the maximum of " + MAX_RULES);
    }
    rules =
        rules.stream()
            .sorted(Comparator.comparing((Rule rule) -> -rule.prefix().length()))
            .toList();
    peers = Set.copyOf(peers);
  }
}
