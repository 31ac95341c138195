package dev.converge.node.http.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.http.CallerLimits;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Router;
import dev.converge.node.http.entity.FakeEntities;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.store.RequestMemory;
import dev.converge.node.http.store.StoreChanges;
import dev.converge.node.http.store.StoreRoutes;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData.Subscription;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.memory.MemoryBudget;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Mirrors of a store, kept by what each door tells, over connections that break and by readers that
 * take their time: in the end each is what there is.
 */
class FollowersTest {
  private static final int STEPS = 4_000;
  private static final List<String> KEYS = List.of("p/a", "p/b", "p/b/c", "p/d", "q");

  private final ReplicatedStore store =
      new ReplicatedStore(
          "n1", () -> 1, new NodeClock(() -> 1_000), 3, StoreLimits.DEFAULT, Runnable::run);
  private final Router router = new Router();
  private final Requests requests = new Requests(router);

  @BeforeEach
  void routes() {
    new StoreRoutes(store, new RequestMemory(System::nanoTime)).addTo(router);
  }

  @AfterEach
  void close() {
    requests.close();
    store.close();
  }

  /**
   * One message.
   *
   * @param id where to go on after it
   * @param of the subscription
   * @param document what was said of a key; null if all that was there has been told
   */
  private record Told(String id, String of, @Nullable JsonNode document) {}

  /** A connection: what it tells, once that is there. */
  private interface Connection {
    CompletableFuture<List<Told>> next();

    void close();
  }

  private interface Door {
    Connection open(String lastId);
  }

  /** What somebody knows of some keys, by subscription. */
  private static final class Mirror {
    private final Door door;
    final Map<String, String> scopes;
    final Map<String, Map<String, String>> known = new TreeMap<>();
    private final Map<String, Set<String>> told = new HashMap<>();
    private String lastId = "";
    private Connection connection;
    private CompletableFuture<List<Told>> next;

    /**
     * A mirror.
     *
     * @param scopes by subscription, the key that it follows, or a prefix and *
     */
    Mirror(Door door, Map<String, String> scopes) {
      this.door = door;
      this.scopes = scopes;
      scopes.keySet().forEach(each -> known.put(each, new TreeMap<>()));
      connection = door.open(lastId);
      next = connection.next();
    }

    void reconnect() {
      connection.close();
      told.clear();
      connection = door.open(lastId);
      next = connection.next();
    }

    boolean isRight(Function<String, Map<String, String>> there) {
      return known.entrySet().stream()
          .allMatch(
              one -> one.getValue().equals(there.apply(scopes.getOrDefault(one.getKey(), ""))));
    }

    /** Takes what there is, if there is something. */
    void read() throws Exception {
      if (!next.isDone()) {
        return;
      }
      for (Told each : next.get()) {
        lastId = each.id();
        Map<String, String> keys = known.getOrDefault(each.of(), Map.of());
        Set<String> sofar = told.computeIfAbsent(each.of(), of -> new HashSet<>());
        JsonNode document = each.document();
        if (document == null) {
          keys.keySet().retainAll(sofar);
          continue;
        }
        String key = document.get("key").textValue();
        sofar.add(key);
        if (document.has("type")) {
          keys.put(key, document.toString());
        } else {
          keys.remove(key);
        }
      }
      next = connection.next();
    }
  }

  private Connection byJava(String lastId) {
    Queue<Told> waiting = new ArrayDeque<>();
    Subscription subscription =
        store.subscribePrefix(
            "p/",
            change -> waiting.add(new Told("", "", StoreChanges.shown(change).tree())),
            keys -> waiting.add(new Told("", "", null)));
    return new Connection() {
      @Override
      public CompletableFuture<List<Told>> next() {
        List<Told> all = new ArrayList<>(waiting);
        waiting.clear();
        return CompletableFuture.completedFuture(all);
      }

      @Override
      public void close() {
        subscription.close();
      }
    };
  }

  private Door byEvents(String uri) {
    return lastId -> {
      SinkQueueWithCancel<ByteString> events =
          requests.events(uri, "Accept", "text/event-stream", "Last-Event-ID", lastId);
      return new Connection() {
        @Override
        public CompletableFuture<List<Told>> next() {
          return events
              .pull()
              .toCompletableFuture()
              .thenApply(event -> List.of(told(event.orElseThrow().utf8String())));
        }

        @Override
        public void close() {
          events.cancel();
        }
      };
    };
  }

