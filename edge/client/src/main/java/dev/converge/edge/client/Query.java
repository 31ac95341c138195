package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.query.JsonOrder;
import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable query over the entities stored on a device, including its pending writes.
 *
 * <p>Paths are dot-separated and relative to {@link View#value}, for example {@code fields.price}.
 * A missing value matches no condition but {@link #notEqual}. A bound matches only values of its
 * own JSON type. Deleted documents and erased entities are never returned.
 *
 * <p>Numbers sort first, then strings by UTF-16 code units, false, true, arrays and objects. Nulls
 * and missing values are last in both directions, and ties are sorted by id.
 *
 * <pre>{@code
 * Query.of("order").prefix("north/").equal("fields.state", "open").orderBy("fields.due").limit(20)
 * }</pre>
 */
public final class Query {
  private final EntityRange range;
  private final List<Condition> conditions;
  private final Ordering ordering;
  private final @Nullable Row previous;
  private final int limit;

  /** An entity in a query result. */
  public record Row(String id, View view) {}

  private Query(
      EntityRange range,
      List<Condition> conditions,
      Ordering ordering,
      @Nullable Row previous,
      int limit) {
    this.range = range;
    this.conditions = conditions;
    this.ordering = ordering;
    this.previous = previous;
    this.limit = limit;
  }

  /** Selects all entities of a type, ordered by id. */
  public static Query of(String type) {
    return new Query(new EntityRange(type, ""), List.of(), Ordering.BY_ID, null, Integer.MAX_VALUE);
  }

  /**
   * Restricts the query to entities whose ids start with {@code prefix}. Other entities are not
   * read.
   */
  public Query prefix(String prefix) {
    return new Query(new EntityRange(range.type(), prefix), conditions, ordering, previous, limit);
  }

  /** Restricts the query to entities whose value at a path equals {@code value}. */
  public Query equal(String path, @Nullable Object value) {
    return and(oneOf(path, List.of(operand(value))));
  }

  /**
   * Restricts the query to entities whose value at a path differs from {@code value}. A missing
   * value differs from every value but null.
   */
  public Query notEqual(String path, @Nullable Object value) {
    String text = CanonicalJson.text(operand(value));
    return where(state -> !CanonicalJson.text(JsonOrder.at(state, path)).equals(text));
  }

  /** Restricts the query to entities whose value at a path is one of {@code values}. */
  public Query in(String path, Collection<?> values) {
    List<JsonNode> operands = new ArrayList<>();
    values.forEach(value -> operands.add(operand(value)));
    return and(oneOf(path, operands));
  }

  private static Condition oneOf(String path, List<JsonNode> values) {
    Set<String> texts = new HashSet<>();
    values.forEach(value -> texts.add(CanonicalJson.text(value)));
    return new Condition.OneOf(path, values, texts);
  }

  private static JsonNode operand(@Nullable Object value) {
    return value == null ? NullNode.instance : Json.tree(value);
  }

  /** Restricts the query to entities whose value at a path is an array with this element. */
  public Query contains(String path, Object element) {
    JsonNode operand = Json.tree(element);
    return and(new Condition.Contains(path, operand, CanonicalJson.text(operand)));
  }

  /** Restricts the query to entities whose value at a path is less than {@code bound}. */
  public Query lessThan(String path, Object bound) {
    return bounded(path, bound, /* isLower= */ false, /* isInclusive= */ false);
  }

  /** Restricts the query to entities whose value at a path is at most {@code bound}. */
  public Query atMost(String path, Object bound) {
    return bounded(path, bound, /* isLower= */ false, /* isInclusive= */ true);
  }

  /** Restricts the query to entities whose value at a path is greater than {@code bound}. */
  public Query greaterThan(String path, Object bound) {
    return bounded(path, bound, /* isLower= */ true, /* isInclusive= */ false);
  }

  /** Restricts the query to entities whose value at a path is at least {@code bound}. */
  public Query atLeast(String path, Object bound) {
    return bounded(path, bound, /* isLower= */ true, /* isInclusive= */ true);
  }

  private Query bounded(String path, Object given, boolean isLower, boolean isInclusive) {
    JsonNode bound = Json.tree(given);
    if (!bound.isNumber() && !bound.isTextual() && !bound.isBoolean()) {
      throw new IllegalArgumentException(
          "the bound for '" + path + "' must be a number, a string, a time or a boolean");
    }
    return and(new Condition.Bound(path, bound, isLower, isInclusive));
  }

  /**
   * Restricts the query to entities whose value matches a predicate. If the type has {@linkplain
   * EdgeClient#index indexes}, a watch tests an entity again only when that entity changes.
   */
  public Query where(Predicate<JsonNode> test) {
    return and(new Condition.Other(test));
  }

  private Query and(Condition condition) {
    List<Condition> more = new ArrayList<>(conditions);
    more.add(condition);
    return new Query(range, more, ordering, previous, limit);
  }

  /**
   * Sorts by the value at a path in ascending order. Sort keys that were added earlier take
   * precedence. Missing values and nulls are sorted last in both directions.
   */
  public Query orderBy(String path) {
    return sorted(ordering.then(new Ordering.Key(path, false, null)));
  }

  /**
   * Sorts like {@link #orderBy(String)}, but compares strings with the given comparator, such as a
   * {@link java.text.Collator} or its reverse. An index cannot provide this order, so all matching
   * entities are read.
   */
  public Query orderBy(String path, Comparator<? super String> strings) {
    return sorted(ordering.then(new Ordering.Key(path, false, strings)));
  }

  /** Sorts like {@link #orderBy(String)}, but in descending order. */
  public Query orderByDescending(String path) {
    return sorted(ordering.then(new Ordering.Key(path, true, null)));
  }

  /** Reverses the direction of all sort keys, including later ones, and of the ids. */
  public Query reversed() {
    return sorted(new Ordering(ordering.keys(), !ordering.isReversed()));
  }

  private Query sorted(Ordering next) {
    return new Query(range, conditions, next, previous, limit);
  }

  /**
   * Restricts the query to the rows that sort after {@code row}, usually the last row of the
   * previous page. Its entity may have changed or been deleted since.
   */
  public Query after(Row row) {
    return new Query(range, conditions, ordering, row, limit);
  }

  /** Limits the result to the first {@code rows} rows. The limit must be positive. */
  public Query limit(int rows) {
    if (rows < 1) {
      throw new IllegalArgumentException("limit must be positive, but was " + rows);
    }
    return new Query(range, conditions, ordering, previous, rows);
  }

  EntityRange range() {
    return range;
  }

  List<Condition> conditions() {
    return conditions;
  }

  Ordering ordering() {
    return ordering;
  }

  @Nullable Row previous() {
    return previous;
  }

  int maxRows() {
    return limit;
  }

  /** Returns whether a row of an existing entity belongs to the result, if there is no limit. */
  boolean matches(Row row) {
    for (Condition condition : conditions) {
      if (!condition.matches(row.view().value())) {
        return false;
      }
    }
    return previous == null || ordering.compare(ordering.rank(row), ordering.rank(previous)) > 0;
  }
}
