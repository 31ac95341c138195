package dev.converge.node.http.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.ReplicaNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** {@code /v1/hooks}: lists, retries and skips the failing hooks and reactions of this node. */
public final class HookRoutes {
  private static final int MAX_LISTED = 10_000;
  private static final String REACTION = "reaction";

  private record Listed(String name, FinalHooks.Failure failure) {}

  private final FinalHooks hooks;
  private final EntityJson json;
  private final ReplicaNames names;
  private final Supplier<CompletionStage<List<ReplicaId>>> heldBackBy;

  /**
   * Creates the routes.
   *
   * @param heldBackBy returns the replicas that finality has long been waiting for
   */
  public HookRoutes(
      FinalHooks hooks, ReplicaNames names, Supplier<CompletionStage<List<ReplicaId>>> heldBackBy) {
    this.names = names;
    this.heldBackBy = heldBackBy;
    this.hooks = hooks;
    this.json = new EntityJson(names);
  }

  /** Adds the routes of a node that is not a worker, whose hooks never block. */
  public void addTo(Router router) {
    addTo(router, Runnable::run);
  }

  void addTo(Router router, Executor blocking) {
    UnaryOperator<Router.Handler> offloaded =
        handler -> call -> completedFuture(call).thenComposeAsync(handler::handle, blocking);
    router
        .add("GET", "/v1/hooks", Access.OPERATE, offloaded.apply(this::list))
        .add("POST", "/v1/hooks/retry", Access.OPERATE, offloaded.apply(this::retryAll))
        .add("POST", "/v1/hooks/{type}/{id}/retry", Access.OPERATE, offloaded.apply(this::retry))
        .add("POST", "/v1/hooks/{type}/{id}/skip", Access.OPERATE, offloaded.apply(this::skip));
  }

  private CompletionStage<HttpResponse> list(Call call) {
    call.onlyQuery("limit", REACTION);
    int limit = call.number("limit", 1_000, 1, MAX_LISTED);
    FinalHooks selected = selected(call);
    List<Listed> failures = new ArrayList<>();
    for (String name : selected.names()) {
      selected.named(name).failures().forEach(failure -> failures.add(new Listed(name, failure)));
    }
    failures.sort(Comparator.comparing((Listed one) -> one.failure().entity()));
    ObjectNode node =
        Json.object().put("waiting", selected.waiting()).put("total", failures.size());
    ArrayNode failing = node.putArray("failing");
    failures.stream().limit(limit).forEach(one -> failing.add(shown(one.name(), one.failure())));
    if (node.path("waiting").asLong() == 0) {
      return completedFuture(Responses.json(node));
    }
    return heldBackBy
        .get()
        .handle((replicas, error) -> {
          // The list matters most while a partition is unavailable, so it must not fail then.
          if (error == null && !replicas.isEmpty()) {
            node.set("heldBackBy", Json.tree(replicas.stream().map(names::display).toList()));
          }
          return Responses.json(node);
        });
  }

  private FinalHooks selected(Call call) {
    String name = call.query().get(REACTION);
    if (name == null) {
      return hooks;
    }
    if (!hooks.names().contains(name)) {
      throw Problem.badParameter(
          REACTION,
          "reaction '"
              + name
              + "' not found on this node; its reactions are "
              + hooks.names().stream().filter(one -> !one.isEmpty()).toList());
    }
    return hooks.named(name);
  }

  private ObjectNode shown(String name, FinalHooks.Failure failure) {
    ObjectNode node =
        Json.object().put("type", failure.entity().type()).put("id", failure.entity().id());
    if (!name.isEmpty()) {
      node.put(REACTION, name);
    }
    Dot event = failure.event();
    if (event != null) {
      node.set("dot", json.dot(event));
    }
    return node.put("waiting", failure.waiting())
        .put("since", failure.since().toString())
        .put("error", failure.error());
  }

  private CompletionStage<HttpResponse> retryAll(Call call) {
    requireEmpty(call);
    FinalHooks selected = selected(call);
    return retried(
        selected.failures().stream()
            .map(FinalHooks.Failure::entity)
            .distinct()
            .filter(selected::retry)
            .count());
  }

  private CompletionStage<HttpResponse> retry(Call call) {
    requireEmpty(call);
    return retried(selected(call).retry(entity(call)) ? 1 : 0);
  }

  private static CompletionStage<HttpResponse> retried(long entities) {
    return completedFuture(Responses.json(Json.object().put("retried", entities)));
  }

  private CompletionStage<HttpResponse> skip(Call call) {
    call.onlyQuery(REACTION);
    boolean all = false;
    if (call.body().length > 0) {
      Fields fields = call.fields();
      all = fields.flag("all", false);
      fields.end();
    }
    FinalHooks selected = selected(call);
    return (all ? selected.skipAll(entity(call)) : selected.skip(entity(call)))
        .thenApply(skipped -> Responses.json(Json.object().put("skipped", skipped)));
  }

  private static void requireEmpty(Call call) {
    call.onlyQuery(REACTION);
    if (call.body().length > 0) {
      call.fields().end();
    }
  }

  /** Accepts any type: a hook also fails when its type is no longer hosted. */
  private static EntityKey entity(Call call) {
    return new EntityKey(call.key("type"), call.key("id"));
  }
}
