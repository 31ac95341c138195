package dev.converge.crdt.causal;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A causal state: a store of live dots and a causal context that contains all of them.
 *
 * <p>This class represents both the states and the deltas of all observed-remove types. A write
 * delta has a new dot in its store and its context; a removal delta has the removed dots in its
 * context only. Immutable and thread-safe. Merging costs O(delta · log n), where delta is the size
 * of the smaller context or of the difference between the two states, whichever is less. See
 * Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018), section 7.
 *
 * <pre>{@code
 * Causal<DotSet> flag = Causal.empty(DotSet.none());
 * Dot dot = flag.next(phone);
 * Causal<DotSet> on = flag.merge(Causal.delta(DotSet.of(dot), List.of()));
 * Causal<DotSet> off = on.merge(on.removal());
 * boolean alive = off.merge(on).store().contains(dot);    // false: seen, and gone
 * }</pre>
 *
 * @param <S> the store type
 */
public final class Causal<S extends DotStore> implements Crdt<Causal<S>> {
  /** Invariant: every dot of it is in {@link #context}. */
  private final S store;

  private final CausalContext context;

  /** Known of a delta until it is merged; threads that race for it do the same work twice. */
  private @Nullable Outcome<S> outcome;

  private Causal(S store, CausalContext context) {
    this(store, context, null);
  }

  private Causal(S store, CausalContext context, @Nullable Outcome<S> outcome) {
    this.store = store;
    this.context = context;
    this.outcome = outcome;
  }

  /** Creates a value from parts known to be consistent. */
  static <S extends DotStore> Causal<S> made(S store, CausalContext context) {
    return new Causal<>(store, context);
  }

  /**
   * Creates a delta that turns {@code base} into {@code state}, from parts known to be consistent.
   */
  static <S extends DotStore> Causal<S> made(
      S store, CausalContext context, Causal<S> base, Causal<S> state) {
    return new Causal<>(store, context, new Outcome<>(base, state));
  }

  @Nullable Outcome<S> outcome() {
    return outcome;
  }

  /** Returns the value with an empty store and an empty context. */
  @SuppressWarnings("unchecked") // empty() keeps the shape.
  public static <S extends DotStore> Causal<S> empty(S shape) {
    return new Causal<>((S) shape.empty(), CausalContext.empty());
  }

  /**
   * Creates a state from its parts. O(r · log n) if {@code store} is a map whose dots are all
   * covered by the context's version vector, otherwise O(dots of the store · log r).
   *
   * @throws IllegalArgumentException if a dot of the store is not in the context
   */
  public static <S extends DotStore> Causal<S> of(S store, CausalContext context) {
    if (!store.isSurelyWithin(context.vector())) {
      store.forEachDot(dot -> requireSeen(dot, context));
    }
    return new Causal<>(store, context);
  }

  private static void requireSeen(Dot dot, CausalContext context) {
    if (!context.contains(dot)) {
      throw new IllegalArgumentException(
          "dot " + dot + " is in the store but not in the causal context " + context);
    }
  }

  /** Creates a delta whose context consists of the dots of {@code store} and {@code replaced}. */
  public static <S extends DotStore> Causal<S> delta(S store, Collection<Dot> replaced) {
    if (store.isEmpty() && replaced instanceof List<Dot> one && one.size() == 1) {
      return new Causal<>(store, CausalContext.ofDots(one.get(0)));
    }
    CausalContext[] context = {CausalContext.of(CausalContext.empty().vector(), replaced)};
    store.forEachDot(dot -> context[0] = context[0].with(dot));
    return new Causal<>(store, context[0]);
  }

  /**
   * Creates a delta of {@code store}, whose only dot is {@code dot}; its context is that dot and
   * {@code replaced}.
   */
  public static <S extends DotStore> Causal<S> delta(S store, Dot dot, Collection<Dot> replaced) {
    return new Causal<>(store, contextOf(store, dot, replaced));
  }

  static CausalContext contextOf(DotStore store, Dot dot, Collection<Dot> replaced) {
    if (store.size() != 1 || !store.contains(dot)) {
      throw new IllegalArgumentException(
          "the store must contain only the dot " + dot + ", but was " + store);
    }
    if (replaced.isEmpty()) {
      return CausalContext.ofDots(dot);
    }
    if (replaced instanceof List<Dot> one && one.size() == 1) {
      return CausalContext.ofDots(one.get(0), dot);
    }
    CausalContext context = CausalContext.empty();
    for (Dot gone : replaced) {
      context = context.with(gone);
    }
    return context.with(dot);
  }

  /** Returns the store of live dots. */
  public S store() {
    return store;
  }

  /** Returns the causal context: all observed dots. */
  public CausalContext context() {
    return context;
  }

  /** Returns the next dot of {@code replica}. */
  public Dot next(ReplicaId replica) {
    return context.next(replica);
  }

