package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexPage.Hit;
import dev.converge.node.index.IndexReads.EntityRow;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The execution of a query among {@link Candidates}. It looks up the keys of each candidate instead
 * of scanning the index, so its cost does not depend on other entities. Every hit, and therefore
 * every cursor and count, is checked against the entity's present state. Single-threaded; blocks.
 */
final class CandidateSearch {
  private static final int IDS_AT_ONCE = 1_000;

  private final List<IndexView> views;
  private final IndexQuery query;
  private final KeyRange range;
  private final Candidates candidates;

  /** The candidates that the index omits, as of the last pass. */
  private long unreadable;

  private long count;

  CandidateSearch(List<IndexView> views, IndexQuery query, KeyRange range, Candidates candidates) {
    this.views = views;
    this.query = query;
    this.range = range;
    this.candidates = candidates;
  }

  IndexCount count() {
    visit(range, found -> count += checked(found).isPresent() ? 1 : 0);
    return new IndexCount(count, unreadable);
  }

  IndexPage page() {
    List<Hit> hits = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    long bytes = 0;
    KeyRange remaining = query.remaining(range);
    while (true) {
      NavigableSet<Found> first = first(remaining);
      for (Found found : first) {
        Optional<JsonNode> state = checked(found);
        if (state.isEmpty()) {
          continue;
        }
        if (hits.size() == query.maxHits() || bytes >= IndexSearch.PAGE_BYTES) {
          return new IndexPage(hits, cursor, unreadable);
        }
        hits.add(new Hit(found.entry().id(), query.hasStates() ? state.get() : null));
        bytes += query.hasStates() ? Json.write(state.get()).length : 0;
        cursor = Optional.of(found.entry().cursor());
      }
      if (first.size() <= query.maxHits()) {
        return new IndexPage(hits, Optional.empty(), unreadable);
      }
      remaining = remaining.following(first.last().entry(), query.isDescending());
    }
  }

  /** Returns the first entries of a range: those of a page, and one more. */
  private NavigableSet<Found> first(KeyRange within) {
    NavigableSet<Found> first = new TreeSet<>(Found.order(query));
    visit(
        within,
        found -> {
          first.add(found);
          if (first.size() > query.maxHits() + 1) {
            first.remove(first.last());
          }
        });
    return first;
  }

  private void visit(KeyRange within, Consumer<Found> visitor) {
    unreadable = 0;
    List<String> ids = candidates.ids("", IDS_AT_ONCE);
    while (!ids.isEmpty()) {
      for (IndexView view : views) {
        view.rows(ids, false).forEach((id, row) -> visitRow(view, id, row, within, visitor));
      }
      ids =
          ids.size() < IDS_AT_ONCE
              ? List.of()
              : candidates.ids(ids.get(ids.size() - 1), IDS_AT_ONCE);
    }
  }

  private void visitRow(
      IndexView view, String id, EntityRow row, KeyRange within, Consumer<Found> visitor) {
    for (byte[] key : row.keysIn(view.number())) {
      Position entry = new Position(key, id);
      if (EntityEntries.UNREADABLE_MARKERS.contains(entry)) {
        unreadable++;
      } else if (within.contains(entry)) {
        visitor.accept(new Found(view, entry));
      }
    }
  }

  private Optional<JsonNode> checked(Found found) {
    return found
        .present()
        .filter(present -> candidates.includes(found.entry().id(), present.state()))
        .map(Found.Present::json);
  }
}
