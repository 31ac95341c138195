package dev.converge.node.changes;

import dev.converge.node.changes.Interest.Route;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The subscriptions of a {@link ChangeRouter} by id, group, prefix and condition value. A look-up
 * visits only those that it concerns. Guarded by the router.
 */
final class Routes {
  private record Scope(String group, String prefix) {}

  private final Map<Subscription, List<Route>> all = new LinkedHashMap<>();
  private final Map<String, Set<Subscription>> byKey = new HashMap<>();
  private final Map<String, Set<Subscription>> byGroup = new HashMap<>();

  /** By scope, then by {@link Route#paths}, then by {@link Route#hash}. */
  private final Map<Scope, Map<List<String>, Map<Integer, Set<Subscription>>>> byScope =
      new HashMap<>();

  /** The lengths that prefixes have had, so that a change looks up few parts of its key. */
  private final BitSet lengths = new BitSet();

  /** Adds a subscription, or replaces its routes. */
  void put(Subscription one, List<Route> routes) {
    remove(one);
    all.put(one, routes);
    one.interest().want().keys().forEach(key -> add(byKey, key, one));
    one.interest().groups().forEach(group -> add(byGroup, group, one));
    for (Route route : routes) {
      var byPaths =
          byScope.computeIfAbsent(new Scope(route.group(), route.prefix()), _ -> new HashMap<>(2));
      add(byPaths.computeIfAbsent(route.paths(), _ -> new HashMap<>(2)), route.hash(), one);
      lengths.set(route.prefix().length());
    }
  }

  private static <K> void add(Map<K, Set<Subscription>> to, K name, Subscription one) {
    to.computeIfAbsent(name, _ -> new LinkedHashSet<>(2)).add(one);
  }

  void remove(Subscription one) {
    List<Route> routes = all.remove(one);
    if (routes == null) {
      return;
    }
    one.interest().want().keys().forEach(key -> remove(byKey, key, one));
    one.interest().groups().forEach(group -> remove(byGroup, group, one));
    for (Route route : routes) {
      Scope scope = new Scope(route.group(), route.prefix());
      var byPaths = Objects.requireNonNull(byScope.get(scope));
      remove(Objects.requireNonNull(byPaths.get(route.paths())), route.hash(), one);
      byPaths.remove(route.paths(), Map.of());
      byScope.remove(scope, Map.of());
    }
  }

  private static <K> void remove(Map<K, Set<Subscription>> from, K name, Subscription one) {
    from.computeIfPresent(name, (_, those) -> those.remove(one) && those.isEmpty() ? null : those);
  }

  Set<Subscription> all() {
    return all.keySet();
  }

  Set<Subscription> inGroup(String group) {
    return byGroup.getOrDefault(group, Set.of());
  }

  /** Adds the subscriptions that name an entity of these groups by its id. */
  void named(String key, Set<String> groups, List<Subscription> found) {
    for (Subscription one : byKey.getOrDefault(key, Set.of())) {
      if (!Collections.disjoint(one.interest().groups(), groups)) {
        found.add(one);
      }
    }
  }

  /**
   * Visits the routes whose scope includes an entity: their paths, and their subscriptions by hash.
   */
  void visit(
      String key,
      Set<String> groups,
      BiConsumer<List<String>, Map<Integer, Set<Subscription>>> visitor) {
    for (int i = lengths.previousSetBit(key.length()); i >= 0; i = lengths.previousSetBit(i - 1)) {
      String prefix = key.substring(0, i);
      for (String group : groups) {
        byScope.getOrDefault(new Scope(group, prefix), Map.of()).forEach(visitor);
      }
    }
  }
}