  /**
   * Returns the causal join.
   *
   * @throws IllegalArgumentException if the stores have different shapes
   * @throws DotConflictException if the same dot has different contents in the two states.
   *     Detection covers the dots of a small delta. A bulk merge checks only the dots that it
   *     visits, and compares map keys by hash code
   */
  @Override
  public Causal<S> merge(Causal<S> other) {
    if (this == other) {
      return this;
    }
    Outcome<S> known = other.outcome;
    if (known != null && known.base() == this) {
      other.outcome = null;
      return known.state();
    }
    S joined = DotStore.join(store, context, other.store, other.context);
    CausalContext seen = context.merge(other.context);
    return joined == store && seen == context ? this : new Causal<>(joined, seen);
  }

  /**
   * Returns the delta that removes all live dots. It has them in its context and an empty store.
   * O(n).
   */
  public Causal<S> removal() {
    List<Dot> dots = new ArrayList<>(store.size());
    store.forEachDot(dots::add);
    return delta(empty(store).store, dots);
  }

  /**
   * Returns the delta that writes {@code value} under the new {@code dot} and removes {@code
   * replaced}. O(replaced · log n). Merging it into the same {@code state} instance costs O(1),
   * even inside maps.
   */
  public static <V> Causal<DotFun<V>> write(
      Causal<DotFun<V>> state, Dot dot, V value, List<Dot> replaced) {
    DotFun<V> written = DotFun.of(dot, value);
    CausalContext context = contextOf(written, dot, replaced);
    CausalContext seen = state.context.with(dot);
    DotFun<V> kept = state.store.apply(state.context, DotFun.none(), replaced);
    // The outcome is known only if the dot is new and all that it replaces is here.
    if (seen == state.context || kept.size() + replaced.size() != state.store.size()) {
      return made(written, context);
    }
    DotFun<V> after = kept.isEmpty() ? written : kept.apply(state.context, written, dot);
    return made(written, context, state, made(after, seen));
  }

  /**
   * Returns the value of {@code map} under {@code key}, with the map's causal context. O(log n).
   *
   * @param shape any store with the expected shape
   * @throws IllegalArgumentException if the store under {@code key} has a different shape
   */
  @SuppressWarnings("unchecked") // The shapes are equal.
  public static <K, S extends DotStore> Causal<S> at(
      Causal<? extends DotMap<K, ? super S>> map, K key, S shape) {
    @Nullable DotStore present = (DotStore) map.store.get(key);
    if (present == null) {
      return new Causal<>((S) shape.empty(), map.context);
    }
    DotStore.requireSameShape(shape, present);
    return new Causal<>((S) present, map.context);
  }

  /**
   * Returns the map delta that applies {@code delta} to the value under {@code key}.
   *
   * <p>All keys of a map share one context, so a delta with too large a context would remove data
   * under other keys. The context of {@code delta} is therefore restricted to the dots under this
   * key and the dots that are new to the map. Passing the full new value instead of a delta is
   * slower, but safe.
   */
  public static <K, T extends DotStore> Causal<DotMap<K, T>> nested(
      Causal<DotMap<K, T>> map, K key, Causal<? extends T> delta) {
    return MapDeltas.nested(map, key, delta);
  }

  /**
   * Returns the delta that replaces everything under {@code key} of {@code map} with {@code store}.
   * O(log n) plus O(replaced dots).
   *
   * <p>Where possible, the delta caches the resulting map, so that merging it into the same {@code
   * map} instance costs O(1). Until that merge, the delta keeps a reference to {@code map}.
   *
   * @param dot the only dot in {@code store}
   * @throws IllegalArgumentException if {@code store} has other dots, or its shape differs from
   *     that of the existing store
   */
  public static <K, T extends DotStore> Causal<DotMap<K, T>> put(
      Causal<DotMap<K, T>> map, K key, T store, Dot dot) {
    return MapDeltas.put(map, key, store, dot);
  }

  /**
   * Returns the delta that replaces some of the dots under {@code key} of {@code map} with {@code
   * store}. O(log n) plus O(replaced).
   *
   * @param dot the only dot in {@code store}
   * @param replaced the dots to replace
   * @throws IllegalArgumentException if {@code store} has other dots, or its shape differs from
   *     that of the existing store
   */
  public static <K, T extends DotStore> Causal<DotMap<K, T>> put(
      Causal<DotMap<K, T>> map, K key, T store, Dot dot, List<Dot> replaced) {
    return MapDeltas.put(map, key, store, dot, replaced);
  }

  /**
   * Returns the delta that removes {@code key} from {@code map}; it is empty if the key is absent.
   * O(log n) plus O(removed dots). Like a write delta, it caches the resulting map.
   */
  public static <K, T extends DotStore> Causal<DotMap<K, T>> remove(
      Causal<DotMap<K, T>> map, K key) {
    return MapDeltas.remove(map, key);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof Causal<?> other
        && context.equals(other.context)
        && store.equals(other.store);
  }

  @Override
  public int hashCode() {
    return Objects.hash(store, context);
  }

  /** Formats as {@code store @ context}. */
  @Override
  public String toString() {
    return store + " @ " + context;
  }
}
