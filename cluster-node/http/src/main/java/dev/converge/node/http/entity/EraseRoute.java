package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.Families;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.RunOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Serves {@code POST /v1/entities/TYPE/ID/erase}. */
final class EraseRoute {
  private final EntityHost hosted;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Executor blocking;

  EraseRoute(EntityHost hosted, HostedTypes types, RuleCheck rules, Executor blocking) {
    this.hosted = hosted;
    this.types = types;
    this.rules = rules;
    this.blocking = blocking;
  }

  /** Erases an entity. It is idempotent: the first erasure wins. */
  CompletionStage<HttpResponse> erase(Call call, HostedType<?, ?, ?> type) {
    call.onlyQuery("write", "timeout", "descendants");
    RunOptions options = EntityLevels.write(call, types.levels(type));
    String id = call.key("id");
    boolean hasDescendants = FindParameters.flag(call, "descendants");
    if (hasDescendants && !rules.rules().isParent(type.type().name())) {
      throw Problem.badRequest(
          "no type in converge.access has the parent type '%s'; omit descendants"
              .formatted(type.type().name()));
    }
    Fields fields = call.fields();
    String reason = fields.nonEmptyText("reason");
    fields.end();
    try {
      Erasure.checkReason(reason);
    } catch (IllegalArgumentException e) {
      throw new BadInputException("field 'reason': " + e.getMessage(), "reason");
    }
    return hasDescendants
        ? DescendantErasure.catchUp(hosted.get(type.type(), id), options)
            .thenCompose(_ -> erase(call, type, reason, options, true))
        : erase(call, type, reason, options, false);
  }

  private CompletionStage<HttpResponse> erase(
      Call call,
      HostedType<?, ?, ?> type,
      String reason,
      RunOptions options,
      boolean hasDescendants) {
    String id = call.key("id");
    return isUnused(type, id)
        .thenCompose(isUnused ->
            hosted
                .erase(type.type(), id, reason, options)
                .thenApply(erasure -> {
                  ObjectNode node = Json.object().put("id", id).put("type", type.type().name());
                  String by = hosted.names().nodeOf(erasure.dot().replica());
                  node.set("erased", Responses.erased(erasure, by));
                  if (isUnused) {
                    node.put("unused", true);
                  }
                  return options.level().isFinal() ? node.put("final", true) : node;
                }))
        .thenCompose(node ->
            hasDescendants
                ? CompletableFuture.supplyAsync(
                    () -> eraseBelow(call, type.type().key(id), reason, options, node), blocking)
                : CompletableFuture.completedFuture(node))
        .thenApply(node -> Responses.json(node))
        .exceptionally(error -> {
          Problem problem = Problem.of(error);
          throw problem.is(ProblemType.UNAVAILABLE) && hosted.isErased(type.type(), id)
              ? Problem.levelNotReached(String.valueOf(problem.getMessage()))
              : problem;
        });
  }

  /** Asks the list of ids, because an entity that cannot be read must still be erasable. */
  private CompletionStage<Boolean> isUnused(HostedType<?, ?, ?> type, String id) {
    return CompletableFuture.supplyAsync(
            () ->
                !hosted.ids(type.type(), id, "", 1).contains(id)
                    && !hosted.isErased(type.type(), id),
            blocking)
        .exceptionally(_ -> false);
  }

  /** Adds the report on the descendants to the response. Blocks. */
  private ObjectNode eraseBelow(
      Call call, String key, String reason, RunOptions options, ObjectNode response) {
    Families families = rules.readers().groups().familiesOf(Keys.idOf(key));
    ObjectNode report =
        new DescendantErasure(
                hosted, types, rules.rules(), families, call.who().scopes(), key, reason, options)
            .run();
    if (!report.path("more").asBoolean() && !report.path("failed").isEmpty()) {
      throw Problem.conflict(
              ("%s is erased, but some of its descendants are not, such as %s: %s; remove the cause"
                      + " and repeat the request")
                  .formatted(
                      Keys.shown(key),
                      report.at("/failed/0/entity").asText(),
                      report.at("/failed/0/detail").asText()))
          .with("descendants", report);
    }
    return response.set("descendants", report);
  }
}
