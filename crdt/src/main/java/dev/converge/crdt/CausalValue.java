package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Base class of the causal types, each of which consists solely of its causal state. */
abstract class CausalValue<V extends CausalValue<V, S>, S extends DotStore>
    implements CausalCrdt<V> {
  final Causal<S> causal;

  CausalValue(Causal<S> causal) {
    this.causal = Objects.requireNonNull(causal, "causal");
  }

  /** Returns a value of this type with another state. */
  abstract V wrap(Causal<S> state);

  /** Returns the value on which a mutator works; see {@link Deltas#whole}. */
  final V whole() {
    return Deltas.whole(self());
  }

  /** Returns the result of a mutator. */
  final V delta(Causal<S> delta) {
    return Deltas.mutated(self(), wrap(delta));
  }

  @SuppressWarnings("unchecked") // V is the class of this.
  private V self() {
    return (V) this;
  }

  final S store() {
    return causal.store();
  }

  /** Returns the dots of {@code store}; none if it is null. */
  static List<Dot> dotsIn(@Nullable DotStore store) {
    List<Dot> dots = new ArrayList<>(1);
    if (store != null) {
      store.forEachDot(dots::add);
    }
    return dots;
  }

  /** Returns the state: the live dots and the causal context. */
  @Override
  public final Causal<S> causal() {
    return causal;
  }

  /**
   * Computes the causal join in amortized O(delta · log n). Merging a single-key delta into the
   * instance that produced it costs O(1), because the mutator has already computed the result.
   * Until that merge, the delta keeps a reference to that instance.
   */
  @Override
  public final V merge(V other) {
    Causal<S> merged = causal.merge(other.causal);
    return Deltas.merged(self(), other, merged == causal ? self() : wrap(merged));
  }

  /** Returns the delta that removes all observed content. O(n). */
  public final V clear() {
    var whole = whole();
    return whole.delta(whole.causal.removal());
  }

  /** Returns the whole value after {@link #clear}. */
  public final V withoutContent() {
    return merge(clear());
  }

  /** Compares type and state, including the causal context. */
  @Override
  public final boolean equals(@Nullable Object o) {
    return o instanceof CausalValue<?, ?> other
        && getClass() == other.getClass()
        && causal.equals(other.causal);
  }

  @Override
  public final int hashCode() {
    return causal.hashCode();
  }
}
