package dev.converge.node.http.store;

import static java.lang.Boolean.TRUE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.http.Batches;
import dev.converge.node.http.Call;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.UnderReplicatedWrite;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.Takeover;
import dev.converge.node.store.internal.region.RecentRequests.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs writes to the store: an update, a deletion, or a batch of them. */
final class StoreWrites {
  private static final int MAX_BATCH = 1_000;

  /** The operations of counters and sequences that have a further effect each time. */
  private static final Set<String> CUMULATIVE =
      Set.of("increment", "decrement", "transfer", "insert", "delete");

  private final DistributedData store;

  StoreWrites(DistributedData store) {
    this.store = store;
  }

  private static Consistency consistencyLevel(Call call) {
    call.onlyQuery("write", "timeout", UnderReplicatedWrite.PARAMETER, NumbersAsText.PARAMETER);
    return requestedLevel(call);
  }

  private static Consistency requestedLevel(Call call) {
    boolean unused = UnderReplicatedWrite.isAccepted(call);
    return StoreRoutes.consistency(call, "write", call.query("write", "local"));
  }

  CompletionStage<Outcome> post(Call call, @Nullable Name name) {
    Consistency consistency = consistencyLevel(call);
    String key = call.key("key");
    JsonNode body = call.json();
    Operation<?> operation = operation(call.who(), key, Fields.of("the body", body));
    requireRun(call, List.of(body));
    HostedWrites hosted = HostedWrites.of(store, call, name, consistency);
    return sent(hosted, update(operation, body, consistency, hosted))
        .thenApply(done -> outcome(call, done));
  }

  /**
   * Refuses a key that would not prevent a second effect, because another process could get the
   * retry.
   */
  private static void requireRun(Call call, List<JsonNode> operations) {
    if (IdempotencyKey.of(call).isPresent()
        && call.header(IdempotencyKey.RUN).filter(run -> !run.isBlank()).isEmpty()
        && !operations.stream().allMatch(StoreWrites::isIdempotent)) {
      throw new Problem(
          ProblemType.RUN_REQUIRED,
          "the store recognizes an 'Idempotency-Key' only at one node, until that restarts, so a"
              + " retry elsewhere would apply this operation twice; send this response's header"
              + " 'Converge-Run' with every attempt, or use an entity, whose keys all nodes"
              + " recognize");
    }
  }

  private static boolean isIdempotent(JsonNode operation) {
    JsonNode innermost = operation;
    while (innermost.has("update")) {
      innermost = innermost.get("update");
    }
    return !CUMULATIVE.contains(innermost.path("op").asText());
  }

  CompletionStage<Outcome> delete(Call call, @Nullable Name name) {
    Consistency consistency = consistencyLevel(call);
    return deleteOne(call, name, call.key("key"), consistency);
  }

  /**
   * Deletes a key named in the query, for keys that others may have created and that no path can
   * express.
   */
  CompletionStage<Outcome> deleteNamed(Call call, @Nullable Name name) {
    call.onlyQuery(
        "key", "write", "timeout", UnderReplicatedWrite.PARAMETER, NumbersAsText.PARAMETER);
    Consistency consistency = requestedLevel(call);
    String key = call.query("key", "");
    if (key.isEmpty()) {
      throw Problem.badParameter(
          "key", "query parameter 'key' is required and must name the key to delete");
    }
    ScopeCheck.key(call.who(), key);
    return deleteOne(call, name, key, consistency);
  }

  private CompletionStage<Outcome> deleteOne(
      Call call, @Nullable Name name, String key, Consistency consistency) {
    HostedWrites hosted = HostedWrites.of(store, call, name, consistency);
    return sent(hosted, remove(key, consistency, hosted)).thenApply(done -> outcome(call, done));
  }

  /** Sends what a worker has collected, and returns the result. */
  private static <T> CompletionStage<T> sent(
      @Nullable HostedWrites hosted, CompletionStage<T> result) {
    return hosted == null ? result : hosted.send().thenCompose(_ -> result);
  }

  private CompletionStage<WriteResult> update(
      Operation<?> operation,
      JsonNode json,
      Consistency consistency,
      @Nullable HostedWrites hosted) {
    if (hosted == null) {
      return operation.run(store, consistency);
    }
    return operation.mutation() instanceof Takeover<?>
        ? hosted.inOrder(() -> operation.run(store, consistency))
        : hosted.update(operation.key(), json);
  }

  private CompletionStage<WriteResult> remove(
      String key, Consistency consistency, @Nullable HostedWrites hosted) {
    if (hosted != null) {
      return hosted.delete(key);
    }
    return store
        .delete(key, consistency)
        .handle((wasThere, error) -> {
          QuorumNotReachedException late = StoreProblems.late(error);
          return WriteResult.deleted(
              key, late == null ? wasThere : late.result().filter(TRUE::equals).isPresent(), late);
        });
  }

  private Outcome outcome(Call call, WriteResult done) {
    StoreSession seen = store.seen(String.valueOf(done.key()));
    ObjectNode result = ShownValues.results(call, List.of(done)).get(0);
    if (done.late() == null) {
      HttpResponse response =
          result.has(WriteResult.DELETED)
              ? Responses.noContent()
              : Responses.afterWrite(call, result);
      return Outcome.done(Responses.seen(call, response, seen));
    }
    String key = retryKey(call);
    HttpResponse response =
        isAccepted(call, done.late())
            ? UnderReplicatedWrite.accepted(call, result)
            : WriteOutcomes.stated(StoreProblems.of(done.late()), key).response();
    return new Outcome(
        Responses.seen(call, response, seen),
        key,
        next -> done.again(next).thenApply(it -> outcome(next, it)));
  }

