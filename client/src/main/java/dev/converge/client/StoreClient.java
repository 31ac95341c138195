package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A client for the CRDT store. Thread-safe.
 *
 * <p>Only the node that executed an operation remembers its idempotency key, and only until it
 * restarts. An operation that may have reached a node is therefore retried only on the same process
 * run of that node. If that node does not respond, the call fails with an {@link
 * OutcomeUnknownException}. A call with that exception's key goes to the same process again.
 */
public final class StoreClient {
  private final Transport transport;
  private final Session session;

  /**
   * The value stored under a key.
   *
   * @param key the key
   * @param type the name of the CRDT type, or an empty string if the key is absent
   * @param value the value as JSON, or JSON null if the key is absent. In the response to a write,
   *     a value that is too large is {@linkplain JsonNode#isMissingNode missing}; read it with
   *     {@link #get(String)}
   */
  public record Value(String key, String type, JsonNode value) {
    static Value of(JsonNode node) {
      return new Value(node.path("key").asText(), node.path("type").asText(""), node.path("value"));
    }
  }

  /**
   * A page of values, sorted by key.
   *
   * @param next the {@code after} argument for the next page, or an empty string on the last page
   */
  public record Page(List<Value> values, String next) {
    public Page {
      values = List.copyOf(values);
    }
  }

  /** An operation on a key. Immutable. */
  public static final class Operation {
    private final ObjectNode body;

    private Operation(ObjectNode body) {
      this.body = body;
    }

    /** Creates an operation, as in {@code Operation.of("orset", "add").with("element", "ada")}. */
    public static Operation of(String type, String op) {
      return new Operation(Json.MAPPER.createObjectNode().put("type", type).put("op", op));
    }

    /** Returns a copy with an additional field, whose value Jackson must be able to serialize. */
    public Operation with(String field, Object value) {
      ObjectNode more = body.deepCopy();
      more.set(field, Json.MAPPER.valueToTree(value));
      return new Operation(more);
    }
  }

  StoreClient(Transport transport, Session session) {
    this.transport = transport;
    this.session = session;
  }

  private static String path(String key) {
    return "/v1/data/" + Transport.id(key);
  }

  /** Calls {@link #update(String, Operation, Write)} with {@link Write#LOCAL}. */
  public CompletionStage<Value> update(String key, Operation operation) {
    return update(key, operation, Write.LOCAL);
  }

  /**
   * Applies an operation to a key, creating the key if it is absent.
   *
   * @return the new value on the responding node; fails with a {@link ProblemException} of status
   *     409 if the key has a different type, or of status 503 if the write was committed but did
   *     not reach the requested number of nodes in time (see {@link ProblemException#stands})
   */
  public CompletionStage<Value> update(String key, Operation operation, Write write) {
    Request request = transport.request("POST", path(key), write.query());
    // The caller may repeat a key of its own. After a move, only the worker that received the first
    // attempt recognizes it, so such a request must not follow its partition.
    return Later.map(
        (write.key().isPresent() ? request : request.forStoreKey(key))
            .level(write.level())
            .body(operation.body)
            .session(session)
            .keyAtOneNode(write.key())
            .send(),
        answer -> Value.of(answer.body()));
  }

  /** Increments a {@code gcounter}. */
  public CompletionStage<BigInteger> increment(String key, long by) {
    return Later.map(
        update(key, Operation.of("gcounter", "increment").with("by", by)),
        value -> value.value().bigIntegerValue());
  }

  /** Adds an element to an {@code orset}. */
  public CompletionStage<Value> add(String key, Object element) {
    return update(key, Operation.of("orset", "add").with("element", element));
  }

  /** Removes an element from an {@code orset}. */
  public CompletionStage<Value> remove(String key, Object element) {
    return update(key, Operation.of("orset", "remove").with("element", element));
  }

  /** Sets an {@code lwwregister}. */
  public CompletionStage<Value> set(String key, Object value) {
    return update(key, Operation.of("lwwregister", "set").with("value", value));
  }

