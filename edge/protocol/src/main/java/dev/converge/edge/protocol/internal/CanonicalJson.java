package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;

/**
 * One text for each JSON value, however it was spelled: for checksums. Without spaces; fields by
 * the UTF-16 units of their names; texts with the escapes that JSON requires and no others, as
 * {@code JSON.stringify} writes them; numbers as digits without zeros at the end, and an exponent
 * if it is not 0: {@code 7}, {@code 1e2}, {@code 15e-1}.
 */
public final class CanonicalJson {
  private static final String HEX = "0123456789abcdef";

  private CanonicalJson() {}

  /** Returns the text of {@code node}. O(size · log fields). */
  public static String text(JsonNode node) {
    StringBuilder to = new StringBuilder();
    write(node, to);
    return to.toString();
  }

  private static void write(JsonNode node, StringBuilder to) {
    if (node.isObject()) {
      Map<String, JsonNode> fields = new TreeMap<>();
      node.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
      String before = "{";
      for (Map.Entry<String, JsonNode> field : fields.entrySet()) {
        to.append(before);
        write(field.getKey(), to);
        to.append(':');
        write(field.getValue(), to);
        before = ",";
      }
      to.append(fields.isEmpty() ? "{}" : "}");
    } else if (node.isArray()) {
      String before = "[";
      for (JsonNode element : node) {
        to.append(before);
        write(element, to);
        before = ",";
      }
      to.append(node.isEmpty() ? "[]" : "]");
    } else if (node.isTextual()) {
      write(node.textValue(), to);
    } else if (node.isNumber()) {
      write(node.decimalValue(), to);
    } else {
      to.append(node);
    }
  }

  private static void write(BigDecimal number, StringBuilder to) {
    BigDecimal shortest = number.stripTrailingZeros();
    to.append(shortest.unscaledValue());
    if (shortest.scale() != 0 && shortest.signum() != 0) {
      to.append('e').append(-(long) shortest.scale());
    }
  }

  private static void write(String text, StringBuilder to) {
    to.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int letter = "\b\t\n\f\r\"\\".indexOf(c);
      if (letter >= 0) {
        to.append('\\').append("btnfr\"\\".charAt(letter));
      } else if (c < ' ') {
        to.append("\\u00").append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
      } else {
        to.append(c);
      }
    }
    to.append('"');
  }
}
