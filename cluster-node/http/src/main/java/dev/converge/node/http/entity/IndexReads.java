package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Call;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexGroups;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.index.internal.Candidates;
import dev.converge.node.json.Json;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityType;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Queries of secondary indexes, and the description of a type's indexes. */
final class IndexReads {
  private final EntityHost entities;
  private final ListHost host;
  private final RuleCheck rules;
  private final Map<String, JsonNode> schemas = new ConcurrentHashMap<>();

  IndexReads(EntityHost entities, ListHost host, RuleCheck rules) {
    this.entities = entities;
    this.host = host;
    this.rules = rules;
  }

  CompletionStage<HttpResponse> describe(Call call, EntityType<?, ?, ?> type) {
    call.onlyQuery();
    ObjectNode body = Json.object();
    ArrayNode shown = body.putArray("indexes");
    for (IndexStatus index : indexesOf(type)) {
      ObjectNode node = shown.addObject().put("name", index.name());
      node.set("paths", Json.tree(index.paths()));
      node.put("ready", index.ready());
      if (seesAll(call, index)) {
        node.put("scanned", index.scanned());
        node.put("lag", index.lag());
        node.put("unreadable", index.unreadable());
        index.failure().ifPresent(reason -> node.put("failure", reason));
      }
    }
    return CompletableFuture.completedFuture(Responses.json(body));
  }

  /** The progress of an index reveals how many entities exist outside a narrower scope. */
  private static boolean seesAll(Call call, IndexStatus index) {
    return !RuleCheck.applies(call) && call.who().scopes().hasEntity(index.type(), "");
  }

  /**
   * Returns a page of matches, or their number.
   *
   * @param prefixes those of the ids that the caller requests and may read
   */
  CompletionStage<HttpResponse> find(Call call, HostedType<?, ?, ?> hosted, List<String> prefixes) {
    EntityType<?, ?, ?> type = hosted.type();
    IndexStatus index = requested(call, type);
    IndexQuery query = query(call, hosted, index, prefixes);
    boolean isCount = FindParameters.flag(call, "count");
    boolean hasStates = FindParameters.flag(call, "states");
    return run(
        call,
        type,
        index,
        prefixes,
        among ->
            isCount
                ? host.count(type, query, among).thenApply(IndexReads::counted)
                : host.find(type, query, among).thenApply(page -> matches(page, hasStates)));
  }

  /** Returns a page of groups with their aggregates; see {@link #find} for the prefixes. */
  CompletionStage<HttpResponse> aggregate(
      Call call, HostedType<?, ?, ?> hosted, List<String> prefixes) {
    EntityType<?, ?, ?> type = hosted.type();
    if (!call.query().containsKey("index")) {
      throw FindParameters.invalid(
          "index",
          "is required; GET /v1/types/%s/indexes lists the indexes".formatted(type.name()));
    }
    IndexStatus index = requested(call, type);
    if (IndexColumn.areText(index.paths())) {
      throw FindParameters.invalid(
          "index", "names a text index, which has no values to aggregate; use another index");
    }
    IndexQuery query = query(call, hosted, index, prefixes);
    UnaryOperator<JsonNode> shown =
        NumbersAsText.isWanted(call) ? Numbers::asTexts : UnaryOperator.identity();
    int groupBy = call.number("group", 0, 0, index.paths().size());
    return run(
        call,
        type,
        index,
        prefixes,
        among ->
            host.aggregate(type, query, groupBy, among).thenApply(page -> groups(page, shown)));
  }

  private IndexQuery query(
      Call call, HostedType<?, ?, ?> type, IndexStatus index, List<String> prefixes) {
    // A schema that was written by hand can be incomplete, so it proves nothing.
    JsonNode schema =
        schemas.computeIfAbsent(
            index.type(), _ -> GuardedType.isDerived(type) ? type.stateSchema() : Json.object());
    IndexQuery scoped =
        FindParameters.query(call, index, new ColumnValues(schema, index.paths()))
            .prefixes(prefixes);
    return EntityLevels.listSession(call)
        .map(token -> scoped.session(token, EntityLevels.limit(call)))
        .orElse(scoped);
  }

