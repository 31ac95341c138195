package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexReads.EntityRow;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The execution of one query on the partitions that it needs. An index that includes the journal
 * needs no other check of its hits; the hits of one that lags are checked against the entities'
 * states. Single-threaded; blocks.
 */
final class IndexSearch {
  private final List<IndexView> views;
  private final IndexQuery query;
  private final KeyRange range;
  private final Map<String, EntityRow> rows = new HashMap<>();

  IndexSearch(List<IndexView> views, IndexQuery query, KeyRange range) {
    this.views = views;
    this.query = query;
    this.range = range;
  }

  IndexCount count(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    long count =
        views.stream().mapToLong(view -> view.countBy(deadline, range, query.idPrefixes())).sum();
    return new IndexCount(count, unreadable());
  }

  Totals aggregate(Totals totals) {
    long deadline = System.nanoTime() + query.timeout().toNanos();
    views.forEach(view -> view.aggregate(deadline, Totals.remaining(query, range), totals));
    return totals;
  }

  private long unreadable() {
    return views.stream().mapToLong(view -> view.unreadable(query.idPrefixes())).sum();
  }

  /**
   * Returns the page.
   *
   * @param isRaw see {@link IndexService#findForResponse}
   * @param maxBytes the size of the states at which it ends
   */
  Slice slice(boolean isRaw, long maxBytes) {
    List<Found> merged = merged();
    List<Found> page = merged.subList(0, Math.min(merged.size(), query.maxHits()));
    if (query.hasStates()) {
      for (IndexView view : views) {
        if (view.isCurrent()) {
          List<String> ids =
              page.stream().filter(one -> one.view() == view).map(one -> one.entry().id()).toList();
          rows.putAll(view.rows(ids, true));
        }
      }
    }
    List<Slice.Entry> hits = new ArrayList<>();
    int used = 0;
    long bytes = 0;
    while (used < page.size() && bytes < maxBytes) {
      Optional<Slice.Entry> hit = hit(page.get(used++), isRaw);
      if (hit.isPresent()) {
        hits.add(hit.get());
        bytes += hit.get().bytes();
      }
    }
    Optional<Position> next =
        used < merged.size() ? Optional.of(page.get(used - 1).entry()) : Optional.empty();
    return new Slice(hits, next, unreadable());
  }

  /** Returns the page's entries, and at least one more if another page follows. */
  private List<Found> merged() {

    List<Found> all = new ArrayList<>();
    for (IndexView view : views) {
      for (Position entry : view.first(range, query.maxHits() + 1)) {
        all.add(new Found(view, entry));
      }
    }
    all.sort(Found.order(query));
    return all;
  }

  private Optional<Slice.Entry> hit(Found found, boolean isRaw) {
    IndexView view = found.view();
    String id = found.entry().id();
    if (view.isErased(id)) {
      return Optional.empty();
    }
    if (!view.isCurrent()) {
      return checked(found, isRaw);
    }
    if (!query.hasStates()) {
      return Optional.of(new Slice.Entry(found.entry(), null, 0));
    }
    EntityRow row = rows.get(id);
    if (row == null || (query.text() == null && !row.has(view.number(), found.entry().key()))) {
      return Optional.empty(); // it has changed since the scan
    }
    byte[] copy = row.state();
    if (copy == null) {
      return checked(found, isRaw);
    }
    try {
      // The row does not list the words of a text index, which depend on the JSON alone.
      if (query.text() != null && !view.index().has(copy, Json.read(copy), query, found.entry())) {
        return Optional.empty();
      }
      JsonNode state = isRaw ? raw(copy) : Json.read(copy);
      return Optional.of(new Slice.Entry(found.entry(), state, copy.length));
    } catch (BadInputException e) {
      // The parser has limits, such as on nesting, that states do not.
      return checked(found, false);
    }
  }

  /** Returns an opaque node that is serialized as this JSON text. */
  static JsonNode raw(byte[] json) {
    return new POJONode(new RawValue(new String(json, StandardCharsets.UTF_8)));
  }

  /** Returns the hit if the entity's present state has its key. */
  private Optional<Slice.Entry> checked(Found found, boolean isRaw) {
    return found.present().map(it -> Slice.Entry.of(found.entry(), it.json(), query, isRaw));
  }
}
