package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.status.NodeView.Responding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects what {@code status} shows. Every worker reports on its whole region, so each region is
 * shown once, preferably as a worker sees it that has found a fault. Pure.
 */
final class RegionReports {
  private final List<NodeView> views;
  private final List<JsonNode> statuses;
  private final List<JsonNode> regions;

  /**
   * Creates a selection from the responses of each URL: the views, {@code /v1/status} and {@code
   * /v1/region}.
   */
  RegionReports(List<NodeView> views, List<JsonNode> statuses, List<JsonNode> regions) {
    this.views = views;
    this.statuses = statuses;
    this.regions = regions;
  }

  /** Returns a view for every URL, in which a worker has its own name. */
  List<NodeView> viewsByWorker() {
    List<NodeView> named = new ArrayList<>();
    for (int i = 0; i < views.size(); i++) {
      if (isWorker(i) && views.get(i) instanceof Responding a) {
        String worker = regions.get(i).path("self").asText();
        named.add(
            new Responding(
                a.url(), worker, a.ready(), a.cause(), a.leader(), a.members(), a.replicas()));
      } else {
        named.add(views.get(i));
      }
    }
    return named;
  }

  /** Returns the view of each plain node and each region. */
  List<NodeView> views() {
    return selected(views);
  }

  /** Returns the status of each plain node and each region. */
  List<JsonNode> statuses() {
    return selected(statuses);
  }

  /** Returns one response of {@code /v1/region} for each region. */
  List<JsonNode> regions() {
    return selected(regions).stream().filter(region -> region.has("workers")).toList();
  }

  private <T> List<T> selected(List<T> all) {
    Map<String, Integer> byRegion = new HashMap<>();
    Set<Integer> shown = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      if (isWorker(i)) {
        byRegion.merge(
            regions.get(i).path("region").asText(),
            i,
            (first, next) -> rank(next) > rank(first) ? next : first);
      } else {
        shown.add(i);
      }
    }
    shown.addAll(byRegion.values());
    return shown.stream().sorted().map(all::get).toList();
  }

  /** Ranks a ready worker highest, because one that is isolated sees no host for any partition. */
  private int rank(int index) {
    boolean hasFault =
        !WorkersTable.isHealthy(regions.get(index))
            || !PartitionsTable.areAllOpen(List.of(statuses.get(index)));
    return (views.get(index).isHealthy() ? 2 : 0) + (hasFault ? 1 : 0);
  }

  private boolean isWorker(int index) {
    return regions.get(index).has("workers");
  }
}
