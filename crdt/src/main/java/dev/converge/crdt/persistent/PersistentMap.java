package dev.converge.crdt.persistent;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash map whose updates share structure with the original.
 *
 * <p>The map is a compressed hash-array mapped prefix tree (CHAMP) whose leaves are buckets of up
 * to eight entries. The tree is canonical: maps with equal entries have the same shape, regardless
 * of their update history. {@link #get}, {@link #put} and {@link #remove} cost O(log<sub>32</sub>
 * n) in time and allocation. Only keys with identical 32-bit hashes share a larger bucket, which is
 * searched linearly. An entry uses 14 to 17 bytes in addition to its key and value. Iteration order
 * is unspecified. Null keys and values are rejected. Thread-safe. See Steindorfer, Vinju,
 * <em>Optimizing Hash-Array Mapped Tries for Fast and Lean Immutable JVM Collections</em> (OOPSLA
 * 2015).
 *
 * <pre>{@code
 * PersistentMap<String, Integer> one = PersistentMap.of("a", 1);
 * PersistentMap<String, Integer> two = one.put("b", 2);
 * int size = one.size();                                  // 1: as it was
 * }</pre>
 *
 * @param <K> the key type, whose {@code equals} and {@code hashCode} must be stable
 * @param <V> the value type
 */
public final class PersistentMap<K, V> implements Iterable<Map.Entry<K, V>> {
  private static final int WIDTH = 2;
  private static final PersistentMap<?, ?> EMPTY = new PersistentMap<>(Trie.EMPTY);

  /** See {@link Trie}. */
  private final Object root;

  private PersistentMap(Object root) {
    this.root = root;
  }

  /** The callback of {@link #forEachDifference}, called for each key that differs. */
  @FunctionalInterface
  public interface Difference<K, V> {
    /**
     * Receives one differing key.
     *
     * @param key the key
     * @param mine its value in the first map, or null if absent
     * @param theirs its value in the second map, or null if absent
     */
    void accept(K key, @Nullable V mine, @Nullable V theirs);
  }

  /** Returns the empty map. */
  @SuppressWarnings("unchecked") // It holds neither a key nor a value.
  public static <K, V> PersistentMap<K, V> empty() {
    return (PersistentMap<K, V>) EMPTY;
  }

  /** Returns a map with one entry. */
  public static <K, V> PersistentMap<K, V> of(K key, V value) {
    Object[] entry = {Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value")};
    return new PersistentMap<>(entry);
  }

  /** Returns a copy of {@code map}. O(n). */
  public static <K, V> PersistentMap<K, V> copyOf(Map<? extends K, ? extends V> map) {
    Builder<K, V> builder = builder();
    map.forEach(builder::put);
    return builder.build();
  }

  /**
   * Returns a map from each key to the value at the same index. O(n), with little allocation.
   *
   * @param keys the keys; for duplicates, the last value wins
   * @param values one value for each key
   */
  public static <K, V> PersistentMap<K, V> ofLists(List<K> keys, List<V> values) {
    if (keys.size() != values.size()) {
      throw new IllegalArgumentException(
          "the lists differ in length: " + keys.size() + " keys and " + values.size() + " values");
    }
    return keys.isEmpty()
        ? empty()
        : new PersistentMap<>(new BulkBuild(WIDTH, Entries.ofLists(keys, values)).build(0));
  }

  /** Returns a builder: O(n) with little allocation, whereas individual puts copy paths. */
  public static <K, V> Builder<K, V> builder() {
    return new Builder<>();
  }

  /** A builder for a map. Not thread-safe, and not reusable after {@link #build}. */
  public static final class Builder<K, V> {
    private final EntryList entries = new EntryList(WIDTH);

    private Builder() {}

    /** Adds an entry. For duplicate keys, the last value wins. */
    public Builder<K, V> put(K key, V value) {
      entries.add(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
      return this;
    }

    /**
     * Builds the map. O(n).
     *
     * @throws IllegalStateException if this method was already called
     */
    public PersistentMap<K, V> build() {
      Object root = entries.build();
      return root == Trie.EMPTY ? empty() : new PersistentMap<>(root);
    }
  }

  private PersistentMap<K, V> with(Object changed) {
    return changed == root ? this : new PersistentMap<>(changed);
  }

  /** Returns the number of entries. O(1). */
  public int size() {
    return Trie.size(root, WIDTH);
  }

  /** Returns whether there are no entries. */
  public boolean isEmpty() {
    return root == Trie.EMPTY;
  }

  /** Returns the value of {@code key}, null if there is none. */
  @SuppressWarnings("unchecked") // All values are V.
  public @Nullable V get(K key) {
    return (V) Trie.get(root, WIDTH, key);
  }

  /** Returns whether there is a value for {@code key}. */
  public boolean containsKey(K key) {
    return Trie.get(root, WIDTH, key) != null;
  }

  /** Returns the stored key instance that equals {@code key}; null if there is none. */
  @SuppressWarnings("unchecked") // All keys are K.
  public @Nullable K presentKey(K key) {
    return (K) Trie.presentKey(root, WIDTH, key);
  }

  /** Returns the only key, or null if the map does not have exactly one. O(1). */
  @SuppressWarnings("unchecked") // All keys are K.
  public @Nullable K onlyKey() {
    return root instanceof Object[] bucket && bucket.length == WIDTH ? (K) bucket[0] : null;
  }

  /** Returns a key whose entry satisfies {@code condition}, null if there is none. O(n). */
  @SuppressWarnings("unchecked") // All keys are K, all values V.
  public @Nullable K findKey(BiPredicate<? super K, ? super V> condition) {
    return (K) Trie.findKey(root, WIDTH, (BiPredicate<Object, Object>) condition);
  }

  /**
   * Returns a map in which {@code key} has {@code value}, or this map if the key already has that
   * instance.
   */
  public PersistentMap<K, V> put(K key, V value) {
    Objects.requireNonNull(key, "key");
    return with(Trie.put(root, WIDTH, key, Objects.requireNonNull(value, "value")));
  }

  /**
   * A holder for the value that a put replaced. Not thread-safe; use each instance for one put
   * only.
   */
  public static final class Previous<V> {
    /** A marker for a put that must not replace a value. */
    static final Previous<Object> KEPT = new Previous<>();

    private @Nullable V value;

    public Previous() {}

    /** Returns the previous value, or null if the key was absent. */
    public @Nullable V value() {
      return value;
    }

    /** Returns whether the existing value {@code was} is to be kept; otherwise records it. */
    @SuppressWarnings("unchecked") // All values are V.
    boolean keeps(Object was) {
      if (this == KEPT) {
        return true;
      }
      value = (V) was;
      return false;
    }
  }

  /** Puts an entry and records the replaced value in {@code previous}, without a second look-up. */
  public PersistentMap<K, V> put(K key, V value, Previous<V> previous) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    return with(Trie.put(root, WIDTH, key, value, previous));
  }

  /**
   * Returns a map in which {@code key} has {@code value}, or this map if the key is already
   * present.
   */
  public PersistentMap<K, V> putIfAbsent(K key, V value) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    return with(Trie.put(root, WIDTH, key, value, Previous.KEPT));
  }

