package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.index.Candidates;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.threads.Failures;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Queries of secondary indexes, and the description of a type's indexes. */
final class IndexReads {
  private final EntityHost entities;
  private final ListHost host;
  private final RuleCheck rules;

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
  CompletionStage<HttpResponse> find(Call call, EntityType<?, ?, ?> type, List<String> prefixes) {
    IndexStatus index = requested(call, type);
    IndexQuery scoped = FindParameters.query(call, index).prefixes(prefixes);
    IndexQuery query =
        EntityLevels.listSession(call)
            .map(token -> scoped.session(token, EntityLevels.limit(call)))
            .orElse(scoped);
    boolean isCount = FindParameters.flag(call, "count");
    boolean hasStates = FindParameters.flag(call, "states");
    Function<Optional<Candidates>, CompletionStage<HttpResponse>> read =
        among -> {
          CompletionStage<ObjectNode> body =
              isCount
                  ? host.count(type, query, among).thenApply(IndexReads::counted)
                  : host.find(type, query, among).thenApply(page -> matches(page, hasStates));
          return body.exceptionallyCompose(
                  error -> CompletableFuture.failedFuture(explained(call, index, error)))
              .thenApply(Responses::json);
        };
    // Events of an unreachable node are awaited first, so that the wait does not occupy a turn.
    return EntityLevels.awaitList(call, entities, prefixes)
        .thenCompose(
            reached -> call.share().list(() -> candidates(call, type, prefixes).thenCompose(read)));
  }

  private CompletionStage<Optional<Candidates>> candidates(
      Call call, EntityType<?, ?, ?> type, List<String> prefixes) {
    if (!RuleCheck.applies(call)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return rules.readers().listable(call.who(), type, prefixes).thenApply(Optional::<Candidates>of);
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

  private static ObjectNode withUnreadable(ObjectNode body, long unreadable) {
    return unreadable == 0 ? body : body.put("unreadable", unreadable);
  }
}