  /** Returns the key with which a retry waits again for an unfinished request. */
  private static String retryKey(Call call) {
    return Objects.requireNonNullElseGet(
        IdempotencyKey.given(call.request()), () -> UUID.randomUUID().toString());
  }

  /** A write that is not saved is never acknowledged, whatever the client accepts. */
  private static boolean isAccepted(Call call, QuorumNotReachedException late) {
    return late.stands() && UnderReplicatedWrite.isAccepted(call);
  }

  /**
   * Runs operations in order; a failure does not stop later ones. An operation that waits for other
   * nodes finishes before the next starts; the others are saved together, since a transaction each
   * would dominate the time. In a region, all start at once, in order for each key.
   */
  CompletionStage<Outcome> batch(Call call, @Nullable Name name) {
    Consistency consistency = consistencyLevel(call);
    List<CompletableFuture<WriteResult>> results = new ArrayList<>();
    CompletionStage<?> last = CompletableFuture.completedFuture(null);
    List<JsonNode> operations = Batches.of(call, "operations", MAX_BATCH);
    requireRun(call, operations);
    HostedWrites hosted = HostedWrites.of(store, call, name, consistency);
    boolean isAtOnce = hosted != null || consistency.equals(Consistency.LOCAL);
    for (int i = 0; i < operations.size(); i++) {
      String where = "operation " + i;
      JsonNode each = operations.get(i);
      CompletableFuture<WriteResult> done =
          last.thenCompose(_ -> one(call.who(), where, each, consistency, hosted))
              .toCompletableFuture();
      results.add(done);
      last = isAtOnce ? last : done;
    }
    return sent(hosted, all(results)).thenApply(done -> outcome(call, done));
  }

  private static CompletionStage<List<WriteResult>> all(
      List<CompletableFuture<WriteResult>> results) {
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }

  private CompletionStage<WriteResult> one(
      Principal who,
      String where,
      JsonNode node,
      Consistency consistency,
      @Nullable HostedWrites hosted) {
    CompletionStage<WriteResult> result;
    try {
      Fields fields = Fields.of(where, node);
      String key = fields.text("key");
      ScopeCheck.key(who, key);
      if (fields.flag("delete", false)) {
        fields.end();
        result = remove(key, consistency, hosted);
      } else {
        result = update(operation(who, key, fields), node, consistency, hosted);
      }
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    return result.exceptionally(
        error -> WriteResult.problem(WriteOutcomes.stated(StoreProblems.of(error), null)));
  }

  /**
   * Builds the batch response. If it contains a problem, the body is sent even to a client that
   * wants none.
   */
  private Outcome outcome(Call call, List<WriteResult> results) {
    ObjectNode body = Json.object();
    ArrayNode shown = body.putArray("results");
    StoreSession here = StoreSession.EMPTY;
    String key = results.stream().anyMatch(it -> it.late() != null) ? retryKey(call) : null;
    boolean allSucceeded = true;
    List<ObjectNode> withValues = ShownValues.results(call, results);
    for (int i = 0; i < results.size(); i++) {
      WriteResult done = results.get(i);
      boolean isProblem =
          done.key() == null || (done.late() != null && !isAccepted(call, done.late()));
      allSucceeded &= !isProblem;
      shown.add(shown(done, withValues.get(i), isProblem, key));
      if (done.key() != null) {
        here = here.merge(store.seen(done.key()));
      }
    }
    HttpResponse response = allSucceeded ? Responses.afterWrite(call, body) : Responses.json(body);
    return new Outcome(
        here.isEmpty() ? response : Responses.seen(call, response, here),
        key,
        key == null ? null : next -> again(next, results).thenApply(them -> outcome(next, them)));
  }

  private static JsonNode shown(
      WriteResult done, ObjectNode result, boolean isProblem, @Nullable String key) {
    if (done.late() == null) {
      return result;
    }
    return isProblem
        ? WriteOutcomes.stated(StoreProblems.of(done.late()), key).json()
        : UnderReplicatedWrite.marked(result);
  }

  /** Waits again for all writes in parallel, since their order is already fixed. */
  private static CompletionStage<List<WriteResult>> again(Call call, List<WriteResult> results) {
    return all(results.stream().map(done -> done.again(call).toCompletableFuture()).toList());
  }

  private record Operation<V extends CausalCrdt<V>>(Key<V> key, Mutation<V> mutation) {
    /** Fails if nothing was done. */
    CompletionStage<WriteResult> run(DistributedData store, Consistency consistency) {
      return store
          .update(key, mutation, consistency)
          .handle((value, error) -> {
            QuorumNotReachedException late = StoreProblems.late(error);
            V written = late == null ? value : written(late);
            return WriteResult.updated(key, key.type().lazyJson(written), late);
          });
    }

    @SuppressWarnings("unchecked") // an update of this key came to it
    private V written(QuorumNotReachedException late) {
      return (V) late.result().orElseThrow();
    }
  }

  private static Operation<?> operation(Principal who, String key, Fields fields) {
    Operation<?> operation = operation(key, StoreType.named(fields.text("type")), fields);
    // A node that was retired for its silence may still be spending its rights.
    if (operation.mutation() instanceof Takeover<?> && !who.role().includes(Role.OPERATE)) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          "take-over requires the role operate; ask an operator to confirm that the retired node"
              + " is no longer running");
    }
    return operation;
  }

  private static <V extends CausalCrdt<V>> Operation<V> operation(
      String key, StoreType<V> type, Fields fields) {
    try {
      return new Operation<>(Key.of(key, type), type.operation(fields.text("op"), fields));
    } catch (BadInputException e) {
      throw e;
    } catch (RuntimeException e) {
      throw StoreProblems.of(e);
    }
  }
}
