package dev.converge.crdt.persistent;

import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map with non-negative {@code long} keys, implemented as a 32-way radix tree. Updates
 * share structure with the original.
 *
 * <p>The map is designed for sequentially assigned keys, of which any fraction may remain.
 * Excluding the values, an entry uses about 4.7 bytes in dense runs and about 40 bytes when keys
 * are sparse; memory usage depends on the number of entries, not on the key range. The tree is
 * canonical: maps with equal entries have the same shape. {@link #get}, {@link #put} and {@link
 * #remove} cost O(log<sub>32</sub> range), which is at most O(log n) for dense keys. Null values
 * are rejected. Thread-safe. See Okasaki, Gill, <em>Fast Mergeable Integer Maps</em> (1998) for
 * path compression.
 *
 * <pre>{@code
 * PersistentLongMap<String> one = PersistentLongMap.<String>empty().put(1, "a");
 * PersistentLongMap<String> two = one.put(2, "b");
 * int size = one.size();                                  // 1: as it was
 * }</pre>
 *
 * @param <V> the value type
 */
@SuppressWarnings("unchecked") // All values are V.
public final class PersistentLongMap<V> {
  private static final PersistentLongMap<?> EMPTY = new PersistentLongMap<>(null, 0);

  /** See {@link LongNode}. */
  private final @Nullable Object root;

  private final int size;

  private PersistentLongMap(@Nullable Object root, int size) {
    this.root = root;
    this.size = size;
  }

  /** The callback of {@link #forEach}. */
  @FunctionalInterface
  public interface EntryConsumer<V> {
    /** Receives one entry. */
    void accept(long key, V value);
  }

  /** The callback of {@link #forEachDifference}, called for each key that differs. */
  @FunctionalInterface
  public interface Difference<V> {
    /**
     * Receives one differing key.
     *
     * @param key the key
     * @param mine its value in the first map, or null if absent
     * @param theirs its value in the second map, or null if absent
     */
    void accept(long key, @Nullable V mine, @Nullable V theirs);
  }

  /** Returns the empty map. */
  public static <V> PersistentLongMap<V> empty() {
    return (PersistentLongMap<V>) EMPTY;
  }

  /**
   * Builds a map from sorted keys. O(n), without temporary allocations.
   *
   * @param keys strictly ascending keys, of which the first {@code count} are used
   * @param values returns the value for the key at an index
   * @throws IllegalArgumentException if the keys are negative or not strictly ascending
   */
  public static <V> PersistentLongMap<V> ofAscending(
      long[] keys, IntFunction<? extends V> values, int count) {
    return ofAscending(keys, values, 0, count);
  }

  /**
   * Builds a map from the entries at indexes {@code from} to {@code end} (exclusive). O(n), without
   * temporary allocations.
   *
   * @param keys the keys, strictly ascending within that range
   * @param values the value for each key, at the same index
   * @throws IllegalArgumentException if the keys are negative or not strictly ascending
   */
  public static <V> PersistentLongMap<V> ofAscending(
      long[] keys, List<? extends V> values, int from, int end) {
    return ofAscending(keys, values::get, from, end);
  }

  private static <V> PersistentLongMap<V> ofAscending(
      long[] keys, IntFunction<? extends V> values, int from, int end) {
    if (from == end) {
      return empty();
    }
    for (int i = from; i < end; i++) {
      if (keys[i] < 0 || (i > from && keys[i] <= keys[i - 1])) {
        throw new IllegalArgumentException(
            "keys must be non-negative and strictly ascending, but found " + keys[i]);
      }
    }
    return new PersistentLongMap<>(
        LongNode.build(keys, values, from, end, LongNode.NONE), end - from);
  }

  /** Returns the number of entries. O(1). */
  public int size() {
    return size;
  }

  /** Returns whether there are no entries. */
  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the greatest key, -1 if there are no entries. O(log n). */
  public long lastKey() {
    return root == null ? -1 : LongNode.lastKey(root, 0, LongNode.NONE);
  }

  /** Returns the least key, -1 if there are no entries. O(log n). */
  public long firstKey() {
    return root == null ? -1 : LongNode.firstKey(root, 0, LongNode.NONE);
  }

  /** Returns the value of {@code key}, null if there is none. */
  public @Nullable V get(long key) {
    return root == null ? null : (V) LongNode.get(root, key);
  }

  /**
   * Returns a map in which {@code key} has {@code value}, or this map if the key already has that
   * instance.
   *
   * @throws IllegalArgumentException if {@code key} is negative
   */
  public PersistentLongMap<V> put(long key, V value) {
    Objects.requireNonNull(value, "value");
    if (key < 0) {
      throw new IllegalArgumentException("a key must not be negative, but was " + key);
    }
    if (root == null) {
      return new PersistentLongMap<>(new LongNode.Leaf(key, value), 1);
    }
    // One walk down, copying; the copy of a node goes into the copy of the one above.
    Object[] top = new Object[1];
    Object[] above = top;
    int at = 0;
    Object node = root;
    int shift = LongNode.NONE;
    while (true) {
      Object[] slots;
      if (node instanceof Object[] full) {
        shift -= LongNode.BITS;
        slots = full.clone();
        above[at] = slots;
        at = (int) (key >>> shift) & LongNode.WAYS - 1;
      } else if (node instanceof LongNode branch && branch.has(key)) {
        shift = branch.shift;
        slots = branch.slots.clone();
        above[at] = branch.withSlots(slots);
        at = branch.slotOf(key);
      } else {
        boolean present = node instanceof LongNode.Leaf leaf && leaf.key == key;
        above[at] = LongNode.insert(node, shift, key, value);
        return with(top[0], present, present ? ((LongNode.Leaf) node).value : null, value);
      }
      node = slots[at];
      if (shift == 0) {
        slots[at] = value;
        return with(top[0], true, node, value);
      }
      above = slots;
    }
  }

  /**
   * Returns a map with additional entries, whose keys must all be absent. Adjacent keys are
   * inserted in bulk.
   *
   * @param keys strictly ascending keys, of which the first {@code count} are used
   * @param values the value for each key
   */
  public PersistentLongMap<V> putAscending(long[] keys, Object[] values, int count) {
    PersistentLongMap<V> result = this;
    for (int from = 0; from < count; ) {
      int end = from + 1;
      while (end < count && keys[end] >>> LongNode.BITS == keys[from] >>> LongNode.BITS) {
        end++;
      }
      PersistentLongMap<V> whole =
          end - from > 1 ? result.withBlock(keys, values, from, end) : null;
      result = whole != null ? whole : result.put(keys[from], (V) values[from]);
      from = whole != null ? end : from + 1;
    }
    return result;
  }

  /**
   * Adds entries to one node at level 0; returns null if there is no such node, or not all are new.
   */
  private @Nullable PersistentLongMap<V> withBlock(
      long[] keys, Object[] values, int from, int end) {
    long key = keys[from];
    Object[] top = new Object[1];
    Object[] above = top;
    int at = 0;
    Object node = root;
    int shift = LongNode.NONE;
    while (true) {
      Object[] slots;
      if (node instanceof Object[] full && shift > LongNode.BITS) {
        shift -= LongNode.BITS;
        slots = full.clone();
        above[at] = slots;
        at = (int) (key >>> shift) & LongNode.WAYS - 1;
      } else if (node instanceof LongNode branch && branch.shift > 0 && branch.has(key)) {
        shift = branch.shift;
        slots = branch.slots.clone();
        above[at] = branch.withSlots(slots);
        at = branch.slotOf(key);
      } else {
        Object grown =
            node instanceof LongNode branch
                ? branch.withBlock(shift, keys, values, from, end)
                : null;
        if (grown == null) {
          return null;
        }
        above[at] = grown;
        return new PersistentLongMap<>(top[0], size + end - from);
      }
      node = slots[at];
      above = slots;
    }
  }

  private PersistentLongMap<V> with(
      @Nullable Object changed, boolean present, @Nullable Object was, V value) {
    return was == value ? this : new PersistentLongMap<>(changed, present ? size : size + 1);
  }

  /** Returns a map without {@code key}, or this map if the key is absent. */
  public PersistentLongMap<V> remove(long key) {
    if (root == null) {
      return this;
    }
    if (root instanceof LongNode.Leaf leaf) {
      return leaf.key == key ? empty() : this;
    }
    Object[] top = new Object[1];
    Object[] above = top;
    int at = 0;
    Object node = root;
    int shift = LongNode.NONE;
    while (true) {
      int parentShift = shift;
      LongNode branch = node instanceof LongNode found ? found : null;
      if (branch != null && !branch.has(key)) {
        return this;
      }
      Object[] slots = branch != null ? branch.slots : (Object[]) node;
      shift = branch != null ? branch.shift : shift - LongNode.BITS;
      int slot = branch != null ? branch.slotOf(key) : (int) (key >>> shift) & LongNode.WAYS - 1;
      Object child = slots[slot];
      if (shift == 0 || child instanceof LongNode.Leaf) {
        if (shift > 0 && ((LongNode.Leaf) child).key != key) {
          return this;
        }
        int bitmap = branch != null ? branch.bitmap : -1;
        above[at] = LongNode.without(key, shift, bitmap, slots, slot, parentShift);
        return new PersistentLongMap<>(top[0], size - 1);
      }
      Object[] copy = slots.clone();
      above[at] = branch != null ? branch.withSlots(copy) : copy;
      above = copy;
      at = slot;
      node = child;
    }
  }

  /**
   * Returns a map without the given keys, or this map if all are absent. Each affected path is
   * copied only once.
   *
   * @param keys the keys in ascending order
   */
  public PersistentLongMap<V> removeAscending(long... keys) {
    if (root == null || keys.length == 0) {
      return this;
    }
    LongRemoval removal = new LongRemoval(keys);
    Object left = removal.without(root, 0, LongNode.NONE, 0, keys.length);
    return left == root
        ? this
        : left == null ? empty() : new PersistentLongMap<>(left, size - removal.removed);
  }

  /** Calls {@code action} for each entry, by ascending key. */
  public void forEach(EntryConsumer<? super V> action) {
    if (root != null) {
      LongNode.forEach(root, 0, LongNode.NONE, (EntryConsumer<Object>) action);
    }
  }

  /** Tests the values in ascending key order, and stops at the first that passes. */
  public boolean anyMatch(Predicate<? super V> test) {
    return root != null && LongNode.anyMatch(root, 0, LongNode.NONE, (Predicate<Object>) test);
  }

  /**
   * Calls {@code action}, in ascending key order, for each key that is in only one map or whose
   * values are different instances, even if they are equal. Shared structure is skipped.
   */
  public void forEachDifference(PersistentLongMap<V> other, Difference<V> action) {
    if (root != other.root) {
      LongDifferences.between(root, other.root, (Difference<Object>) action);
    }
  }

  /** Compares the entries. O(n); shared structure is skipped. */
  @Override
  public boolean equals(@Nullable Object o) {
    if (!(o instanceof PersistentLongMap<?> other) || size != other.size) {
      return false;
    }
    return root == other.root
        || (root != null && other.root != null && LongNode.equal(root, other.root, LongNode.NONE));
  }

  /** Computes the hash as specified by {@link java.util.Map#hashCode}. O(n). */
  @Override
  public int hashCode() {
    int[] hash = {0};
    forEach((key, value) -> hash[0] += Long.hashCode(key) ^ value.hashCode());
    return hash[0];
  }

  /** Formats as {@code {7=value, ...}}, ascending. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    forEach((k, v) -> text.append(text.length() > 1 ? ", " : "").append(k).append('=').append(v));
    return text.append('}').toString();
  }
}
