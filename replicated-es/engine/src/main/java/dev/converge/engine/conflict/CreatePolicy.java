package dev.converge.engine.conflict;

/** The policy for concurrent creations with the same key. */
public enum CreatePolicy {
  /** Both creations are applied in the total order, and the event handler merges them. */
  MERGE,
  /** The first creation in the total order wins, and later ones are discarded. */
  FIRST_WINS
}
