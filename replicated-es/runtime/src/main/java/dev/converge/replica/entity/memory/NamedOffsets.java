package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.Dot;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The LSNs of released events that an entity's state still names. A client's context consists of
 * LSNs, so they tell what it had seen after the events have left the journal. Single-threaded.
 */
final class NamedOffsets {
  private static final int SLACK = 1_000;

  private Map<Dot, Long> lsns = Map.of();
  private int afterPruning;

  /** Returns the LSN of an event; 0 if it is not known. */
  long of(Dot event) {
    return lsns.getOrDefault(event, 0L);
  }

  void addAll(Map<Dot, Long> more) {
    if (!more.isEmpty()) {
      lsns = lsns.isEmpty() ? new HashMap<>() : lsns;
      lsns.putAll(more);
    }
  }

  /** Prunes once the size has doubled, which keeps the cost for each event constant. */
  void pruneIfLarge(Supplier<Collection<Dot>> named) {
    if (lsns.size() > 2 * afterPruning + SLACK) {
      prune(named.get());
    }
  }

  /** Drops all but these events, and returns what is left. */
  Map<Dot, Long> prune(Collection<Dot> named) {
    Map<Dot, Long> left = new HashMap<>();
    for (Dot event : named) {
      Long lsn = lsns.get(event);
      if (lsn != null) {
        left.put(event, lsn);
      }
    }
    lsns = left;
    afterPruning = left.size();
    return left;
  }
}
