package dev.converge.entity.internal.builtin;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose versions share structure, so that a change, its effect on a sum and
 * its discovery each cost O(log n). It is a weight-balanced tree with the parameters 3 and 2.
 * Thread-safe.
 */
@SuppressWarnings("JdkObsolete") // the released states have this interface
public final class SortedTree<V> extends AbstractMap<String, V> implements SortedMap<String, V> {

  /** Smaller sums are quick to compute again, so small states spend no memory on them. */
  private static final long REMEMBERED_FROM = 256;

  private final @Nullable Node<V> root;

  /** A pure function of an entry. Sums are kept for each distinct one, so use constants. */
  public interface Measure<V> {
    long of(String key, V value);
  }

  private record Sum(Measure<?> measure, long value, @Nullable Sum next) {}

  private abstract static class Summed<V> {
    /** A race only loses a sum, which is then computed again. */
    private @Nullable Sum sums;

    abstract long compute(Measure<V> measure);

    final long sum(Measure<V> measure) {
      for (Sum known = sums; known != null; known = known.next()) {
        if (known.measure().equals(measure)) {
          return known.value();
        }
      }
      long value = compute(measure);
      if (value >= REMEMBERED_FROM) {
        sums = new Sum(measure, value, sums);
      }
      return value;
    }
  }

  /** Outlives the copies of its node, so that a large value is measured only once. */
  private static final class Item<V> extends Summed<V> {
    final String key;
    final V value;

    Item(String key, V value) {
      this.key = key;
      this.value = value;
    }

    @Override
    long compute(Measure<V> measure) {
      return measure.of(key, value);
    }
  }

  private static final class Node<V> extends Summed<V> {
    final @Nullable Node<V> left;
    final Item<V> item;
    final @Nullable Node<V> right;
    final int weight;

    Node(@Nullable Node<V> left, Item<V> item, @Nullable Node<V> right) {
      this.left = left;
      this.item = item;
      this.right = right;
      this.weight = weight(left) + weight(right);
    }

    @Override
    long compute(Measure<V> measure) {
      return sumOf(left, measure) + item.sum(measure) + sumOf(right, measure);
    }
  }

  private SortedTree(@Nullable Node<V> root) {
    this.root = root;
  }

  public static <V> SortedTree<V> empty() {
    return new SortedTree<>(null);
  }

  /** Returns a tree as it is, and copies any other map. */
  public static <V> SortedTree<V> of(Map<String, V> entries) {
    if (entries instanceof SortedTree<V> tree) {
      return tree;
    }
    return of(entries, Function.identity());
  }

  /** Copies a map with other values, in O(n) if it is sorted. */
  static <T, V> SortedTree<V> of(Map<String, T> entries, Function<T, V> convert) {
    List<Item<V>> items = new ArrayList<>(entries.size());
    entries.forEach((key, value) -> items.add(new Item<>(key, convert.apply(value))));
    items.sort((a, b) -> a.key.compareTo(b.key));
    return new SortedTree<>(build(items, 0, items.size()));
  }

  private static <V> @Nullable Node<V> build(List<Item<V>> items, int from, int to) {
    int middle = (from + to) >>> 1;
    return from == to
        ? null
        : new Node<>(build(items, from, middle), items.get(middle), build(items, middle + 1, to));
  }

  /** Returns a version in which a key has this value, or none for null. */
  public SortedTree<V> with(String key, @Nullable V value) {
    return new SortedTree<>(changed(root, key, value));
  }

  private static <V> @Nullable Node<V> changed(
      @Nullable Node<V> node, String key, @Nullable V value) {
    if (node == null) {
      return value == null ? null : new Node<>(null, new Item<>(key, value), null);
    }
    int order = key.compareTo(node.item.key);
    if (order < 0) {
      return balanced(changed(node.left, key, value), node.item, node.right);
    } else if (order > 0) {
      return balanced(node.left, node.item, changed(node.right, key, value));
    } else if (value != null) {
      return new Node<>(node.left, new Item<>(node.item.key, value), node.right);
    } else if (node.right == null) {
      return node.left;
    }
    Item<V> next = end(node.right, true);
    return balanced(node.left, next, changed(node.right, next.key, null));
  }

