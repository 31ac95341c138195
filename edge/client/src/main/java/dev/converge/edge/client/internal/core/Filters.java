package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.internal.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the entities and ranges of a device to filters of the protocol. */
final class Filters {
  private Filters() {}

  /**
   * Builds the filters. If there are more ids than a gateway accepts, a type's ids are replaced by
   * their common prefix, and the device ignores the extra entities that it receives.
   */
  static List<Filter> of(
      SortedSet<EntityName> names,
      PersistentMap<EntityRange, Boolean> ranges,
      boolean isLackingOnly) {
    Map<String, List<String>> byType = new TreeMap<>();
    names.forEach(name -> {
      // An earlier release stored any id, and a gateway rejects the whole frame for a bad one.
      if (EntityIds.isValid(name.id())) {
        byType.computeIfAbsent(name.type(), type -> new ArrayList<>()).add(name.id());
      }
    });
    List<Filter> filters = new ArrayList<>();
    byType.forEach((type, ids) ->
        filters.add(
            names.size() > Filter.MAX_IDS && ids.size() > Filter.MAX_IDS / byType.size()
                ? Filter.all(type, common(ids.get(0), ids.get(ids.size() - 1)))
                : new Filter(type, new TreeSet<>(ids))));
    SortedSet<EntityRange> all = new TreeSet<>();
    ranges.forEach((range, isLacking) -> {
      if ((isLacking || !isLackingOnly) && EntityIds.isValidPrefix(range.prefix())) {
        all.add(range);
      }
    });
    all.forEach(range -> filters.add(range.filter()));
    return filters;
  }

  private static String common(String first, String last) {
    int end = 0;
    while (end < first.length()
        && end < last.length()
        && first.codePointAt(end) == last.codePointAt(end)) {
      end = first.offsetByCodePoints(end, 1);
    }
    return first.substring(0, end);
  }
}
