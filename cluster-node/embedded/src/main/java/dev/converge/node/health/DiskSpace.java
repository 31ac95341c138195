package dev.converge.node.health;

/**
 * The space on the file system of a node's databases.
 *
 * @param free bytes that the node may use
 * @param total the size in bytes
 */
public record DiskSpace(long free, long total) {
  private static final long MIB = 1 << 20;
  private static final long MAX_WARNING = 10_240 * MIB;
  private static final long MAX_RESERVE = 32 * MIB;

  /** Returns whether it is time to warn: less than 10 % and less than 10 GiB are free. */
  public boolean isLow() {
    return free < Math.min(total / 10, MAX_WARNING);
  }

  /**
   * Returns whether client writes are refused. The reserve of 2 %, at most 32 MiB, is left for
   * replication and deletions. Writes resume at twice the reserve, so that readiness does not flap.
   */
  boolean isFull(boolean wasFull) {
    return free < Math.min(total / 50, MAX_RESERVE) * (wasFull ? 2 : 1);
  }

  /** Describes the space for operators. */
  @Override
  public String toString() {
    return free / MIB + " MiB of " + total / MIB + " MiB are free on the data directory's disk";
  }
}
