package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * An observed-remove map of CRDTs, which can be nested to any depth.
 *
 * <p>A key is present as long as its value contains a live write. Removing a key removes all writes
 * to it that have been observed locally; a concurrent update survives. A removed key leaves no
 * tombstone and can be reused, and a delayed delta for a removed write has no effect. All values
 * share the map's causal context.
 *
 * <pre>{@code
 * ORMap<String, ORSet<String>> carts = ORMap.empty(ORSet.type());
 * carts = carts.withUpdate("cart-17", cart -> cart.with(replica, "milk"));
 * carts = carts.without("cart-17");
 * }</pre>
 *
 * <p>To store values of different types, use an {@code ORMap<K, Variant>}; see {@link Variant}.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. See Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018),
 * section 7.
 *
 * @param <K> the key type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 * @param <V> the value type
 */
public final class ORMap<K, V extends CausalCrdt<V>>
    extends CausalValue<ORMap<K, V>, DotMap<K, DotStore>> implements Iterable<Map.Entry<K, V>> {
  private final CausalType<V> valueType;

  private ORMap(CausalType<V> valueType, Causal<DotMap<K, DotStore>> causal) {
    super(causal);
    this.valueType = valueType;
  }

  /** Returns an empty map, without history, for values of the given type. */
  public static <K, V extends CausalCrdt<V>> ORMap<K, V> empty(CausalType<V> valueType) {
    return ORMap.<K, V>type(valueType).empty();
  }

  /** Returns the type descriptor, used to nest maps in a map and to restore one from its state. */
  public static <K, V extends CausalCrdt<V>> CausalType<ORMap<K, V>> type(CausalType<V> valueType) {
    return CausalType.of(
        "ormap",
        DotMap.<K, DotStore>none(),
        causal -> new ORMap<>(valueType, causal),
        store -> store.forEach((key, nested) -> valueType.check(nested)));
  }

  @Override
  ORMap<K, V> wrap(Causal<DotMap<K, DotStore>> state) {
    return new ORMap<>(valueType, state);
  }

  /** Returns the value of {@code key}; empty if the key is absent. O(log n). */
  public Optional<V> get(K key) {
    return containsKey(key) ? Optional.of(valueOf(key)) : Optional.empty();
  }

  private V valueOf(K key) {
    return valueType.at(causal, key);
  }

  /**
   * Returns the delta that changes the value of {@code key}. O(log n) plus the cost of {@code
   * mutation}.
   *
   * @param mutation receives the current value, or the empty value if the key is absent, and
   *     returns a delta. To make several changes, use {@link #withUpdate}
   */
  public ORMap<K, V> update(K key, UnaryOperator<V> mutation) {
    var whole = whole();
    V delta = Deltas.nested(whole.valueOf(key), mutation);
    return whole.delta(Causal.nested(whole.causal, key, delta.causal()));
  }

  /**
   * Returns the whole map after {@link #update}.
   *
   * @param change receives the current or empty value, and returns the new one; see {@link
   *     Deltas#of}
   */
  public ORMap<K, V> withUpdate(K key, UnaryOperator<V> change) {
    return merge(update(key, value -> Deltas.of(value, change)));
  }

  /**
   * Returns the delta that removes all observed writes under {@code key}. The delta is empty if the
   * key is absent. O(size of the value · log n).
   */
  public ORMap<K, V> remove(K key) {
    var whole = whole();
    return whole.delta(Causal.remove(whole.causal, key));
  }

  /** Returns the whole map after {@link #remove}. */
  public ORMap<K, V> without(K key) {
    return merge(remove(key));
  }

  /** Returns whether {@code key} is present. O(log n). */
  public boolean containsKey(K key) {
    return store().containsKey(key);
  }

  /** Returns the number of keys. O(1). */
  public int size() {
    return store().keyCount();
  }

  /** Returns whether there are no keys. O(1). */
  public boolean isEmpty() {
    return store().isEmpty();
  }

  /** Returns the keys, unmodifiable and in unspecified order. O(1). */
  public Set<K> keys() {
    return Views.keys(store(), size(), store()::containsKey);
  }

  /** Returns the keys with their values, in unspecified order. O(n) to iterate. */
  public Stream<Map.Entry<K, V>> stream() {
    return StreamSupport.stream(store().spliterator(), false)
        .map(e -> Map.entry(e.getKey(), valueOf(e.getKey())));
  }

  /** Returns the keys with their values, in unspecified order. */
  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    return stream().iterator();
  }

  /** Calls {@code action} for each key and its value. O(n). */
  public void forEach(BiConsumer<? super K, ? super V> action) {
    for (Map.Entry<K, DotStore> e : store()) {
      action.accept(e.getKey(), valueOf(e.getKey()));
    }
  }

  /**
   * Calls {@code action} for each key that may have been added, removed or changed between this map
   * and {@code other}. Shared structure is skipped, so comparing a map with one derived from it
   * costs O(changes · log n). Keys with equal values may be reported if the maps were built
   * independently.
   */
  public void forEachChangedKey(ORMap<K, V> other, Consumer<? super K> action) {
    store().forEachChangedKey(other.store(), action);
  }

  /** Returns the type of the values. */
  public CausalType<V> valueType() {
    return valueType;
  }

  /** Formats as {@code {key=value}}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    forEach((k, v) -> text.append(text.length() > 1 ? ", " : "").append(k).append('=').append(v));
    return text.append('}').toString();
  }
}
