package dev.converge.entity.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Numbers in JSON: which are taken, and how they are shown. */
public final class Numbers {
  /** The most digits on each side of the decimal point. */
  private static final int MAX_DIGITS = 1_000;

  /** Longer ones are shown with an exponent, so that a short number makes no long answer. */
  private static final int MAX_PLAIN = 40;

  private Numbers() {}

  /**
   * Refuses numbers that nobody could write out, and that some clients read as infinity. O(size).
   *
   * @throws BadInputException if there is one in {@code node}
   */
  public static void check(JsonNode node) {
    if (node.isNumber() && !node.isIntegralNumber()) {
      BigDecimal number = node.decimalValue();
      if (digitsBefore(number) > MAX_DIGITS || number.scale() > MAX_DIGITS) {
        throw new BadInputException(
            "a number in plain notation is limited to "
                + MAX_DIGITS
                + " digits before and after the decimal point, but was "
                + number);
      }
    }
    for (JsonNode child : node) {
      check(child);
    }
  }

  private static long digitsBefore(BigDecimal number) {
    return (long) number.precision() - number.scale();
  }

  /** Returns a whole number, also one that is written as 1.0 or 1e3; null for all else. */
  public static @Nullable BigInteger whole(JsonNode value) {
    if (value.isIntegralNumber()) {
      return value.bigIntegerValue();
    }
    if (!value.isNumber()) {
      return null;
    }
    BigDecimal number = value.decimalValue().stripTrailingZeros();
    return number.scale() > 0 || digitsBefore(number) > MAX_DIGITS
        ? null
        : number.toBigIntegerExact();
  }

  /** Returns the number as people write it: 1200, not 1.2E+3. */
  public static String shown(BigDecimal number) {
    return Math.max(digitsBefore(number), number.scale()) > MAX_PLAIN
        ? number.toString()
        : number.toPlainString();
  }

  /** Writes numbers as {@link #shown} has them. */
  public static JsonGenerator showing(JsonGenerator to) {
    return new JsonGeneratorDelegate(to) {
      @Override
      public void writeNumber(BigDecimal number) throws IOException {
        delegate.writeNumber(shown(number));
      }
    };
  }

  /** Returns the tree with each number as a text, for readers that would round it. O(size). */
  public static JsonNode asTexts(JsonNode node) {
    if (node.isNumber()) {
      return Json.text(node.isIntegralNumber() ? node.asText() : shown(node.decimalValue()));
    }
    if (node instanceof ObjectNode object) {
      ObjectNode texts = Json.object();
      object.properties().forEach(field -> texts.set(field.getKey(), asTexts(field.getValue())));
      return texts;
    }
    if (node instanceof ArrayNode array) {
      ArrayNode texts = Json.array();
      array.forEach(element -> texts.add(asTexts(element)));
      return texts;
    }
    return node;
  }
}
