package dev.converge.node.store;

import dev.converge.crdt.internal.InternalApi;
import java.time.Duration;

/**
 * A consistency level: the number of nodes, including this one, that must take part in an
 * operation, and how long to wait for them.
 *
 * <p>As for entities, nodes are counted against the current replica set, or against the configured
 * nodes until a replica set exists. A node that is down or unreachable counts as not responding.
 * {@code majority} means that a majority has stored the write (committed it, if the store is
 * durable), or has contributed its state to the read. A majority read therefore observes every
 * majority write that completed before the read started, provided that fewer than a majority of the
 * processes have died in between. This is not linearizability: concurrent operations are not
 * ordered, and a write that fails to reach its quorum is not rolled back and is still replicated.
 *
 * @param level how many nodes must take part
 * @param timeout how long to wait for them; ignored for {@link Level#LOCAL}
 */
public record Consistency(Level level, Duration timeout) {
  /** The number of nodes that take part. */
  public enum Level {
    /** Only this node. */
    LOCAL,
    /** More than half of the nodes. */
    MAJORITY,
    /** Every node. */
    ALL
  }

  /** Involves only this node and never waits for other nodes. */
  public static final Consistency LOCAL = new Consistency(Level.LOCAL, Duration.ZERO);

  /**
   * Checks that the timeout is positive if the level waits for other nodes.
   *
   * @throws IllegalArgumentException if the level is not {@code LOCAL} and the timeout is not
   *     positive
   */
  public Consistency {
    if (level != Level.LOCAL && (timeout.isNegative() || timeout.isZero())) {
      throw new IllegalArgumentException(
          "the timeout must be positive for majority and all, but was " + timeout);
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
  @InternalApi
  public int required(int nodes) {
    if (level == Level.LOCAL) {
      return 1;
    }
    return level == Level.ALL ? nodes : nodes / 2 + 1;
  }
}
