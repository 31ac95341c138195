package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupQuery;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.ReadableEntities;
import dev.converge.node.http.rules.Readers;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.ReservedGroups;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * {@code /v1/public}: the entities whose readers include {@code public}, by id or by their parent.
 * Reads are local, and show neither versions nor session tokens, which name the cluster's nodes.
 */
final class PublicRoutes {
  private static final String PATH = RoutePaths.PUBLIC + "{type}/{id}";
  private static final int DEFAULT_PAGE = 100;
  private static final int MAX_PAGE = 1_000;

  private final EntityHost entities;
  private final ListHost lists;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final PublicTexts texts;

  PublicRoutes(
      EntityHost entities, ListHost lists, HostedTypes types, RuleCheck rules, PublicTexts texts) {
    this.entities = entities;
    this.lists = lists;
    this.types = types;
    this.rules = rules;
    this.texts = texts;
  }

  void addTo(Router router, HostedAt host) {
    router
        .add("GET", PATH, Access.OPEN, host, call -> get(call, types.of(call)))
        .add("GET", PATH + "/children", Access.OPEN, this::children);
  }

  private <S> CompletionStage<HttpResponse> get(Call call, HostedType<?, ?, S> type) {
    call.onlyQuery();
    String id = call.key("id");
    String name = type.type().name();
    ObjectNode body = Json.object().put("id", id).put("type", name);
    CompletionStage<S> state = state(call, type);
    if (texts.appliesTo(name)) {
      state =
          state
              .thenRunAsync(
                  () -> texts.of(name, id).ifPresent(it -> body.put("text", it)),
                  rules.readers().blocking())
              .thenCompose(_ -> state(call, type));
    }
    return state.thenApply(it -> Responses.json(body.set("state", type.state(it))));
  }

  private <S> CompletionStage<S> state(Call call, HostedType<?, ?, S> type) {
    String id = call.key("id");
    return rules
        .state(call, type.type(), id, entities.get(type.type(), id).get())
        .thenApply(answer -> {
          // A deleted document keeps its readers only so that their devices drop it.
          if (StatePage.isDeleted(answer.state())) {
            throw Readers.notFound(type.type(), id);
          }
          return answer.state();
        });
  }

  private CompletionStage<HttpResponse> children(Call call) {
    call.onlyQuery("child", "after", "limit");
    HostedType<?, ?, ?> parent = types.of(call);
    String above = parent.type().name();
    String name = call.query("child", "");
    if (!call.who().scopes().hasEntity(name, "")
        || rules.rules().parent(name).filter(it -> it.types().contains(above)).isEmpty()) {
      throw Problem.badParameter(
          "child",
          ("query parameter 'child' must name a type whose parent is '%s', and which is in"
                  + " converge.security.public-links.types")
              .formatted(above));
    }
    GroupQuery.Children query =
        new GroupQuery.Children(
            Keys.key(above, call.key("id")),
            ReservedGroups.PUBLIC,
            name,
            call.query("after", ""),
            call.number("limit", DEFAULT_PAGE, 1, MAX_PAGE));
    Readers readers = rules.readers();
    HostedType<?, ?, ?> child = types.named(name);
    Function<ReadableEntities, CompletionStage<ObjectNode>> read =
        readable ->
            readers
                .groups()
                .children(query)
                .thenApplyAsync(ids -> page(readable, child, query, ids), readers.blocking());
    return state(call, parent)
        .thenCompose(_ -> readers.list(call.who(), child.type(), List.of(), read))
        .thenApply(Responses::json);
  }

  /** The index only proposes the ids; a child may have moved or become private since. Blocks. */
  private <S> ObjectNode page(
      ReadableEntities readable,
      HostedType<?, ?, S> type,
      GroupQuery.Children query,
      List<String> ids) {
    StatePage page = new StatePage();
    for (String id : ids) {
      Predicate<S> isChild =
          state -> query.parent().equals(rules.rules().link(query.type(), id, state).parent());
      ObjectNode more = Json.object();
      page.load(
          type,
          id,
          more,
          () -> {
            texts.of(query.type(), id).ifPresent(it -> more.put("text", it));
            return lists
                .peek(type.type(), id)
                .filter(isChild)
                .filter(it -> readable.includes(id, it));
          });
      if (page.isFull()) {
        return page.end(Optional.of(id));
      }
    }
    return page.end(ids.size() < query.limit() ? Optional.empty() : Optional.of(ids.getLast()));
  }
}
