package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.node.BooleanNode;
import dev.converge.crdt.platform.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.node.http.Call;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.LateWrite;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the outcomes of requests with an {@code Idempotency-Key}, for retries of store
 * operations, which leave no trace of their sender. In this node's memory, for some minutes; the
 * oldest go first when there are too many, and their answers before them when these are large.
 * Requests that did nothing are not remembered; one whose write stands and was not at enough nodes
 * waits for them again when it comes again. Thread-safe; O(1).
 */
public final class RequestMemory {
  static final Duration KEPT = Duration.ofMinutes(10);

  /** More than a node takes while a client goes on trying. */
  static final int MAX_REQUESTS = 100_000;

  /** The byte limit for cached responses, apart from the requests themselves. */
  static final long MAX_BYTES = 32L << 20;

  /**
   * A request that has come.
   *
   * @param fingerprint what it asked for
   * @param outcome what it came to, or will
   * @param again see {@link Outcome#again}
   * @param nanos when it came last
   * @param bytes of its answer, and of what it would wait for
   */
  private record Known(
      String fingerprint,
      CompletableFuture<Outcome> outcome,
      @Nullable Function<Call, CompletionStage<Outcome>> again,
      long nanos,
      long bytes) {
    /** Records the outcome; a write that is still awaited is kept with its data. */
    Known ended(Call call, Outcome with) {
      long size = with.again() == null ? 0 : call.body().length;
      if (with.answer().entity() instanceof HttpEntity.Strict body) {
        size += body.getData().size();
      }
      return new Known(fingerprint, outcome, with.again(), nanos, size);
    }

    Known withoutAnswer() {
      return new Known(fingerprint, CompletableFuture.failedFuture(doneAlready()), null, nanos, 0);
    }

    private static Problem doneAlready() {
      return new Problem(
              ProblemType.DONE_ALREADY,
              "this request was already executed and is deduplicated, but its response is"
                  + " no longer cached; read the current value")
          .with("stands", BooleanNode.TRUE);
    }
  }

  private final LongSupplier nanoTime;

  /** The requests by caller and key, in arrival order; guarded by this. */
  private final Map<String, Known> known = new LinkedHashMap<>();

  /** The keys of those with an answer, in the order in which they ended; guarded by this. */
  private final Set<String> answered = new LinkedHashSet<>();

  private long bytes;

  public RequestMemory(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Runs a request, unless it has run already or is under way: then the answer is that one's.
   *
   * @throws Problem 422 if the key was used for another request
   */
  CompletionStage<HttpResponse> once(Call call, Supplier<CompletionStage<Outcome>> run) {
    Optional<OriginId> header = IdempotencyKey.of(call);
    if (header.isEmpty()) {
      return run.get().thenApply(Outcome::answer);
    }
    String caller = call.who().name();
    String key = caller.length() + " " + caller + header.get().value();
    Known mine =
        new Known(fingerprint(call), new CompletableFuture<>(), null, nanoTime.getAsLong(), 0);
    Known before = begin(key, mine);
    var again = before == null ? null : before.again();
    if (before != null && again == null) {
      return before.outcome().thenApply(Outcome::answer);
    }
    follow(key, call, mine, before, again == null ? run : () -> again.apply(call));
    return mine.outcome().thenApply(Outcome::answer);
  }

  /** Takes the place of nothing, and of a write that is to be waited for again. */
  private synchronized @Nullable Known begin(String key, Known fresh) {
    forgetOld(fresh.nanos());
    Known before = known.get(key);
    if (before != null && !before.fingerprint().equals(fresh.fingerprint())) {
      throw new Problem(
          ProblemType.KEY_REUSED,
          "this 'Idempotency-Key' was already used for a different request; use a"
              + " unique key for each request");
    }
    if (before == null || before.again() != null) {
      replace(key, before, null);
      replace(key, null, fresh); // behind all others
    }
    return before;
  }

  /** Completes {@code mine} with what {@code run} comes to; if it fails, all is as it was. */
  private void follow(
      String key,
      Call call,
      Known mine,
      @Nullable Known before,
      Supplier<CompletionStage<Outcome>> run) {
    CompletionStage<Outcome> running;
    try {
      running = run.get();
    } catch (RuntimeException e) {
      running = CompletableFuture.failedFuture(e);
    }
    running.whenComplete(
        (outcome, error) -> {
          ended(key, mine, error == null ? mine.ended(call, outcome) : before);
          if (error == null) {
            mine.outcome().complete(outcome);
          } else {
            mine.outcome().completeExceptionally(error);
          }
        });
  }

  private synchronized void ended(String key, Known mine, @Nullable Known after) {
    if (known.get(key) == mine) {
      replace(key, mine, after);
    }
  }

  private void replace(String key, @Nullable Known before, @Nullable Known after) {
    bytes += (after == null ? 0 : after.bytes()) - (before == null ? 0 : before.bytes());
    answered.remove(key);
    if (after == null) {
      known.remove(key);
    } else {
      known.put(key, after);
      if (after.bytes() > 0) {
        answered.add(key);
      }
    }
  }

  private void forgetOld(long now) {
    while (bytes >= MAX_BYTES) {
      String key = answered.iterator().next();
      Known large = Objects.requireNonNull(known.get(key));
      replace(key, large, large.withoutAnswer());
    }
    List<String> gone = new ArrayList<>();
    for (Map.Entry<String, Known> oldest : known.entrySet()) {
      boolean isOld = now - oldest.getValue().nanos() > KEPT.toNanos();
      if (!isOld && known.size() - gone.size() < MAX_REQUESTS) {
        break;
      }
      if (oldest.getValue().outcome().isDone()) { // one that runs is known to its end
        gone.add(oldest.getKey());
      }
    }
    gone.forEach(key -> replace(key, known.get(key), null));
  }

  synchronized int size() {
    return known.size();
  }

  /** Fingerprints a request, ignoring the timeout and response format parameters. */
  private static String fingerprint(Call call) {
    SortedMap<String, String> query = new TreeMap<>(call.query());
    query.keySet().removeAll(Set.of("timeout", LateWrite.PARAMETER, NumbersAsText.PARAMETER));
    String line = call.request().method().value() + ' ' + call.request().getUri().path() + query;
    byte[] hash = Sha256.of((line + '\n').getBytes(StandardCharsets.UTF_8), call.body());
    return Base64.getEncoder().encodeToString(hash);
  }
}
