package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.builtin.JsonValues;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One change to a document, at a path through its nested objects. Immutable.
 *
 * @param op the kind of change
 * @param path 1 to 32 field names, the outermost first
 * @param value the operand; JSON null for {@code unset}
 */
public record PathEdit(Op op, List<String> path, JsonNode value) {
  @InternalApi public static final int MAX_DEPTH = 32;

  /** The kinds of change. */
  public enum Op {
    /** Assigns the value, and creates any missing parent objects. */
    SET,
    /** Removes the field. */
    UNSET,
    /** Adds a number; a missing field is treated as 0. */
    INCREMENT,
    /** Appends to an array, or replaces the element that is equal or has the same {@code id}. */
    PUSH,
    /** Removes the elements of an array that are equal or have the same {@code id}. */
    PULL;

    @InternalApi
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Checks the path and the operand. */
  public PathEdit {
    path = List.copyOf(path);
    value = JsonValues.canonical(value);
    if (path.isEmpty() || path.size() > MAX_DEPTH) {
      throw new BadInputException("a path must have 1 to " + MAX_DEPTH + " field names", "path");
    }
    if (op == Op.INCREMENT && !value.isNumber()) {
      throw new BadInputException("the value of an increment must be a number", "value");
    }
  }

  /** Returns an edit that sets the value at a path, or unsets it if {@code value} is null. */
  public static PathEdit assign(List<String> path, @Nullable JsonNode value) {
    return value == null
        ? new PathEdit(Op.UNSET, path, NullNode.instance)
        : new PathEdit(Op.SET, path, value);
  }

  /**
   * Parses an edit such as {@code {"op":"set","path":"a.b","value":1}}. If a field name is empty or
   * contains a dot, the path must be given as an array of names.
   *
   * @throws BadInputException if the JSON is not a valid edit
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static PathEdit read(JsonNode json) {
    Fields fields = Fields.of("an edit", json);
    fields.text("op");
    Op op =
        Op.valueOf(
            fields
                .oneOf("op", "set", "unset", "increment", "push", "pull")
                .toUpperCase(Locale.ROOT));
    boolean isDotted = !json.path("path").isArray();
    List<String> path =
        isDotted ? List.of(fields.text("path").split("\\.", -1)) : fields.texts("path");
    if (isDotted && path.contains("")) {
      throw new BadInputException(
          "a path must not have an empty field name between dots; use a path such as" + " a.b.c",
          "path");
    }
    JsonNode value = op == Op.UNSET ? NullNode.instance : fields.any("value");
    fields.end();
    return new PathEdit(op, path, value);
  }

  /** Returns the JSON representation, which {@link #read} accepts. */
  @JsonValue
  public JsonNode json() {
    boolean isDotted = path.stream().noneMatch(name -> name.isEmpty() || name.contains("."));
    ObjectNode json = Json.object().put("op", op.text());
    json.set("path", isDotted ? Json.text(dotted()) : Json.tree(path));
    return op == Op.UNSET ? json : json.set("value", value);
  }

  @InternalApi
  public String dotted() {
    return String.join(".", path);
  }

  /** Returns the top-level field that is changed. */
  public String field() {
    return path.get(0);
  }

  /** Returns whether this edit sets or removes an entire top-level field. */
  public boolean assignsField() {
    return assigns() && path.size() == 1;
  }

  /** Tells whether the result is independent of the value that was there. */
  @InternalApi
  public boolean assigns() {
    return op == Op.SET || op == Op.UNSET;
  }

  /** Tells whether one of the two paths begins with the other. */
  @InternalApi
  public boolean overlaps(PathEdit other) {
    int common = Math.min(path.size(), other.path.size());
    return path.subList(0, common).equals(other.path.subList(0, common));
  }
}
