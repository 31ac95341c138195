package dev.converge.crdt.causal;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.persistent.PersistentMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A dot store that maps keys to nested stores. A key is present as long as its store has a live
 * dot. With {@code S = DotStore}, each key can have a store of a different shape.
 *
 * <p>The map also keeps an index from dots to keys, which lets it merge a delta in O(delta · log
 * n). The index is updated lazily and lags by up to {@value #MOST_LAG} changes, so most writes do
 * not touch it. The O(log n) cost of a write is therefore amortized, and a single write can cost up
 * to {@value #MOST_LAG} times as much. Maps with few dots, which include most deltas, have no index
 * and are scanned instead.
 *
 * <pre>{@code
 * DotMap<String, DotSet> elements = DotMap.of("milk", DotSet.of(Dot.of(phone, 1)));
 * boolean in = elements.containsKey("milk");              // true
 * }</pre>
 *
 * @param <K> the key type, whose {@code equals} and {@code hashCode} must be stable
 * @param <S> the type of the nested stores
 */
public final class DotMap<K, S extends DotStore> extends DotStore
    implements Iterable<Map.Entry<K, S>> {
  /** The most dots that are looked through without an index. */
  static final int FEW = 4;

  /** The most changes by which the index lags behind; less in small maps, for the memory. */
  static final int MOST_LAG = 128;

  private static final DotMap<?, ?> EMPTY = new DotMap<>(PersistentMap.empty(), null, 0);

  /** No store is empty. */
  final PersistentMap<K, S> stores;

  /**
   * The key of each dot in {@link #stores}; null if and only if there are at most {@link #FEW}
   * dots. Lazily replaced by its settled form; racing threads only repeat the work.
   */
  private @Nullable DotIndex<K> index;

  /** The number of dots. */
  private final int size;

  DotMap(PersistentMap<K, S> stores, @Nullable DotIndex<K> index, int size) {
    this.stores = stores;
    this.index = index;
    this.size = size;
  }

  /** Returns the empty map. */
  @SuppressWarnings("unchecked") // It holds neither a key nor a store.
  public static <K, S extends DotStore> DotMap<K, S> none() {
    return (DotMap<K, S>) EMPTY;
  }

  /**
   * Returns a map with one key, or the empty map if {@code store} is empty. O(dots of the store).
   */
  public static <K, S extends DotStore> DotMap<K, S> of(K key, S store) {
    int size = store.size();
    if (size > FEW) {
      return DotMap.<K, S>builder().put(key, store).build();
    }
    return size == 0 ? none() : new DotMap<>(PersistentMap.of(key, store), null, size);
  }

  /**
   * Returns a map of the given entries, omitting empty stores. O(dots).
   *
   * @throws IllegalArgumentException if a dot appears under two keys
   */
  public static <K, S extends DotStore> DotMap<K, S> of(Map<K, S> stores) {
    Builder<K, S> builder = builder();
    stores.forEach(builder::put);
    return builder.build();
  }

  /**
   * Returns a map from each key to the store at the same index. O(dots). Allocation is lowest if
   * each store has one dot and the dots are sorted.
   *
   * @param keys distinct keys
   * @param stores one non-empty store for each key
   * @throws IllegalArgumentException if a key is duplicated, a dot appears under two keys, a store
   *     is empty, or the lists differ in length
   */
  public static <K, S extends DotStore> DotMap<K, S> ofLists(List<K> keys, List<S> stores) {
    int count = keys.size();
    if (stores.size() != count) {
      throw new IllegalArgumentException(
          "the lists differ in length: " + count + " keys and " + stores.size() + " stores");
    }
    DotMap<K, S> few = count <= FEW ? ofFew(keys, stores) : null;
    if (few != null) {
      return few;
    }
    DotIndex<K> index = OneDotEach.index(keys, stores);
    if (count <= FEW || index == null) {
      Builder<K, S> builder = builder();
      for (int i = 0; i < count; i++) {
        if (stores.get(i).isEmpty()) {
          throw new IllegalArgumentException("the store of " + keys.get(i) + " is empty");
        }
        builder.put(keys.get(i), stores.get(i));
      }
      return builder.build();
    }
    PersistentMap<K, S> built = PersistentMap.ofLists(keys, stores);
    if (built.size() != count) {
      throw new IllegalArgumentException("duplicate key");
    }
    return new DotMap<>(built, index, count);
  }

  /** Builds a map that needs no index, as most deltas are; null if it has more dots or a fault. */
  private static <K, S extends DotStore> @Nullable DotMap<K, S> ofFew(
      List<K> keys, List<S> stores) {
    PersistentMap<K, S> map = PersistentMap.empty();
    List<Dot> dots = new ArrayList<>(FEW);
    for (int i = 0; i < keys.size(); i++) {
      S store = stores.get(i);
      if (store.isEmpty() || dots.size() + store.size() > FEW) {
        return null;
      }
      for (Dot dot : dots) {
        if (store.contains(dot)) {
          return null;
        }
      }
      store.forEachDot(dots::add);
      map = map.put(keys.get(i), store);
    }
    return map.size() == keys.size() ? of(map, null, dots.size()) : null;
  }

  /** Returns a builder for a large map: O(dots), with little allocation. */
  public static <K, S extends DotStore> Builder<K, S> builder() {
    return new Builder<>();
  }

  /** A builder for a map. Not thread-safe, and not reusable after {@link #build}. */
  public static final class Builder<K, S extends DotStore> {
    private final PersistentMap.Builder<K, S> stores = PersistentMap.builder();
    private final DotIndexBuilder<K> index = new DotIndexBuilder<>();
    private int keys;
    private int dots;

    private Builder() {}

    /** Adds a key and its store. An empty store is ignored. */
    public Builder<K, S> put(K key, S store) {
      int size = store.size();
      if (size > 0) {
        stores.put(key, store);
        store.forEachDot(dot -> index.add(dot.replica(), dot.sequence(), key));
        keys++;
        dots = Math.addExact(dots, size);
      }
      return this;
    }

    /**
     * Builds the map. O(dots).
     *
     * @throws IllegalArgumentException if a key was added twice, or a dot appears under two keys
     * @throws IllegalStateException if this method was already called
     */
    public DotMap<K, S> build() {
      PersistentMap<K, S> built = stores.build();
      if (built.size() != keys) {
        throw new IllegalArgumentException("duplicate key");
      }
      // Also of few dots it is built: it finds a dot that stands under two keys.
      DotIndex<K> dotIndex = index.build();
      return dots == 0 ? none() : new DotMap<>(built, dots > FEW ? dotIndex : null, dots);
    }
  }

  /** Returns the store of {@code key}; null if there is none. O(log n). */
  public @Nullable S get(K key) {
    return stores.get(key);
  }

  /** Returns the key whose store contains {@code dot}; null if the dot is not live. O(log n). */
  public @Nullable K keyOf(Dot dot) {
    DotIndex<K> present = index;
    if (present == null) {
      K only = stores.onlyKey();
      if (only != null) {
        return isUnder(only, dot) ? only : null;
      }
      return stores.findKey((key, store) -> store.contains(dot));
    }
    K key = present.inTrees(dot);
    if (present.lag() == 0) {
      return key;
    }
    return key != null && isUnder(key, dot) ? key : index().inTrees(dot);
  }

  /** Returns whether {@code dot} is alive under {@code key}. */
  boolean isUnder(K key, Dot dot) {
    S store = stores.get(key);
    return store != null && store.contains(dot);
  }

  /** Returns the index without a lag. */
  private DotIndex<K> index() {
    DotIndex<K> present = index;
    if (present == null) {
      return indexOf(stores);
    }
    if (present.lag() > 0) {
      present = present.settled(stores);
      index = present;
    }
    return present;
  }

  private static <K> DotIndex<K> indexOf(PersistentMap<K, ? extends DotStore> stores) {
    DotIndexBuilder<K> builder = new DotIndexBuilder<>();
    stores.forEach(
        (key, store) -> store.forEachDot(dot -> builder.add(dot.replica(), dot.sequence(), key)));
    return builder.build();
  }

  /** Returns the index with room for one more change; null if there is none. */
  @Nullable DotIndex<K> indexToChange() {
    return index != null && index.lag() >= mostLag(size) ? index() : index;
  }

  static int mostLag(int size) {
    return Math.min(MOST_LAG, 16 + size / 512);
  }

  /** Returns whether {@code key} has a live dot. O(log n). */
  public boolean containsKey(K key) {
    return stores.containsKey(key);
  }

  /** Returns the number of keys. O(1). */
  public int keyCount() {
    return stores.size();
  }

  /** Returns the keys with their stores, none of them empty, in unspecified order. */
  @Override
  public Iterator<Map.Entry<K, S>> iterator() {
    return stores.iterator();
  }

  /** Calls {@code action} for each key and its store, in unspecified order. */
  public void forEach(BiConsumer<? super K, ? super S> action) {
    stores.forEach(action);
  }

  /**
   * Calls {@code action} for each key whose store is not the same instance in both maps. The stores
   * may still be equal if the maps were built independently. Shared structure is skipped, so
   * comparing a map with one derived from it takes time proportional to the changes.
   */
  public void forEachChangedKey(DotMap<K, S> other, Consumer<? super K> action) {
    stores.forEachDifference(other.stores, (key, mine, theirs) -> action.accept(key));
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean contains(Dot dot) {
    return keyOf(dot) != null;
  }

  @Override
  public void forEachDot(Consumer<? super Dot> action) {
    if (index != null) {
      index().forEach((replica, sequence) -> action.accept(new Dot(replica, sequence)));
    } else {
      stores.forEach((key, store) -> store.forEachDot(action));
    }
  }

  @Override
  public void forEachDotParts(DotParts action) {
    if (index != null) {
      index().forEach(action::accept);
    } else {
      stores.forEach((key, store) -> store.forEachDotParts(action));
    }
  }

  @Override
  boolean isSurelyWithin(VersionVector vector) {
    return index != null && index().isWithin(vector);
  }

  @Override
  public DotMap<K, S> empty() {
    return none();
  }

  @Override
  Class<?> shape() {
    return DotMap.class;
  }

  /**
   * Creates a map of these parts; {@code index} may be null if it is to have none, or none is
   * there.
   */
  static <K, S extends DotStore> DotMap<K, S> of(
      PersistentMap<K, S> stores, @Nullable DotIndex<K> index, int size) {
    if (size > FEW) {
      return new DotMap<>(stores, index != null ? index : indexOf(stores), size);
    }
    return size == 0 ? none() : new DotMap<>(stores, null, size);
  }

  /**
   * Returns a copy in which the store under {@code key} has changed.
   *
   * @param key the very object by which they hold it, if something is there and nothing was
   * @param added the dot that is new there, null if there is none
   * @param gone the dots that are gone from there
   */
  DotMap<K, S> with(PersistentMap<K, S> changed, K key, @Nullable Dot added, List<Dot> gone) {
    DotIndex<K> changedIndex = indexToChange();
    int gones = gone.size();
    if (changedIndex != null) {
      for (int i = added == null ? 0 : 1; i < gones; i++) {
        changedIndex = changedIndex.remove(gone.get(i));
      }
      if (added != null) {
        changedIndex =
            gones == 0
                ? changedIndex.add(added, key)
                : changedIndex.replace(gone.get(0), added, key);
      }
    }
    return of(changed, changedIndex, size + (added == null ? 0 : 1) - gones);
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal, and the join keeps them.
  DotMap<K, S> apply(CausalContext context, DotStore delta, Dot dot) {
    requireSameShape(this, delta);
    return new MapJoin<>(this, context, (DotMap<K, S>) delta).of(dot);
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal, and the join keeps them.
  DotMap<K, S> apply(CausalContext context, DotStore delta, Collection<Dot> relevant) {
    requireSameShape(this, delta);
    return new MapJoin<>(this, context, (DotMap<K, S>) delta).of(relevant);
  }

  S someStore(K key) {
    S store = stores.get(key);
    if (store == null) {
      throw new IllegalStateException("a dot is indexed under " + key + ", which has no store");
    }
    return store;
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal.
  void forEachDifference(
      DotStore other, Consumer<? super Dot> onlyMine, Consumer<? super Dot> onlyTheirs) {
    index()
        .forEachDifference(
            ((DotMap<K, S>) other).index(),
            (replica, sequence, mine, theirs) -> {
              if (theirs == null) {
                onlyMine.accept(new Dot(replica, sequence));
              } else if (mine == null) {
                onlyTheirs.accept(new Dot(replica, sequence));
              } else if (mine.hashCode() != theirs.hashCode()) {
                // Equality would fetch what both keys hold, which takes longer than all else here.
                throw conflict(replica, sequence, mine, theirs);
              }
            });
  }

  private static DotConflictException conflict(
      ReplicaId replica, long sequence, Object mine, Object theirs) {
    return new DotConflictException(new Dot(replica, sequence), "key " + mine, "key " + theirs);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof DotMap<?, ?> other && size == other.size && stores.equals(other.stores);
  }

  @Override
  public int hashCode() {
    return stores.hashCode();
  }

  /** Formats as <code>{key=store}</code>. */
  @Override
  public String toString() {
    return stores.toString();
  }
}
