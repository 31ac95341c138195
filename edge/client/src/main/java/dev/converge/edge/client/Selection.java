package dev.converge.edge.client;

import dev.converge.edge.client.Ordering.Ranked;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The first rows of a result, in order. Each change costs O(log capacity). Not thread-safe. */
final class Selection {
  private final Ordering ordering;
  private final long capacity;
  private final TreeSet<Ranked> sorted;
  private final Map<String, Ranked> byId = new HashMap<>();

  /** The row after which others may be missing; null while all rows of the result are here. */
  private @Nullable Ranked edge;

  Selection(Ordering ordering, long capacity) {
    this.ordering = ordering;
    this.capacity = capacity;
    this.sorted = new TreeSet<>(ordering::compare);
  }

  /** Adds a matching row whose id is not here, and returns whether it is among the first. */
  boolean offer(Query.Row row) {
    Ranked ranked = ordering.rank(row);
    if (edge != null && ordering.compare(ranked, edge) > 0) {
      return false;
    }
    sorted.add(ranked);
    byId.put(row.id(), ranked);
    if (sorted.size() > capacity) {
      remove(sorted.last().row().id());
    }
    if (sorted.size() == capacity) {
      edge = sorted.last();
    }
    return true;
  }

  /** Removes a row, and returns whether it was here. */
  boolean remove(String id) {
    Ranked ranked = byId.remove(id);
    return ranked != null && sorted.remove(ranked);
  }

  /** Returns whether the first {@code rows} rows of the result are known. */
  boolean covers(int rows) {
    return edge == null || sorted.size() >= rows;
  }

  List<Query.Row> first(int rows) {
    List<Query.Row> first = new ArrayList<>();
    for (Ranked ranked : sorted) {
      if (first.size() == rows) {
        break;
      }
      first.add(ranked.row());
    }
    return first;
  }
}
