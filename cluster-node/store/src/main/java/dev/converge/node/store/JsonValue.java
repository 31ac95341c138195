package dev.converge.node.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;

/**
 * A JSON value that is compared, stored and replicated in its serialized form. Immutable.
 *
 * @param text the JSON, as serialized by {@link #of}
 */
public record JsonValue(String text) {
  /**
   * Creates a value from a JSON tree. O(size).
   *
   * @throws BadInputException if a string is not valid Unicode, or a number is too long to
   *     serialize
   */
  public static JsonValue of(JsonNode node) {
    if (!Json.isWellFormed(node)) {
      throw new BadInputException(
          "a string in the value contains an unpaired surrogate, which is not valid Unicode");
    }
    Numbers.check(node);
    return new JsonValue(new String(Json.write(node), StandardCharsets.UTF_8));
  }

  /**
   * Parses a value from untrusted JSON text. O(size).
   *
   * @throws IllegalArgumentException if the text is not valid JSON
   */
  public static JsonValue parse(String text) {
    try {
      JsonValue value = new JsonValue(text);
      value.tree();
      return value;
    } catch (BadInputException e) {
      throw new IllegalArgumentException("invalid register value: " + e.getMessage(), e);
    }
  }

  /** Returns the tree, rebuilt on each call, without trailing zeros in decimals. O(size). */
  public JsonNode tree() {
    return Json.readByValue(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return text;
  }
}
