package dev.converge.node.changes;

import dev.converge.edge.protocol.internal.Filter;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The journal keys and prefixes that filters select.
 *
 * @param keys the keys of individually named entities
 * @param prefixes the key prefixes of all other selected entities
 */
public record KeySelection(SortedSet<String> keys, SortedSet<String> prefixes) {
  public static final KeySelection NOTHING = of(List.of());

  public static KeySelection of(List<Filter> filters) {
    SortedSet<String> keys = new TreeSet<>();
    SortedSet<String> prefixes = new TreeSet<>();
    for (Filter filter : filters) {
      if (filter.prefix() == null) {
        filter.ids().forEach(id -> keys.add(Keys.key(filter.type(), id)));
      } else {
        prefixes.add(Keys.key(filter.type(), filter.prefix()));
      }
    }
    return new KeySelection(
        Collections.unmodifiableSortedSet(keys), Collections.unmodifiableSortedSet(prefixes));
  }

  public boolean has(String key) {
    if (keys.contains(key)) {
      return true;
    }
    if (prefixes.size() < key.length()) {
      for (String prefix : prefixes) {
        if (key.startsWith(prefix)) {
          return true;
        }
      }
      return false;
    }
    return IntStream.rangeClosed(0, key.length())
        .anyMatch(length -> prefixes.contains(key.substring(0, length)));
  }

  /**
   * Divides this among the partitions that can hold its entities. A single partition is always
   * included, so that its cursors do not depend on the filters.
   */
  public Map<Integer, KeySelection> byPartition(PartitionLayout layout) {
    if (!layout.isPartitioned()) {
      return Map.of(0, this);
    }
    Map<Integer, KeySelection> parts = new TreeMap<>();
    Function<Integer, KeySelection> empty = _ -> new KeySelection(new TreeSet<>(), new TreeSet<>());
    for (String key : keys) {
      parts.computeIfAbsent(layout.partitionOf(Keys.idOf(key)), empty).keys().add(key);
    }
    for (String prefix : prefixes) {
      for (Integer number : layout.partitionsOf(Keys.idOf(prefix))) {
        parts.computeIfAbsent(number, empty).prefixes().add(prefix);
      }
    }
    return parts;
  }

  /** Splits this into at least one part, each of at most {@code size} keys or prefixes. */
  List<KeySelection> parts(int size) {
    if (keys.size() + prefixes.size() <= size) {
      return List.of(this);
    }
    List<KeySelection> parts = new ArrayList<>();
    chunks(keys, size).forEach(chunk -> parts.add(new KeySelection(chunk, new TreeSet<>())));
    chunks(prefixes, size).forEach(chunk -> parts.add(new KeySelection(new TreeSet<>(), chunk)));
    return parts;
  }

  private static List<SortedSet<String>> chunks(SortedSet<String> names, int size) {
    List<String> all = List.copyOf(names);
    List<SortedSet<String>> chunks = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      chunks.add(new TreeSet<>(all.subList(from, Math.min(all.size(), from + size))));
    }
    return chunks;
  }
}
