package dev.converge.node.ddata;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotStore;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stored CRDT with pending changes. They are kept as plain data, because a program can build a
 * value where neither the writer nor the serializers are known.
 */
abstract non-sealed class View<V extends CausalCrdt<V>> implements ReplicatedData {
  /** The value that the changes refer to; null if the program has created this one. */
  final @Nullable V base;

  View(@Nullable V base) {
    this.base = base;
  }

  abstract StoreType<V> type();

  /** Returns the whole of {@code target} after the pending changes. */
  abstract V applyTo(V target, Writer writer, ValueCodec codec);

  /** Returns a value without a base, whose changes create all of the content. */
  abstract View<V> detached();

  abstract Object content();

  /** Returns whether the content alone decides the result of a merge. */
  boolean mergesByContent() {
    return false;
  }

  /**
   * Merges this value into a stored one, as Pekko does with the result of an update.
   *
   * @return the result of a mutation: the whole value, or an empty delta, which is cheaper to merge
   */
  final V writeTo(V stored, Writer writer, ValueCodec codec) {
    DotStore present = stored.causal().store();
    boolean isDerived = base != null && Objects.equals(base.causal().store(), present);
    if (isDerived || present.isEmpty() || mergesByContent()) {
      V result = (isDerived ? this : detached()).applyTo(stored, writer, codec);
      return result == stored ? type().causal().empty() : result;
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
