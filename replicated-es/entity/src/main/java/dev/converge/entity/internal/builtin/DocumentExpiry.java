package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.pekko.CommandRefusedException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a document type's expiry means for its commands. It changes no fold. Pure.
 *
 * @param expires whether documents of the type expire
 * @param field has the time of expiry; null if none does
 */
public record DocumentExpiry(boolean expires, @Nullable String field) {
  /** Documents do not expire. */
  public static final DocumentExpiry NONE = new DocumentExpiry(false, null);

  /** The code of the refusal of a value that is no time. */
  public static final String INVALID_TIME = "invalid-time";

  /** The years 2001 to 5138. Seconds, microseconds and durations are outside this range. */
  private static final long MIN_MILLIS = 1_000_000_000_000L;

  private static final long MAX_MILLIS = 100_000_000_000_000L;

  /** A date, a time, and an offset, with the variants of RFC 3339, ISO 8601, SQL and Java. */
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4})-?(\\d\\d)-?(\\d\\d)[T ](\\d\\d):?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d{1,9})\\d*)?)?"
              + " ?(?:Z|UTC|GMT|([+-]\\d\\d)(?::?(\\d\\d))?(?: UTC)?)(?:\\[[^\\]]+\\])?",
          Pattern.CASE_INSENSITIVE);

  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.RFC_1123_DATE_TIME.withResolverStyle(ResolverStyle.STRICT);

  /** Returns whether a document counts as absent. Its state does not tell who has deleted it. */
  boolean hasRemoved(Document.State state) {
    return expires && state.status() == Document.Status.DELETED;
  }

  /** Refuses fields that include an unreadable time of expiry. */
  void check(Map<String, JsonNode> written) {
    if (field != null) {
      timeIn(field, written.get(field));
    }
  }

  /**
   * Returns the instant in a field; null if it is absent or null.
   *
   * @throws CommandRefusedException if it has any other value
   */
  static @Nullable Instant timeIn(String field, @Nullable JsonNode value) {
    if (value == null || value.isNull()) {
      return null;
    }
    Instant time =
        value.isTextual() ? parse(value.textValue().trim()) : ofMillis(value.doubleValue());
    if (time == null) {
      // The value is not quoted, as refusals are logged and stored.
      throw new CommandRefusedException(
          INVALID_TIME,
          "field '"
              + field
              + "' sets when the document expires, but its value is no unambiguous time; set it to"
              + " a date and time with an offset, such as 2027-05-01T09:00:00Z, to a number of"
              + " milliseconds since 1970, or to null");
    }
    return time;
  }

  private static @Nullable Instant ofMillis(double millis) {
    return millis >= MIN_MILLIS && millis < MAX_MILLIS
        ? Instant.ofEpochMilli((long) Math.ceil(millis))
        : null;
  }

  private static @Nullable Instant parse(String text) {
    Matcher parts = TIME.matcher(text);
    try {
      if (parts.matches()) {
        return OffsetDateTime.parse(canonical(parts)).toInstant();
      } else if (text.matches("\\d{1,15}")) {
        return ofMillis(Double.parseDouble(text));
      }
      // The parser of HTTP dates would take the year 27 literally.
      return text.matches(".* \\d{4} .*")
          ? ZonedDateTime.parse(text, HTTP_DATE).toInstant()
          : OffsetDateTime.parse(text).toInstant(); // with a longer year, or seconds in the offset
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static String canonical(Matcher parts) {
    return String.format(
        "%s-%s-%sT%s:%s:%s.%s%s:%s",
        parts.group(1),
        parts.group(2),
        parts.group(3),
        parts.group(4),
        parts.group(5),
        orZero(parts.group(6)),
        orZero(parts.group(7)),
        parts.group(8) == null ? "+00" : parts.group(8),
        orZero(parts.group(9)));
  }

  private static String orZero(@Nullable String digits) {
    return digits == null ? "00" : digits;
  }
}
