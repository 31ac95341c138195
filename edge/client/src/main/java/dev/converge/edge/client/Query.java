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
 * A selection among the entities on a device, with its pending writes. Immutable. Paths lead
 * through {@link View#value} with dots, such as {@code fields.price}. Numbers compare by value,
 * texts by UTF-16 units unless sorted by a collator; a value of another kind, or a missing one,
 * meets no condition. Deleted documents and erased entities are never selected.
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

  /** A selected entity. */
  public record Row(String id, View view) {}

  private Query(Area area, Predicate<JsonNode> condition, Comparator<JsonNode> order, int limit) {
    this.area = area;
    this.condition = condition;
    this.order = order;
    this.limit = limit;
  }

  /** Selects all entities of a type, in the order of their ids. */
  public static Query of(String type) {
    return new Query(
        new Area(type, ""),
        value -> !value.isNull() && !value.path("deleted").booleanValue(),
        Comparator.comparingInt(value -> 0),
        Integer.MAX_VALUE);
  }

  /** Keeps the entities whose ids begin with {@code prefix}; the others are not even read. */
  public Query prefix(String prefix) {
    return new Query(new Area(area.type(), prefix), condition, order, limit);
  }

  /** Keeps the entities that have this value at a path. */
  public Query equal(String path, Object value) {
    return in(path, List.of(value));
  }

  /** Keeps the entities that have one of these values at a path. */
  public Query in(String path, Collection<?> values) {
    Set<String> allowed = new HashSet<>();
    values.forEach(value -> allowed.add(CanonicalJson.text(Json.tree(value))));
    return where(value -> allowed.contains(CanonicalJson.text(at(value, path))));
  }

  /** Keeps the entities whose value at a path is below {@code bound}. */
  public Query lessThan(String path, Object bound) {
    return beyond(path, Json.tree(bound), -1);
  }

  /** Keeps the entities whose value at a path is above {@code bound}. */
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

  /** Keeps the entities whose whole value passes a test. */
  public Query where(Predicate<JsonNode> test) {
    return new Query(area, condition.and(test), order, limit);
  }

  /**
   * Sorts by the value at a path, smallest first, where earlier orders leave a tie. Missing values
   * and nulls come last in either direction.
   */
  public Query orderBy(String path) {
    return sorted(path, Query::compare);
  }

  /**
   * Sorts as {@link #orderBy(String)} does, but strings in the given order, such as that of a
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

  /** Sorts as {@link #orderBy(String)} does, largest first. */
  public Query orderByDescending(String path) {
    return sorted(path, (a, b) -> compare(b, a));
  }

  /** Keeps the first {@code rows}, 1 or more. */
  public Query limit(int rows) {
    if (rows < 1) {
      throw new IllegalArgumentException("a limit is 1 or more, not " + rows);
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