  /**
   * Reads a key with {@link Read#LOCAL}; the result is empty if the key is absent. After a
   * failover, it may not include this session's own writes. To read them on any node, pass {@link
   * Read#SESSION} to {@link #get(String, Read)}.
   */
  public CompletionStage<Optional<Value>> get(String key) {
    return get(key, Read.LOCAL);
  }

  /**
   * Reads a key at the given consistency level; the result is empty if the key is absent.
   *
   * @param read with {@link Read#SESSION}, the value includes everything that this session has read
   *     or written of the key. The responding node queries the nodes that served those requests, so
   *     they must be reachable
   */
  public CompletionStage<Optional<Value>> get(String key, Read read) {
    Read level = read == Read.SESSION && session.tokens().isEmpty() ? Read.LOCAL : read;
    return Later.map(
        transport
            .request("GET", path(key), "read=" + level.word())
            .forStoreKey(key)
            .level(level.word())
            .after(session)
            .orMissing()
            .send(),
        answer -> answer.status() == 404 ? Optional.empty() : Optional.of(Value.of(answer.body())));
  }

  /** Deletes a key. The result reports whether the key existed. */
  public CompletionStage<Boolean> delete(String key) {
    return Later.map(
        transport
            .request("DELETE", path(key), "")
            .forStoreKey(key)
            .session(session)
            .keyAtOneNode(Optional.empty())
            .orMissing()
            .send(),
        answer -> answer.status() != 404);
  }

  /**
   * Applies operations in order: {@code operations.get(i)} is applied to {@code keys.get(i)}.
   *
   * @return a value or a problem document for each operation
   */
  public CompletionStage<List<JsonNode>> batch(List<String> keys, List<Operation> operations) {
    return batch(keys, operations, Write.LOCAL);
  }

  /** Works like {@link #batch(List, List)}, with a consistency level and one idempotency key. */
  public CompletionStage<List<JsonNode>> batch(
      List<String> keys, List<Operation> operations, Write write) {
    ObjectNode body = Json.MAPPER.createObjectNode();
    ArrayNode all = body.putArray("operations");
    for (int i = 0; i < operations.size(); i++) {
      all.add(operations.get(i).body.deepCopy().put("key", keys.get(i)));
    }
    return Later.map(
        transport
            .request("POST", "/v1/data", write.query())
            .level(write.level())
            .forStoreKey(all.path(0).path("key").asText())
            .body(body)
            .session(session)
            .keyAtOneNode(write.key())
            .send(),
        answer -> {
          List<JsonNode> results = new ArrayList<>();
          answer.body().path("results").forEach(results::add);
          return results;
        });
  }

  /**
   * Returns a page of the keys that start with {@code prefix}, from one node's local state.
   *
   * @param after {@link Page#next} of the previous page, or an empty string for the first page
   * @param limit the maximum number of keys, up to 10,000. A page has fewer if the values are large
   */
  public CompletionStage<Page> values(String prefix, String after, int limit) {
    String query = "values=true&" + Transport.page(prefix, after, limit);
    return Later.map(
        transport.request("GET", "/v1/data", query).send(),
        answer -> {
          List<Value> values = new ArrayList<>();
          answer.body().path("keys").forEach(one -> values.add(Value.of(one)));
          return new Page(values, answer.body().path("next").asText(""));
        });
  }

  /**
   * Subscribes to a key. The listener receives the current value, and then the value after each
   * change. The first value includes everything that this session has read or written of the key,
   * provided that a node with that value responds within one attempt timeout.
   */
  public Subscription watch(String key, Consumer<Value> listener) {
    return EventReader.start(
        transport,
        path(key) + "/changes",
        "",
        Follower.of(node -> listener.accept(Value.of(node))),
        transport.whoHas(session, path(key), "read"));
  }

  /**
   * Subscribes to all keys that start with {@code prefix}. The listener receives the current value
   * of each key, and then the value after each change.
   *
   * @param listener called by one thread at a time; may block. After a reconnect, it receives all
   *     values again, and an absent value for each key that was deleted in the meantime
   */
  public Subscription watchPrefix(String prefix, Consumer<Value> listener) {
    return EventReader.start(
        transport, "/v1/data", "prefix=" + Transport.segment(prefix), new PrefixFollower(listener));
  }
}
