package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.ReadableEntities;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.index.IndexCount;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The routes that list entities, by id or by a secondary index, and the indexes of a type. */
public final class ListRoutes {
  private static final int DEFAULT_PAGE = 1_000;
  private static final int MAX_PAGE = 10_000;

  private final EntityHost entities;
  private final ListHost host;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Executor blocking;
  private final IndexReads indexes;

  /**
   * Creates the routes.
   *
   * @param blocking runs the calls that block on the database
   */
  public ListRoutes(
      EntityHost entities, ListHost host, HostedTypes types, RuleCheck rules, Executor blocking) {
    this.entities = entities;
    this.host = host;
    this.types = types;
    this.rules = rules;
    this.blocking = blocking;
    this.indexes = new IndexReads(entities, host, rules);
  }

  public void addTo(Router router) {
    router
        .add("GET", "/v1/entities/{type}", Access.READ, call -> list(call, types.of(call)))
        .add("GET", "/v1/aggregates/{type}", Access.READ, call -> aggregate(call, types.of(call)))
        .add(
            "GET",
            "/v1/types/{type}/indexes",
            Access.READ,
            call -> indexes.describe(call, types.of(call).type()));
  }

  private CompletionStage<HttpResponse> aggregate(Call call, HostedType<?, ?, ?> type) {
    call.onlyQuery(
        "prefix",
        "after",
        "limit",
        "read",
        "consistency",
        "timeout",
        "index",
        "equal",
        "from",
        "above",
        "to",
        "below",
        "where",
        "group");
    return indexes.aggregate(call, type, prefixes(call, type));
  }

  private static List<String> prefixes(Call call, HostedType<?, ?, ?> type) {
    return call.who().scopes().idsWithin(type.type().name(), call.query("prefix", ""));
  }

  private CompletionStage<HttpResponse> list(Call call, HostedType<?, ?, ?> type) {
    call.onlyQuery(
        "prefix",
        "after",
        "limit",
        "states",
        "read",
        "consistency",
        "timeout",
        "index",
        "equal",
        "from",
        "above",
        "to",
        "below",
        "where",
        "sort",
        "order",
        "search",
        "match",
        "count");
    List<String> prefixes = prefixes(call, type);
    if (call.query().containsKey("index")) {
      return indexes.find(call, type, prefixes);
    }
    FindParameters.checkWithoutIndex(call);
    boolean hasStates = FindParameters.flag(call, "states");
    int limit = call.number("limit", DEFAULT_PAGE, 1, MAX_PAGE);
    String after = call.query("after", "");
    boolean isCount = FindParameters.flag(call, "count");
    boolean omitsDeleted = hasStates && types.isDocument(type);
    CompletionStage<Void> session = EntityLevels.awaitList(call, entities, prefixes);
    if (RuleCheck.applies(call)) {
      Function<UserList, ObjectNode> read =
          list -> {
            if (isCount) {
              return counted(list.count(id -> !omitsDeleted || !isDeleted(type, id)));
            }
            return hasStates ? list.states(host, type, after, limit) : list.ids(after, limit);
          };
      return session.thenCompose(_ -> call.share().list(() -> ofUser(call, type, prefixes, read)));
    }
    if (isCount) {
      return session.thenCompose(
          _ -> call.share().list(() -> count(type, prefixes, omitsDeleted, "", 0)));
    }
    if (!hasStates) {
      return session.thenApplyAsync(
          _ -> idPage(ids(type, prefixes, after, limit), limit), blocking);
    }
    return session.thenCompose(
        _ -> call.share().list(() -> statePage(type, prefixes, after, limit)));
  }

  private CompletionStage<HttpResponse> ofUser(
      Call call,
      HostedType<?, ?, ?> type,
      List<String> prefixes,
      Function<UserList, ObjectNode> read) {
    return rules
        .readers()
        .list(
            call.who(),
            type.type(),
            prefixes,
            readable ->
                CompletableFuture.supplyAsync(
                    () -> Responses.json(read.apply(new UserList(readable))), blocking));
  }

  /** Counts the ids page by page, so that other requests get the shared threads in between. */
  private CompletionStage<HttpResponse> count(
      HostedType<?, ?, ?> type,
      List<String> prefixes,
      boolean omitsDeleted,
      String after,
      long before) {
    int page = omitsDeleted ? DEFAULT_PAGE : MAX_PAGE;
    return CompletableFuture.supplyAsync(() -> ids(type, prefixes, after, page), blocking)
        .thenComposeAsync(
            ids -> {
              long count =
                  before + ids.stream().filter(id -> !omitsDeleted || !isDeleted(type, id)).count();
              if (ids.size() < page) {
                return CompletableFuture.completedFuture(Responses.json(counted(count)));
              }
              return count(type, prefixes, omitsDeleted, ids.get(page - 1), count);
            },
            blocking);
  }

  /** A document that cannot be read counts as present, as a list with states reports it. */
  private boolean isDeleted(HostedType<?, ?, ?> type, String id) {
    try {
      return host.peek(type.type(), id).map(StatePage::isDeleted).orElse(true);
    } catch (RuntimeException e) {
      if (!ReadableEntities.isCausedByEntity(e)) {
        throw e;
      }
      return false;
    }
  }

  private static ObjectNode counted(long count) {
    return IndexReads.counted(new IndexCount(count, 0));
  }

  private static HttpResponse idPage(List<String> ids, int limit) {
    ObjectNode node = Json.object();
    node.set("ids", Json.tree(ids));
    node.put("next", ids.size() < limit ? null : ids.get(limit - 1));
    return Responses.json(node);
  }

  private CompletionStage<HttpResponse> statePage(
      HostedType<?, ?, ?> type, List<String> prefixes, String after, int limit) {
    return CompletableFuture.supplyAsync(
        () -> {
          List<String> ids = ids(type, prefixes, after, limit);
          return Responses.json(StatePage.read(host, type, ids, ids.size() >= limit));
        },
        blocking);
  }

  private List<String> ids(
      HostedType<?, ?, ?> type, List<String> prefixes, String after, int limit) {
    List<String> ids = new ArrayList<>();
    for (String prefix : prefixes) {
      if (ids.size() < limit) {
        ids.addAll(entities.ids(type.type(), prefix, after, limit - ids.size()));
      }
    }
    return ids;
  }
}
