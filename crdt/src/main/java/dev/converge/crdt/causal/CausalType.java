package dev.converge.crdt.causal;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A descriptor of a type that can be nested in a map; it builds values from their state.
 *
 * <p>Immutable and thread-safe.
 *
 * <pre>{@code
 * ORSet<String> set = ORSet.<String>empty().add(phone, "milk");
 * ORSet<String> restored = ORSet.<String>type().restore(set.causal());
 * }</pre>
 *
 * @param <V> the type
 */
public final class CausalType<V extends CausalCrdt<V>> {
  private final String name;
  private final DotStore shape;
  private final Function<Causal<?>, V> wrap;
  private final Consumer<DotStore> check;

  private CausalType(
      String name, DotStore shape, Function<Causal<?>, V> wrap, Consumer<DotStore> check) {
    this.name = Objects.requireNonNull(name, "name");
    this.shape = shape.empty();
    this.wrap = wrap;
    this.check = check;
  }

  /**
   * Creates a type descriptor.
   *
   * @param name a short name that must never change, because it may be stored and sent to other
   *     replicas
   * @param shape any store with the shape of this type
   * @param wrap creates a value from a valid state, in O(1)
   * @param check validates an untrusted store of this shape, and throws an {@code
   *     IllegalArgumentException} with the reason if it is invalid for this type
   */
  @SuppressWarnings("unchecked") // restore and at check the shape, and check what it holds.
  public static <S extends DotStore, V extends CausalCrdt<V>> CausalType<V> of(
      String name, S shape, Function<Causal<S>, V> wrap, Consumer<S> check) {
    return new CausalType<>(
        name, shape, causal -> wrap.apply((Causal<S>) causal), store -> check.accept((S) store));
  }

  public String name() {
    return name;
  }

  /** Returns the empty store of this type's shape. */
  public DotStore shape() {
    return shape;
  }

  /** Returns the initial value. */
  public V empty() {
    return wrap.apply(Causal.empty(shape));
  }

  /**
   * Validates an untrusted state and builds a value from it. O(n).
   *
   * @throws IllegalArgumentException if the state is invalid for this type
   */
  public V restore(Causal<?> state) {
    check(state.store());
    return wrap.apply(state);
  }

  /**
   * Builds a value from a state known to be valid for this type, such as one from a dedicated
   * codec. O(1): nothing is checked, and an invalid store makes the value's methods throw a {@code
   * ClassCastException} later. If in doubt, use {@link #restore}.
   */
  public V restoreUnchecked(Causal<?> state) {
    return wrap.apply(state);
  }

  /**
   * Validates an untrusted store. O(n).
   *
   * @throws IllegalArgumentException if the store is invalid for this type
   */
  public void check(DotStore store) {
    if (store.shape() != shape.shape()) {
      throw new IllegalArgumentException(
          "a value of type "
              + name
              + " requires a "
              + shape.shape().getSimpleName()
              + ", but found a "
              + store.shape().getSimpleName());
    }
    check.accept(store);
  }

  /**
   * Returns the value under {@code key} of {@code map}. If the key is absent, returns the empty
   * value with the map's causal context. O(log n).
   *
   * @throws IllegalArgumentException if the store under {@code key} has a different shape
   */
  public <K> V at(Causal<DotMap<K, DotStore>> map, K key) {
    return wrap.apply(Causal.at(map, key, shape));
  }

  @Override
  public String toString() {
    return name;
  }
}
