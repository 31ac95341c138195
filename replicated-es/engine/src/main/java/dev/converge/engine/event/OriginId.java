package dev.converge.engine.event;

import dev.converge.crdt.clock.Dot;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id that a client assigned to a request: an idempotency key, or a client or device id with a
 * sequence number. It deduplicates requests, even if they are sent to different replicas: of
 * several events with the same id, only the first in the total order takes effect.
 *
 * <p>If a request produces several events, each carries the request id and a {@linkplain #part
 * suffix} that identifies its position and its <em>execution</em>. Two replicas may execute the
 * same request with different results, because they had observed different events. Executions are
 * never mixed: the one whose event is first in the total order takes effect completely, and the
 * others have no effect.
 *
 * <p>An id of the form {@code ~author.number} is {@linkplain #author numbered}. Its author uses
 * each number for one request, so many ids can be stored compactly as a range.
 *
 * <p>Immutable and thread-safe.
 *
 * @param value the request id, 1 to 256 characters of well-formed Unicode without U+001F, followed
 *     by a suffix if the request produced several events
 */
public record OriginId(String value) {
  /** The maximum length of a request id, in characters. */
  public static final int MAX_LENGTH = 256;

  /** The separator before the event's number and before its execution. */
  private static final char MARK = '\u001f';

  /** The prefix of request names that their authors have numbered. */
  private static final char NUMBERED = '~';

  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");

  /** A number from 1, and in newer logs the execution. */
  private static final Pattern MARKS = Pattern.compile("[1-9][0-9]{0,8}(\u001f[!-~]{1,128})?");

  /**
   * Validates the id.
   *
   * @throws IllegalArgumentException if the request id is empty, too long or not well-formed
   *     Unicode, or a U+001F is not followed by a valid suffix
   */
  public OriginId {
    int mark = value.indexOf(MARK);
    int length = mark < 0 ? value.length() : mark;
    if (length == 0 || length > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "an origin id must have 1 to " + MAX_LENGTH + " characters, but had " + length);
    }
    if (mark >= 0 && !MARKS.matcher(value.substring(mark + 1)).matches()) {
      throw new IllegalArgumentException(
          "an origin id must not contain U+001F, which is reserved for numbering a"
              + " request's events");
    }
    try {
      StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(value));
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "an origin id must be well-formed Unicode, but contains an unpaired surrogate", e);
    }
  }

  /**
   * Returns the id of one event of a request that produces several.
   *
   * @param number the position of the event, starting at 1
   * @param first the dot of the first event, which identifies the execution
   * @throws IllegalArgumentException if the number is not between 1 and 999,999,999
   */
  public OriginId part(int number, Dot first) {
    return new OriginId(request().value + MARK + number + MARK + first);
  }

  /**
   * Returns the id of one of this request's events: this id if there is only one event, otherwise a
   * {@link #part}.
   *
   * @param number the position of the event, starting at 1
   * @param of the number of events
   * @param first the dot of the first event
   */
  public OriginId event(int number, int of, Dot first) {
    return of == 1 ? this : part(number, first);
  }

  /** Returns whether this is one of several events of its request. */
  public boolean isPart() {
    return value.indexOf(MARK) >= 0;
  }

  /** Returns the request id without the suffix. */
  public OriginId request() {
    int mark = value.indexOf(MARK);
    return mark < 0 ? this : new OriginId(value.substring(0, mark));
  }

  /**
   * Returns the part before the number in an id of the form {@code ~author.number}; null for any
   * other form.
   */
  public @Nullable String author() {
    int dot = value.charAt(0) == NUMBERED ? value.lastIndexOf('.') : -1;
    return dot > 0 && NUMBER.matcher(value.substring(dot + 1)).matches()
        ? value.substring(0, dot)
        : null;
  }

  /**
   * Returns the number that the {@link #author} assigned to the request.
   *
   * @throws IllegalStateException if the id is not numbered
   */
  public long numberByAuthor() {
    if (author() == null) {
      throw new IllegalStateException("the origin id '" + this + "' is not numbered");
    }
    return Long.parseLong(value.substring(value.lastIndexOf('.') + 1));
  }

  /** Returns the event's number among those of its request, from 1. */
  public int number() {
    int mark = value.indexOf(MARK);
    if (mark < 0) {
      return 1;
    }
    int end = value.indexOf(MARK, mark + 1);
    return Integer.parseInt(value.substring(mark + 1, end < 0 ? value.length() : end));
  }

  /** Returns the marker shared by all events of one execution; empty if it has only one event. */
  public String execution() {
    int number = value.indexOf(MARK);
    int mark = number < 0 ? -1 : value.indexOf(MARK, number + 1);
    return mark < 0 ? "" : value.substring(mark + 1);
  }

  /** Formats the request id, followed by a readable form of the suffix, if any. */
  @Override
  public String toString() {
    if (!isPart()) {
      return value;
    }
    String of = execution().isEmpty() ? "" : " of " + execution();
    return request().value + " (" + number() + of + ")";
  }
}
