package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes JSON values so that their bytes sort as the values do: null, false, true, numbers, and
 * strings by code point. A key is the concatenation of its columns. Cursors contain keys and pass
 * between nodes, so the encoding must not change within a cursor version.
 */
final class IndexKeys {
  static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  /** Keeps cursors short enough for a URL. */
  static final int MAX_BYTES = 1_024;

  /** The most keys of one entity in one index. */
  static final int MAX_KEYS = 10_000;

  // The first byte of a column. Keys that start with 0 are markers, which no query returns.
  static final int NULL = 1;
  private static final int FALSE = 2;
  private static final int TRUE = 3;
  private static final int NEGATIVE = 4;
  private static final int ZERO = 5;
  private static final int POSITIVE = 6;
  private static final int STRING = 7;
  private static final int TIME = 8;

  private static final int SMALL_EXPONENT = 100;

  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?(?:Z|[+-]\\d\\d:\\d\\d))"
              + "(?:\\[[\\w/+:-]+])?");
  private static final DateTimeFormatter FIXED_WIDTH =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT);

  private IndexKeys() {}

  /**
   * Returns the distinct keys of a state: one for each combination of the values at the paths.
   *
   * @throws IllegalArgumentException if there are too many, or one is too long
   */
  static List<byte[]> of(JsonNode state, List<List<String>> paths) {
    List<byte[]> keys = List.of(new byte[0]);
    for (List<String> path : paths) {
      Set<byte[]> values = new TreeSet<>(ORDER);
      collect(state, path, 0, values);
      keys = extended(keys, values);
    }
    return keys;
  }

  private static void collect(JsonNode node, List<String> path, int depth, Set<byte[]> values) {
    if (node.isArray() && !node.isEmpty()) {
      for (JsonNode element : node) {
        collect(element, path, depth, values);
      }
    } else if (depth < path.size()) {
      collect(node.path(path.get(depth)), path, depth + 1, values);
    } else if (values.size() <= MAX_KEYS) {
      values.add(column(node));
    }
  }

  private static List<byte[]> extended(List<byte[]> keys, Collection<byte[]> values) {
    if ((long) keys.size() * values.size() > MAX_KEYS) {
      throw new IllegalArgumentException("it has more than " + MAX_KEYS + " entries");
    }
    List<byte[]> longer = new ArrayList<>(keys.size() * values.size());
    for (byte[] key : keys) {
      for (byte[] value : values) {
        if (key.length + value.length > MAX_BYTES) {
          throw new IllegalArgumentException("its key is longer than " + MAX_BYTES + " bytes");
        }
        longer.add(concat(key, value));
      }
    }
    return longer;
  }

  /** Encodes one value. What has no place in the order, such as an object or NaN, is null. */
  static byte[] column(JsonNode value) {
    if (value.isTextual()) {
      return string(normalized(value.textValue()));
    }
    if (value.isBoolean()) {
      return tag(value.booleanValue() ? TRUE : FALSE);
    }
    if (value.isFloat() || value.isDouble()) {
      // By its text, as it would arrive in JSON: 0.1f is 0.1.
      return Double.isFinite(value.doubleValue())
          ? number(new BigDecimal(value.asText()))
          : tag(NULL);
    }
    return value.isNumber() ? number(value.decimalValue()) : tag(NULL);
  }

  /** Gives timestamps one zone and one length, so that they sort by time. */
  private static String normalized(String text) {
    if (text.length() < 17 || text.charAt(10) != 'T') {
      return text;
    }
    Matcher timestamp = TIMESTAMP.matcher(text);
    if (!timestamp.matches()) {
      return text;
    }
    try {
      OffsetDateTime utc =
          OffsetDateTime.parse(timestamp.group(1)).withOffsetSameInstant(ZoneOffset.UTC);
      return utc.getYear() < 0 || utc.getYear() > 9999 ? text : FIXED_WIDTH.format(utc);
    } catch (DateTimeException e) {
      return text;
    }
  }

  /** Writes UTF-8 and a final 0. A 0 within is followed by FF, which starts no column. */
  private static byte[] string(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    BinaryWriter out = new BinaryWriter(utf8.length + 2).writeByte(STRING);
    for (byte each : utf8) {
      out.writeByte(each & 0xFF);
      if (each == 0) {
        out.writeByte(0xFF);
      }
    }
    return out.writeByte(0).toByteArray();
  }

  /** Writes 0.DIGITS * 10^exponent as exponent, digits and a final 0, inverted if negative. */
  private static byte[] number(BigDecimal value) {
    if (value.signum() == 0) {
      return tag(ZERO);
    }
    String digits = value.unscaledValue().abs().toString();
    long exponent = (long) digits.length() - value.scale();
    int end = digits.length();
    while (digits.charAt(end - 1) == '0') {
      end--;
    }
    BinaryWriter out = new BinaryWriter(end + 11).writeByte(POSITIVE);
    if (Math.abs(exponent) <= SMALL_EXPONENT) {
      out.writeByte(0x80 + (int) exponent);
    } else {
      out.writeByte(exponent < 0 ? 0x01 : 0xFE).writeLong(exponent ^ Long.MIN_VALUE);
    }
    for (int i = 0; i < end; i++) {
      out.writeByte(digits.charAt(i));
    }
    byte[] bytes = out.writeByte(0).toByteArray();
    if (value.signum() < 0) {
      bytes[0] = NEGATIVE;
      for (int i = 1; i < bytes.length; i++) {
        bytes[i] = (byte) ~bytes[i];
      }
    }
    return bytes;
  }

  /** Encodes any instant, for an index that is {@linkplain IndexDefinition#byTime by time}. */
  static byte[] time(Instant time) {
    ByteBuffer key = ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES);
    key.put((byte) TIME).putLong(time.getEpochSecond() ^ Long.MIN_VALUE).putInt(time.getNano());
    return key.array();
  }

  static Instant timeOf(byte[] key) {
    ByteBuffer bytes = ByteBuffer.wrap(key);
    return Instant.ofEpochSecond(bytes.getLong(1) ^ Long.MIN_VALUE, bytes.getInt(1 + Long.BYTES));
  }

  /** Returns bytes that sort before all values of a column's JSON type. */
  static byte[] startOfType(byte[] column) {
    return switch (column[0]) {
      case FALSE, TRUE -> tag(FALSE);
      case NEGATIVE, ZERO, POSITIVE -> tag(NEGATIVE);
      default -> tag(column[0]);
    };
  }

  /** Returns bytes that sort after all values of a column's JSON type, or all values for null. */
  static byte[] endOfType(byte[] column) {
    return switch (column[0]) {
      case FALSE, TRUE -> tag(NEGATIVE);
      case NEGATIVE, ZERO, POSITIVE -> tag(STRING);
      default -> tag(TIME);
    };
  }

  /** Returns bytes that sort after all keys that start with these columns, and before others. */
  static byte[] after(byte[] columns) {
    return concat(columns, tag(0xFF));
  }

  static byte[] tag(int value) {
    return new byte[] {(byte) value};
  }

  static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
