package dev.converge.edge.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The freshness that a read requires.
 *
 * @param kind the level
 * @param after for {@link Kind#CAUSAL} the token that it has to cover
 * @param maxStaleness for {@link Kind#EVENTUAL} how old it may be
 */
public record ReadLevel(Kind kind, @Nullable String after, @Nullable Duration maxStaleness) {
  /** Levels, from the strongest. */
  public enum Kind {
    /**
     * The state that a majority of nodes has, for data such as money. Fails if no gateway answers.
     */
    STRONG,
    /**
     * A state that includes all that another client has seen. Fails if that is not here and no
     * gateway answers.
     */
    CAUSAL,
    /** Own writes, and never older than what this device has shown. Always at hand. */
    SESSION,
    /** A state no older than the given bound if a gateway answers; otherwise the local state. */
    EVENTUAL
  }

  /** Requires the state that a majority of nodes has. */
  public static ReadLevel strong() {
    return new ReadLevel(Kind.STRONG, null, null);
  }

  /** Requires a state that covers the given token. */
  public static ReadLevel causal(String after) {
    return new ReadLevel(Kind.CAUSAL, after, null);
  }

  /** Accepts the local state. */
  public static ReadLevel session() {
    return new ReadLevel(Kind.SESSION, null, null);
  }

  /** Requests a state no older than {@code maxStaleness}, if a gateway answers. */
  public static ReadLevel eventual(Duration maxStaleness) {
    return new ReadLevel(Kind.EVENTUAL, null, maxStaleness);
  }
}
