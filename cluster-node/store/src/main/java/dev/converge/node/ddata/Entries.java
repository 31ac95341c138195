package dev.converge.node.ddata;

import dev.converge.crdt.persistent.PersistentMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a stored set or map, decoded on demand, with pending changes. Immutable.
 *
 * @param names null if nothing is stored
 * @param stored returns the value of a key that {@code names} has
 */
record Entries<K, X>(
    @Nullable Names<?> names, Function<K, X> stored, PersistentMap<K, Change<X>> changes) {
  /**
   * The net change of one entry.
   *
   * @param removes whether the stored entry is removed first
   * @param value null if the entry stays removed
   */
  record Change<X>(boolean removes, @Nullable X value) {}

  static <K, X> Entries<K, X> none() {
    return of(
        null,
        _ -> {
          throw new IllegalStateException("nothing is stored");
        });
  }

  static <K, X> Entries<K, X> of(@Nullable Names<?> names, Function<K, X> stored) {
    return new Entries<>(names, stored, PersistentMap.empty());
  }

  boolean contains(K key) {
    Change<X> change = changes.get(key);
    return change != null ? change.value != null : names != null && !names.of(key).isEmpty();
  }

  @Nullable X get(K key) {
    Change<X> change = changes.get(key);
    if (change != null) {
      return change.value;
    }
    return contains(key) ? stored.apply(key) : null;
  }

  Entries<K, X> put(K key, X value) {
    Objects.requireNonNull(value, "a value of Distributed Data must not be null");
    Change<X> earlier = changes.get(key);
    return new Entries<>(
        names, stored, changes.put(key, new Change<>(earlier != null && earlier.removes, value)));
  }

  Entries<K, X> remove(K key) {
    return new Entries<>(
        names,
        stored,
        names == null ? changes.remove(key) : changes.put(key, new Change<>(true, null)));
  }

  @SuppressWarnings("unchecked") // as in Pekko, a key's type arguments are trusted
  Set<K> keys() {
    Set<K> keys = names == null ? Set.of() : (Set<K>) names.all().keySet();
    if (!changes.isEmpty()) {
      keys = new LinkedHashSet<>(keys);
      for (Map.Entry<K, Change<X>> change : changes) {
        if (change.getValue().value == null) {
          keys.remove(change.getKey());
        } else {
          keys.add(change.getKey());
        }
      }
    }
    return Collections.unmodifiableSet(keys);
  }

  <R> Map<K, R> toMap(Function<X, R> shown) {
    Map<K, R> all = new LinkedHashMap<>();
    Names.readEach(keys(), key -> all.put(key, shown.apply(Objects.requireNonNull(get(key)))));
    return Collections.unmodifiableMap(all);
  }

  /** See {@link View#keepsEntriesOf}. */
  boolean keepsEntriesOf(String key) {
    return names != null && names.source.equals(key) && !keys().isEmpty();
  }

  /** See {@link View#detached}. */
  Entries<K, X> detached() {
    Entries<K, X> copy = none();
    for (K key : keys()) {
      copy = copy.put(key, Objects.requireNonNull(get(key)));
    }
    return copy;
  }
}
