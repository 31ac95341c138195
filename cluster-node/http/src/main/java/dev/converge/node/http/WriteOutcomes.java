package dev.converge.node.http;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Says in the problem of a write whether it is done, not done or unknown. The entities and the
 * store decide that for their own failures; a route that fails later must use {@link #done} or
 * {@link #throwUnknown}. A status below 500 means "not done" by itself.
 */
public final class WriteOutcomes {
  static final String KEY = "idempotencyKey";

  private static final Set<String> ROUTES =
      Set.of(
          "/v1/entities/{type}",
          "/v1/entities/{type}/{id}",
          "/v1/conflicts/{id}",
          RoutePaths.BATCH,
          "/v1/data",
          "/v1/data/{key}");

  private WriteOutcomes() {}

  /** Returns the problem for a failure of a request, with the outcome if it is a write. */
  public static Problem of(Throwable error, Router.@Nullable Route route, HttpRequest request) {
    Problem problem = Problem.of(error);
    return route != null && route.access() == Access.WRITE && ROUTES.contains(route.pattern())
        ? stated(problem, IdempotencyKey.given(request))
        : problem;
  }

  /**
   * Adds the outcome to the problem of a write.
   *
   * @param key the write's idempotency key, as its caller has given it
   */
  public static Problem stated(Problem problem, @Nullable String key) {
    boolean isDone = problem.has("stands");
    if (!isDone && problem.status() < 500) {
      return problem;
    }
    boolean isUnknown = problem.is(ProblemType.NO_ANSWER) || problem.is(ProblemType.INTERNAL);
    Problem stated = problem.prefixed("");
    stated.with(
        "writeOutcome", TextNode.valueOf(isDone ? "done" : isUnknown ? "unknown" : "not-done"));
    if (key != null && (isDone || isUnknown)) {
      stated.with(KEY, TextNode.valueOf(key));
    }
    // Only then is it safe to send the same request again.
    return key != null && problem.is(ProblemType.NO_ANSWER) ? stated.retrySoon() : stated;
  }

  /** Returns the problem for a failure after a write was committed. */
  public static Problem done(Throwable error) {
    Problem problem = Problem.of(error);
    return problem.is(ProblemType.CODE_FAILED)
            || problem.is(ProblemType.INTERNAL)
            || problem.has("stands")
        ? problem.with("stands", BooleanNode.TRUE)
        : Problem.levelNotReached("the write is committed, but " + problem.getMessage());
  }

  /** Fails a bulk request, some of whose writes may be committed. */
  @SuppressWarnings("DoNotCallSuggester") // a function for exceptionally
  public static HttpResponse throwUnknown(Throwable error) {
    Problem problem = Problem.of(error);
    throw problem.is(ProblemType.INTERNAL)
        ? problem
        : new Problem(
            ProblemType.NO_ANSWER,
            "the outcome of the request is unknown: " + problem.getMessage());
  }
}
