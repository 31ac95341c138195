package dev.converge.edge.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The consistency level of a read.
 *
 * @param kind the level
 * @param after for {@link Kind#CAUSAL}, the session token that the state must cover
 * @param maxStaleness for {@link Kind#EVENTUAL}, the maximum age of the state
 */
public record ReadLevel(Kind kind, @Nullable String after, @Nullable Duration maxStaleness) {
  /** The consistency levels. */
  public enum Kind {
    /**
     * Reads from a majority of nodes, which has every write that was acknowledged by a majority.
     * The state need not be final. Fails if no gateway responds.
     */
    STRONG,
    /**
     * Returns a state that includes everything covered by another client's session token. Fails if
     * the local state does not include it and no gateway responds.
     */
    CAUSAL,
    /** Returns the local state, with read-your-writes and monotonic reads. Always available. */
    SESSION,
    /**
     * Returns a state within the staleness bound if a gateway responds, and the local state
     * otherwise.
     */
    EVENTUAL,
    /**
     * Returns a final state with every write that a node had acknowledged before, unless only a
     * suspended node has it. It is for data such as account balances. It has none of the device's
     * pending writes. Fails if no gateway responds, or if a node is unreachable and not suspended.
     */
    LINEARIZABLE
  }

  /** Returns the level that reads the current final state. */
  public static ReadLevel linearizable() {
    return new ReadLevel(Kind.LINEARIZABLE, null, null);
  }

  /** Returns the level that reads from a majority of nodes. */
  public static ReadLevel strong() {
    return new ReadLevel(Kind.STRONG, null, null);
  }

  /** Returns the level that requires a state covering the given session token. */
  public static ReadLevel causal(String after) {
    return new ReadLevel(Kind.CAUSAL, after, null);
  }

  /** Returns the level that reads the local state. */
  public static ReadLevel session() {
    return new ReadLevel(Kind.SESSION, null, null);
  }

  /**
   * Returns the level that reads a state no older than {@code maxStaleness}, and falls back to the
   * local state if no gateway responds.
   */
  public static ReadLevel eventual(Duration maxStaleness) {
    return new ReadLevel(Kind.EVENTUAL, null, maxStaleness);
  }
}
