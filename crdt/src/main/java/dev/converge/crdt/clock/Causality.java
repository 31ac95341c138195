package dev.converge.crdt.clock;

/**
 * The relation between two points in causal history.
 *
 * <pre>{@code
 * Causality how = mine.compare(theirs);
 * boolean both = how == Causality.CONCURRENT;
 * }</pre>
 */
public enum Causality {
  /** Both have observed the same writes. */
  EQUAL,
  /** This happened before the other: the other has observed a strict superset of its writes. */
  BEFORE,
  /** This happened after the other: it has observed a strict superset of the other's writes. */
  AFTER,
  /** Each has observed a write that the other has not. */
  CONCURRENT
}
