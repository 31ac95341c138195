package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Entities of a type that a device wants to have: some by their ids, or all whose ids begin alike.
 *
 * @param type the entity type
 * @param ids their ids; none if there is a prefix
 * @param prefix what the ids of all others begin with, the empty text for all of the type; null if
 *     they are named one by one
 * @param where conditions on the state as HTTP shows it: for each dotted path, the values allowed
 *     there
 */
public record Filter(
    String type,
    SortedSet<String> ids,
    @Nullable String prefix,
    Map<String, List<JsonNode>> where) {
  /** The most ids of all filters of a device together. */
  public static final int MAX_IDS = 10_000;

  /** The most values in the conditions of all filters of a device together. */
  public static final int MAX_VALUES = 1_000;

  /**
   * Copies the ids.
   *
   * @throws IllegalArgumentException if there are ids and a prefix, or a condition has no values or
   *     others than strings, numbers, booleans and null
   */
  public Filter {
    // A gateway keeps thousands of filters, and most have no ids or no conditions.
    ids =
        ids.isEmpty()
            ? Collections.emptySortedSet()
            : Collections.unmodifiableSortedSet(new TreeSet<>(ids));
    if (prefix != null && !ids.isEmpty()) {
      throw new IllegalArgumentException("a filter must not have both ids and a prefix");
    }
    Map<String, List<JsonNode>> conditions = new TreeMap<>();
    where.forEach((path, values) -> {
      if (path.isEmpty() || values.isEmpty() || !values.stream().allMatch(JsonNode::isValueNode)) {
        throw new IllegalArgumentException(
            "a condition must have a path and a string, number, boolean or null value,"
                + " or a non-empty list of such values");
      }
      conditions.put(path, List.copyOf(values));
    });
    where = conditions.isEmpty() ? Collections.emptyMap() : Collections.unmodifiableMap(conditions);
  }

  /** Creates a filter without conditions. */
  public Filter(String type, SortedSet<String> ids, @Nullable String prefix) {
    this(type, ids, prefix, Map.of());
  }

  /** Creates a filter for these entities. */
  public Filter(String type, SortedSet<String> ids) {
    this(type, ids, null);
  }

  /** Creates a filter for these entities. */
  public static Filter of(String type, String... ids) {
    return new Filter(type, new TreeSet<>(List.of(ids)));
  }

  /** Creates a filter for all entities of a type whose ids begin with {@code prefix}. */
  public static Filter all(String type, String prefix) {
    return new Filter(type, new TreeSet<>(), prefix);
  }

  /** Narrows the filter to entities whose state has one of {@code values} at a dotted path. */
  public Filter where(String path, List<JsonNode> values) {
    Map<String, List<JsonNode>> conditions = new TreeMap<>(where);
    conditions.put(path, values);
    return new Filter(type, ids, prefix, conditions);
  }

  /** Tests a state, as HTTP shows it, against all conditions. A missing field counts as null. */
  public boolean matches(JsonNode state) {
    for (Map.Entry<String, List<JsonNode>> condition : where.entrySet()) {
      JsonNode found = state;
      for (String field : condition.getKey().split("\\.", -1)) {
        found = found.path(field);
      }
      if (!isAnyOf(found, condition.getValue())) {
        return false;
      }
    }
    return true;
  }

  private static boolean isAnyOf(JsonNode found, List<JsonNode> values) {
    // Most conditions are such, and each state is tested once for each device.
    if ((found.isTextual() || found.isBoolean()) && values.contains(found)) {
      return true;
    }
    String text = found.isMissingNode() ? "null" : CanonicalJson.text(found);
    return values.stream().map(CanonicalJson::text).anyMatch(text::equals);
  }

  /** Returns whether it names this entity. */
  public boolean has(String otherType, String id) {
    return type.equals(otherType) && (prefix == null ? ids.contains(id) : id.startsWith(prefix));
  }
}
