package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.ReadLevel;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The history of an entity and its past states, which the same access rule protects. */
final class HistoryRoutes {
  private static final String ENTITY = "/v1/entities/{type}/{id}";
  private static final int MAX_PAGE = 10_000;

  /** The stored size of a page of history, which is several times larger once decoded. */
  private static final long PAGE_BYTES = PageBudget.MAX_CHARS / 2;

  private static final Pattern EVENT = Pattern.compile("(.+):([1-9][0-9]{0,17})");

  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final EntityJson json;

  HistoryRoutes(EntityHost entities, HostedTypes types, RuleCheck rules, EntityJson json) {
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.json = json;
  }

  void addTo(Router router, HostedAt host) {
    router
        .add("GET", ENTITY + "/history", Access.READ, host, call -> history(call, types.of(call)))
        .add("GET", ENTITY + "/past", Access.READ, host, call -> past(call, types.of(call)));
  }

  private <C, E, S> CompletionStage<HttpResponse> history(Call call, HostedType<C, E, S> type) {
    call.onlyQuery("from", "limit", "states");
    int from = call.number("from", 0, -MAX_PAGE, Integer.MAX_VALUE);
    int limit = call.number("limit", 1_000, 1, MAX_PAGE);
    String states = call.query("states", "false");
    if (!states.equals("true") && !states.equals("false")) {
      throw Problem.badParameter(
          "states", "query parameter 'states' must be true or false, not '" + states + "'");
    }
    EntityRef<C, E, S> ref = entities.get(type.type(), call.key("id"));
    IntFunction<CompletionStage<ObjectNode>> pageFrom =
        first ->
            states.equals("true")
                ? ref.historyWithStates(first, limit).thenApply(page -> withStates(type, page))
                : ref.history(first, limit, PAGE_BYTES).thenApply(page -> json.history(type, page));
    return underRule(call, type, () -> page(ref, from, pageFrom).thenApply(Responses::json));
  }

  private static CompletionStage<ObjectNode> page(
      EntityRef<?, ?, ?> ref, int from, IntFunction<CompletionStage<ObjectNode>> pageFrom) {
    if (from < 0) {
      // The start of the history is not looked up, because that can scan all of it.
      return ref.history(Integer.MAX_VALUE, 1)
          .thenCompose(end -> pageFrom.apply(Math.max(0, end.total() + from)));
    }
    return pageFrom
        .apply(from)
        .thenCompose(page ->
            from == 0
                ? CompletableFuture.completedFuture(
                    page.put("truncatedBefore", page.path("from").asInt()))
                : ref.history(0, 1).thenApply(first -> page.put("truncatedBefore", first.from())));
  }

  /** Renders as many events with their states as fit one response. */
  private <E, S> ObjectNode withStates(HostedType<?, E, S> type, HistoryWithStates<E, S> history) {
    ObjectNode page = json.history(type, history.page());
    JsonNode plain = page.path("events");
    ArrayNode events = page.putArray("events");
    PageBudget budget = new PageBudget();
    for (int i = 0; i < plain.size() && !budget.isSpent(); i++) {
      ObjectNode event = (ObjectNode) plain.get(i);
      event.set("state", type.state(history.states().get(i)));
      events.add(budget.spend(event));
    }
    return page.put("next", history.page().from() + events.size());
  }

  private <S> CompletionStage<HttpResponse> past(Call call, HostedType<?, ?, S> type) {
    call.onlyQuery("at", "after");
    if (call.query().containsKey("at") == call.query().containsKey("after")) {
      throw Problem.badRequest(
          "a past state requires exactly one of the query parameters 'at', such as 2026-03-10T12:00:00Z, and 'after', such as node-1:3");
    }
    EntityRef<?, ?, S> ref = entities.get(type.type(), call.key("id"));
    Supplier<CompletionStage<EntityAnswer<S>>> read =
        call.query().containsKey("at")
            ? at(ref, call.query("at", ""))
            : after(type, ref, call.query("after", ""));
    return underRule(call, type, () -> read.get().thenApply(answer -> shown(call, type, answer)));
  }

  private static <S> Supplier<CompletionStage<EntityAnswer<S>>> at(
      EntityRef<?, ?, S> ref, String text) {
    try {
      // The plus sign of an offset arrives as a space unless it was encoded.
      Instant time = OffsetDateTime.parse(text.replace(' ', '+')).toInstant();
      return () -> ref.stateAt(time);
    } catch (DateTimeParseException _) {
      throw Problem.badParameter(
          "at",
          "query parameter 'at' must be a time with an offset, such as 2026-03-10T12:00:00Z, not '"
              + text
              + "'");
    }
  }

  private <S> Supplier<CompletionStage<EntityAnswer<S>>> after(
      HostedType<?, ?, S> type, EntityRef<?, ?, S> ref, String text) {
    Matcher event = EVENT.matcher(text);
    if (!event.matches()) {
      throw Problem.badParameter(
          "after",
          "query parameter 'after' must be the replica and sequence number of an event, such as node-1:3, not '"
              + text
              + "'");
    }
    Supplier<Problem> unknown =
        () ->
            Problem.notFound(
                "%s '%s' has no event %s on this node; take the event from the entity's history"
                    .formatted(type.type().name(), ref.id(), text));
    // Partitions share the names of replicas, so only the entity's version tells which is meant.
    return () ->
        ref.get(ReadLevel.local(), null)
            .thenApply(present ->
                present.version().entries().keySet().stream()
                    .filter(replica -> json.name(replica).equals(event.group(1)))
                    .findFirst()
                    .orElseThrow(unknown))
            .thenCompose(
                replica -> ref.stateAfter(new Dot(replica, Long.parseLong(event.group(2)))))
            .thenApply(answer -> answer.orElseThrow(unknown));
  }

  private <S> HttpResponse shown(Call call, HostedType<?, ?, S> type, EntityAnswer<S> answer) {
    // Without the clock, by which a past lease would be shown as held or not held now.
    ObjectNode entity = new EntityJson(entities.names()).answer(type, answer);
    return Responses.seen(call, Responses.json(entity), answer.token(), entities::shorten);
  }

  private CompletionStage<HttpResponse> underRule(
      Call call, HostedType<?, ?, ?> type, Supplier<CompletionStage<HttpResponse>> read) {
    if (!RuleCheck.applies(call)) {
      return read.get();
    }
    String id = call.key("id");
    Function<User, CompletionStage<HttpResponse>> checked =
        user -> {
          Supplier<CompletionStage<Void>> check =
              () -> requireHistory(user, type.type().name(), id);
          return check.get().thenCompose(_ -> RuleCheck.checked(read.get(), check));
        };
    return rules.reading(call, type.type(), id, () -> rules.withGroups(call, checked));
  }

  /** A history shows values from before a user became a reader, so it has a rule of its own. */
  private CompletionStage<Void> requireHistory(User user, String type, String id) {
    return rules
        .rules()
        .mayReadHistory(type, id, user, entities)
        .thenAccept(isAllowed -> {
          if (!isAllowed) {
            throw new Problem(
                ProblemType.FORBIDDEN,
                "the access rule 'history' does not let you read the history of %s '%s'"
                    .formatted(type, id));
          }
        });
  }
}
