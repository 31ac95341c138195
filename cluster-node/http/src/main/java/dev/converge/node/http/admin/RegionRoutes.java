package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Access;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.RegionView;
import dev.converge.node.metrics.WorkerFacts;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * {@code GET /v1/region}: the workers, the partitions' hosts and the other regions. It asks no
 * other worker, so it responds at once while one is down.
 */
public final class RegionRoutes {
  private final Supplier<Optional<RegionView>> views;

  /**
   * Creates the routes.
   *
   * @param views gives no view on a node that is not a worker
   */
  public RegionRoutes(Supplier<Optional<RegionView>> views) {
    this.views = views;
  }

  /** Adds the route. */
  public void addTo(Router router) {
    router.add(
        "GET",
        "/v1/region",
        Access.READ,
        call -> {
          call.onlyQuery();
          RegionView view = views.get().orElseThrow(RegionRoutes::notAWorker);
          return CompletableFuture.completedFuture(
              Responses.json(shown(view, call.who().scopes().isAll())));
        });
  }

  private static Problem notAWorker() {
    return Problem.notFound(
        "this node is not a worker of a region, because converge.region.name is not set;"
            + " GET /v1/status describes it");
  }

  private static ObjectNode shown(RegionView view, boolean showsDetails) {
    ObjectNode json = Json.object().put("region", view.name()).put("self", view.self());
    ArrayNode workers = json.putArray("workers");
    view.workers().forEach(worker -> addWorker(workers.addObject(), worker));
    ArrayNode partitions = json.putArray("partitions");
    view.partitions().forEach(it -> addPartition(partitions.addObject(), it, showsDetails));
    ArrayNode regions = json.putArray("regions");
    view.regions()
        .forEach((name, link) ->
            regions
                .addObject()
                .put("region", name)
                .put("reachable", link.linked() > 0)
                .put("linkedPartitions", Math.min(link.linked(), view.partitions().size()))
                .put("rowsBehind", link.rowsBehind()));
    return json;
  }

  private static void addWorker(ObjectNode json, RegionView.Worker worker) {
    json.put("worker", worker.state().name())
        .put("status", worker.state().status())
        .put("reachable", worker.isLive());
    json.set("partitions", Json.tree(worker.state().partitions()));
    if (worker.facts().isPresent()) {
      WorkerFacts facts = worker.facts().get();
      json.put("ready", worker.isLive() && facts.notReady().isEmpty());
      if (!facts.notReady().isEmpty()) {
        json.put("notReady", facts.notReady());
      }
      if (!facts.http().isEmpty()) {
        json.put("http", facts.http());
      }
      json.put("remote", facts.remote())
          .put("heapUsedBytes", facts.heapUsed())
          .put("heapMaxBytes", facts.heapMax());
    }
  }

  private static void addPartition(
      ObjectNode json, RegionView.Placement placement, boolean showsDetails) {
    String hosted = placement.problem().isPresent() ? "unavailable" : "available";
    json.put("partition", placement.number())
        .put("host", placement.host().orElse(null))
        .put("health", placement.host().isPresent() ? hosted : "unhosted");
    if (showsDetails) { // A database's error may name its host or any key.
      placement.problem().ifPresent(problem -> json.put("reason", problem));
    }
    placement
        .progress()
        .ifPresent(it ->
            json.put("phase", it.phase())
                .put("rows", it.rows())
                .put("finalTime", it.finalTime())
                .put("finalityLagMillis", it.finalityLagMillis()));
  }

  /** Adds the workers' part to a response of {@code /v1/status} that covers the region. */
  static void addToStatus(ObjectNode status, RegionView view) {
    status.put("worker", view.self());
    for (JsonNode partition : status.path("partitions")) {
      view.partitions()
          .get(partition.path("partition").asInt())
          .host()
          .ifPresent(host -> ((ObjectNode) partition).put("host", host));
    }
  }
}
