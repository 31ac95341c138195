package dev.converge.edge.protocol;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a write within its device. A device generates a new run id each time it opens its
 * local data, so names remain unique even if that data is restored from a copy.
 *
 * @param run the random run id, 1 to 16 characters of {@code [0-9a-z]}
 * @param number the sequence number of the write within the run, starting at 1
 */
public record WriteName(String run, long number) implements Comparable<WriteName> {
  /** The prefix that is reserved for the idempotency keys of devices. */
  public static final String MARK = "~";

  private static final Pattern RUN = Pattern.compile("[0-9a-z]{1,16}");
  private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9-]{1,40}");
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,15}");

  /**
   * Validates the run id and the number.
   *
   * @throws IllegalArgumentException if the run id is invalid or the number is not positive
   */
  public WriteName {
    checkRun(run);
    if (number < 1) {
      throw new IllegalArgumentException("a write number must be positive, but was " + number);
    }
  }

  /**
   * Validates a run id and returns it.
   *
   * @throws IllegalArgumentException if the id is invalid
   */
  public static String checkRun(String run) {
    if (!RUN.matcher(run).matches()) {
      throw new IllegalArgumentException(
          "a run id must be 1 to 16 characters of [0-9a-z], but was '" + run + "'");
    }
    return run;
  }

  /**
   * Validates a device name and returns it.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static String checkDevice(String device) {
    if (!DEVICE.matcher(device).matches()) {
      throw new IllegalArgumentException(
          "a device name must be 1 to 40 characters of [A-Za-z0-9-], but was '" + device + "'");
    }
    return device;
  }

  /** Formats as {@code run.number}. */
  public String text() {
    return run + '.' + number;
  }

  /**
   * Parses the result of {@link #text}.
   *
   * @throws IllegalArgumentException if the string is not a valid write name
   */
  public static WriteName parse(String text) {
    int dot = text.indexOf('.');
    if (dot < 0 || !NUMBER.matcher(text.substring(dot + 1)).matches()) {
      throw new IllegalArgumentException(
          "a write name must have the format run.number, but was '" + text + "'");
    }
    return new WriteName(text.substring(0, dot), Long.parseLong(text.substring(dot + 1)));
  }

  /**
   * Returns {@code ~device.run.number}, the idempotency key by which the cluster deduplicates the
   * write.
   */
  public String request(String device) {
    return MARK + checkDevice(device) + '.' + text();
  }

  /**
   * Extracts the device name from a result of {@link #request}. Returns null if the idempotency key
   * does not belong to a device.
   */
  public static @Nullable String device(String request) {
    int dot = request.indexOf('.');
    return request.startsWith(MARK) && dot > 0 ? request.substring(1, dot) : null;
  }

  /** Compares by run, then by number. */
  @Override
  public int compareTo(WriteName other) {
    int byRun = run.compareTo(other.run);
    return byRun != 0 ? byRun : Long.compare(number, other.number);
  }

  /** Returns {@link #text}. */
  @Override
  public String toString() {
    return text();
  }
}
