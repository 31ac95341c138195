package dev.converge.engine.conflict;

/** The policy for two concurrent creations of the same thing. */
public enum CreatePolicy {
  /** Both take effect, the later one on top of the earlier: the handler adds to what is there. */
  MERGE,
  /** The first in the total order stands, and later ones are discarded. */
  FIRST_WINS
}