  /** Returns a map without {@code key}, or this map if the key is absent. */
  public PersistentMap<K, V> remove(K key) {
    Object changed = Trie.remove(root, WIDTH, key, Trie.hash(key), 0);
    return changed == Trie.EMPTY ? empty() : with(changed);
  }

  /**
   * Merges two maps, calling {@code combine} with this map's value and the other's where both have
   * a key. Shared structure is skipped: the cost is O(n) for unrelated maps, and O(d · log n) for
   * maps that differ in d entries and share the rest, or for a small map and a large one. If the
   * result equals this map, or else the other, that instance is returned. {@code combine} must give
   * equal values for equal arguments: it is not called when both are the same object.
   */
  @SuppressWarnings("unchecked") // All values are V.
  public PersistentMap<K, V> merge(PersistentMap<K, V> other, BinaryOperator<V> combine) {
    if (other.isEmpty()) {
      return this;
    }
    Object merged =
        new Union(WIDTH, (mine, theirs) -> combine.apply((V) mine, (V) theirs))
            .of(root, other.root, 0);
    return merged == other.root ? other : with(merged);
  }

  /**
   * Calls {@code action} for each key that is in only one map or whose values are different
   * instances, even if they are equal. Shared structure is skipped, so this costs O(n) for
   * unrelated maps and much less if one is derived from the other.
   */
  @SuppressWarnings("unchecked") // All keys are K, all values V.
  public void forEachDifference(PersistentMap<K, V> other, Difference<K, V> action) {
    new Differences(WIDTH, (Difference<Object, Object>) action).between(root, other.root, 0);
  }

  /** Calls {@code action} for each entry. */
  @SuppressWarnings("unchecked") // All keys are K, all values V.
  public void forEach(BiConsumer<? super K, ? super V> action) {
    Trie.forEach(root, WIDTH, (BiConsumer<Object, Object>) action);
  }

  /** Returns an iterator over the entries, which does not support removal. */
  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    return new TrieIterator<>(root, WIDTH) {
      @Override
      @SuppressWarnings("unchecked") // All keys are K, all values V.
      Map.Entry<K, V> item(Object key, Object value) {
        return Map.entry((K) key, (V) value);
      }
    };
  }

  /** Compares the entries. O(n); shared structure is skipped. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof PersistentMap<?, ?> other && Trie.equal(root, other.root, WIDTH);
  }

  /** Computes the hash as specified by {@link Map#hashCode}. O(n). */
  @Override
  public int hashCode() {
    int[] hash = {0};
    forEach((key, value) -> hash[0] += key.hashCode() ^ value.hashCode());
    return hash[0];
  }

  /** Formats as {@code {key=value, ...}}, in unspecified order. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    forEach((k, v) -> text.append(text.length() > 1 ? ", " : "").append(k).append('=').append(v));
    return text.append('}').toString();
  }
}
