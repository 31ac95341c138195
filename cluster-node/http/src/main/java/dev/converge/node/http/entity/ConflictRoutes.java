package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.FoldException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.UnderReplicatedWrite;
import dev.converge.node.http.auth.NamedUsers;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * {@code /v1/conflicts}: lists escalated conflicts, and accepts decisions on them.
 *
 * <p>{@code choose} is the name of a side ({@code "node-1:3"}), {@code "as-it-is"}, or an object
 * with a command that replaces all sides.
 */
public final class ConflictRoutes {
  private static final int MAX_PAGE = 1_000;

  /** The number of entities that are read together, and so can exceed a page's size. */
  private static final int AT_ONCE = 8;

  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final EntityJson json;
  private final EntityWrites writes;

  public ConflictRoutes(EntityHost entities, HostedTypes types, RuleCheck rules) {
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.json = new EntityJson(entities);
    this.writes = new EntityWrites(entities.hostedHere(), types, rules, json);
  }

  /** Adds the routes of a node that is not a worker. */
  public void addTo(Router router) {
    addTo(router, PartitionLayout.SINGLE);
  }

  void addTo(Router router, PartitionLayout layout) {
    HostedAt conflict = call -> layout.partitionOf(id(call).entity());
    router
        .add("GET", "/v1/conflicts", Access.READ, this::list)
        .add(
            "GET",
            "/v1/entities/{type}/{id}/conflicts",
            Access.READ,
            HostedAt.entity(layout),
            this::ofEntity)
        .add("POST", "/v1/conflicts/{id}", Access.WRITE, conflict, this::decide);
  }

  private static ConflictId id(Call call) {
    return ConflictId.parse(call.path().getOrDefault("id", ""));
  }

  /**
   * Returns a page with all conflicts of some entities; those of types that are not served over
   * HTTP, or that the caller may not read, are left out.
   */
  private CompletionStage<HttpResponse> list(Call call) {
    call.onlyQuery("after", "limit", "read", "consistency", "timeout");
    int limit = call.number("limit", 100, 1, MAX_PAGE);
    EntityKey after = EntityKey.of(call.query("after", ""));
    return EntityLevels.awaitList(call, entities, List.of(""))
        .thenCompose(_ -> entities.conflictedAsync())
        .thenCompose(all -> keys(call, all, after, limit))
        .thenCompose(keys -> page(call, keys, limit));
  }

  private CompletionStage<List<EntityKey>> keys(
      Call call, List<EntityKey> all, EntityKey after, int limit) {
    Supplier<Stream<EntityKey>> inScope =
        () ->
            all.stream()
                .filter(key -> key.compareTo(after) > 0)
                .filter(key -> types.find(key.type()).isPresent())
                .filter(key -> call.who().scopes().hasEntity(key.type(), key.id()));
    if (!RuleCheck.applies(call)) {
      return CompletableFuture.completedFuture(inScope.get().limit(limit).toList());
    }
    return rules.withGroups(
        call,
        user ->
            CompletableFuture.supplyAsync(
                () -> inScope.get().filter(key -> isReadable(user, key)).limit(limit).toList(),
                rules.readers().blocking()));
  }

  private boolean isReadable(User user, EntityKey key) {
    return rules.readers().isListed(user, types.named(key.type()).type(), key.id());
  }

  private CompletionStage<HttpResponse> page(Call call, List<EntityKey> page, int limit) {
    ObjectNode body = Json.object();
    return fill(call, body.putArray("conflicts"), page, 0, new PageBudget())
        .thenApply(count -> {
          boolean isLast = count == page.size() && count < limit;
          return Responses.json(body.put("next", isLast ? null : page.get(count - 1).toString()));
        });
  }

