package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexPage.Hit;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.Found.Present;
import dev.converge.node.index.internal.KeyRange.Position;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The execution of a query among {@link Candidates}. It reads their entries in order where they are
 * sorted, and otherwise looks up the keys of each, so its cost does not depend on other entities.
 * Every hit, and therefore every cursor and count, is checked against the entity's present state.
 * Single-threaded; blocks.
 */
final class CandidateSearch {
  private static final int IDS_AT_ONCE = 1_000;

  /** Looking up fewer candidates beats skipping the sorted entries outside their prefixes. */
  private static final int FEW = 200;

  private final CandidateEntries index;
  private final IndexDefinition definition;
  private final IndexQuery query;
  private final KeyRange range;
  private final Candidates candidates;

  /** The candidates that the index omits, as of the last pass. */
  private long unreadable;

  private long count;

  CandidateSearch(CandidateEntries index, IndexPlacement.Search search, Candidates candidates) {
    this.index = index;
    this.definition = search.index();
    this.query = search.query();
    this.range = search.range();
    this.candidates = candidates;
  }

  IndexCount count() {
    visitAll(
        range,
        entries -> {
          Iterator<Optional<Present>> states = index.states(entries);
          for (Position entry : entries) {
            count += checked(entry, states.next()).isPresent() ? 1 : 0;
          }
        });
    return new IndexCount(count, unreadable);
  }

  /**
   * Aggregates the present states of the candidates that have an entry in the range. Taking the
   * values from the entries would drop an entity from its sum while its value changes.
   */
  IndexGroups aggregate(Totals totals) {
    KeyRange remaining = Totals.remaining(query, range);
    Runnable onRead = IndexView.until(definition, System.nanoTime() + query.timeout().toNanos());
    visitAll(
        remaining,
        entries -> {
          onRead.run();
          List<Position> entities =
              entries.stream().map(Position::id).distinct().map(Position::any).toList();
          Iterator<Optional<Present>> states = index.states(entities);
          for (Position entity : entities) {
            states
                .next()
                .filter(it -> candidates.includes(entity.id(), it.state()))
                .ifPresent(it -> add(entity.id(), it, remaining, totals));
          }
        });
    totals.addUnreadable(unreadable);
    return totals.page();
  }

  private void add(String id, Present state, KeyRange within, Totals totals) {
    List<byte[]> keys;
    try {
      keys = definition.keys(state.state(), state.json());
    } catch (IllegalArgumentException beyondLimits) {
      unreadable++;
      return;
    }
    for (byte[] key : keys) {
      if ((IndexKeys.isRepeat(key) ? within.repeats() : within).contains(new Position(key, id))) {
        totals.add(key);
      }
    }
  }

  IndexPage page() {
    List<Hit> hits = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    long bytes = 0;
    Position after = query.after();
    while (true) {
      List<Position> first = first(after);
      Iterator<Optional<Present>> states = index.states(first);
      for (Position entry : first) {
        Optional<JsonNode> state = checked(entry, states.next());
        if (state.isEmpty()) {
          continue;
        }
        if (hits.size() == query.maxHits() || bytes >= Slice.PAGE_BYTES) {
          return new IndexPage(hits, cursor, unreadable);
        }
        Slice.Entry hit = Slice.Entry.of(entry, state.get(), query, true);
        hits.add(new Hit(entry.id(), hit.state()));
        bytes += hit.bytes();
        cursor = Optional.of(query.cursorAfter(entry));
      }
      if (first.size() <= query.maxHits()) {
        return new IndexPage(hits, Optional.empty(), unreadable);
      }
      after = first.getLast();
    }
  }

  /** Returns the first matches after a position: those of a page, and one more. */
  private List<Position> first(@Nullable Position after) {
    FirstEntries first =
        new FirstEntries(definition, query.selection(), after, query.maxHits() + 1);
    Runnable onRead = IndexView.until(definition, System.nanoTime() + query.timeout().toNanos());
    first.addAll(
        range,
        (rest, limit) -> {
          onRead.run();
          Optional<List<Position>> entries = sorted(rest, limit);
          if (entries.isEmpty()) {
            lookUpAll(rest, first::add);
          }
          return entries.orElse(List.of()).stream()
              .sorted(query.isDescending() ? Position.ORDER.reversed() : Position.ORDER)
              .limit(limit)
              .toList();
        });
    return first.inOrder();
  }

  /** Passes all matches in a range to a visitor, those of one entity in the same batch. */
  private void visitAll(KeyRange within, Consumer<List<Position>> visitor) {
    Consumer<List<Position>> matches =
        entries ->
            visitor.accept(
                entries.stream().filter(it -> query.selection().matches(it.key())).toList());
    // Between two sorted reads, an entity could move and be counted twice.
    sorted(within, IDS_AT_ONCE)
        .filter(entries -> entries.size() < IDS_AT_ONCE)
        .ifPresentOrElse(matches, () -> lookUpAll(within, matches));
  }

  /** Returns at least the first entries of a range, unless each candidate must be looked up. */
  private Optional<List<Position>> sorted(KeyRange within, int limit) {
    List<String> prefixes = query.idPrefixes();
    if (!definition.isSorted()
        || (!prefixes.contains("") && candidates.ids("", FEW).size() < FEW)) {
      return Optional.empty();
    }
    unreadable = 0;
    return candidates
        .sorted(
            new SortedCandidates.Scan(
                definition.id(), within, prefixes, query.isDescending(), limit))
        .map(found ->
            Stream.concat(found.entries().stream(), lookUp(found.unsorted(), within).stream())
                .toList());
  }

  private List<Position> lookUp(List<String> ids, KeyRange within) {
    List<Position> matching = new ArrayList<>();
    for (Position entry : index.of(ids)) {
      if (EntityEntries.UNREADABLE_MARKERS.contains(entry)) {
        unreadable++;
      } else if (within.contains(entry)) {
        matching.add(entry);
      }
    }
    return matching;
  }

  /** Passes the candidates' entries within a range to a visitor, a batch at a time. */
  private void lookUpAll(KeyRange within, Consumer<List<Position>> visitor) {
    unreadable = 0;
    List<String> ids = candidates.ids("", IDS_AT_ONCE);
    while (!ids.isEmpty()) {
      visitor.accept(lookUp(ids, within));
      ids = ids.size() < IDS_AT_ONCE ? List.of() : candidates.ids(ids.getLast(), IDS_AT_ONCE);
    }
  }

  private Optional<JsonNode> checked(Position entry, Optional<Present> state) {
    return state.filter(it -> candidates.includes(entry.id(), it.state())).map(Present::json);
  }
}
