package dev.converge.edge.client.internal.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;

/**
 * The order of values in queries, which the browser client shares ({@code
 * edge/vectors/queries.json}), and ASCII keys that sort in the same order.
 */
public final class JsonOrder {
  /** Ends a key. It sorts before every other character of a key. */
  public static final char END = ' ';

  /** Sorts after every character of a key. */
  public static final char BEYOND = '~';

  /** The {@linkplain #kind kind} of null, which is the last one. */
  public static final char NULL = 'f';

  /** Gives every exponent of a {@link BigDecimal}, and its negation, eleven digits. */
  private static final long EXPONENT_BIAS = 50_000_000_000L;

  private JsonOrder() {}

  /** Returns the value at a dotted path; JSON null if it is missing. */
  public static JsonNode at(JsonNode value, String path) {
    JsonNode found = find(value, path);
    return found.isMissingNode() ? NullNode.instance : found;
  }

  /** Returns the value at a dotted path, or a missing node. */
  public static JsonNode find(JsonNode value, String path) {
    JsonNode found = value;
    int from = 0;
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', from)) {
      found = found.path(path.substring(from, dot));
      from = dot + 1;
    }
    return found.path(path.substring(from));
  }

  /** Returns a letter that ranks numbers, strings, booleans, arrays, objects and then null. */
  public static char kind(JsonNode value) {
    if (value.isNumber()) {
      return 'a';
    }
    if (value.isTextual()) {
      return 'b';
    }
    if (value.isBoolean()) {
      return 'c';
    }
    if (value.isArray()) {
      return 'd';
    }
    return value.isNull() ? NULL : 'e';
  }

  /** Compares two values. All arrays are equal in this order, and so are all objects. */
  public static int compare(JsonNode a, JsonNode b) {
    if (kind(a) != kind(b)) {
      return Character.compare(kind(a), kind(b));
    }
    if (a.isNumber()) {
      return a.decimalValue().compareTo(b.decimalValue());
    }
    return a.isTextual()
        ? a.textValue().compareTo(b.textValue())
        : Boolean.compare(a.booleanValue(), b.booleanValue());
  }

  /** Returns a key that sorts as {@link #compare} does, also when other keys are appended. */
  public static String key(JsonNode value) {
    StringBuilder key = new StringBuilder().append(kind(value));
    if (value.isNumber()) {
      append(value.decimalValue().stripTrailingZeros(), key);
    } else if (value.isTextual()) {
      key.append(escaped(value.textValue()));
    } else if (value.isBoolean()) {
      key.append(value.booleanValue() ? '1' : '0');
    }
    return key.append(END).toString();
  }

  private static void append(BigDecimal number, StringBuilder key) {
    int sign = number.signum();
    key.append(sign + 1);
    if (sign == 0) {
      return;
    }
    long exponent = (long) number.precision() - number.scale();
    key.append(EXPONENT_BIAS + sign * exponent);
    String digits = number.unscaledValue().abs().toString();
    if (sign > 0) {
      key.append(digits);
      return;
    }
    for (int i = 0; i < digits.length(); i++) {
      key.append('9' - digits.charAt(i));
    }
    key.append(':'); // sorts after the digits, as -1.2 does after -1.23
  }

  /** Returns ASCII that sorts like the UTF-16 units of a string, which SQLite's UTF-8 does not. */
  public static String escaped(String text) {
    StringBuilder ascii = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char unit = text.charAt(i);
      if (unit <= '!') {
        ascii.append('!').append(Integer.toHexString(0x100 + unit), 1, 3);
      } else if (unit >= '}') {
        ascii.append('}').append(Integer.toHexString(0x10000 + unit), 1, 5);
      } else {
        ascii.append(unit);
      }
    }
    return ascii.toString();
  }
}
