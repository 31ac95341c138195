package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A JSON object of a message, with complaints that say what is wrong where. */
final class Part {
  private final String where;
  private final JsonNode object;

  Part(String where, JsonNode object) {
    this.where = where;
    this.object = object;
    if (!object.isObject()) {
      throw FrameProblem.bad(where + " must be a JSON object", null);
    }
  }

  boolean has(String field) {
    return object.hasNonNull(field);
  }

  JsonNode any(String field) {
    JsonNode value = object.get(field);
    if (value == null) {
      throw FrameProblem.bad(where + " is missing the field '" + field + "'", field);
    }
    return value;
  }

  @Nullable JsonNode anyOrNull(String field) {
    return object.get(field);
  }

  String text(String field) {
    JsonNode value = any(field);
    if (!value.isTextual()) {
      throw wrong(field, "a string");
    }
    return value.textValue();
  }

  @Nullable String textOrNull(String field) {
    return has(field) ? text(field) : null;
  }

  /** Reads a whole number from 0 up. */
  long number(String field) {
    return number(field, any(field));
  }

  long number(String field, long ifAbsent) {
    return has(field) ? number(field) : ifAbsent;
  }

  private long number(String field, JsonNode value) {
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 0) {
      throw wrong(field, "a non-negative integer");
    }
    return value.longValue();
  }

  int small(String field, int ifAbsent) {
    long number = number(field, ifAbsent);
    if (number > Integer.MAX_VALUE) {
      throw wrong(field, "at most " + Integer.MAX_VALUE);
    }
    return (int) number;
  }

  boolean flag(String field) {
    return object.path(field).asBoolean(false);
  }

  Part part(String field) {
    return new Part(field + " of " + where, any(field));
  }

  /** Reads the elements of an array; none if the field is absent. */
  List<JsonNode> list(String field) {
    List<JsonNode> elements = new ArrayList<>();
    if (has(field)) {
      JsonNode value = any(field);
      if (!value.isArray()) {
        throw wrong(field, "an array");
      }
      value.forEach(elements::add);
    }
    return elements;
  }

  List<Part> parts(String field) {
    List<Part> parts = new ArrayList<>();
    for (JsonNode element : list(field)) {
      parts.add(new Part(field + "[" + parts.size() + "] of " + where, element));
    }
    return parts;
  }

  /** Returns the names and values of an object; none if the field is absent. */
  JsonNode entries(String field) {
    if (has(field) && !any(field).isObject()) {
      throw wrong(field, "a JSON object");
    }
    return object.path(field);
  }

  List<String> texts(String field) {
    List<String> texts = new ArrayList<>();
    for (JsonNode element : list(field)) {
      if (!element.isTextual()) {
        throw wrong(field, "an array of strings");
      }
      texts.add(element.textValue());
    }
    return texts;
  }

  /** Applies a value's own check, adding the field's name to any error. */
  <V, R> R checked(String field, V value, Function<V, R> check) {
    try {
      return check.apply(value);
    } catch (IllegalArgumentException e) {
      throw FrameProblem.bad("'" + field + "' of " + where + ": " + e.getMessage(), field);
    }
  }

  /** Reads an enum constant by its lower-case name. */
  <E extends Enum<E>> E oneOf(String field, Class<E> type) {
    String text = text(field);
    for (E each : type.getEnumConstants()) {
      if (FrameWriter.name(each).equals(text)) {
        return each;
      }
    }
    StringBuilder known = new StringBuilder();
    for (E each : type.getEnumConstants()) {
      known.append(known.length() == 0 ? "" : ", ").append(FrameWriter.name(each));
    }
    throw wrong(field, "one of " + known);
  }

  FrameProblem tooLarge(String field, String most) {
    return new FrameProblem(
        Frame.Problem.TOO_LARGE,
        "'" + field + "' of " + where + " exceeds the limit of " + most,
        field);
  }

  FrameProblem wrong(String field, String allowed) {
    return FrameProblem.bad("'" + field + "' of " + where + " must be " + allowed, field);
  }
}