  private static Told told(String event) {
    Map<String, String> fields = new HashMap<>();
    for (String line : event.strip().split("\n")) {
      String[] field = line.split(": ", 2);
      fields.put(field[0], field[1]);
    }
    return new Told(
        fields.getOrDefault("id", ""),
        "",
        fields.containsKey("event")
            ? null
            : Json.read(fields.getOrDefault("data", "").getBytes(UTF_8)));
  }

  /** Names that could be taken for a name and a key of another. */
  private Connection byWebSocket(String lastId) {
    StreamSession session =
        new StreamSession(
            store,
            new FakeEntities(),
            new HostedTypes(List.of()),
            RuleCheck.NONE,
            Principal.anybody(Role.READ),
            CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share(""));
    session.message("{\"subscribe\":\"s\",\"prefix\":\"p/\"}");
    session.message("{\"subscribe\":\"s/p/a\",\"key\":\"p/b\"}");
    session.message("{\"subscribe\":\"s/p/b\",\"prefix\":\"p/b\"}");
    return new Connection() {
      @Override
      public CompletableFuture<List<Told>> next() {
        return session
            .outbox()
            .next()
            .toCompletableFuture()
            .thenApply(message ->
                message.map(StreamSession.Message::documents).orElseThrow().stream()
                    .map(document -> Json.read(Json.show(document.tree())))
                    .map(json ->
                        new Told(
                            json.get("event").textValue(),
                            json.get("subscription").textValue(),
                            json.has("present") ? null : json.get("data")))
                    .toList());
      }

      @Override
      public void close() {
        session.close();
      }
    };
  }

  private <V extends CausalCrdt<V>> void write(
      String key, StoreType<V> type, Mutation<V> mutation) {
    store
        .update(Key.of(key, type), mutation, Consistency.LOCAL)
        .exceptionally(ofAnotherType -> type.causal().empty())
        .toCompletableFuture()
        .join();
  }

  private void increment(String key) {
    write(key, StoreType.GCOUNTER, (value, w) -> value.increment(w.replica(), BigInteger.ONE));
  }

  private void decrement(String key) {
    write(key, StoreType.PNCOUNTER, (value, w) -> value.decrement(w.replica(), BigInteger.ONE));
  }

  private Map<String, String> there(String scope) {
    Map<String, String> all = new TreeMap<>();
    String prefix = scope.replace("*", "");
    for (Entry entry : store.keys(prefix, "", KEYS.size())) {
      if (scope.endsWith("*") || entry.key().equals(scope)) {
        all.put(entry.key(), StoreRoutes.shown(entry).tree().toString());
      }
    }
    return all;
  }

  @Test
  void whoeverFollowsEndsWithWhatThereIs() throws Exception {
    long seed = Long.getLong("converge.seed", System.nanoTime());
    Random random = new Random(seed);
    List<Mirror> mirrors =
        List.of(
            new Mirror(this::byJava, Map.of("", "p/*")),
            new Mirror(byEvents("/v1/data?prefix=p/"), Map.of("", "p/*")),
            new Mirror(byEvents("/v1/data/q/changes"), Map.of("", "q")),
            new Mirror(this::byWebSocket, Map.of("s", "p/*", "s/p/a", "p/b", "s/p/b", "p/b*")));
    for (int i = 0; i < STEPS; i++) {
      String key = KEYS.get(random.nextInt(KEYS.size()));
      Mirror mirror = mirrors.get(random.nextInt(mirrors.size()));
      switch (random.nextInt(10)) {
        case 0, 1 -> increment(key);
        case 2 -> decrement(key);
        case 3, 4 -> store.delete(key, Consistency.LOCAL);
        case 5 -> mirror.reconnect();
        default -> mirror.read();
      }
    }
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    for (Mirror mirror : mirrors) {
      while (!mirror.isRight(this::there) && System.nanoTime() < end) {
        mirror.read();
      }
      assertThat(mirror.known)
          .as("-Dconverge.seed=%s, mirror %s", seed, mirrors.indexOf(mirror))
          .allSatisfy(
              (of, keys) -> assertThat(keys).isEqualTo(there(mirror.scopes.getOrDefault(of, ""))));
    }
  }
}