  private static <V> Node<V> balanced(
      @Nullable Node<V> left, Item<V> item, @Nullable Node<V> right) {
    if (right != null && right.weight > 3 * weight(left)) {
      Node<V> inner = right.left;
      return inner == null || inner.weight < 2 * weight(right.right)
          ? new Node<>(new Node<>(left, item, inner), right.item, right.right)
          : new Node<>(
              new Node<>(left, item, inner.left),
              inner.item,
              new Node<>(inner.right, right.item, right.right));
    }
    if (left != null && left.weight > 3 * weight(right)) {
      Node<V> inner = left.right;
      return inner == null || inner.weight < 2 * weight(left.left)
          ? new Node<>(left.left, left.item, new Node<>(inner, item, right))
          : new Node<>(
              new Node<>(left.left, left.item, inner.left),
              inner.item,
              new Node<>(inner.right, item, right));
    }
    return new Node<>(left, item, right);
  }

  private static int weight(@Nullable Node<?> node) {
    return node == null ? 1 : node.weight;
  }

  private static <V> Item<V> end(@Nullable Node<V> node, boolean isFirst) {
    if (node == null) {
      throw new NoSuchElementException("the map is empty");
    }
    Node<V> further = isFirst ? node.left : node.right;
    return further == null ? node.item : end(further, isFirst);
  }

  /** Returns the sum over all entries. */
  public long sum(Measure<V> measure) {
    return sumOf(root, measure);
  }

  private static <V> long sumOf(@Nullable Node<V> node, Measure<V> measure) {
    return node == null ? 0 : node.sum(measure);
  }

  /** Returns the sum over the entries that precede a key. */
  public long sumBefore(String key, Measure<V> measure) {
    long sum = 0;
    for (Node<V> node = root; node != null; ) {
      boolean precedes = node.item.key.compareTo(key) < 0;
      sum += precedes ? sumOf(node.left, measure) + node.item.sum(measure) : 0;
      node = precedes ? node.right : node.left;
    }
    return sum;
  }

  /**
   * Returns a new set of the keys whose entries the two maps do not share. Their values may still
   * be equal.
   */
  public SortedSet<String> unsharedKeys(SortedTree<?> other) {
    SortedSet<String> keys = new TreeSet<>();
    other.addUnshared(root, keys);
    addUnshared(other.root, keys);
    return keys;
  }

  private void addUnshared(@Nullable Node<?> theirs, Set<String> keys) {
    Node<?> ours = theirs == null ? null : find(theirs.item.key);
    if (theirs != null && ours != theirs) {
      if (ours == null || ours.item != theirs.item) {
        keys.add(theirs.item.key);
      }
      addUnshared(theirs.left, keys);
      addUnshared(theirs.right, keys);
    }
  }

  private @Nullable Node<V> find(String key) {
    for (Node<V> node = root; node != null; ) {
      int order = key.compareTo(node.item.key);
      if (order == 0) {
        return node;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public @Nullable V get(Object key) {
    Node<V> node = key instanceof String name ? find(name) : null;
    return node == null ? null : node.item.value;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return weight(root) - 1;
  }

  @Override
  public void forEach(BiConsumer<? super String, ? super V> action) {
    visit(root, action);
  }

  private void visit(@Nullable Node<V> from, BiConsumer<? super String, ? super V> action) {
    for (Node<V> node = from; node != null; node = node.right) {
      visit(node.left, action);
      action.accept(node.item.key, node.item.value);
    }
  }

  @Override
  public Set<Map.Entry<String, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, V>> iterator() {
        List<Map.Entry<String, V>> all = new ArrayList<>(size());
        visit(root, (key, value) -> all.add(new SimpleImmutableEntry<>(key, value)));
        return Collections.unmodifiableList(all).iterator();
      }

      @Override
      public int size() {
        return SortedTree.this.size();
      }
    };
  }

  @Override
  public @Nullable Comparator<? super String> comparator() {
    return null;
  }

  @Override
  public String firstKey() {
    return end(root, true).key;
  }

  @Override
  public String lastKey() {
    return end(root, false).key;
  }

  @Override
  public SortedMap<String, V> subMap(String from, String to) {
    return of(new TreeMap<>(this).subMap(from, to));
  }

  @Override
  public SortedMap<String, V> headMap(String to) {
    return of(new TreeMap<>(this).headMap(to));
  }

  @Override
  public SortedMap<String, V> tailMap(String from) {
    return of(new TreeMap<>(this).tailMap(from));
  }
}
