package dev.converge.edge.protocol;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a write within its device. A device gives itself a new run each time it opens its
 * local data, so that a copy of these, put back, uses no name twice.
 *
 * @param run 1 to 16 characters of {@code [0-9a-z]}, drawn at random
 * @param number of the write in the run, from 1
 */
public record WriteName(String run, long number) implements Comparable<WriteName> {
  /** The prefix reserved for devices' request names. */
  public static final String MARK = "~";

  private static final Pattern RUN = Pattern.compile("[0-9a-z]{1,16}");
  private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9-]{1,40}");
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,15}");

  /**
   * Validates the run, and checks that the number is positive.
   *
   * @throws IllegalArgumentException if they are no name
   */
  public WriteName {
    checkRun(run);
    if (number < 1) {
      throw new IllegalArgumentException("writes are numbered from 1, not " + number);
    }
  }

  static String checkRun(String run) {
    if (!RUN.matcher(run).matches()) {
      throw new IllegalArgumentException(
          "a run has 1 to 16 characters of [0-9a-z], not '" + run + "'");
    }
    return run;
  }

  /**
   * Checks the name of a device.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static String checkDevice(String device) {
    if (!DEVICE.matcher(device).matches()) {
      throw new IllegalArgumentException(
          "a device's name has 1 to 40 characters of [A-Za-z0-9-], not '" + device + "'");
    }
    return device;
  }

  /** Formats as {@code run.number}. */
  public String text() {
    return run + '.' + number;
  }

  /**
   * Reads what {@link #text} gave.
   *
   * @throws IllegalArgumentException if it is no name
   */
  public static WriteName parse(String text) {
    int dot = text.indexOf('.');
    if (dot < 0 || !NUMBER.matcher(text.substring(dot + 1)).matches()) {
      throw new IllegalArgumentException("a write's name is run.number, not '" + text + "'");
    }
    return new WriteName(text.substring(0, dot), Long.parseLong(text.substring(dot + 1)));
  }

  /**
   * Returns {@code ~device.run.number}: the name of the request at the cluster, by which it counts
   * once.
   */
  public String request(String device) {
    return MARK + checkDevice(device) + '.' + text();
  }

  /** Returns the device in what {@link #request} gave, or null if the name is another's. */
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
