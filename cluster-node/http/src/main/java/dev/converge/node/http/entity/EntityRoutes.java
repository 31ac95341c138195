package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.ClientContext;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Preconditions;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ReadParameter;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.forwarding.Forwarding;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.SessionToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.stream.javadsl.JavaFlowSupport;

/** {@code /v1/entities}: commands, states and changes of replicated entities. */
public final class EntityRoutes {
  private final EntityHost entities;
  private final EntityHost hosted;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Optional<HistoryExport> export;
  private final EntityJson json;
  private final EntityWrites writes;
  private final EraseRoute erasures;

  /**
   * Creates the routes.
   *
   * @param export empty to omit the export route
   */
  public EntityRoutes(
      EntityHost entities,
      HostedTypes types,
      RuleCheck rules,
      Optional<HistoryExport> export,
      Executor blocking) {
    this.entities = entities;
    this.hosted = entities.hostedHere();
    this.types = types;
    this.rules = rules;
    this.export = export;
    this.erasures = new EraseRoute(hosted, types, rules, blocking);
    this.json = new EntityJson(entities);
    this.writes = new EntityWrites(hosted, types, rules, json);
  }

  /** Adds the routes of a node that is not a worker. */
  public void addTo(Router router) {
    addTo(router, Forwarding.NONE);
  }

  void addTo(Router router, Forwarding forwarding) {
    HostedAt host = HostedAt.entity(forwarding.layout());
    // A merge of tokens must not depend on the partition of its target.
    HostedAt reader = call -> isMerge(call) ? HostedAt.HERE : host.partition(call);
    SplitBatch batches = new SplitBatch(forwarding);
    new HistoryRoutes(entities, types, rules, json).addTo(router, host);
    new BatchRoute(hosted, types, rules, writes).addTo(router, forwarding.layout());
    router
        .add(
            "POST",
            "/v1/entities/{type}/{id}",
            Access.WRITE,
            host,
            call -> writes.run(call, types.of(call)))
        .add("GET", "/v1/entities/{type}/{id}", Access.READ, reader, this::get)
        .add(
            "GET",
            "/v1/entities/{type}/{id}/changes",
            Access.READ,
            call -> changes(call, types.of(call)))
        .add(
            "POST",
            "/v1/entities/{type}/{id}/repair",
            Access.OPERATE,
            host,
            call -> repair(call, types.of(call)))
        .add(
            "POST",
            "/v1/entities/{type}/{id}/erase",
            Access.OPERATE,
            host,
            call -> erasures.erase(call, types.of(call)))
        .add(
            "POST",
            "/v1/entities/{type}",
            Access.WRITE,
            call -> writes.batch(call, types.of(call), batches));
    export.ifPresent(to ->
        router.add(
            "GET",
            "/v1/entities/{type}/{id}/export",
            Access.OPERATE,
            host,
            call -> export(call, types.of(call), to)));
  }

  /** Clients merge their tokens at a counter, also if this node serves no type of that name. */
  private CompletionStage<HttpResponse> get(Call call) {
    return isMerge(call) && types.find(call.key("type")).isEmpty()
        ? merged(call)
        : get(call, types.of(call));
  }

  private <C, E, S> CompletionStage<HttpResponse> get(Call call, HostedType<C, E, S> type) {
    call.onlyQuery("read", "consistency", "timeout");
    EntityRef<C, E, S> ref = ref(type, call.key("id"));
    ReadLevel level = EntityLevels.read(call, types.levels(type));
    boolean isMerge = isMerge(call) && level instanceof ReadLevel.Local;
    if (RuleCheck.applies(call)) {
      if (isMerge) {
        return merged(call);
      }
      ScopeCheck.entity(call.who(), type.type().name(), ref.id());
    }
    CompletionStage<HttpResponse> response =
        rules
            .state(call, type.type(), ref.id(), read(call, type, ref, level))
            .thenApply(answer ->
                Responses.seen(call, shown(type, answer), answer.token(), entities::shorten));
    // Neither a closed partition nor a custom type of that name may stop a session.
    return isMerge ? response.exceptionallyCompose(_ -> merged(call)) : response;
  }

