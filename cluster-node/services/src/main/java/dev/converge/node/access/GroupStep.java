package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.ChangeRouter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The entries that one step of a {@link GroupFile} has marked. A router hands them to the sessions
 * that are up to date, which saves each of them {@link GroupReads#changed}. Not thread-safe.
 */
final class GroupStep {
  /** A build marks all entities in one step. */
  private static final int MOST_NAMES = 20_000;

  private final Map<String, Set<String>> changed = new HashMap<>();
  private final Set<String> regrouped = new HashSet<>();
  private boolean isKnown;

  /** Begins a step; {@code isKnown} is false if entries carry its number already. */
  GroupStep(boolean isKnown) {
    this.isKnown = isKnown;
  }

  void changed(String key, Set<String> groups) {
    if (hasRoom()) {
      Set<String> before = changed.put(key, groups);
      if (before != null) {
        regrouped.addAll(before); // of a repair, or of a transaction that has failed
      }
    }
  }

  /** Notes groups that an entity has left, or in which descendants are rewritten. */
  void regrouped(Collection<String> groups) {
    if (hasRoom()) {
      regrouped.addAll(groups);
    }
  }

  private boolean hasRoom() {
    isKnown &= changed.size() + regrouped.size() < MOST_NAMES;
    return isKnown;
  }

  /** Works like {@link ChangeRouter#advance}. */
  void route(ChangeRouter router, VersionVector upTo, List<Runnable> later) {
    if (regrouped.contains(Rewrites.ANY_GROUP)) {
      router.requireLists(upTo); // the slices of the rewrite wake those whom it concerns
    }
    if (isKnown) {
      router.advance(upTo, changed, regrouped, later);
    } else {
      router.skipTo(upTo, later);
    }
  }
}