  /** Adds the conflicts of entities until the budget is spent; returns the number of entities. */
  private CompletionStage<Integer> fill(
      Call call, ArrayNode conflicts, List<EntityKey> keys, int from, PageBudget budget) {
    if (from == keys.size() || budget.isSpent()) {
      return CompletableFuture.completedFuture(from);
    }
    List<CompletableFuture<ArrayNode>> asked =
        keys.subList(from, Math.min(keys.size(), from + AT_ONCE)).stream()
            .map(key -> listed(call, key).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenCompose(_ -> {
          asked.forEach(each -> conflicts.addAll(budget.spend(each.join())));
          return fill(call, conflicts, keys, from + asked.size(), budget);
        });
  }

  /** Returns no conflicts if the caller has lost access since the page was selected. */
  private CompletionStage<ArrayNode> listed(Call call, EntityKey key) {
    HostedType<?, ?, ?> type = types.named(key.type());
    // A damaged entity has an alarm of its own, and must not hide the conflicts of the others.
    CompletionStage<ArrayNode> conflicts =
        of(type, key.id())
            .exceptionallyCompose(error ->
                Failures.cause(error) instanceof FoldException
                    ? CompletableFuture.completedFuture(Json.array())
                    : CompletableFuture.failedFuture(error));
    if (!RuleCheck.applies(call)) {
      return conflicts;
    }
    return conflicts.thenCompose(open ->
        rules
            .readers()
            .mayRead(call.who(), type.type(), key.id())
            .thenApply(isReader -> isReader ? open : Json.array()));
  }

  private CompletionStage<HttpResponse> ofEntity(Call call) {
    call.onlyQuery();
    HostedType<?, ?, ?> type = types.of(call);
    String id = call.key("id");
    return rules
        .<ArrayNode>reading(call, type.type(), id, () -> of(type, id))
        .thenApply(open -> Responses.json(Json.object().putNull("next").set("conflicts", open)));
  }

  private <C, E, S> CompletionStage<ArrayNode> of(HostedType<C, E, S> type, String id) {
    return entities
        .get(type.type(), id)
        .conflicts()
        .thenApply(open -> {
          ArrayNode shown = Json.array();
          open.forEach(conflict -> shown.add(json.conflict(type, conflict)));
          return shown;
        })
        .exceptionallyCompose(error ->
            entities
                .isErasedAsync(type.type(), id)
                .thenCompose(isErased ->
                    isErased
                        ? CompletableFuture.completedFuture(Json.array())
                        : CompletableFuture.failedFuture(error)));
  }

  private CompletionStage<HttpResponse> decide(Call call) {
    call.onlyQuery("write", "timeout", UnderReplicatedWrite.PARAMETER, NamedUsers.PARAMETER);
    boolean unused = UnderReplicatedWrite.isAccepted(call);
    ConflictId id = id(call);
    ScopeCheck.entity(call.who(), id.type(), id.entity());
    HostedType<?, ?, ?> type =
        types
            .find(id.type())
            .orElseThrow(() -> Problem.notFound("entity type '" + id.type() + "' not found"));
    Fields fields = call.fields();
    JsonNode choose = fields.any("choose");
    fields.end();
    return decide(call, type, id, choose);
  }

  private <C, E, S> CompletionStage<HttpResponse> decide(
      Call call, HostedType<C, E, S> type, ConflictId id, JsonNode choose) {
    RunOptions options =
        EntityLevels.named(
            type.type(),
            EntityLevels.write(call, types.levels(type)),
            IdempotencyKey.of(call),
            Json.object().put("conflict", id.text()).set("choose", choose));
    RunOptions seen = EntityLevels.session(call).map(options::withSeen).orElse(options);
    Function<OpenConflict<E>, Choice<C>> choice = one -> ConflictChoice.of(type, choose, one, json);
    return writes.respond(
        call,
        type,
        id.entity(),
        seen,
        (ref, with) -> ref.conflicts().thenCompose(open -> decide(ref, open, id, with, choice)));
  }

  private static <C, E, S> CompletionStage<EntityAnswer<S>> decide(
      EntityRef<C, E, S> ref,
      List<OpenConflict<E>> open,
      ConflictId id,
      RunOptions options,
      Function<OpenConflict<E>, Choice<C>> choice) {
    for (OpenConflict<E> conflict : open) {
      if (conflict.escalation().id().equals(id.dot())) {
        return ref.decide(id.dot(), choice.apply(conflict), options);
      }
    }
    Problem settled =
        Problem.conflict(
            "the conflict is not open: it has been resolved, or its events have not"
                + " reached this node yet");
    if (options.request() == null) {
      throw settled;
    }
    // If this is a retry of the request that resolved it, it is deduplicated and gets its response.
    // Otherwise the nonexistent side is refused.
    return ref.decide(
            id.dot(), new Choice.Side<>(Dot.of(id.dot().replica(), Long.MAX_VALUE)), options)
        .exceptionally(error -> {
          Problem problem = Problem.of(error);
          throw problem.is(ProblemType.REFUSED) ? settled : problem;
        });
  }
}
