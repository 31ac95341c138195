package dev.converge.node.sync.session;

import dev.converge.node.changes.KeySelection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a session under access rules still has to compare with the index. Thread-safe. */
public final class GroupComparisons {
  private static final int MOST_AHEAD = 128;

  /**
   * The named entities whose state was sent before the index had it. If such an entity leaves its
   * groups at once, the index never learns that it was in them.
   */
  private final Set<String> ahead = new HashSet<>();

  private @Nullable KeySelection compared;
  private long comparedOpenings;
  private Set<String> groups = Set.of();

  /**
   * Returns whether the device needs sums: after a hello, a new index, the loss of a group, or too
   * many ahead.
   */
  @SuppressWarnings("ReferenceEquality") // each hello makes a new one
  public synchronized boolean isDue(KeySelection want, long openings) {
    return compared != want || comparedOpenings != openings;
  }

  public synchronized void compared(KeySelection want, long openings) {
    compared = want;
    comparedOpenings = openings;
  }

  /**
   * Records the user's groups for a page. A lost group may have been the only reason that a state
   * passed the last comparison. If the device had to skip the newer state, as it does for a blocked
   * batch, it still holds the old one under other groups, and would not drop it.
   */
  public synchronized void regrouped(Set<String> present) {
    if (!present.containsAll(groups)) {
      compared = null;
    }
    groups = present;
  }

  public synchronized void sent(String key, boolean isAhead) {
    if (!isAhead) {
      ahead.remove(key);
    } else if (ahead.size() < MOST_AHEAD) {
      ahead.add(key);
    } else if (!ahead.contains(key)) {
      compared = null; // the sums find what cannot be remembered
    }
  }

  /** Notes that a page does not reach the device, although its sums and states were recorded. */
  public synchronized void discarded() {
    compared = null;
  }

  /** Returns the entities to check again with the next page. */
  public synchronized List<String> ahead() {
    return List.copyOf(ahead);
  }
}
