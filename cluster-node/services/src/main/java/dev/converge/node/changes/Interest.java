package dev.converge.node.changes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.entity.internal.types.Keys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes of one partition that concern a session.
 *
 * @param want what the filters select in that partition
 * @param groups the user's groups; {@link #NO_RULES} for other callers
 */
public record Interest(KeySelection want, List<Filter> filters, Set<String> groups) {
  /** The groups of all entities and callers where access rules do not apply. */
  public static final Set<String> NO_RULES = Set.of("");

  /**
   * Groups, prefixes and values multiply. A session gets one route for each group and prefix, and
   * this many more; otherwise its routes are wider.
   */
  private static final int SPARE_ROUTES = 128;

  private static final int MOST_PATHS = 8;

  /**
   * The entities of a group and a prefix whose values at some paths have a hash. A collision only
   * wakes a device needlessly.
   */
  record Route(String group, String prefix, List<String> paths, int hash) {}

  /** Returns whether conditions narrow any prefix. Those on single ids are not worth a route. */
  public boolean hasConditions() {
    return filters.stream().anyMatch(it -> it.prefix() != null && !it.where().isEmpty());
  }

  /** Returns routes that include all selected prefixes. */
  List<Route> routes(boolean withConditions) {
    Set<Route> routes = new HashSet<>();
    for (Filter filter : filters) {
      String prefix = filter.prefix() == null ? null : Keys.key(filter.type(), filter.prefix());
      if (prefix == null || !want.prefixes().contains(prefix)) {
        continue;
      }
      List<String> paths = new ArrayList<>();
      List<Integer> hashes = withConditions ? hashes(filter, paths) : List.of(0);
      if (routes.size() + (long) groups.size() * hashes.size()
          > SPARE_ROUTES + groups.size() + want.prefixes().size()) {
        return withConditions
            ? routes(false)
            : groups.stream().map(group -> new Route(group, "", List.of(), 0)).toList();
      }
      for (String group : groups) {
        hashes.forEach(hash -> routes.add(new Route(group, prefix, List.copyOf(paths), hash)));
      }
    }
    return List.copyOf(routes);
  }

  /**
   * Returns the hash of each allowed combination of values, and adds the paths that it has used.
   */
  private static List<Integer> hashes(Filter filter, List<String> paths) {
    List<Integer> hashes = List.of(0);
    for (Map.Entry<String, List<JsonNode>> condition : filter.where().entrySet()) {
      List<JsonNode> values = condition.getValue();
      if (paths.size() < MOST_PATHS && hashes.size() * values.size() <= SPARE_ROUTES) {
        paths.add(condition.getKey());
        hashes = hashes.stream().flatMap(hash -> values.stream().map(it -> add(hash, it))).toList();
      }
    }
    return hashes;
  }

  /** Returns the {@link Route#hash} of a state. It finds values as {@link Filter#matches} does. */
  static int hash(JsonNode state, List<String> paths) {
    int hash = 0;
    for (String path : paths) {
      JsonNode found = state;
      for (String field : path.split("\\.", -1)) {
        found = found.path(field);
      }
      hash = add(hash, found);
    }
    return hash;
  }

  private static int add(int hash, JsonNode value) {
    String text =
        value.isMissingNode() ? "null" : value.isContainerNode() ? "" : CanonicalJson.text(value);
    return 1_000_003 * hash + text.hashCode();
  }
}
