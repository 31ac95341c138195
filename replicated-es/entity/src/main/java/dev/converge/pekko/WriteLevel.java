package dev.converge.pekko;

/**
 * The consistency level of a write: the number of replicas that must commit a command's events
 * before it completes. At every level, the events are committed locally first, and they are not
 * rolled back if the level is not reached.
 */
public sealed interface WriteLevel {
  /**
   * The level of a caller that names none: {@link #finality} for a claim, and otherwise the local
   * replica. Unlike {@link Local}, it has a {@linkplain EntityRef#runIf condition} checked across
   * all nodes.
   */
  record Default() implements WriteLevel {}

  /** The local replica only. */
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
        throw new IllegalArgumentException(
            "a write level requires at least 1 replica, but was " + count);
      }
    }
  }

  /** A majority of the current replica set. */
  record Majority() implements WriteLevel {}

  /**
   * Requires a commit on this replica only. The owner in a claim's response is then tentative, and
   * several nodes can accept the same {@linkplain EntityRef#runIf condition}.
   */
  static WriteLevel local() {
    return new Local();
  }

  /**
   * Requires a commit on {@code count} replicas, including this one.
   *
   * @throws IllegalArgumentException if {@code count} is below 1
   */
  static WriteLevel replicas(int count) {
    return new Replicas(count);
  }

  /** Requires a commit on a majority of the current replica set. */
  static WriteLevel majority() {
    return new Majority();
  }

  /**
   * Requires that the command's events are final, for which every replica must be reachable. The
   * response then has the state immediately after them; see {@link EntityRef#awaitOutcome}. Such
   * writes to one entity are linearizable.
   *
   * <p>The level is a {@link Replicas} with a count that no replica set reaches, so that exhaustive
   * switches over this interface stay valid. Test for it with {@link #isFinal}.
   */
  static WriteLevel finality() {
    return new Replicas(Integer.MAX_VALUE);
  }

  /** Returns whether this is the level {@link #finality}. */
  default boolean isFinal() {
    return this instanceof Replicas some && some.count() == Integer.MAX_VALUE;
  }
}
