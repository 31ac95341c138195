package dev.converge.node.http.store;

import dev.converge.node.http.Call;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a write request.
 *
 * @param answer for its client
 * @param again for the same request when it comes again: waits for the nodes that have not
 *     confirmed the write in time, and writes nothing; null if none are missing
 */
record Outcome(HttpResponse answer, @Nullable Function<Call, CompletionStage<Outcome>> again) {
  /** Returns the outcome of a write that reached its level. */
  static Outcome done(HttpResponse answer) {
    return new Outcome(answer, null);
  }
}
