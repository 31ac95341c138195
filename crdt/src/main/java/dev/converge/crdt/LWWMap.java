package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A last-writer-wins map of plain values. Each key has the value of its latest write, ordered by
 * hybrid timestamp and then by replica id.
 *
 * <p>Removing a key removes the writes observed locally. A concurrent write survives the removal
 * regardless of its timestamp, so removed keys leave no tombstones. The map behaves like an {@link
 * ORMap} of {@link CausalLWWRegister}s, with a simpler API.
 *
 * <pre>{@code
 * LWWMap<String, String> settings = LWWMap.empty();
 * settings = settings.with(phone, new HybridTimestamp(1_000, 0), "theme", "dark");
 * settings = settings.with(laptop, new HybridTimestamp(1_001, 0), "theme", "light");
 * String theme = settings.get("theme").orElse("none");    // light
 * settings = settings.without("theme");
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). Puts, removals, lookups and delta
 * merges cost O(delta · log n). Concurrent writes to a key are retained, hidden, until the next
 * write or removal; {@link CausalLWWRegister} explains why. See Almeida, Shoker, Baquero, <em>Delta
 * State Replicated Data Types</em> (2018), section 7; Kulkarni et al. (2014) for hybrid timestamps.
 *
 * @param <K> the key type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 * @param <T> the value type, which must be immutable and implement {@code equals} by value
 */
public final class LWWMap<K, T> extends CausalValue<LWWMap<K, T>, DotMap<K, DotFun<Timestamped<T>>>>
    implements Iterable<Map.Entry<K, T>> {
  private static final CausalType<LWWMap<Object, Object>> TYPE =
      CausalType.of(
          "lwwmap",
          DotMap.<Object, DotFun<Timestamped<Object>>>none(),
          LWWMap::new,
          store -> Shapes.checkDotFuns(store, Writes::check));

  private LWWMap(Causal<DotMap<K, DotFun<Timestamped<T>>>> causal) {
    super(causal);
  }

  /** Returns the empty map, without history. */
  public static <K, T> LWWMap<K, T> empty() {
    return LWWMap.<K, T>type().empty();
  }

  /** Returns the type descriptor, used to nest maps in a map and to restore one from its state. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all keys and values alike.
  public static <K, T> CausalType<LWWMap<K, T>> type() {
    return (CausalType) TYPE;
  }

  @Override
  LWWMap<K, T> wrap(Causal<DotMap<K, DotFun<Timestamped<T>>>> state) {
    return new LWWMap<>(state);
  }

  /**
   * Returns the delta that writes {@code value} under {@code key}, on behalf of {@code replica}.
   * The write wins only if {@code time} is later than the key's {@link #time}, so have the clock
   * observe that timestamp first. O(log n).
   */
  public LWWMap<K, T> put(ReplicaId replica, HybridTimestamp time, K key, T value) {
    var whole = whole();
    Dot dot = whole.causal.next(replica);
    Timestamped<T> write = new Timestamped<>(time, value);
    return whole.delta(
        Causal.put(
            whole.causal,
            key,
            DotFun.of(dot, write),
            dot,
            Writes.overwritten(whole.store().get(key), dot, write)));
  }

  /** Returns the whole map after {@link #put}. */
  public LWWMap<K, T> with(ReplicaId replica, HybridTimestamp time, K key, T value) {
    return merge(put(replica, time, key, value));
  }

  /**
   * Returns the delta that removes the observed writes to {@code key}. The delta is empty if the
   * key is absent. O(log n).
   */
  public LWWMap<K, T> remove(K key) {
    var whole = whole();
    return whole.delta(Causal.remove(whole.causal, key));
  }

  /** Returns the whole map after {@link #remove}. */
  public LWWMap<K, T> without(K key) {
    return merge(remove(key));
  }

  /** Returns the value last written under {@code key}; empty if the key is absent. O(log n). */
  public Optional<T> get(K key) {
    var last = Writes.last(store().get(key));
    return last == null ? Optional.empty() : Optional.of(last.getValue().value());
  }

  /** Returns the time of the last write under {@code key}; empty if the key is absent. O(log n). */
  public Optional<HybridTimestamp> time(K key) {
    var last = Writes.last(store().get(key));
    return last == null ? Optional.empty() : Optional.of(last.getValue().time());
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

  /** Returns the keys with their winning values, in unspecified order. O(n) to iterate. */
  public Stream<Map.Entry<K, T>> stream() {
    return StreamSupport.stream(store().spliterator(), false)
        .map(e ->
            Map.entry(
                e.getKey(), Objects.requireNonNull(Writes.last(e.getValue())).getValue().value()));
  }

  /** Returns the keys with their winning values, in unspecified order. */
  @Override
  public Iterator<Map.Entry<K, T>> iterator() {
    return stream().iterator();
  }

  /** Calls {@code action} for each key and its winning value. O(n). */
  public void forEach(BiConsumer<? super K, ? super T> action) {
    stream().forEach(e -> action.accept(e.getKey(), e.getValue()));
  }

  /** Formats as {@code {key=value}}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    forEach((k, v) -> text.append(text.length() > 1 ? ", " : "").append(k).append('=').append(v));
    return text.append('}').toString();
  }
}
