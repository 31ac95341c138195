package dev.converge.edge.protocol.internal;

/**
 * A gateway's size limits.
 *
 * @param items writes in a message
 * @param item characters of a command as JSON
 * @param message bytes of a message
 * @param file bytes of an attachment; 0 if the gateway does not say
 */
public record Limits(int items, int item, int message, long file) {
  /** A gateway's default limits. */
  public static final Limits DEFAULT = new Limits(500, 1 << 20, 4 << 20);

  /** Creates the limits of a gateway without attachments. */
  public Limits(int items, int item, int message) {
    this(items, item, message, 0);
  }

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
