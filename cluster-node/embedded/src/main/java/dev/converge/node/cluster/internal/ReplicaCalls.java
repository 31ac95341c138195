package dev.converge.node.cluster.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.node.json.Json;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * An operator's requests to the replica set of a partition, which run at the partition's host. All
 * are idempotent, so they follow a partition that moves. A refusal fails the stage with a {@link
 * MembershipException}. Thread-safe.
 */
public final class ReplicaCalls {
  static final Wire<JsonNode> JSON = Wire.REST.as(Json::read, Json::write);

  /** An action can wait for other regions, which must not delay a handover. */
  private static final Service<JsonNode, JsonNode> SERVICE =
      Service.of("replicas/1", Delivery.POLL, JSON, JSON);

  /** Lets the partition's own timeout, which has the better message, come first. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final Region region;

  /** Creates the caller's side. */
  public ReplicaCalls(Region region) {
    this.region = region;
  }

  /** Registers the host's side. Every worker needs it, also one without the HTTP API. */
  public static void serve(Region region, Partitions partitions) {
    SERVICE.serve(
        region,
        (call, request) ->
            run(partitions.get(call.partition()), request).exceptionally(ReplicaCalls::refusal));
  }

  /** Returns those of {@code nodes} that are, or have been, members of a partition's set. */
  public CompletionStage<List<String>> known(int partition, Collection<String> nodes) {
    return call(partition, request("known", nodes), Region.DEFAULT_TIMEOUT)
        .thenApply(ReplicaCalls::nodes);
  }

  /** Retires those of {@code nodes} that are still members. */
  public CompletionStage<?> retire(
      int partition, Collection<String> nodes, boolean force, Duration limit) {
    return call(partition, request("retire", nodes).put("force", force), limit);
  }

  /** Returns the current incarnation of a partition's replica in this region. */
  public CompletionStage<Long> incarnation(int partition) {
    return call(partition, request("incarnation", List.of()), Region.DEFAULT_TIMEOUT)
        .thenApply(response -> response.path("incarnation").asLong());
  }

  /** Makes a partition give up an incarnation, unless it already has a newer one. */
  public CompletionStage<?> rejoin(int partition, long incarnation) {
    ObjectNode request = request("rejoin", List.of()).put("incarnation", incarnation);
    return call(partition, request, Region.DEFAULT_TIMEOUT);
  }

  /** Completes when a partition has all rows that its reachable members had. */
  public CompletionStage<?> catchUp(int partition, Duration limit) {
    return call(partition, request("catch-up", List.of()), limit);
  }

  private static ObjectNode request(String action, Collection<String> nodes) {
    ObjectNode request = Json.object().put("action", action);
    request.set("nodes", Json.tree(List.copyOf(nodes)));
    return request;
  }

  private CompletionStage<JsonNode> call(int partition, ObjectNode request, Duration limit) {
    return SERVICE
        .withTimeout(limit.plus(GRACE))
        .call(region, partition, request.put("limit", limit.toMillis()))
        .thenApply(ReplicaCalls::unlessRefused);
  }

  private static JsonNode unlessRefused(JsonNode response) {
    if (response.has("refused")) {
      throw new MembershipException(response.path("refused").asText());
    }
    return response;
  }

  private static ObjectNode refusal(Throwable error) {
    Throwable cause = Failures.cause(error);
    if (cause instanceof MembershipException) {
      return Json.object().put("refused", String.valueOf(cause.getMessage()));
    }
    throw new CompletionException(cause);
  }

  private static CompletionStage<JsonNode> run(Partition partition, JsonNode request) {
    String action = request.path("action").asText();
    Duration limit = Duration.ofMillis(request.path("limit").asLong());
    long incarnation = partition.database().self().incarnation();
    ObjectNode response = Json.object().put("incarnation", incarnation);
    CompletionStage<?> done = CompletableFuture.completedFuture(true);
    switch (action) {
      case "incarnation" -> {}
      case "known" -> {
        List<String> known = nodes(request).stream().filter(it -> knows(partition, it)).toList();
        response.set("nodes", Json.tree(known));
      }
      case "retire" ->
          done = retireIn(partition, nodes(request), request.path("force").asBoolean(), limit);
      case "rejoin" -> {
        if (incarnation <= request.path("incarnation").asLong()) {
          done = partition.replicas().rejoin();
        }
      }
      case "catch-up" -> done = partition.replicas().catchUpForBackup(limit);
      default ->
          throw new IllegalArgumentException(
              "the action '" + action + "' is not supported; upgrade all workers");
    }
    return done.thenApply(_ -> response);
  }

  private static boolean knows(Partition partition, String node) {
    String name = partition.id().replicaName(node);
    ReplicaSet set = partition.replicas().set();
    // Without a set, the retirement itself explains why it is refused.
    return set == null || isMember(set, name) || partition.replicas().isRetired(name);
  }

  private static boolean isMember(ReplicaSet set, String name) {
    return set.members().stream().anyMatch(it -> it.name().equals(name));
  }

  /** Retires those of {@code nodes} that are still members of a partition that is open here. */
  public static CompletionStage<?> retireIn(
      Partition partition, Collection<String> nodes, boolean force, Duration limit) {
    ReplicaSet set = partition.replicas().set();
    // Without a set, the partition gets all names and explains why it cannot retire them.
    List<String> members =
        nodes.stream()
            .map(partition.id()::replicaName)
            .filter(name -> set == null || isMember(set, name))
            .toList();
    if (members.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return partition.replicas().retire(members, force, limit);
  }

  private static List<String> nodes(JsonNode json) {
    List<String> nodes = new ArrayList<>();
    json.path("nodes").forEach(node -> nodes.add(node.asText()));
    return nodes;
  }
}
