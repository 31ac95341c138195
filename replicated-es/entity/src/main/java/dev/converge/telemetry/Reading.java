package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One entry of a device's telemetry log.
 *
 * @param run identifies the run, from opening the log to closing it, in which the entry was
 *     appended. A device that is restored from a backup repeats sequence numbers, but never a run
 * @param sequence the sequence number in the log, starting at 1
 * @param eventId the event id, which is globally unique unless the application chose it
 * @param timestamp milliseconds since 1970
 * @param clock how the timestamp was corrected
 * @param kind the entry's effect on the set of ids
 * @param type 1 to 64 characters of {@code [A-Za-z0-9._-]}, beginning with a letter
 * @param schemaVersion the schema version of the fields, starting at 1
 * @param fields the payload; must not be modified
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
  /** The maximum size of a reading, as measured by {@link #checkedSize}. */
  public static final int MAX_BYTES = 8 << 10;

  private static final int MAX_DEPTH = 32;
  private static final long MAX_SEQUENCE = (1L << 53) - 1;
  private static final long YEAR_10000 = 253_402_300_800_000L;
  private static final Pattern TYPE = Pattern.compile("[A-Za-z][A-Za-z0-9._-]{0,63}");

  /** The source of a timestamp. */
  public enum Clock {
    /** The cluster's time, extrapolated with the device's monotonic clock. */
    STEADY,
    /** The device's wall clock, corrected by the offset that it had after a restart. */
    OFFSET,
    /** The device's wall clock, uncorrected. */
    UNKNOWN
  }

  /** The effect of an entry on the observed-remove set of ids. */
  public enum Kind {
    /** No effect on the set. */
    PLAIN,
    /** Adds its id. The reading is treated as a duplicate if the id is already in the set. */
    ADD,
    /**
     * A tombstone. Its fields identify the additions that it cancels, as one sequence number per
     * run.
     */
    REMOVE
  }

  /** Checks the ranges. */
  public Reading {
    checkType(type);
    require(
        sequence >= 1 && sequence <= MAX_SEQUENCE, "a sequence number must be from 1 to 2^53 - 1");
    require(
        timestamp >= 0 && timestamp < YEAR_10000, "a timestamp must be in the years 1970 to 9999");
    require(schemaVersion >= 1, "schema versions start at 1");
  }

  static void checkType(String type) {
    require(
        TYPE.matcher(type).matches(),
        "a reading type must be 1 to 64 characters of [A-Za-z0-9._-] and begin" + " with a letter");
  }

  @InternalApi
  public static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  /** Derives an event id from the random run id, so that ids take no space in segments. */
  public static UUID idOf(UUID run, long sequence) {
    return new UUID(run.getMostSignificantBits(), run.getLeastSignificantBits() ^ sequence);
  }

  /**
   * Returns the size in bytes of the type and of the fields as JSON.
   *
   * @throws IllegalArgumentException if the reading is too large or too deeply nested
   */
  public int checkedSize() {
    checkDepth(fields, 0);
    int size = type.length() + Json.show(fields).length;
    require(size <= MAX_BYTES, "a reading is limited to " + MAX_BYTES + " bytes of JSON");
    return size;
  }

  private static void checkDepth(JsonNode node, int depth) {
    require(
        depth <= MAX_DEPTH, "fields must not be nested more than " + MAX_DEPTH + " levels deep");
    node.forEach(child -> checkDepth(child, depth + 1));
  }

  /** Returns this reading with another timestamp. */
  public Reading at(long millis, Clock how) {
    return new Reading(run, sequence, eventId, millis, how, kind, type, schemaVersion, fields);
  }

  @InternalApi
  public Reading migrated(ObjectNode next) {
    return new Reading(
        run, sequence, eventId, timestamp, clock, kind, type, schemaVersion + 1, next);
  }

  /** Returns the JSON representation that is used in query results and files. */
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

  @InternalApi
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  @InternalApi
  public static <E extends Enum<E>> E constant(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
  }
}
