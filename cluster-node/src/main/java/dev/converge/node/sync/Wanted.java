package dev.converge.node.sync;

import dev.converge.edge.protocol.Filter;
import dev.converge.pekko.peer.Keys;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The journal keys and prefixes that filters select.
 *
 * @param keys entities that are named one by one
 * @param prefixes what the keys of all others begin with
 */
record Wanted(SortedSet<String> keys, SortedSet<String> prefixes) {
  static Wanted of(List<Filter> filters) {
    SortedSet<String> keys = new TreeSet<>();
    SortedSet<String> prefixes = new TreeSet<>();
    for (Filter filter : filters) {
      if (filter.prefix() == null) {
        filter.ids().forEach(id -> keys.add(Keys.key(filter.type(), id)));
      } else {
        prefixes.add(Keys.key(filter.type(), filter.prefix()));
      }
    }
    return new Wanted(
        Collections.unmodifiableSortedSet(keys), Collections.unmodifiableSortedSet(prefixes));
  }

  boolean has(String key) {
    return keys.contains(key) || prefixes.stream().anyMatch(key::startsWith);
  }
}
