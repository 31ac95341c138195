package dev.converge.node.ddata;

import dev.converge.crdt.Variant;
import dev.converge.node.store.StoreType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** An {@link ORMap} of {@link ORSet}s. */
public final class ORMultiMap<A, B> extends View<dev.converge.crdt.ORMap<String, Variant>> {
  private final ORMap<A, ORSet<B>> map;

  private ORMultiMap(ORMap<A, ORSet<B>> map) {
    super(map.base);
    this.map = map;
  }

  static <A, B> ORMultiMap<A, B> of(
      dev.converge.crdt.ORMap<String, Variant> stored, ValueCodec codec) {
    return new ORMultiMap<>(ORMap.of(stored, codec, List.of(Kind.ORSET)));
  }

  public static <A, B> ORMultiMap<A, B> create() {
    return new ORMultiMap<>(ORMap.create());
  }

  public static <A, B> ORMultiMap<A, B> empty() {
    return create();
  }

  public boolean contains(A key) {
    return map.contains(key);
  }

  public int size() {
    return map.size();
  }

  public boolean isEmpty() {
    return map.isEmpty();
  }

  /** Returns the entries, unmodifiable and in unspecified order. */
  public Map<A, Set<B>> getEntries() {
    return map.entries.toMap(ORSet::getElements);
  }

  public Option<scala.collection.immutable.Set<B>> get(A key) {
    return map.get(key).map(set -> CollectionConverters.asScala(set.getElements()).toSet());
  }

  /** Replaces the elements of a key. */
  public ORMultiMap<A, B> put(SelfUniqueAddress node, A key, Set<B> value) {
    ORSet<B> set = setOf(key).clear();
    for (B element : value) {
      set = set.add(node, element);
    }
    return new ORMultiMap<>(map.put(node, key, set));
  }

  public ORMultiMap<A, B> remove(SelfUniqueAddress node, A key) {
    return new ORMultiMap<>(map.remove(node, key));
  }

  public ORMultiMap<A, B> addBinding(SelfUniqueAddress node, A key, B element) {
    return new ORMultiMap<>(map.put(node, key, setOf(key).add(node, element)));
  }

  /** Removes an element, and with the last one its key. */
  public ORMultiMap<A, B> removeBinding(SelfUniqueAddress node, A key, B element) {
    ORSet<B> rest = setOf(key).remove(node, element);
    return rest.isEmpty() && !rest.hasUnreadable()
        ? remove(node, key)
        : new ORMultiMap<>(map.put(node, key, rest));
  }

  /** Replaces an element; does nothing if the two are equal. */
  public ORMultiMap<A, B> replaceBinding(
      SelfUniqueAddress node, A key, B oldElement, B newElement) {
    return oldElement.equals(newElement)
        ? this
        : addBinding(node, key, newElement).removeBinding(node, key, oldElement);
  }

  private ORSet<B> setOf(A key) {
    return Objects.requireNonNullElse(map.entries.get(key), ORSet.create());
  }

  @Override
  StoreType<dev.converge.crdt.ORMap<String, Variant>> type() {
    return StoreType.ORMAP;
  }

  @Override
  boolean keepsEntriesOf(String key) {
    return map.keepsEntriesOf(key);
  }

  @Override
  Object content() {
    return getEntries();
  }

  @Override
  ORMultiMap<A, B> detached() {
    return new ORMultiMap<>(map.detached());
  }

  @Override
  dev.converge.crdt.ORMap<String, Variant> applyTo(
      dev.converge.crdt.ORMap<String, Variant> target, Write write) {
    return map.applyTo(target, write);
  }
}
