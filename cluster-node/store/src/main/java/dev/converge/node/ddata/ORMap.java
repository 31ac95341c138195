package dev.converge.node.ddata;

import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.NestedValues;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * A map of replicated values, stored as an {@code ormap}. A removal undoes the changes to its entry
 * that it has observed; concurrent ones survive.
 */
public final class ORMap<A, B extends ReplicatedData>
    extends View<dev.converge.crdt.ORMap<String, Variant>> {
  final Entries<A, B> entries;

  private ORMap(dev.converge.crdt.@Nullable ORMap<String, Variant> base, Entries<A, B> entries) {
    super(base);
    this.entries = entries;
  }

  public static <A, B extends ReplicatedData> ORMap<A, B> create() {
    return new ORMap<>(null, Entries.none());
  }

  public static <A, B extends ReplicatedData> ORMap<A, B> empty() {
    return create();
  }

  public boolean contains(A key) {
    return entries.contains(key);
  }

  public int size() {
    return entries.keys().size();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** Returns the entries, unmodifiable and in unspecified order. */
  public Map<A, B> getEntries() {
    return entries.toMap(value -> value);
  }

  public Option<B> get(A key) {
    return Option.apply(entries.get(key));
  }

  public ORMap<A, B> remove(SelfUniqueAddress node, A key) {
    return new ORMap<>(base, entries.remove(key));
  }

  /**
   * Merges a value into an entry. A counter, an {@link ORSet} or a map must be derived from the
   * entry's value, if there is one; otherwise the update fails.
   */
  public ORMap<A, B> put(SelfUniqueAddress node, A key, B value) {
    if (value instanceof PNCounterMap || value instanceof ORMultiMap) {
      throw new IllegalArgumentException(
          "an ORMap cannot hold the type "
              + value.getClass().getSimpleName()
              + ", which it would read as an ORMap; nest an ORMap of counters or sets instead");
    }
    return new ORMap<>(base, entries.put(key, value));
  }

  /** Changes an entry, which starts as {@code initial} if it is absent. */
  public ORMap<A, B> update(SelfUniqueAddress node, A key, B initial, Function<B, B> modify) {
    return put(node, key, modify.apply(Objects.requireNonNullElse(entries.get(key), initial)));
  }

  /** Works like {@link #update}. */
  public ORMap<A, B> updated(SelfUniqueAddress node, A key, B initial, Function<B, B> modify) {
    return update(node, key, initial, modify);
  }

  @SuppressWarnings("unchecked") // as in Pekko, a key's type arguments are trusted
  static <A, B extends ReplicatedData> ORMap<A, B> of(
      dev.converge.crdt.ORMap<String, Variant> stored, ValueCodec codec, List<Kind<?>> kinds) {
    Names<String> names = Names.ofMap(stored.keys(), codec);
    Function<A, B> read =
        key -> {
          List<String> found = names.of(key);
          if (found.size() > 1) {
            throw new IllegalStateException(
                "nodes have serialized the map key "
                    + key
                    + " differently; remove the entry, and use a key with one serialized form");
          }
          return (B) Kind.read(stored.get(found.get(0)).orElseThrow(), codec, kinds);
        };
    return new ORMap<>(stored, Entries.of(names, read));
  }

  private static <V extends CausalCrdt<V>> Variant write(
      View<V> value, Variant entry, Write write) {
    boolean isNew = entry.shown().isEmpty();
    return entry.update(
        write.writer().replica(), value.type().causal(), it -> value.writeTo(it, isNew, write));
  }

  /** Returns the number of levels of maps that the changes reach. */
  private int depth() {
    int below = 0;
    for (var change : entries.changes()) {
      if (change.getValue().value() instanceof ORMap<?, ?> nested) {
        below = Math.max(below, nested.depth());
      }
    }
    return below + 1;
  }

  @Override
  StoreType<dev.converge.crdt.ORMap<String, Variant>> type() {
    return StoreType.ORMAP;
  }

  @Override
  boolean keepsEntriesOf(String key) {
    return entries.keepsEntriesOf(key);
  }

  @Override
  Object content() {
    return getEntries();
  }

  @Override
  ORMap<A, B> detached() {
    return new ORMap<>(null, entries.detached());
  }

  @Override
  dev.converge.crdt.ORMap<String, Variant> applyTo(
      dev.converge.crdt.ORMap<String, Variant> target, Write write) {
    if (depth() > NestedValues.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "maps can be nested at most " + NestedValues.MAX_DEPTH + " levels deep");
    }
    Names<String> names = Names.ofMap(target.keys(), write.codec());
    var map = target;
    for (var change : entries.changes()) {
      B value = change.getValue().value();
      if (change.getValue().removes()) {
        for (String name : names.of(change.getKey())) {
          map = map.without(name);
        }
      }
      if (value instanceof View<?> view) {
        String name = names.forWriting(change.getKey());
        NestedValues.requireType(map.get(name), name, view.type());
        map = map.withUpdate(name, entry -> write(view, entry, write));
      }
    }
    return map;
  }
}