  /** Any level but {@code local} would show a linearizable type's attempts that may still lose. */
  private <S> CompletionStage<EntityAnswer<S>> read(
      Call call, HostedType<?, ?, S> type, EntityRef<?, ?, S> ref, ReadLevel level) {
    Duration limit = EntityLevels.limit(call);
    if (level.isLinearizable()
        || !types.readAwaitsAll(type.type().name(), ReadParameter.of(call).orElse(null))) {
      return ref.get(level, limit);
    }
    // Only the session's own read can tell that one of its writes was lost.
    return level instanceof ReadLevel.Session
        ? ref.get(level, limit).thenCompose(_ -> ref.get(ReadLevel.linearizable(), limit))
        : ref.get(ReadLevel.linearizable(), limit);
  }

  private <S> HttpResponse shown(HostedType<?, ?, S> type, EntityAnswer<S> answer) {
    ObjectNode entity = json.answer(type, answer);
    HttpResponse response = Responses.json(entity);
    return type.type().isLinearizable()
        ? response.addHeader(Preconditions.tagOfState(entity))
        : response;
  }

  private static boolean isMerge(Call call) {
    Map<String, String> path = call.path();
    return ClientContext.isMergeTarget(path.getOrDefault("type", ""), path.getOrDefault("id", ""))
        && ClientContext.isFull(call);
  }

  private CompletionStage<HttpResponse> merged(Call call) {
    return CompletableFuture.completedFuture(
        Responses.seen(call, Responses.noContent(), SessionToken.EMPTY, entities::shorten));
  }

  /**
   * Streams an entity's changes, starting with a state that covers the client's session; a slow
   * client gets only the newest. An erased or foreign entity is refused up front, since a browser
   * would take an error in the stream for a disconnect and retry for ever.
   */
  private <C, E, S> CompletionStage<HttpResponse> changes(Call call, HostedType<C, E, S> type) {
    call.onlyQuery("timeout");
    EntityRef<C, E, S> ref = ref(type, call.key("id"));
    Optional<SessionToken> session = EntityLevels.session(call);
    ReadLevel level = session.map(ReadLevel::session).orElseGet(ReadLevel::local);
    CompletionStage<Boolean> mustRead =
        session.isPresent() || RuleCheck.applies(call)
            ? CompletableFuture.completedFuture(true)
            : entities.isErasedAsync(type.type(), ref.id());
    CompletionStage<Void> seen =
        mustRead.thenCompose(must ->
            must
                ? rules
                    .state(call, type.type(), ref.id(), ref.get(level, EntityLevels.limit(call)))
                    .thenRun(() -> {})
                : CompletableFuture.allOf());
    return seen.thenApply(_ ->
        EventStream.of(
            call,
            JavaFlowSupport.Source.fromPublisher(
                    LeaseExpiries.addTo(
                        rules.changes(call.who(), type.type(), ref), type, entities))
                .map(answer -> () -> json.streamed(type, answer))));
  }

  private CompletionStage<HttpResponse> repair(Call call, HostedType<?, ?, ?> type) {
    call.onlyQuery();
    Optional<String> from = Optional.empty();
    if (call.body().length > 0) {
      Fields fields = call.fields();
      from = fields.has("from") ? Optional.of(fields.nonEmptyText("from")) : from;
      fields.end();
    }
    return hosted.repair(type.type(), call.key("id"), from).thenApply(EntityRoutes::repaired);
  }

  private static HttpResponse repaired(RepairReport report) {
    if (report.isWhole()) {
      return Responses.json(EntityJson.repair(report));
    }
    throw Problem.conflict(
            report.lost().size()
                + " damaged rows were not found on any reachable peer, so nothing was"
                + " changed; start the unreachable peers and retry")
        .with("lost", Json.tree(report.lost()));
  }

  private CompletionStage<HttpResponse> export(
      Call call, HostedType<?, ?, ?> type, HistoryExport export) {
    call.onlyQuery();
    String id = call.key("id");
    if (hosted.isErased(type.type(), id)) {
      // The read fails with the time, node and reason of the erasure.
      return ref(type, id)
          .get(ReadLevel.local(), null)
          .thenApply(_ -> Responses.json(Json.object()));
    }
    return export.of(type.type().name(), id, type.type().key(id));
  }

  private <C, E, S> EntityRef<C, E, S> ref(HostedType<C, E, S> type, String id) {
    return entities.get(type.type(), id);
  }
}
