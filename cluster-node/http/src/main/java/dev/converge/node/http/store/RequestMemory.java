package dev.converge.node.http.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.node.http.Call;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.UnderReplicatedWrite;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.store.internal.region.RecentRequests;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the store requests with an {@code Idempotency-Key} that this process has
 * received. Requests that did nothing are not remembered. The retry of a write that missed its
 * consistency level waits for it again.
 *
 * <p>In a region, the hosts of the keys also remember a request, for retries through other workers.
 * Their memory does not follow a partition, so a worker still needs its own: clients that send
 * {@code Converge-Run} rely on one process run never applying a request twice. Thread-safe.
 */
public final class RequestMemory {
  private final RecentRequests<Outcome> recent;

  public RequestMemory(LongSupplier nanoTime) {
    recent = new RecentRequests<>(nanoTime, outcome -> outcome.again() != null);
  }

  /**
   * Runs a request, or returns the response to an earlier attempt. Fails with 422 if the key was
   * used for another request.
   *
   * @param run gets the request's name, or null if it has no idempotency key
   */
  CompletionStage<HttpResponse> once(
      Call call, BiFunction<Call, RecentRequests.@Nullable Name, CompletionStage<Outcome>> run) {
    Optional<OriginId> header = IdempotencyKey.of(call);
    if (header.isPresent()) {
      var name = name(call, header.get().value());
      return once(
          call, name, () -> run.apply(call, name).exceptionally(error -> unknown(call, error)));
    }
    return run.apply(call, null)
        .thenCompose(outcome ->
            outcome.key() == null
                ? completedFuture(outcome.response())
                : once(call, name(call, outcome.key()), () -> completedFuture(outcome)));
  }

  private static RecentRequests.Name name(Call call, String key) {
    String caller = call.who().name();
    return new RecentRequests.Name(caller.length() + " " + caller + key, fingerprint(call));
  }

  /** An unexpected failure may have followed the write, so its retry must not run. */
  private static Outcome unknown(Call call, Throwable error) {
    Problem problem = StoreProblems.of(error);
    if (!problem.is(ProblemType.INTERNAL)) {
      throw problem;
    }
    return Outcome.done(
        WriteOutcomes.stated(problem, IdempotencyKey.given(call.request())).response());
  }

  private CompletionStage<HttpResponse> once(
      Call call, RecentRequests.Name name, Supplier<CompletionStage<Outcome>> run) {
    return recent
        .once(
            name,
            late -> late == null ? run.get() : Objects.requireNonNull(late.again()).apply(call),
            outcome -> size(call, outcome))
        .handle(StoreProblems.orElse(Outcome::response));
  }

  /** A write that is still awaited is kept with its data. */
  private static long size(Call call, Outcome outcome) {
    long size = outcome.again() == null ? 0 : call.body().length;
    return outcome.response().body() instanceof Body.Strict body ? size + body.data().length : size;
  }

  /** Fingerprints a request, ignoring the timeout and response format parameters. */
  private static String fingerprint(Call call) {
    SortedMap<String, String> query = new TreeMap<>(call.query());
    query
        .keySet()
        .removeAll(Set.of("timeout", UnderReplicatedWrite.PARAMETER, NumbersAsText.PARAMETER));
    String line = call.request().method() + ' ' + call.request().target().path() + query;
    byte[] hash = Sha256.of((line + '\n').getBytes(StandardCharsets.UTF_8), content(call));
    return Base64.getEncoder().encodeToString(hash);
  }

  /** Returns the body in canonical form, because a client may serialize its retry differently. */
  private static byte[] content(Call call) {
    try {
      return call.body().length == 0 ? call.body() : Json.canonical(call.json());
    } catch (BadInputException e) {
      return call.body(); // the route rejects or ignores it
    }
  }
}