  private CompletionStage<HttpResponse> run(
      Call call,
      EntityType<?, ?, ?> type,
      IndexStatus index,
      List<String> prefixes,
      Function<Optional<Candidates>, CompletionStage<ObjectNode>> query) {
    Function<Optional<Candidates>, CompletionStage<HttpResponse>> read =
        among ->
            query
                .apply(among)
                .exceptionallyCompose(
                    error -> CompletableFuture.failedFuture(explained(call, index, error)))
                .thenApply(Responses::json);
    // Events of an unreachable node are awaited first, so that the wait does not occupy a turn.
    return EntityLevels.awaitList(call, entities, prefixes)
        .thenCompose(_ -> call.share().list(() -> amongReadable(call, type, prefixes, read)));
  }

  private CompletionStage<HttpResponse> amongReadable(
      Call call,
      EntityType<?, ?, ?> type,
      List<String> prefixes,
      Function<Optional<Candidates>, CompletionStage<HttpResponse>> read) {
    return RuleCheck.applies(call)
        ? rules.readers().list(call.who(), type, prefixes, among -> read.apply(Optional.of(among)))
        : Failures.attempt(() -> read.apply(Optional.empty()));
  }

  private List<IndexStatus> indexesOf(EntityType<?, ?, ?> type) {
    return host.indexes().stream().filter(index -> index.type().equals(type.name())).toList();
  }

  private IndexStatus requested(Call call, EntityType<?, ?, ?> type) {
    String name = call.query("index", "");
    List<IndexStatus> declared = indexesOf(type);
    for (IndexStatus index : declared) {
      if (index.name().equals(name)) {
        return index;
      }
    }
    String remedy =
        declared.isEmpty()
            ? "declare it in converge.indexes." + type.name()
            : "available indexes: " + declared.stream().map(IndexStatus::name).toList();
    throw Problem.notFound(
            "entity type '%s' has no index '%s' on this node; %s"
                .formatted(type.name(), name, remedy))
        .with("parameter", Json.text("index"));
  }

  private static Throwable explained(Call call, IndexStatus index, Throwable error) {
    if (Failures.cause(error) instanceof IllegalArgumentException tooMany
        && call.query().containsKey("sort")) {
      return FindParameters.invalid("sort", "is beyond its limit: " + tooMany.getMessage());
    }
    if (!(Failures.cause(error) instanceof IndexBuildingException building)) {
      return error;
    }
    if (seesAll(call, index)) {
      return Problem.indexBuilding(String.valueOf(building.getMessage()))
          .with("scanned", LongNode.valueOf(building.scanned()));
    }
    return Problem.indexBuilding(
        "index '%s' of entity type '%s' is being built; retry, or use another node"
            .formatted(index.name(), index.type()));
  }

  static ObjectNode counted(IndexCount count) {
    ObjectNode body = Json.object().put("count", count.count());
    // Clients that were generated for the list of ids require these fields.
    body.putArray("ids");
    return withUnreadable(body.putNull("next"), count.unreadable());
  }

  private static ObjectNode matches(IndexPage page, boolean hasStates) {
    ObjectNode body;
    if (hasStates) {
      StatePage states = new StatePage();
      page.hits().forEach(hit -> states.add(hit.id(), Objects.requireNonNull(hit.state())));
      body = states.end(page.next());
    } else {
      body = Json.object();
      ArrayNode ids = body.putArray("ids");
      page.hits().forEach(hit -> ids.add(hit.id()));
      body.put("next", page.next().orElse(null));
    }
    return withUnreadable(body, page.unreadable());
  }

  private static ObjectNode groups(IndexGroups page, UnaryOperator<JsonNode> shown) {
    ObjectNode body = Json.object();
    ArrayNode groups = body.putArray("groups");
    for (IndexGroups.Group group : page.groups()) {
      JsonNode sum = shown.apply(DecimalNode.valueOf(group.sumOfNumbers()));
      ObjectNode one = groups.addObject();
      one.set("key", shown.apply(Json.array().addAll(group.key())));
      one.put("count", group.count()).set("sum", group.sum().isPresent() ? sum : null);
      one.set("min", shown.apply(group.min()));
      one.set("max", shown.apply(group.max()));
      one.put("missing", group.missing()).put("nonNumeric", group.nonNumeric());
      one.set("sumOfNumbers", sum);
    }
    return withUnreadable(body.put("next", page.next().orElse(null)), page.unreadable());
  }

  private static ObjectNode withUnreadable(ObjectNode body, long unreadable) {
    return unreadable == 0 ? body : body.put("unreadable", unreadable);
  }
}
