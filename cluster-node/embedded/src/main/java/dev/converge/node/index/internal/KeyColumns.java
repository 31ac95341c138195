package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.config.internal.IndexColumn;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Decodes the columns of {@link IndexKeys}. Pure. */
public final class KeyColumns {
  /** A sum decodes each entry, and most amounts fit a long. */
  private static final int LONG_DIGITS = 18;

  private KeyColumns() {}

  /** Returns the offset after {@code columns} columns that start at an offset. */
  static int skip(byte[] key, int start, int columns) {
    int at = start;
    for (int i = 0; i < columns; i++) {
      at = end(key, at);
    }
    return at;
  }

  private static int end(byte[] key, int start) {
    int at = start + 1;
    if (key[start] == IndexKeys.STRING) {
      while (key[at] != 0 || (at + 1 < key.length && key[at + 1] == (byte) 0xFF)) {
        at++;
      }
      return at + 1;
    }
    if (key[start] == IndexKeys.POSITIVE || key[start] == IndexKeys.NEGATIVE) {
      int flip = key[start] == IndexKeys.NEGATIVE ? 0xFF : 0;
      at += hasLongExponent((key[at] & 0xFF) ^ flip) ? 1 + Long.BYTES : 1;
      while ((key[at] & 0xFF) != flip) {
        at++;
      }
      return at + 1;
    }
    return at;
  }

  private static boolean hasLongExponent(int first) {
    return first == 0x01 || first == 0xFE;
  }

  static List<JsonNode> values(byte[] key) {
    List<JsonNode> values = new ArrayList<>();
    for (int at = 0; at < key.length; at = end(key, at)) {
      values.add(value(Arrays.copyOfRange(key, at, end(key, at))));
    }
    return values;
  }

  static JsonNode value(byte[] column) {
    return switch (column[0]) {
      case IndexKeys.NULL -> NullNode.getInstance();
      case IndexKeys.FALSE, IndexKeys.TRUE -> BooleanNode.valueOf(column[0] == IndexKeys.TRUE);
      case IndexKeys.STRING -> TextNode.valueOf(string(column));
      default -> DecimalNode.valueOf(plain(number(column)));
    };
  }

  private static String string(byte[] column) {
    ByteBuffer utf8 = ByteBuffer.allocate(column.length);
    for (int i = 1; i < column.length - 1; i++) {
      if (column[i] != (byte) 0xFF) {
        utf8.put(column[i]);
      }
    }
    return new String(utf8.array(), 0, utf8.position(), StandardCharsets.UTF_8);
  }

  static boolean isNumber(byte[] column) {
    return column[0] >= IndexKeys.NEGATIVE && column[0] <= IndexKeys.POSITIVE;
  }

  static BigDecimal number(byte[] column) {
    if (column[0] == IndexKeys.ZERO) {
      return BigDecimal.ZERO;
    }
    boolean isNegative = column[0] == IndexKeys.NEGATIVE;
    byte[] bytes = isNegative ? column.clone() : column;
    for (int i = 1; isNegative && i < bytes.length; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    boolean isLong = hasLongExponent(bytes[1] & 0xFF);
    long exponent =
        isLong ? ByteBuffer.wrap(bytes).getLong(2) ^ Long.MIN_VALUE : (bytes[1] & 0xFF) - 0x80;
    int start = isLong ? 2 + Long.BYTES : 2;
    int digits = bytes.length - 1 - start;
    // Only stripping the zeros of a number at the very end of BigDecimal's range can exceed it.
    int scale = (int) Math.max(Integer.MIN_VALUE, digits - exponent);
    if (digits > LONG_DIGITS) {
      BigInteger size = new BigInteger(new String(bytes, start, digits, StandardCharsets.US_ASCII));
      return new BigDecimal(isNegative ? size.negate() : size, scale);
    }
    long size = 0;
    for (int i = 0; i < digits; i++) {
      size = size * 10 + bytes[start + i] - '0';
    }
    return BigDecimal.valueOf(isNegative ? -size : size, scale);
  }

  /** Gives equal numbers one representation, in which 100 is not 1E+2. */
  static BigDecimal plain(BigDecimal number) {
    BigDecimal stripped = number.stripTrailingZeros();
    return stripped.scale() < 0 && stripped.scale() > -100 ? stripped.setScale(0) : stripped;
  }

  /** Converts a query's values, from the column {@code first} on, as the index converts states. */
  public static byte[] asIndexed(byte[] values, List<String> paths, int first) {
    byte[] converted = new byte[0];
    int column = first;
    for (int at = 0; at < values.length; at = end(values, at)) {
      byte[] value = Arrays.copyOfRange(values, at, end(values, at));
      if (IndexColumn.parse(paths.get(column++)).kind() == IndexColumn.Kind.LOWER) {
        value = IndexKeys.lowerColumn(value(value));
      }
      converted = IndexKeys.concat(converted, value);
    }
    return converted;
  }
}
