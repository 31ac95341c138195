package dev.converge.node.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The time during which a receiver wants no requests, according to its responses. Thread-safe. */
final class Pause {
  /** The pause after a 429 that names none. */
  private static final Duration DEFAULT = Duration.ofSeconds(5);

  private static final Duration LONGEST = Duration.ofDays(1);

  private Instant until = Instant.MIN;
  private int cause;

  /** Takes a response into account. */
  synchronized void after(int status, String retryAfter, Instant now) {
    Duration wanted =
        durationOf(retryAfter.strip(), now).orElse(status == 429 ? DEFAULT : Duration.ZERO);
    Instant end =
        status == 410 ? Instant.MAX : now.plus(wanted.compareTo(LONGEST) < 0 ? wanted : LONGEST);
    if (status >= 400 && end.isAfter(now) && end.isAfter(until)) {
      until = end;
      cause = status;
    }
  }

  private static Optional<Duration> durationOf(String retryAfter, Instant now) {
    if (retryAfter.matches("\\d+(\\.\\d+)?")) {
      return Optional.of(Duration.ofSeconds((long) Math.ceil(Double.parseDouble(retryAfter))));
    }
    try {
      return Optional.of(
          Duration.between(
              now, ZonedDateTime.parse(retryAfter, DateTimeFormatter.RFC_1123_DATE_TIME)));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Returns why no request may be sent, or null. */
  synchronized @Nullable String reason(Instant now) {
    if (!now.isBefore(until)) {
      return null;
    }
    return "returned status "
        + cause
        + (cause == 410
            ? ", so it gets no further requests; remove the webhook, or run 'converge hooks retry'"
            : ", so it gets no request before " + until);
  }

  synchronized void end() {
    until = Instant.MIN;
  }
}
