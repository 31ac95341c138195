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
   * Returns the new value, such as {@code set.without(a).with(writer.replica(), b)}, or the delta
   * of a mutator. Either way, only the change is stored and sent.
   *
   * <p>Returning {@code value} itself changes nothing, but costs O(n).
   *
   * <p>Derive the result from {@code value}, on the calling thread. The update fails with an {@link
   * IllegalStateException} and changes nothing if a part of it would be lost; see {@link
   * dev.converge.crdt.Deltas#of}.
   *
   * @param value the current value; the type's empty value if the key does not exist
   * @param writer the replica id and clock to write with
   */
  V apply(V value, Writer writer);
}
