package dev.converge.pekko;

/**
 * The number of replicas that must commit a command's events before it is answered. Whatever the
 * level, they are committed here first, and are not taken back if the level is not reached.
 */
public sealed interface WriteLevel {
  /** Here. */
  record Local() implements WriteLevel {}

  /**
   * A fixed number of replicas, including this one.
   *
   * @param count at least 1
   */
  record Replicas(int count) implements WriteLevel {
    /**
     * Checks that the count is at least 1.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public Replicas {
      if (count < 1) {
        throw new IllegalArgumentException("a write is on at least 1 replica, not " + count);
      }
    }
  }

  /** A majority of the current replica set. */
  record Majority() implements WriteLevel {}

  /** Requires a commit on this replica only. */
  static WriteLevel local() {
    return new Local();
  }

  /**
   * Requires a commit on {@code count} replicas, including this one.
   *
   * @throws IllegalArgumentException if that is below 1
   */
  static WriteLevel replicas(int count) {
    return new Replicas(count);
  }

  /** Requires a commit on a majority of the current replica set. */
  static WriteLevel majority() {
    return new Majority();
  }
}
