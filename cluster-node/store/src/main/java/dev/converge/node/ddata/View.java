package dev.converge.node.ddata;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotStore;
import dev.converge.node.store.StoreType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stored CRDT with pending changes. They are kept as plain data, because a program can build a
 * value where neither the writer nor the serializers are known.
 */
abstract non-sealed class View<V extends CausalCrdt<V>> implements ReplicatedData {
  /** The value that the changes refer to; null if this one does not depend on any. */
  final @Nullable V base;

  View(@Nullable V base) {
    this.base = base;
  }

  abstract StoreType<V> type();

  /** Returns the whole of {@code target} after the pending changes. */
  abstract V applyTo(V target, Write write);

  /** Returns a value without a base, whose changes create all of the content. */
  abstract View<V> detached();

  abstract Object content();

  /** Returns whether the content alone decides the result of a merge. */
  boolean mergesByContent() {
    return false;
  }

  /** Returns whether this value was read from that key, and has entries that can be removed. */
  boolean keepsEntriesOf(String key) {
    return false;
  }

  /**
   * Merges this value into a stored one, as Pekko does with the result of an update.
   *
   * @param isNew whether the key or the entry is known not to exist
   * @return the result of a mutation: the whole value, or an empty delta, which is cheaper to merge
   */
  final V writeTo(V stored, boolean isNew, Write write) {
    DotStore present = stored.causal().store();
    boolean isDerived = base != null && Objects.equals(base.causal().store(), present);
    // Writing an earlier value of an emptied key would bring back what was removed.
    boolean isFirst = present.isEmpty() && (isNew || !keepsEntriesOf(write.codec().key()));
    if (isDerived || isFirst || mergesByContent()) {
      V result = (isDerived ? this : detached()).applyTo(stored, write);
      return result == stored ? Deltas.mutated(stored, type().causal().empty()) : result;
    }
    throw new IllegalStateException(
        "this "
            + getClass().getSimpleName()
            + " cannot replace the stored one; derive it from the value that the function receives");
  }

  @Override
  public final boolean equals(@Nullable Object o) {
    return o instanceof View<?> other
        && getClass() == other.getClass()
        && content().equals(other.content());
  }

  @Override
  public final int hashCode() {
    return content().hashCode();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + "(" + content() + ")";
  }
}
