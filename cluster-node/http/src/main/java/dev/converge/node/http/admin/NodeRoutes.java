package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cluster.Faults;
import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.TopologyEndpoint;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.members.ClusterView;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The routes about the node itself: cluster, faults, health, and its peers' probe. */
final class NodeRoutes {
  private final ClusterRuntime cluster;
  private final Optional<String> worker;
  private final List<String> types;
  private final Supplier<Health> health;
  private final Runnable drain;

  /**
   * Routes about a node.
   *
   * @param worker its name within its region, if it is a worker
   * @param types the names of the entity types that it serves
   * @param drain begins to stop it
   */
  NodeRoutes(
      ClusterRuntime cluster,
      Optional<String> worker,
      Collection<String> types,
      Supplier<Health> health,
      Runnable drain) {
    this.cluster = cluster;
    this.worker = worker;
    this.types = List.copyOf(types);
    this.health = health;
    this.drain = drain;
  }

  /**
   * Adds the routes.
   *
   * @param faults whether those that inject faults are among them
   * @param blocking runs a change of faults, which on a worker waits for the other workers
   */
  void addTo(Router router, boolean faults, Executor blocking) {
    Console.addTo(router);
    router
        .add(
            "GET",
            "/",
            Access.OPEN,
            plain(call -> Console.isWanted(call) ? Console.page(call) : index(router)))
        .add("GET", "/v1/cluster", Access.READ, plain(this::view))
        .add("GET", "/health/live", Access.OPEN, _ -> status("live"))
        .add("GET", "/health/ready", Access.OPEN, _ -> ready())
        .add("POST", "/v1/drain", Access.OPERATE, plain(this::drain))
        .add("GET", TopologyEndpoint.PATH, Access.NODE, this::topology);
    if (faults) {
      router
          .add("GET", "/v1/faults", Access.READ, plain(_ -> cut(cluster.faults())))
          .add("POST", "/v1/faults/partition", Access.OPERATE, on(blocking, this::partition))
          .add("POST", "/v1/faults/delay", Access.OPERATE, plain(this::delay))
          .add("POST", "/v1/faults/remove", Access.OPERATE, plain(this::remove))
          .add("DELETE", "/v1/faults", Access.OPERATE, on(blocking, _ -> heal()))
          .add(
              "DELETE", "/v1/faults/partition/{peer}", Access.OPERATE, on(blocking, this::healLink))
          .add("DELETE", "/v1/faults/partition", Access.OPERATE, on(blocking, _ -> heal()));
    }
  }

  /** Wraps a handler to reject query parameters. */
  private static Router.Handler plain(Router.Handler handler) {
    return call -> {
      call.onlyQuery();
      return handler.handle(call);
    };
  }

  private Router.Handler on(Executor blocking, Router.Handler handler) {
    if (worker.isEmpty()) {
      return plain(handler);
    }
    return plain(call ->
        CompletableFuture.completedFuture(call).thenComposeAsync(handler::handle, blocking));
  }

  private CompletionStage<HttpResponse> index(Router router) {
    ObjectNode node = Json.object().put("node", cluster.view().self());
    worker.ifPresent(name -> node.put("worker", name));
    ArrayNode routes = node.putArray("routes");
    router.routes().stream()
        .filter(route -> !route.pattern().startsWith("/v1/internal"))
        .forEach(route -> routes.add(route.method() + " " + route.pattern()));
    node.set("types", Json.tree(types));
    return done(Responses.json(node).addHeader(new HttpHeader("Vary", "Accept")));
  }

  private CompletionStage<HttpResponse> view(Call call) {
    ClusterView view = cluster.view();
    ObjectNode node = Json.object().put("self", view.self());
    addMembers(node.putArray("members"), view.members());
    addMembers(node.putArray("actors"), cluster.actors());
    node.put("leader", view.leader().orElse(null));
    node.set("absent", Json.tree(view.absent()));
    return done(
        Responses.json(
            node.put("clusterId", view.clusterId() == null ? null : view.clusterId().toString())));
  }

  private static void addMembers(ArrayNode to, List<ClusterView.MemberView> members) {
    for (ClusterView.MemberView member : members) {
      to.addObject()
          .put("replica", member.name())
          .put("address", member.address())
          .put("status", member.status())
          .put("reachable", member.reachable());
    }
  }

  private CompletionStage<HttpResponse> ready() {
    Health now = health.get();
    Cause cause = now.cause().orElse(null);
    if (cause != null) {
      throw Problem.starting(cause.summary()).with("cause", Json.text(cause.code()));
    }
    ObjectNode ready = Json.object().put("status", "ready");
    if (!now.unavailablePartitions().isEmpty()) {
      List<Integer> numbers = List.copyOf(now.unavailablePartitions().keySet());
      ready.set("unavailablePartitions", Json.tree(numbers));
    }
    return done(Responses.json(ready));
  }

  /** Responds at once. The node reports itself not ready from now on, and then stops. */
  private CompletionStage<HttpResponse> drain(Call call) {
    if (call.body().length > 0) {
      call.fields().end();
    }
    drain.run();
    return done(Responses.json(Json.object().put("status", "draining")).withStatus(202));
  }

  private static CompletionStage<HttpResponse> status(String status) {
    return done(Responses.json(Json.object().put("status", status)));
  }

  private CompletionStage<HttpResponse> topology(Call call) {
    String from = call.header(TopologyEndpoint.FROM_HEADER).orElse(null);
    TopologyEndpoint.Answer answer = cluster.endpoint().answer(from);
    return done(
        HttpResponse.create()
            .withStatus(answer.status())
            .withBody(MediaTypes.JSON, answer.body().getBytes(StandardCharsets.UTF_8)));
  }

  private CompletionStage<HttpResponse> partition(Call call) {
    inject(call.fields(), cluster.faults()::cut);
    return cut(cluster.faults());
  }

  private CompletionStage<HttpResponse> delay(Call call) {
    Fields fields = call.fields();
    long millis =
        fields.notNegative("millis").min(BigInteger.valueOf(Integer.MAX_VALUE)).longValue();
    inject(fields, names -> cluster.faults().delay(names, Duration.ofMillis(millis)));
    return done(Responses.noContent());
  }

  private static void inject(Fields fields, Consumer<Set<String>> fault) {
    Set<String> names = new TreeSet<>(fields.texts("from"));
    fields.end();
    if (names.isEmpty()) {
      throw new BadInputException(
          "field 'from' must be a non-empty array of replica names, such as [\"node-3\"]");
    }
    try {
      fault.accept(names);
    } catch (IllegalArgumentException e) {
      throw new BadInputException(String.valueOf(e.getMessage()));
    }
  }

  /** Drops the connection to a node, which is reconnected automatically. */
  private CompletionStage<HttpResponse> remove(Call call) {
    Fields fields = call.fields();
    String replica = fields.nonEmptyText("replica");
    fields.end();
    try {
      cluster.remove(replica);
    } catch (IllegalArgumentException e) {
      throw new BadInputException(String.valueOf(e.getMessage()));
    }
    return done(Responses.noContent());
  }

  private CompletionStage<HttpResponse> heal() {
    cluster.faults().heal();
    return done(Responses.noContent());
  }

  private CompletionStage<HttpResponse> healLink(Call call) {
    cluster.faults().heal(call.path().getOrDefault("peer", ""));
    return cut(cluster.faults());
  }

  private static CompletionStage<HttpResponse> cut(Faults faults) {
    ObjectNode node = Json.object();
    node.set("from", Json.tree(new TreeSet<>(faults.cutOff())));
    return done(Responses.json(node));
  }

  private static CompletionStage<HttpResponse> done(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
