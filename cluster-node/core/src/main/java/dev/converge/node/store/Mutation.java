package dev.converge.node.store;

/**
 * An operation on a value, expressed as a pure function. It may run under a lock, so it must be
 * fast and must not call the store. In a region it may run several times, of which one counts.
 *
 * @param <V> the type of the value
 */
@FunctionalInterface
public interface Mutation<V> {
  /**
   * Returns the delta of the operation, not the new value. Do not chain mutators: the second would
   * work on the first one's delta.
   *
   * @param value the current value; the type's empty value if the key does not exist
   * @param writer the replica id and clock to write with
   */
  V apply(V value, Writer writer);
}
