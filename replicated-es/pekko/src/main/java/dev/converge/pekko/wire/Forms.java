package dev.converge.pekko.wire;

/**
 * The format versions that a node writes and reads. One number covers everything that replicas
 * exchange, including events; a reader of one version reads all earlier ones. The first release has
 * version 1.
 *
 * @param written the highest version that it writes, which its peers must read
 * @param read the highest version that it advertises as readable
 */
public record Forms(int written, int read) {
  /** The highest form that this version reads. */
  public static final int NEWEST = 6;

  /** The version in which the events of a command are set aside together. */
  public static final int WHOLE_COMMANDS = 6;

  /** The version with linearizable events, which an older fold would apply unconditionally. */
  public static final int LINEARIZABLE = 5;

  /**
   * The version with suspended members, and with recovered events that keep their original time.
   */
  public static final int RETURNS = 4;

  /** The version in which a suspended member can reopen its log. */
  public static final int REOPENING = 5;

  /** The version in which positions omit the retired logs that they imply. */
  public static final int SHORT_POSITIONS = 5;

  /** The version in which a suspended member can be released. */
  public static final int RELEASES = 5;

  /** The version with checkpoints of the membership, and with bases that omit retired logs. */
  public static final int CHECKPOINTS = 5;

  /** The version with manual decisions on events that were set aside. */
  public static final int RULINGS = 5;

  /**
   * The highest version to which a cluster switches by itself. It switches to a later one when a
   * feature first needs that, so that clusters without the feature can still be rolled back.
   */
  public static final int AUTOMATIC = 2;

  /** The forms of the first release, also assumed for a node that has not been heard. */
  public static final Forms FIRST = new Forms(1, 1);

  /**
   * Checks that {@code 1 <= written <= read}.
   *
   * @throws IllegalArgumentException if it writes what it does not read
   */
  public Forms {
    if (written < 1 || read < written) {
      throw new IllegalArgumentException("invalid format version range " + written + " to " + read);
    }
  }

  /** Returns whether these nodes can talk: each reads what the other writes. */
  public boolean fits(Forms other) {
    return read >= other.written && other.read >= written;
  }

  @Override
  public String toString() {
    return written + " to " + read;
  }
}
