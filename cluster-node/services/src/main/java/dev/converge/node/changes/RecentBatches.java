package dev.converge.node.changes;

import dev.converge.crdt.clock.VersionVector;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Remembers which entities the latest batches have changed together. Not thread-safe. */
final class RecentBatches {
  private final Map<VersionVector, Set<String>> byEnd = new LinkedHashMap<>();
  private final int capacity;
  private int parts;

  RecentBatches(int capacity) {
    this.capacity = capacity;
  }

  /** Adds a part to the batch that ends at a position. */
  void add(VersionVector end, String key) {
    if (byEnd.computeIfAbsent(end, _ -> new HashSet<>(4)).add(key) && ++parts > capacity) {
      Iterator<Set<String>> eldest = byEnd.values().iterator();
      parts -= eldest.next().size();
      eldest.remove();
    }
  }

  List<Set<String>> after(VersionVector position) {
    return byEnd.entrySet().stream()
        .filter(batch -> !position.covers(batch.getKey()))
        .map(batch -> Set.copyOf(batch.getValue()))
        .toList();
  }
}
