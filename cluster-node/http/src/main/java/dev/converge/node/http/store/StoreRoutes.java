package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.ClientContext;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.LargeResponses;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.ReadParameter;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.Workload;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.node.store.internal.StoreDatabaseException;
import dev.converge.node.store.internal.region.RegionStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** {@code /v1/data}: the store of CRDTs. */
public final class StoreRoutes {
  private static final int MAX_PAGE = 10_000;

  /** A page with values ends before the one that would go beyond this, unless it is the first. */
  private static final int MAX_PAGE_CHARS = 4 << 20;

  /** The heap of a listed entry, without its value, which the store holds anyway. */
  private static final long ENTRY_BYTES = 80;

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

  private final DistributedData store;
  private final StoreWrites writes;
  private final StoreChanges changes;
  private final RequestMemory requests;

  /**
   * Creates the routes.
   *
   * @param requests the outcomes of requests with an {@code Idempotency-Key}
   */
  public StoreRoutes(DistributedData store, RequestMemory requests) {
    this.store = store;
    this.writes = new StoreWrites(store);
    this.changes = new StoreChanges(store);
    this.requests = requests;
  }

  public void addTo(Router router) {
    router
        .add("POST", "/v1/data/{key}", Access.WRITE, call -> requests.once(call, writes::post))
        .add("GET", "/v1/data/{key}", Access.READ, this::hostOf, this::get)
        .add("DELETE", "/v1/data/{key}", Access.WRITE, call -> requests.once(call, writes::delete))
        .add("DELETE", "/v1/data", Access.WRITE, call -> requests.once(call, writes::deleteNamed))
        .add("GET", "/v1/data/{key}/changes", Access.READ, this::changes)
        .add("POST", "/v1/data", Access.WRITE, call -> requests.once(call, writes::batch))
        .add("GET", "/v1/data", Access.READ, this::keys)
        .quickOnlyIf(Workload.STORE, this::isQuick);
  }

  /** A batch is never quick, since its keys are known only after parsing. */
  private boolean isQuick(Router.Match match) {
    String key = match.path().get("key");
    if (key == null) {
      return false;
    }
    return store instanceof RegionStore region
        ? match.route().method().equals("GET") && region.isQuickToRead(key)
        : NodeStore.isQuick(store, key);
  }

  /** A value is rendered at its host, so that a large one is never decoded on another worker. */
  private int hostOf(Call call) {
    return store instanceof RegionStore region
        ? region.partitionOf(call.key("key"))
        : HostedAt.HERE;
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery("read", "consistency", "timeout", NumbersAsText.PARAMETER);
    String key = call.key("key");
    String level = ReadParameter.of(call).orElse("local");
    if (level.equals("session")) {
      return inSession(call, key);
    }
    return store
        .find(key, consistency(call, ReadParameter.name(call), level))
        .handle(StoreProblems.orElse(entry -> respond(call, key, entry)))
        .thenCompose(Function.identity())
        .thenApply(response -> Responses.seen(call, response, store.seen(key)));
  }

  private CompletionStage<HttpResponse> inSession(Call call, String key) {
    ClientContext seen =
        ClientContext.of(call)
            .orElseThrow(() ->
                Problem.badRequest(
                    "'read=session' requires the request header '"
                        + Responses.CONTEXT_HEADER
                        + "' with the value from an earlier response"));
    return store
        .find(key, seen.store(), timeout(call))
        .handle(StoreProblems.orElse(entry -> respond(call, key, entry)))
        .thenCompose(Function.identity())
        .thenApply(response -> Responses.caughtUp(call, response, store.seen(key)));
  }

  private static CompletionStage<HttpResponse> respond(
      Call call, String key, Optional<Entry> entry) {
    return LargeResponses.of(call, shown(entry.orElseThrow(() -> StoreProblems.noKey(key))), 0);
  }

  /** Streams changes; the first value covers the client's session, if it sent one. */
  private CompletionStage<HttpResponse> changes(Call call) {
    call.onlyQuery("timeout");
    String key = call.key("key");
    Optional<ClientContext> seen = ClientContext.of(call);
    return seen.isEmpty()
        ? CompletableFuture.completedFuture(changes.of(call, key))
        : store
            .find(key, seen.get().store(), timeout(call))
            .handle(StoreProblems.orElse(_ -> changes.of(call, key)));
  }

