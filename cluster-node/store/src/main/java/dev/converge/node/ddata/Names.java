package dev.converge.node.ddata;

import dev.converge.node.store.Element;
import dev.converge.replica.logging.Loggers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The stored names of a set's elements or a map's keys. A scalar is found in O(log n). Equal
 * objects can have different bytes, for example after their class has changed, so the first search
 * for one decodes all names. Thread-safe.
 */
final class Names<N extends Comparable<N>> {
  private static final Logger LOG = Loggers.of(Names.class);

  /** The key of the store that holds the names. */
  final String source;

  private final Set<N> stored;
  private final Function<Object, N> encode;
  private final Function<N, Object> decode;
  private volatile @Nullable Map<Object, List<N>> decoded;

  private Names(
      String source, Set<N> stored, Function<Object, N> encode, Function<N, Object> decode) {
    this.source = source;
    this.stored = stored;
    this.encode = encode;
    this.decode = decode;
  }

  static Names<Element> ofSet(Set<Element> elements, ValueCodec codec) {
    return new Names<>(codec.key(), elements, codec::toElement, codec::fromElement);
  }

  static Names<String> ofMap(Set<String> keys, ValueCodec codec) {
    return new Names<>(codec.key(), keys, codec::toText, codec::fromText);
  }

  /** Returns the stored names of the objects that equal {@code key}, in ascending order. */
  List<N> of(Object key) {
    if (!ValueCodec.isScalar(key)) {
      return all().getOrDefault(key, List.of());
    }
    N name = encode.apply(key);
    return stored.contains(name) ? List.of(name) : List.of();
  }

  /** Returns the name under which to write {@code key}. */
  N forWriting(Object key) {
    List<N> present = of(key);
    return present.isEmpty() ? encode.apply(key) : present.get(0);
  }

  /** Returns the readable objects, in the order of their names. */
  Map<Object, List<N>> all() {
    Map<Object, List<N>> known = decoded;
    if (known != null) {
      return known;
    }
    Map<Object, List<N>> all = new LinkedHashMap<>();
    readEach(
        new TreeSet<>(stored),
        name -> all.computeIfAbsent(decode.apply(name), _ -> new ArrayList<>(1)).add(name));
    decoded = all;
    return all;
  }

  boolean hasUnreadable() {
    return all().values().stream().mapToInt(List::size).sum() < stored.size();
  }

  /** Skips what cannot be read, such as an object of a class that only newer nodes have. */
  static <T> void readEach(Set<T> items, Consumer<T> read) {
    RuntimeException last = null;
    int skipped = 0;
    for (T item : items) {
      try {
        read.accept(item);
      } catch (RuntimeException e) {
        last = e;
        skipped++;
      }
    }
    if (last != null) {
      LOG.warn(
          "{} of the {} entries of a set or map were skipped, and remain stored: {}",
          skipped,
          items.size(),
          last.toString());
    }
  }
}
