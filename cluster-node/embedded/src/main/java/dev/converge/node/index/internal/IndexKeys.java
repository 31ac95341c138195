package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.config.internal.IndexColumn;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Encodes JSON values so that their bytes sort as the values do: null, false, true, numbers, and
 * strings by code point. A key is the concatenation of its columns. Cursors contain keys and pass
 * between nodes, so the encoding must not change within a cursor version.
 */
public final class IndexKeys {
  static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  /** Changes when a state gets other keys, so that stored indexes are rebuilt. */
  static final int VERSION = 3;

  private static final Comparator<byte[][]> ROW_ORDER = (a, b) -> Arrays.compare(a, b, ORDER);

  /** Keeps cursors short enough for a URL. */
  static final int MAX_BYTES = 1_024;

  /** The most keys of one entity in one index. */
  static final int MAX_KEYS = 10_000;

  // The first byte of a column. Keys that start with 0 are markers, which no query returns.
  public static final int NULL = 1;
  static final int FALSE = 2;
  static final int TRUE = 3;
  static final int NEGATIVE = 4;
  static final int ZERO = 5;
  static final int POSITIVE = 6;
  static final int STRING = 7;
  private static final int TIME = 8;
  public static final int TEXT = 9;

  /** Starts the marker that tells sums how many more times a key's last value occurs. */
  static final byte[] REPEATS = {0, 2};

  private static final int SMALL_EXPONENT = 100;