  private CompletionStage<HttpResponse> keys(Call call) {
    if (EventStream.isWanted(call)) {
      call.onlyQuery("prefix");
      String prefix = call.query("prefix", "");
      ScopeCheck.prefix(call.who(), prefix);
      return CompletableFuture.completedFuture(changes.ofPrefix(call, prefix));
    }
    call.onlyQuery("prefix", "after", "limit", "values", NumbersAsText.PARAMETER);
    boolean values = call.query("values", "false").equals("true");
    int limit = call.number("limit", 1_000, 1, MAX_PAGE);
    List<String> prefixes = call.who().scopes().keysWithin(call.query("prefix", ""));
    if (store instanceof RegionStore region) {
      return region
          .page(prefixes, call.query("after", ""), limit, values ? MAX_PAGE_CHARS : 0)
          .handle(StoreProblems.orElse(page -> list(call, page.entries(), page.next(), values)))
          .thenCompose(Function.identity());
    }
    List<Entry> entries = new ArrayList<>();
    try {
      for (String part : prefixes) {
        if (entries.size() < limit) {
          entries.addAll(store.keys(part, call.query("after", ""), limit - entries.size()));
        }
      }
    } catch (StoreDatabaseException e) {
      throw StoreProblems.of(e);
    }
    Optional<String> end =
        entries.size() < limit ? Optional.empty() : Optional.of(entries.get(limit - 1).key());
    return list(call, entries, end, values);
  }

  /** Renders a page; {@code end} is the key after which there may be more than these entries. */
  private static CompletionStage<HttpResponse> list(
      Call call, List<Entry> entries, Optional<String> end, boolean values) {
    List<Entry> page = values ? fitting(entries) : entries;
    Optional<String> last = page.size() == entries.size() ? end : Optional.of(page.getLast().key());
    JsonNode next = last.<JsonNode>map(Json::text).orElse(NullNode.instance);
    Map<String, LazyJson> body = new LinkedHashMap<>();
    // Each entry is rendered as it is sent, because its JSON takes several times its heap.
    body.put(
        "keys",
        LazyJson.array(page, null, entry -> values ? StoreChanges.shown(entry) : listed(entry)));
    body.put("next", LazyJson.of(next));
    return LargeResponses.of(call, LazyJson.object(body), ENTRY_BYTES * entries.size());
  }

  /** Returns the first entries whose values fit a page; at least one. */
  private static List<Entry> fitting(List<Entry> entries) {
    long left = MAX_PAGE_CHARS;
    for (int i = 0; i < entries.size(); i++) {
      left -= StoreChanges.shown(entries.get(i)).size(left);
      if (left < 0) {
        return entries.subList(0, Math.max(1, i));
      }
    }
    return entries;
  }

  private static LazyJson listed(Entry entry) {
    return LazyJson.of(entry.key().length() + entry.type().length() + 20L, () -> named(entry));
  }

  private static ObjectNode named(Entry entry) {
    return Json.object().put("key", entry.key()).put("type", entry.type());
  }

  /** Returns how long to wait for other nodes. */
  static Duration timeout(Call call) {
    return call.duration("timeout", DEFAULT_TIMEOUT);
  }

  /** Parses the consistency level in {@code parameter}. */
  static Consistency consistency(Call call, String parameter, String level) {
    Duration timeout = timeout(call);
    return switch (level) {
      case "local" -> Consistency.LOCAL;
      case "majority" -> Consistency.majority(timeout);
      case "all" -> Consistency.all(timeout);
      case "final" ->
          throw Problem.badParameter(
              parameter,
              "the store has no level 'final', because its writes are merged and not ordered; use"
                  + " majority or all, or write to an entity such as a claim");
      case "linearizable" ->
          throw Problem.badParameter(
              parameter,
              "the store has no level 'linearizable', because its writes are merged and not"
                  + " ordered; use majority or all, or keep the value in an entity");
      default ->
          throw Problem.badParameter(
              parameter,
              "query parameter '"
                  + parameter
                  + "' must be local, "
                  + (parameter.equals("write") ? "" : "session, ")
                  + "majority or all, not '"
                  + level
                  + "'");
    };
  }

  /**
   * Renders {@code {"key","type","value"}}, and {@code "shadowed"} by type where the key was
   * created with several.
   */
  public static LazyJson shown(Entry entry) {
    Map<String, LazyJson> fields = new LinkedHashMap<>();
    fields.put("key", LazyJson.of(Json.text(entry.key())));
    fields.put("type", LazyJson.of(Json.text(entry.type())));
    fields.put("value", value(entry, entry.type()));
    if (!entry.shadowed().isEmpty()) {
      Map<String, LazyJson> shadowed = new LinkedHashMap<>();
      entry.shadowed().forEach(type -> shadowed.put(type, value(entry, type)));
      fields.put("shadowed", LazyJson.object(shadowed));
    }
    return LazyJson.object(fields);
  }

  private static LazyJson value(Entry entry, String type) {
    return StoreType.find(type)
        .map(known -> value(entry, known))
        .orElseThrow(() ->
            new Problem(
                ProblemType.NOT_IMPLEMENTED,
                "'"
                    + entry.key()
                    + "' has the unknown type "
                    + type
                    + ", written by a newer version; upgrade this node"));
  }

  private static <V extends CausalCrdt<V>> LazyJson value(Entry entry, StoreType<V> type) {
    return type.lazyJson(entry.get(type).orElseGet(type.causal()::empty));
  }
}
