package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Base64;

/**
 * The difference between two states of an entity. Made by {@link EntityState#against}, applied by
 * {@link EntityState#patched}.
 *
 * @param base the token of the state to which the steps apply
 * @param steps a JSON array, as {@code edge/protocol/PROTOCOL.md} describes it
 */
public record StatePatch(String base, JsonNode steps) {
  static StatePatch between(String base, JsonNode before, JsonNode after, int form) {
    return new StatePatch(
        base, form == 0 ? steps(before, after) : steps(bytes(before), 0, bytes(after)));
  }

  /** Returns the steps between two states as JSON, which may both omit what is unchanged. */
  public static ArrayNode steps(JsonNode before, JsonNode after) {
    return JsonDiff.between(before, after);
  }

  /** Returns the steps that replace the bytes which the base has at an offset. */
  public static ArrayNode steps(byte[] before, int offset, byte[] after) {
    return ByteDiff.between(before, offset, after);
  }

  JsonNode apply(JsonNode before, int form) {
    require(steps.isArray());
    return form == 0
        ? JsonDiff.apply(before, steps)
        : TextNode.valueOf(
            Base64.getEncoder().encodeToString(ByteDiff.apply(bytes(before), steps)));
  }

  static byte[] bytes(JsonNode base64) {
    return Base64.getDecoder().decode(base64.asText());
  }

  /** Reads a whole number from 0 to {@code max}. */
  static int index(JsonNode number, int max) {
    require(number.isInt() && number.intValue() >= 0 && number.intValue() <= max);
    return number.intValue();
  }

  static void require(boolean fits) {
    if (!fits) {
      throw new IllegalArgumentException("the patch does not match its base state");
    }
  }
}
