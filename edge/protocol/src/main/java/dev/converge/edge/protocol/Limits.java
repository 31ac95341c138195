package dev.converge.edge.protocol;

/**
 * A gateway's size limits.
 *
 * @param items writes in a message
 * @param item characters of a command as JSON
 * @param message bytes of a message
 */
public record Limits(int items, int item, int message) {
  /** A gateway's default limits. */
  public static final Limits DEFAULT = new Limits(500, 1 << 20, 4 << 20);

  /**
   * Checks that all limits are positive.
   *
   * @throws IllegalArgumentException if one is below 1
   */
  public Limits {
    if (items < 1 || item < 1 || message < 1) {
      throw new IllegalArgumentException(
          "limits must be positive, but were " + items + ", " + item + ", " + message);
    }
  }
}
