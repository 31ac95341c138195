package dev.converge.node.http.store;

import dev.converge.node.http.Call;
import dev.converge.node.http.message.HttpResponse;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a write request.
 *
 * @param response for its client
 * @param key the idempotency key of an unfinished request, which may have been issued for it
 * @param again handles a retry of the request: waits for the nodes that have not confirmed the
 *     write in time, and writes nothing; null if none are missing
 */
record Outcome(
    HttpResponse response,
    @Nullable String key,
    @Nullable Function<Call, CompletionStage<Outcome>> again) {
  /** Returns the outcome of a write that reached its level. */
  static Outcome done(HttpResponse response) {
    return new Outcome(response, null, null);
  }
}
