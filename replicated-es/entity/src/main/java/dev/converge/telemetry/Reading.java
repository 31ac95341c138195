package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One entry of a device's telemetry log.
 *
 * @param run names the opening of the log in which it was appended. A device that is restored from
 *     a backup repeats sequence numbers, but never a run
 * @param sequence its place in the log, from 1
 * @param eventId unique everywhere, unless the application chose it
 * @param timestamp milliseconds since 1970
 * @param clock how the timestamp was corrected
 * @param kind its effect on the set of ids
 * @param type 1 to 64 characters of {@code [A-Za-z0-9._-]}, beginning with a letter
 * @param schemaVersion the version of the fields, from 1
 * @param fields the payload; must not be changed
 */
public record Reading(
    UUID run,
    long sequence,
    UUID eventId,
    long timestamp,
    Clock clock,
    Kind kind,
    String type,
    int schemaVersion,
    ObjectNode fields) {
  /** The limit of {@link #checkedSize}. */
  public static final int MAX_BYTES = 8 << 10;

  private static final int MAX_DEPTH = 32;
  private static final long MAX_SEQUENCE = (1L << 53) - 1;
  private static final long YEAR_10000 = 253_402_300_800_000L;
  private static final Pattern TYPE = Pattern.compile("[A-Za-z][A-Za-z0-9._-]{0,63}");

  /** The source of a timestamp. */
  public enum Clock {
    /** The cluster's time, carried over by the device's steady clock. */
    STEADY,
    /** The device's wall clock, corrected by the error that it had after a restart. */
    OFFSET,
    /** The device's wall clock, uncorrected. */
    UNKNOWN
  }

  /** The effect of an entry on the observed-remove set of ids. */
  public enum Kind {
    /** None. */
    PLAIN,
    /** Adds its id. The reading counts only if the id was not in the set. */
    ADD,
    /** A tombstone. Its fields name the additions that it cancels, as a sequence number by run. */
    REMOVE
  }

  /** Checks the ranges. */
  public Reading {
    checkType(type);
    require(sequence >= 1 && sequence <= MAX_SEQUENCE, "a sequence number is from 1 to 2^53 - 1");
    require(timestamp >= 0 && timestamp < YEAR_10000, "a timestamp is from 1970 to 9999");
    require(schemaVersion >= 1, "schema versions start at 1");
  }

  static void checkType(String type) {
    require(
        TYPE.matcher(type).matches(),
        "a reading's type has 1 to 64 characters of [A-Za-z0-9._-] and begins with a letter");
  }

  static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  /** Derives an id from the random run, so that ids take no room in segments. */
  public static UUID idOf(UUID run, long sequence) {
    return new UUID(run.getMostSignificantBits(), run.getLeastSignificantBits() ^ sequence);
  }

  /**
   * Returns the bytes of the type and of the fields as JSON.
   *
   * @throws IllegalArgumentException if the reading is too large or too deeply nested
   */
  public int checkedSize() {
    checkDepth(fields, 0);
    int size = type.length() + Json.show(fields).length;
    require(size <= MAX_BYTES, "a reading has at most " + MAX_BYTES + " bytes as JSON");
    return size;
  }

  private static void checkDepth(JsonNode node, int depth) {
    require(depth <= MAX_DEPTH, "fields are nested at most " + MAX_DEPTH + " levels deep");
    node.forEach(child -> checkDepth(child, depth + 1));
  }

  /** Returns this reading with another timestamp. */
  public Reading at(long millis, Clock how) {
    return new Reading(run, sequence, eventId, millis, how, kind, type, schemaVersion, fields);
  }

  Reading migrated(ObjectNode next) {
    return new Reading(
        run, sequence, eventId, timestamp, clock, kind, type, schemaVersion + 1, next);
  }

  /** Returns the form that queries and files have. */
  public ObjectNode json() {
    ObjectNode json =
        Json.object()
            .put("eventId", eventId.toString())
            .put("run", run.toString())
            .put("sequence", sequence);
    json.put("timestamp", Instant.ofEpochMilli(timestamp).toString()).put("clock", word(clock));
    if (kind != Kind.PLAIN) {
      json.put("kind", word(kind));
    }
    return json.put("type", type).put("schemaVersion", schemaVersion).set("fields", fields);
  }

  /** Reads the output of {@link #json}. */
  public static Reading of(JsonNode json) {
    return new Reading(
        UUID.fromString(json.required("run").asText()),
        json.required("sequence").asLong(),
        UUID.fromString(json.required("eventId").asText()),
        Instant.parse(json.required("timestamp").asText()).toEpochMilli(),
        constant(Clock.class, json.required("clock").asText()),
        constant(Kind.class, json.path("kind").asText("plain")),
        json.required("type").asText(),
        json.required("schemaVersion").asInt(),
        (ObjectNode) json.required("fields"));
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  static <E extends Enum<E>> E constant(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
  }
}
