package dev.converge.node.http.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.http.Access;
import dev.converge.node.http.Answers;
import dev.converge.node.http.Call;
import dev.converge.node.http.Router;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.ReplicaNames;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/hooks}: lists, retries and skips the failing hooks of this node. */
public final class HookRoutes {
  private static final int MAX_LISTED = 10_000;

  private final FinalHooks hooks;
  private final EntityJson json;

  public HookRoutes(FinalHooks hooks, ReplicaNames names) {
    this.hooks = hooks;
    this.json = new EntityJson(names);
  }

  public void addTo(Router router) {
    router
        .add("GET", "/v1/hooks", Access.OPERATE, this::list)
        .add("POST", "/v1/hooks/retry", Access.OPERATE, this::retryAll)
        .add("POST", "/v1/hooks/{type}/{id}/retry", Access.OPERATE, this::retry)
        .add("POST", "/v1/hooks/{type}/{id}/skip", Access.OPERATE, this::skip);
  }

  private CompletionStage<HttpResponse> list(Call call) {
    call.onlyQuery("limit");
    int limit = call.number("limit", 1_000, 1, MAX_LISTED);
    List<FinalHooks.Failure> failures = hooks.failures();
    ObjectNode node = Json.object().put("waiting", hooks.waiting()).put("total", failures.size());
    ArrayNode failing = node.putArray("failing");
    failures.stream().limit(limit).forEach(failure -> failing.add(shown(failure)));
    return completedFuture(Answers.json(node));
  }

  private ObjectNode shown(FinalHooks.Failure failure) {
    ObjectNode node =
        Json.object().put("type", failure.entity().type()).put("id", failure.entity().id());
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
    return retried(hooks.failures().stream().filter(one -> hooks.retry(one.entity())).count());
  }

  private CompletionStage<HttpResponse> retry(Call call) {
    requireEmpty(call);
    return retried(hooks.retry(entity(call)) ? 1 : 0);
  }

  private static CompletionStage<HttpResponse> retried(long entities) {
    return completedFuture(Answers.json(Json.object().put("retried", entities)));
  }

  private CompletionStage<HttpResponse> skip(Call call) {
    call.onlyQuery();
    boolean all = false;
    if (call.body().length > 0) {
      Fields fields = call.fields();
      all = fields.flag("all", false);
      fields.end();
    }
    return (all ? hooks.skipAll(entity(call)) : hooks.skip(entity(call)))
        .thenApply(skipped -> Answers.json(Json.object().put("skipped", skipped)));
  }

  private static void requireEmpty(Call call) {
    call.onlyQuery();
    if (call.body().length > 0) {
      call.fields().end();
    }
  }

  /** Accepts any type: a hook also fails when its type is no longer hosted. */
  private static EntityKey entity(Call call) {
    return new EntityKey(call.key("type"), call.key("id"));
  }
}
