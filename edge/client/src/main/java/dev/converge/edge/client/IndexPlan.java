package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.query.Index;
import dev.converge.edge.client.internal.query.JsonOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of an index that a query has to read. Leading paths are fixed by equality, and the next
 * ones give bounds and order. The plan only proposes entities; the query still tests them.
 */
final class IndexPlan {
  /** The most combinations of values that are looked up one by one. */
  private static final int MAX_PREFIXES = 1_024;

  /** The keys from {@code from} up to, but without, {@code to}. */
  record Range(String from, String to) {
    static Range under(String prefix) {
      return new Range(prefix, prefix + JsonOrder.BEYOND);
    }

    Range atLeast(String key) {
      return key.compareTo(from) > 0 ? new Range(key, to) : this;
    }

    Range below(String key) {
      return key.compareTo(to) < 0 ? new Range(from, key) : this;
    }

    boolean isEmpty() {
      return from.compareTo(to) >= 0;
    }
  }

  final Index index;
  private final Query query;
  private final List<Condition> unanswered;
  private final List<Condition.Bound> bounds = new ArrayList<>();
  private List<String> prefixes;

  /** The number of leading paths that have one value under each prefix. */
  private int fixed;

  /** The number of further paths whose order is that of the query. */
  private int ordered;

  private boolean isDescending;
  private boolean ordersIds;
  private boolean canSeek;

  IndexPlan(Index index, Query query) {
    this.index = index;
    this.query = query;
    this.unanswered = new ArrayList<>(query.conditions());
    this.prefixes = List.of(index.prefix());
    List<String> paths = index.paths();
    while (fixed < paths.size() && fix(paths.get(fixed))) {
      fixed++;
    }
    for (Condition condition : query.conditions()) {
      if (fixed < paths.size()
          && condition instanceof Condition.Bound bound
          && bound.path().equals(paths.get(fixed))) {
        bounds.add(bound);
        unanswered.remove(bound);
      }
    }
    order(paths);
  }

  /** Extends the prefixes by the values that a condition allows at a path, if there is one. */
  private boolean fix(String path) {
    for (Condition condition : query.conditions()) {
      List<JsonNode> values = allowed(condition, path);
      if (values == null
          || values.stream().anyMatch(JsonNode::isContainerNode)
          || (long) prefixes.size() * values.size() > MAX_PREFIXES) {
        continue;
      }
      Set<String> longer = new TreeSet<>();
      for (String prefix : prefixes) {
        values.forEach(value -> longer.add(prefix + JsonOrder.key(value)));
      }
      prefixes = List.copyOf(longer);
      // A missing value has the key of null, but does not equal it.
      if (values.stream().noneMatch(JsonNode::isNull)) {
        unanswered.remove(condition);
      }
      return true;
    }
    return false;
  }

  private static @Nullable List<JsonNode> allowed(Condition condition, String path) {
    if (path.endsWith(Index.ELEMENTS)) {
      return condition instanceof Condition.Contains has && path.equals(has.path() + Index.ELEMENTS)
          ? List.of(has.element())
          : null;
    }
    return condition instanceof Condition.OneOf oneOf && oneOf.path().equals(path)
        ? oneOf.values()
        : null;
  }

  private void order(List<String> paths) {
    Ordering ordering = query.ordering();
    Set<String> constant = new HashSet<>(paths.subList(0, fixed));
    List<Ordering.Key> keys = new ArrayList<>(ordering.keys());
    canSeek = !keys.removeIf(key -> constant.contains(key.path()));
    isDescending = keys.isEmpty() ? ordering.isReversed() : ordering.descends(keys.get(0));
    // Read backwards, an index has nulls first. Only those of one path can be read separately.
    int most =
        Math.min(paths.size() - fixed, Math.min(keys.size(), isDescending ? 1 : keys.size()));
    while (ordered < most
        && keys.get(ordered).path().equals(paths.get(fixed + ordered))
        && keys.get(ordered).strings() == null
        && ordering.descends(keys.get(ordered)) == isDescending) {
      ordered++;
    }
    ordersIds =
        ordered == keys.size()
            && fixed + ordered == paths.size()
            && ordering.isReversed() == isDescending;
  }

  /** Returns whether the index has exactly one key under these prefixes for each match. */
  boolean isUsable() {
    List<String> paths = index.paths();
    return paths.subList(fixed, paths.size()).stream()
        .noneMatch(path -> path.endsWith(Index.ELEMENTS));
  }

  /** Returns how well the index narrows and orders the query; 0 for not at all. */
  int score() {
    return fixed * 8 + (bounds.isEmpty() ? 0 : 4) + (ordered > 0 ? 2 : 0) + (ordersIds ? 1 : 0);
  }

  /** Returns whether every key in the ranges belongs to a match, apart from the id prefix. */
  boolean isExact() {
    return unanswered.isEmpty() && query.previous() == null;
  }

  boolean isDescending() {
    return isDescending;
  }

  /**
   * Returns the part of a key that is in the query's order. Rows with equal parts may come in any
   * order, so a scan can stop only where the part changes.
   */
  String orderedPart(String key) {
    if (ordersIds) {
      return key;
    }
    int end = 0;
    for (int part = 0; part <= fixed + ordered; part++) {
      end = key.indexOf(JsonOrder.END, end) + 1;
    }
    return key.substring(0, end);
  }

  /** Returns the ranges to read for each prefix. Those of one prefix are in the query's order. */
  List<List<Range>> runs() {
    List<List<Range>> runs = new ArrayList<>();
    for (String prefix : prefixes) {
      Range range = bounded(prefix);
      Query.Row previous = canSeek ? query.previous() : null;
      String start = previous == null ? null : prefix + position(previous);
      if (isDescending && ordered > 0) {
        String firstNull = prefix + JsonOrder.NULL;
        Range values = range.below(firstNull);
        Range nulls = range.atLeast(firstNull);
        runs.add(
            start != null && start.startsWith(firstNull)
                ? List.of(seek(nulls, start))
                : List.of(seek(values, start), nulls));
      } else {
        runs.add(List.of(seek(range, start)));
      }
    }
    return runs;
  }

  private Range bounded(String prefix) {
    Range range = Range.under(prefix);
    for (Condition.Bound bound : bounds) {
      String kind = prefix + JsonOrder.kind(bound.bound());
      String before = prefix + JsonOrder.key(bound.bound());
      String after = before + JsonOrder.BEYOND;
      range = range.atLeast(kind).below(kind + JsonOrder.BEYOND);
      range =
          bound.isLower()
              ? range.atLeast(bound.isInclusive() ? before : after)
              : range.below(bound.isInclusive() ? after : before);
    }
    return range;
  }

  /** Returns the ordered part of a row's key, without the prefix. */
  private String position(Query.Row row) {
    StringBuilder key = new StringBuilder();
    for (String path : index.paths().subList(fixed, fixed + ordered)) {
      key.append(JsonOrder.key(JsonOrder.at(row.view().value(), path)));
    }
    return key.append(ordersIds ? JsonOrder.escaped(row.id()) : "").toString();
  }

  /** Skips the keys that come before {@code start} in the direction of the scan. */
  private Range seek(Range range, @Nullable String start) {
    if (start == null) {
      return range;
    }
    if (!isDescending) {
      return range.atLeast(start);
    }
    return range.below(ordersIds ? start : start + JsonOrder.BEYOND);
  }
}
