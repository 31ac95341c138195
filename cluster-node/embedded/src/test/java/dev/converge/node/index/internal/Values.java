package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.node.json.Json;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Random JSON scalars that often collide, and the specification of their order. */
public final class Values {
  private static final List<String> LETTERS = List.of("\0", "\1", "a", "b", "ÿ", "ｱ", "😀");
  private static final int[] SCALES = {-2_000, -101, -100, -99, -1, 0, 1, 2, 101, 102, 103, 2_000};

  private Values() {}

  public static JsonNode random(Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> NullNode.getInstance();
      case 1 -> BooleanNode.valueOf(random.nextBoolean());
      case 2, 3 -> IntNode.valueOf(random.nextInt(25) - 12);
      case 4 ->
          DecimalNode.valueOf(
              BigDecimal.valueOf(random.nextInt(241) - 120, SCALES[random.nextInt(SCALES.length)]));
      default -> {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
          text.append(LETTERS.get(random.nextInt(LETTERS.size())));
        }
        yield Json.text(text.toString());
      }
    };
  }

  public static int type(JsonNode value) {
    return value.isNull() ? 0 : value.isBoolean() ? 1 : value.isNumber() ? 2 : 3;
  }

  public static int compare(JsonNode a, JsonNode b) {
    if (type(a) != type(b)) {
      return Integer.compare(type(a), type(b));
    }
    if (a.isNumber()) {
      return a.decimalValue().compareTo(b.decimalValue());
    }
    // Also right for null and booleans, as "false" precedes "true".
    return Arrays.compare(a.asText().codePoints().toArray(), b.asText().codePoints().toArray());
  }

  /** Parses JSON that is written with single quotes. */
  public static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }
}