  /** The date, hours, minutes, seconds, fraction and offset, and optionally Java's zone id. */
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(?i)(\\d{4}-\\d\\d-\\d\\d)T(\\d\\d)(?::(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)?)?"
              + "(Z|[+-]\\d\\d(?::?\\d\\d)?)(?:\\[[\\w/+:-]+])?");

  private static final DateTimeFormatter FIXED_WIDTH =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT);

  private IndexKeys() {}

  /**
   * Returns the distinct keys of a state: one for each combination of the values of the columns.
   * Paths through the same array take their values from the same element. A key whose last value
   * the state has more than once is followed by a marker of its {@link #REPEATS}.
   *
   * @throws IllegalArgumentException if there are too many, or one is too long
   */
  static List<byte[]> of(JsonNode state, List<IndexColumn> columns) {
    List<Integer> numbers = IntStream.range(0, columns.size()).boxed().toList();
    List<byte[]> keys = new ArrayList<>();
    List<List<String>> paths = columns.stream().map(IndexColumn::steps).toList();
    for (Map.Entry<byte[][], Long> row :
        new Rows(columns, paths).of(state, numbers, 0).entrySet()) {
      byte[] key = Arrays.stream(row.getKey()).reduce(new byte[0], IndexKeys::concat);
      if (key.length > MAX_BYTES) {
        throw new IllegalArgumentException("its key is longer than " + MAX_BYTES + " bytes");
      }
      keys.add(key);
      if (row.getValue() > 1) {
        ByteBuffer marker = ByteBuffer.allocate(REPEATS.length + key.length + Long.BYTES);
        keys.add(marker.put(REPEATS).put(key).putLong(row.getValue() - 1).array());
      }
    }
    return keys;
  }

  static boolean isRepeat(byte[] entry) {
    return entry[0] == REPEATS[0] && entry[1] == REPEATS[1];
  }

  static byte[] repeatedKey(byte[] marker) {
    return Arrays.copyOfRange(marker, REPEATS.length, marker.length - Long.BYTES);
  }

  static long repeats(byte[] marker) {
    return ByteBuffer.wrap(marker).getLong(marker.length - Long.BYTES);
  }

  /** The rows of a state's values, each with the number of times that its last value occurs. */
  private record Rows(List<IndexColumn> all, List<List<String>> paths) {
    /** Returns the values of the columns whose paths lead through a node; the others are null. */
    Map<byte[][], Long> of(JsonNode node, List<Integer> columns, int depth) {
      Map<byte[][], Long> rows = new TreeMap<>(ROW_ORDER);
      if (node.isArray() && !node.isEmpty()) {
        // A tag that an order lists twice does not double its total, but two equal lines do.
        BinaryOperator<Long> both = columns.contains(all.size() - 1) ? Long::sum : Long::max;
        for (JsonNode element : node) {
          of(element, columns, depth).forEach((row, times) -> rows.merge(row, times, both));
          requireFew(rows.size());
        }
        return rows;
      }
      byte[][] own = new byte[all.size()][];
      Map<String, List<Integer>> byField = new HashMap<>();
      for (int column : columns) {
        List<String> path = paths.get(column);
        if (depth == path.size()) {
          boolean isLower = all.get(column).kind() == IndexColumn.Kind.LOWER;
          own[column] = isLower ? lowerColumn(node) : column(node);
        } else {
          byField.computeIfAbsent(path.get(depth), _ -> new ArrayList<>()).add(column);
        }
      }
      rows.put(own, 1L);
      Map<byte[][], Long> product = rows;
      for (Map.Entry<String, List<Integer>> field : byField.entrySet()) {
        List<Integer> inner = field.getValue();
        product = combined(product, inner, of(node.path(field.getKey()), inner, depth + 1));
      }
      return product;
    }
  }

  private static Map<byte[][], Long> combined(
      Map<byte[][], Long> rows, List<Integer> columns, Map<byte[][], Long> values) {
    requireFew((long) rows.size() * values.size());
    Map<byte[][], Long> all = new TreeMap<>(ROW_ORDER);
    for (Map.Entry<byte[][], Long> row : rows.entrySet()) {
      for (Map.Entry<byte[][], Long> value : values.entrySet()) {
        byte[][] both = row.getKey().clone();
        columns.forEach(column -> both[column] = value.getKey()[column]);
        all.put(both, row.getValue() * value.getValue());
      }
    }
    return all;
  }

  private static void requireFew(long keys) {
    if (keys > MAX_KEYS) {
      throw new IllegalArgumentException("it has more than " + MAX_KEYS + " entries");
    }
  }

  /** Encodes one value. What has no place in the order, such as an object or NaN, is null. */
  public static byte[] column(JsonNode value) {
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

  /** Encodes one value of a column that ignores case. */
  static byte[] lowerColumn(JsonNode value) {
    return value.isTextual()
        ? string(normalized(Words.lowerCase(value.textValue())))
        : column(value);
  }

  /** Gives timestamps one zone and one length, so that they sort by time. */
  private static String normalized(String text) {
    if (text.length() < 14 || Character.toUpperCase(text.charAt(10)) != 'T') {
      return text;
    }
    Matcher timestamp = TIMESTAMP.matcher(text);
    if (!timestamp.matches()) {
      return text;
    }
    try {
      String nanos = (Objects.toString(timestamp.group(5), "") + "000000000").substring(0, 9);
      OffsetDateTime utc =
          LocalDate.parse(timestamp.group(1))
              .atTime(
                  part(timestamp, 2),
                  part(timestamp, 3),
                  part(timestamp, 4),
                  Integer.parseInt(nanos))
              .atOffset(ZoneOffset.of(timestamp.group(6).toUpperCase(Locale.ROOT)))
              .withOffsetSameInstant(ZoneOffset.UTC);
      return utc.getYear() < 0 || utc.getYear() > 9999 ? text : FIXED_WIDTH.format(utc);
    } catch (DateTimeException e) {
      return text;
    }
  }

  private static int part(Matcher timestamp, int group) {
    return Integer.parseInt(Objects.toString(timestamp.group(group), "0"));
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
  public static byte[] startOfType(byte[] column) {
    return switch (column[0]) {
      case FALSE, TRUE -> tag(FALSE);
      case NEGATIVE, ZERO, POSITIVE -> tag(NEGATIVE);
      default -> tag(column[0]);
    };
  }

  /** Returns bytes that sort after all values of a column's JSON type, or all values for null. */
  public static byte[] endOfType(byte[] column) {
    return switch (column[0]) {
      case FALSE, TRUE -> tag(NEGATIVE);
      case NEGATIVE, ZERO, POSITIVE -> tag(STRING);
      default -> tag(TIME);
    };
  }

  /** Returns bytes that sort after all keys that start with these columns, and before others. */
  public static byte[] after(byte[] columns) {
    return concat(columns, tag(0xFF));
  }

  public static byte[] tag(int value) {
    return new byte[] {(byte) value};
  }

  public static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
