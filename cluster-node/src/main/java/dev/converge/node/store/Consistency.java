package dev.converge.node.store;

import java.time.Duration;

/**
 * The number of nodes that take part in an operation, including this one, and the time to wait for
 * them.
 *
 * <p>Levels count against the present set of replicas, as those of entities do, or the configured
 * nodes while there is none: a node that is dead or cut off counts as one that did not answer.
 * {@code majority} means that a majority has the write (committed, where the store is durable), or
 * has given what it has for the read; so a majority read sees every majority write that completed
 * before it began, as long as fewer than a majority of processes have died in between. It is not
 * linearizability: concurrent operations have no order, and a write that failed to reach its quorum
 * stands and spreads.
 *
 * @param level how many nodes
 * @param timeout how long to wait for them; has no meaning for {@link Level#LOCAL}
 */
public record Consistency(Level level, Duration timeout) {
  /** The number of nodes that take part. */
  public enum Level {
    /** This node alone. */
    LOCAL,
    /** More than half of the nodes. */
    MAJORITY,
    /** Every node. */
    ALL
  }

  /** This node alone; never waits. */
  public static final Consistency LOCAL = new Consistency(Level.LOCAL, Duration.ZERO);

  /**
   * Checks that a level that waits has a positive timeout.
   *
   * @throws IllegalArgumentException if a level that waits has no time to
   */
  public Consistency {
    if (level != Level.LOCAL && (timeout.isNegative() || timeout.isZero())) {
      throw new IllegalArgumentException("a level that waits needs a time above 0, not " + timeout);
    }
  }

  /** Requires more than half of the nodes, within {@code timeout}. */
  public static Consistency majority(Duration timeout) {
    return new Consistency(Level.MAJORITY, timeout);
  }

  /** Requires every node, within {@code timeout}. */
  public static Consistency all(Duration timeout) {
    return new Consistency(Level.ALL, timeout);
  }

  /** Returns how many of {@code nodes} nodes must take part. */
  int required(int nodes) {
    if (level == Level.LOCAL) {
      return 1;
    }
    return level == Level.ALL ? nodes : nodes / 2 + 1;
  }
}
