package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Edits by path on the fields of a document: applying them, and finding them. Changes no argument.
 */
public final class PathEdits {
  /** The most pulls and pushes for one array: each costs a pass over it, at every replica. */
  private static final int MAX_ARRAY_EDITS = 1_000;

  /** Leaves room for the frames around a state, which clients read 64 levels deep. */
  private static final int MAX_NESTING = 48;

  private static final Comparator<JsonNode> BY_VALUE =
      (a, b) ->
          a.isNumber() && b.isNumber()
              ? a.decimalValue().compareTo(b.decimalValue())
              : a.equals(b) ? 0 : 1;

  private PathEdits() {}

  /**
   * Returns the fields after the edits. Never fails: a concurrent write may have left a value of
   * another kind, which then counts as missing.
   */
  public static Map<String, JsonNode> apply(Map<String, JsonNode> fields, List<PathEdit> edits) {
    Map<String, JsonNode> after = new TreeMap<>(fields);
    edits.forEach(edit -> after.compute(edit.field(), (name, old) -> edited(old, edit, 1)));
    return after;
  }

  /** Refuses edits that would overwrite a value of another kind than they are meant for. */
  public static void check(Map<String, JsonNode> fields, List<PathEdit> edits) {
    Map<String, JsonNode> now = new TreeMap<>(fields);
    for (PathEdit edit : edits) {
      int last = edit.path().size();
      if (last + depth(edit.value()) > MAX_NESTING) {
        throw new IllegalArgumentException(
            "a path and its value together must not be nested more than "
                + MAX_NESTING
                + " levels deep");
      }
      for (int depth = 1; depth <= (edit.assigns() ? last - 1 : last); depth++) {
        List<String> path = edit.path().subList(0, depth);
        JsonNode found = find(now, path);
        String wanted =
            depth < last ? "object" : edit.op() == PathEdit.Op.INCREMENT ? "number" : "array";
        if (found != null
            && !found.isNull()
            && !found.getNodeType().name().equalsIgnoreCase(wanted)) {
          throw new IllegalArgumentException(
              "cannot "
                  + edit.op().text()
                  + " '"
                  + edit.dotted()
                  + "': '"
                  + String.join(".", path)
                  + (wanted.equals("number") ? "' is not a " : "' is not an ")
                  + wanted);
        }
      }
      now.compute(edit.field(), (name, old) -> edited(old, edit, 1));
    }
  }

  private static int depth(JsonNode value) {
    return value.valueStream().mapToInt(inner -> 1 + depth(inner)).max().orElse(0);
  }

  static @Nullable JsonNode find(Map<String, JsonNode> fields, List<String> path) {
    JsonNode value = fields.get(path.get(0));
    for (int depth = 1; depth < path.size() && value != null; depth++) {
      value = value.get(path.get(depth));
    }
    return value;
  }

  /** Returns the value after an edit, {@code depth} names along its path; null if none is left. */
  static @Nullable JsonNode edited(@Nullable JsonNode old, PathEdit edit, int depth) {
    if (depth == edit.path().size()) {
      return switch (edit.op()) {
        case SET -> edit.value();
        case UNSET -> null;
        case INCREMENT -> old != null && old.isNumber() ? sum(old, edit.value()) : edit.value();
        case PUSH -> pushed(old != null && old.isArray() ? old : Json.array(), edit.value());
        case PULL -> old != null && old.isArray() ? pulled(old, edit.value()) : old;
      };
    }
    ObjectNode copy = Json.object();
    if (old instanceof ObjectNode object) {
      copy.setAll(object);
    }
    String name = edit.path().get(depth);
    JsonNode inner = edited(copy.get(name), edit, depth + 1);
    if (inner == null) {
      return copy.remove(name) == null ? old : copy;
    }
    return copy.set(name, inner);
  }

  private static JsonNode sum(JsonNode a, JsonNode b) {
    return a.isIntegralNumber() && b.isIntegralNumber()
        ? BigIntegerNode.valueOf(a.bigIntegerValue().add(b.bigIntegerValue()))
        : JsonValues.canonical(DecimalNode.valueOf(a.decimalValue().add(b.decimalValue())));
  }

  private static JsonNode pushed(JsonNode array, JsonNode element) {
    ArrayNode after = Json.array();
    array.forEach(old -> after.add(isSameElement(old, element) ? element : old));
    return has(array, element) ? after : after.add(element);
  }

  private static JsonNode pulled(JsonNode array, JsonNode element) {
    ArrayNode after = Json.array();
    array.valueStream().filter(old -> !isSameElement(old, element)).forEach(after::add);
    return after;
  }

  private static boolean has(JsonNode array, JsonNode element) {
    return array.valueStream().anyMatch(old -> isSameElement(old, element));
  }

  static boolean isSameElement(JsonNode a, JsonNode b) {
    return (a.has("id") && b.has("id")) ? isEqual(a.get("id"), b.get("id")) : isEqual(a, b);
  }

  private static boolean isEqual(@Nullable JsonNode a, @Nullable JsonNode b) {
    return a != null && b != null && a.equals(BY_VALUE, b);
  }

  /**
   * Finds edits that turn one version into another. Objects are compared field by field. Arrays
   * become pulls and pushes, which merge with concurrent ones, if at most 1,000 of these give the
   * same order; otherwise the array is set. A missing field counts as an empty object or array.
   * Numbers are set: two people who both correct a 3 to a 4 do not mean 5.
   */
  public static List<PathEdit> between(Map<String, JsonNode> before, Map<String, JsonNode> after) {
    List<PathEdit> edits = new ArrayList<>();
    compare(List.of(), Json.object().setAll(before), Json.object().setAll(after), edits);
    return edits;
  }

  private static void compare(
      List<String> path,
      @Nullable JsonNode before,
      @Nullable JsonNode after,
      List<PathEdit> edits) {
    if (isEqual(before, after)) {
      return;
    }
    if (before == null && after != null && !after.isEmpty()) {
      compare(path, after.isArray() ? Json.array() : Json.object(), after, edits);
    } else if (before instanceof ObjectNode
        && after instanceof ObjectNode
        && path.size() < PathEdit.MAX_DEPTH) {
      Set<String> names = new TreeSet<>();
      before.fieldNames().forEachRemaining(names::add);
      after.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        List<String> inner = new ArrayList<>(path);
        inner.add(name);
        compare(inner, before.get(name), after.get(name), edits);
      }
    } else if (before instanceof ArrayNode && after instanceof ArrayNode) {
      edits.addAll(ofArray(path, before, after));
    } else {
      edits.add(PathEdit.assign(path, after));
    }
  }

  private static List<PathEdit> ofArray(List<String> path, JsonNode before, JsonNode after) {
    List<PathEdit> edits = new ArrayList<>();
    before
        .valueStream()
        .filter(old -> !has(after, old))
        .forEach(old -> edits.add(new PathEdit(PathEdit.Op.PULL, path, old)));
    after
        .valueStream()
        .filter(now -> before.valueStream().noneMatch(old -> isEqual(old, now)))
        .forEach(now -> edits.add(new PathEdit(PathEdit.Op.PUSH, path, now)));
    List<PathEdit> whole = List.of(PathEdit.assign(path, after));
    if (edits.size() > MAX_ARRAY_EDITS) {
      return whole;
    }
    JsonNode result = before;
    for (PathEdit edit : edits) {
      result = edited(result, edit, path.size());
    }
    return isEqual(result, after) ? edits : whole;
  }
}
