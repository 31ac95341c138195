package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.json.Json;
import dev.converge.node.store.Key;
import dev.converge.node.store.QuorumNotReachedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The result of one write to the store.
 *
 * @param key null if nothing was done
 * @param result the result without the value, or the problem
 * @param value the value after the write; null if there is none
 * @param late null unless the write missed its consistency level
 */
record WriteResult(
    @Nullable String key,
    ObjectNode result,
    @Nullable LazyJson value,
    @Nullable QuorumNotReachedException late) {
  static final String DELETED = "deleted";

  static WriteResult updated(Key<?> key, LazyJson value, @Nullable QuorumNotReachedException late) {
    ObjectNode result = Json.object().put("key", key.name()).put("type", key.type().name());
    return new WriteResult(key.name(), result, value, late);
  }

  /** Returns a deletion; throws a {@link Problem} 404 if the key was not there. */
  static WriteResult deleted(
      String key, boolean wasThere, @Nullable QuorumNotReachedException late) {
    if (!wasThere) {
      throw StoreProblems.noKey(key);
    }
    return new WriteResult(key, Json.object().put("key", key).put(DELETED, true), null, late);
  }

  static WriteResult problem(Problem problem) {
    return new WriteResult(null, problem.json(), null, null);
  }

  /** Waits again for the consistency level, if the write missed it. */
  CompletionStage<WriteResult> again(Call call) {
    return late == null
        ? CompletableFuture.completedFuture(this)
        : late.again(StoreRoutes.timeout(call))
            .handle((_, error) -> new WriteResult(key, result, value, StoreProblems.late(error)));
  }
}
