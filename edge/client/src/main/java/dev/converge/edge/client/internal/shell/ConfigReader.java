package dev.converge.edge.client.internal.shell;

import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reader of a device's JSON configuration file. The client and telemetry each name their own
 * keys, and share the parsing, the value formats and the error messages. Internal.
 */
public final class ConfigReader {
  private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
  private static final Map<String, Duration> UNITS =
      Map.of(
          "ms", Duration.ofMillis(1),
          "s", Duration.ofSeconds(1),
          "m", Duration.ofMinutes(1),
          "h", Duration.ofHours(1),
          "d", Duration.ofDays(1));

  private ConfigReader() {}

  /**
   * Parses a file and converts its top-level object.
   *
   * @throws IllegalArgumentException if the file cannot be read or is invalid; names the file
   */
  public static <T> T read(File file, Function<Fields, T> settings) {
    try {
      return settings.apply(
          Fields.of("the configuration", Json.read(Files.readAllBytes(file.toPath()))));
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
    } catch (BadInputException | IllegalArgumentException | ArithmeticException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /** Returns a nested object, which is empty if it is absent. */
  public static Fields part(Fields all, String name) {
    return Fields.of("'" + name + "'", all.has(name) ? all.any(name) : Json.object());
  }

  /** Reads a positive {@code int}. */
  public static int number(Fields fields, String field, int ifAbsent) {
    BigInteger number = fields.positive(field, BigInteger.valueOf(ifAbsent));
    if (number.bitLength() >= Integer.SIZE) {
      throw new BadInputException("'" + field + "' is too large: " + number, field);
    }
    return number.intValue();
  }

  /** Reads a number that is not negative; one beyond {@code long} means no limit. */
  public static long amount(Fields fields, String field, long ifAbsent) {
    return fields.has(field)
        ? fields.notNegative(field).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue()
        : ifAbsent;
  }

  /** Reads a duration with a unit, and returns it in milliseconds. */
  public static long time(Fields fields, String field, long ifAbsent) {
    if (!fields.has(field)) {
      return ifAbsent;
    }
    String text = fields.text(field);
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      throw new BadInputException(
          "'"
              + field
              + "' must be a duration such as 250ms, 30s, 5m, 2h or 1d, but was '"
              + text
              + "'",
          field);
    }
    Duration unit = UNITS.getOrDefault(time.group(2), Duration.ZERO);
    return unit.multipliedBy(Long.parseLong(time.group(1))).toMillis();
  }
}
