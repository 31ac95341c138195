package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexPage.Hit;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A page that still has the positions of its hits, so that it can be merged with others. Pure.
 *
 * @param entries in the query's order
 * @param next the position up to which it is complete; empty if nothing follows
 */
record Slice(List<Entry> entries, Optional<Position> next, long unreadable) {
  /** The size of the states at which a page ends. */
  static final long PAGE_BYTES = 4 << 20;

  /** A hit, with the size of its state's JSON. */
  record Entry(Position position, @Nullable JsonNode state, long bytes) {
    /** Returns the hit for a state; see {@link IndexService#findForResponse} for {@code isRaw}. */
    static Entry of(Position position, JsonNode state, IndexQuery query, boolean isRaw) {
      if (!query.hasStates()) {
        return new Entry(position, null, 0);
      }
      byte[] text = Json.show(state);
      return new Entry(position, isRaw ? IndexSearch.raw(text) : state, text.length);
    }
  }

  /** Returns the size at which each of several slices ends, so that together they stay small. */
  static long bytesOfOneIn(int slices) {
    return Math.min(PAGE_BYTES, 4 * PAGE_BYTES / slices);
  }

  /** Merges the slices of several partitions, as far as all of them are complete. */
  static Slice merge(List<Slice> slices, IndexQuery query) {
    Comparator<Position> order = query.selection().order();
    Optional<Position> end = slices.stream().flatMap(slice -> slice.next.stream()).min(order);
    long unreadable = slices.stream().mapToLong(Slice::unreadable).sum();
    List<Entry> all =
        slices.stream()
            .flatMap(slice -> slice.entries.stream())
            .filter(entry -> end.isEmpty() || order.compare(entry.position, end.get()) <= 0)
            .sorted(Comparator.comparing(Entry::position, order))
            .toList();
    int used = 0;
    long bytes = 0;
    while (used < all.size() && used < query.maxHits() && bytes < PAGE_BYTES) {
      bytes += all.get(used++).bytes;
    }
    Optional<Position> next = used < all.size() ? Optional.of(all.get(used - 1).position) : end;
    return new Slice(all.subList(0, used), next, unreadable);
  }

  IndexPage page(IndexQuery query) {
    List<Hit> hits = entries.stream().map(it -> new Hit(it.position.id(), it.state)).toList();
    return new IndexPage(hits, next.map(query::cursorAfter), unreadable);
  }
}
