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
 * The store of CRDTs. Thread-safe.
 *
 * <p>An operation is remembered, by its key, by the node that did it, until that starts again: so
 * one that may have arrived is sent again to that run of that node alone. Without an answer of it
 * the call fails with an {@link OutcomeUnknownException}.
 */
public final class StoreClient {
  private final Transport transport;
  private final Session session;

  /**
   * The value stored under a key.
   *
   * @param key the key
   * @param type the name of its type; empty if the key is not there (any more)
   * @param value the JSON form of its value; null if the key is not there; {@linkplain
   *     JsonNode#isMissingNode missing} in the answer to a write if it is too long for that, when
   *     {@link #get(String)} has it
   */
  public record Value(String key, String type, JsonNode value) {
    static Value of(JsonNode node) {
      return new Value(node.path("key").asText(), node.path("type").asText(""), node.path("value"));
    }
  }

  /**
   * Some keys, sorted, with what stands under them.
   *
   * @param next what to ask for the page after this one with; empty if this is the last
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
      return new Operation(Transport.JSON.createObjectNode().put("type", type).put("op", op));
    }

    /**
     * Returns a copy with one more field, whose value is anything that Jackson can write as JSON.
     */
    public Operation with(String field, Object value) {
      ObjectNode more = body.deepCopy();
      more.set(field, Transport.JSON.valueToTree(value));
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

  /** Calls {@link #update(String, Operation, Write)} at the node that is asked. */
  public CompletionStage<Value> update(String key, Operation operation) {
    return update(key, operation, Write.LOCAL);
  }

  /**
   * Does an operation; creates the key at first use.
   *
   * @return the value after it, as that node sees it; fails with a {@link ProblemException} of
   *     status 409 if the key has another type, of 503 if it stands and too few nodes have it
   */
  public CompletionStage<Value> update(String key, Operation operation, Write write) {
    return Later.map(
        transport
            .request("POST", path(key), "write=" + write.level())
            .level(write.level())
            .body(operation.body)
            .session(session)
            .keyAtOneNode(write.key().orElseGet(transport::newKey))
            .send(),
        answer -> Value.of(answer.body()));
  }

  /** Increments a {@code gcounter}. */
  public CompletionStage<BigInteger> increment(String key, long by) {
    return Later.map(
        update(key, Operation.of("gcounter", "increment").with("by", by)),
        value -> value.value().bigIntegerValue());
  }

  /** Adds to an {@code orset}. */
  public CompletionStage<Value> add(String key, Object element) {
    return update(key, Operation.of("orset", "add").with("element", element));
  }

  /** Removes from an {@code orset}. */
  public CompletionStage<Value> remove(String key, Object element) {
    return update(key, Operation.of("orset", "remove").with("element", element));
  }

  /** Sets an {@code lwwregister}. */
  public CompletionStage<Value> set(String key, Object value) {
    return update(key, Operation.of("lwwregister", "set").with("value", value));
  }

  /** Reads the answering node's local value; empty if the key is absent. */
  public CompletionStage<Optional<Value>> get(String key) {
    return get(key, Read.LOCAL);
  }

  /**
   * Reads the value of a key; empty if it is absent.
   *
   * @param read with {@link Read#SESSION} all that this session has read or written of the key is
   *     in it, at whichever node; the nodes where that was have to be up, and are asked
   */
  public CompletionStage<Optional<Value>> get(String key, Read read) {
    Read level = read == Read.SESSION && session.tokens().isEmpty() ? Read.LOCAL : read;
    return Later.map(
        transport
            .request("GET", path(key), "read=" + level.word())
            .level(level.word())
            .after(session)
            .orMissing()
            .send(),
        answer -> answer.status() == 404 ? Optional.empty() : Optional.of(Value.of(answer.body())));
  }

  /** Removes the key; whether there was something to remove. */
  public CompletionStage<Boolean> delete(String key) {
    return Later.map(
        transport
            .request("DELETE", path(key), "")
            .session(session)
            .keyAtOneNode(transport.newKey())
            .orMissing()
            .send(),
        answer -> answer.status() != 404);
  }

  /**
   * Runs operations in order, each on a key of its own: {@code keys.get(i)} for {@code
   * operations.get(i)}.
   *
   * @return a value, or a problem document, for each
   */
  public CompletionStage<List<JsonNode>> batch(List<String> keys, List<Operation> operations) {
    ObjectNode body = Transport.JSON.createObjectNode();
    ArrayNode all = body.putArray("operations");
    for (int i = 0; i < operations.size(); i++) {
      all.add(operations.get(i).body.deepCopy().put("key", keys.get(i)));
    }
    return Later.map(
        transport
            .request("POST", "/v1/data", "")
            .body(body)
            .session(session)
            .keyAtOneNode(transport.newKey())
            .send(),
        answer -> {
          List<JsonNode> results = new ArrayList<>();
          answer.body().path("results").forEach(results::add);
          return results;
        });
  }

  /**
   * Returns a page of the keys that start with {@code prefix}, as a node has them.
   *
   * @param after {@link Page#next} of the page before; empty for the first page
   * @param limit the most keys, up to 10,000; where values are large there are fewer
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
   * Follows a key: its value now, then after each change. It begins with all that this session has
   * read or written of the key, if a node that has it can be reached at once.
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
   * Follows all keys that start with {@code prefix}: the value of each now, then after each change.
   *
   * @param listener called by one thread at a time; may block. After a break of the connection it
   *     is told all values again, and of the keys that went meanwhile
   */
  public Subscription watchPrefix(String prefix, Consumer<Value> listener) {
    return EventReader.start(
        transport, "/v1/data", "prefix=" + Transport.segment(prefix), new PrefixFollower(listener));
  }
}
