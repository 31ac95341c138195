package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.Area;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.CanonicalJson;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An immutable query over the entities stored on a device, including its pending writes.
 *
 * <p>Paths are dot-separated and relative to {@link View#value}, for example {@code fields.price}.
 * Numbers are compared by value. Strings are compared by UTF-16 code units, unless a collator is
 * given for sorting. A missing value, or a value of a different JSON type, matches no condition.
 * Deleted documents and erased entities are never returned.
 *
 * <pre>{@code
 * Query.of("order").prefix("north/").equal("fields.state", "open").orderBy("fields.due").limit(20)
 * }</pre>
 */
public final class Query {
  private final Area area;
  private final Predicate<JsonNode> condition;
  private final Comparator<JsonNode> order;
  private final int limit;

  /** An entity in a query result. */
  public record Row(String id, View view) {}

  private Query(Area area, Predicate<JsonNode> condition, Comparator<JsonNode> order, int limit) {
    this.area = area;
    this.condition = condition;
    this.order = order;
    this.limit = limit;
  }

  /** Selects all entities of a type, ordered by id. */
  public static Query of(String type) {
    return new Query(
        new Area(type, ""),
        value -> !value.isNull() && !value.path("deleted").booleanValue(),
        Comparator.comparingInt(value -> 0),
        Integer.MAX_VALUE);
  }

  /**
   * Restricts the query to entities whose ids start with {@code prefix}. Other entities are not
   * read.
   */
  public Query prefix(String prefix) {
    return new Query(new Area(area.type(), prefix), condition, order, limit);
  }

  /** Restricts the query to entities whose value at a path equals {@code value}. */
  public Query equal(String path, Object value) {
    return in(path, List.of(value));
  }

  /** Restricts the query to entities whose value at a path is one of {@code values}. */
  public Query in(String path, Collection<?> values) {
    Set<String> allowed = new HashSet<>();
    values.forEach(value -> allowed.add(CanonicalJson.text(Json.tree(value))));
    return where(value -> allowed.contains(CanonicalJson.text(at(value, path))));
  }

  /** Restricts the query to entities whose value at a path is less than {@code bound}. */
  public Query lessThan(String path, Object bound) {
    return beyond(path, Json.tree(bound), -1);
  }

  /** Restricts the query to entities whose value at a path is greater than {@code bound}. */
  public Query greaterThan(String path, Object bound) {
    return beyond(path, Json.tree(bound), 1);
  }

  private Query beyond(String path, JsonNode bound, int sign) {
    if (!bound.isNumber() && !bound.isTextual() && !bound.isBoolean()) {
      throw new IllegalArgumentException(
          "the bound for '" + path + "' must be a number, a string, a time or a boolean");
    }
    return where(
        value -> {
          JsonNode found = at(value, path);
          return found.getNodeType() == bound.getNodeType()
              && Integer.signum(compare(found, bound)) == sign;
        });
  }

  /** Restricts the query to entities whose value matches a predicate. */
  public Query where(Predicate<JsonNode> test) {
    return new Query(area, condition.and(test), order, limit);
  }

  /**
   * Sorts by the value at a path in ascending order. Sort keys that were added earlier take
   * precedence. Missing values and nulls are sorted last in both directions.
   */
  public Query orderBy(String path) {
    return sorted(path, Query::compare);
  }

  /**
   * Sorts like {@link #orderBy(String)}, but compares strings with the given comparator, such as a
   * {@link java.text.Collator} or its reverse.
   */
  public Query orderBy(String path, Comparator<? super String> strings) {
    return sorted(
        path,
        (a, b) ->
            a.isTextual() && b.isTextual()
                ? strings.compare(a.textValue(), b.textValue())
                : compare(a, b));
  }

  private Query sorted(String path, Comparator<JsonNode> values) {
    Comparator<JsonNode> absentLast =
        Comparator.comparing((JsonNode value) -> value.isMissingNode() || value.isNull())
            .thenComparing(values);
    return new Query(
        area, condition, order.thenComparing(value -> at(value, path), absentLast), limit);
  }

  /** Sorts like {@link #orderBy(String)}, but in descending order. */
  public Query orderByDescending(String path) {
    return sorted(path, (a, b) -> compare(b, a));
  }

  /** Limits the result to the first {@code rows} rows. The limit must be positive. */
  public Query limit(int rows) {
    if (rows < 1) {
      throw new IllegalArgumentException("limit must be positive, but was " + rows);
    }
    return new Query(area, condition, order, rows);
  }

  Area area() {
    return area;
  }

  /** Looks at each entity once, and holds no more rows than the limit. */
  List<Row> run(Collection<EntityName> names, Function<EntityName, View> views) {
    TreeSet<Row> rows =
        new TreeSet<>(
            Comparator.comparing((Row row) -> row.view().value(), order).thenComparing(Row::id));
    for (EntityName name : names) {
      View view = views.apply(name);
      if (condition.test(view.value())) {
        rows.add(new Row(name.id(), view));
      }
      if (rows.size() > limit) {
        rows.pollLast();
      }
    }
    return new ArrayList<>(rows);
  }

  private static JsonNode at(JsonNode value, String path) {
    JsonNode found = value;
    for (String field : path.split("\\.", -1)) {
      found = found.path(field);
    }
    return found;
  }

  private static int compare(JsonNode a, JsonNode b) {
    if (a.getNodeType() != b.getNodeType()) {
      return a.getNodeType().compareTo(b.getNodeType());
    }
    return a.isNumber()
        ? a.decimalValue().compareTo(b.decimalValue())
        : a.asText().compareTo(b.asText());
  }
}
