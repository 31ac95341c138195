package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.node.BooleanNode;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.internal.DuplicateRequestException;
import dev.converge.node.store.internal.StoreDatabaseException;
import dev.converge.replica.threads.Failures;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A mapping from store failures to client problems. */
final class StoreProblems {
  private StoreProblems() {}

  static Problem noKey(String key) {
    return Problem.notFound("key '" + key + "' not found");
  }

  /**
   * Returns the failure of a write that took effect locally but missed its level; null if there is
   * no error.
   *
   * @throws Problem for any other error
   */
  static @Nullable QuorumNotReachedException late(@Nullable Throwable error) {
    if (error == null) {
      return null;
    }
    if (Failures.cause(error) instanceof QuorumNotReachedException late
        && late.result().isPresent()) {
      return late;
    }
    throw of(error);
  }

  static Problem of(Throwable error) {
    Throwable e = Failures.cause(error);
    String detail = String.valueOf(e.getMessage());
    return switch (e) {
      case KeyTypeMismatchException _ -> Problem.conflict(detail);
      case DuplicateRequestException repeated ->
          repeated.isMismatch()
              ? new Problem(ProblemType.KEY_REUSED, detail)
              : new Problem(ProblemType.DONE_ALREADY, detail).with("stands", BooleanNode.TRUE);
      case NoRightsException _ -> new Problem(ProblemType.NOT_ENOUGH_RIGHTS, detail);
      case QuorumNotReachedException late -> {
        if (late.isPending()) {
          yield new Problem(
              ProblemType.NO_ANSWER,
              detail + "; retry only on this node, with the same Idempotency-Key");
        }
        yield late.stands() ? Problem.levelNotReached(detail) : Problem.unavailable(detail);
      }
      case StoreDatabaseException _ -> Problem.unavailable(detail);
      case StoreLimitException limit ->
          switch (limit.limit()) {
            case KEY -> Problem.badRequest(detail);
            case VALUE -> new Problem(ProblemType.VALUE_TOO_LARGE, detail);
            case STORE -> new Problem(ProblemType.STORE_FULL, detail);
          };
      default -> Problem.of(e);
    };
  }

  /** Returns a function that applies {@code success} to a value, or throws the problem. */
  static <T, R> BiFunction<@Nullable T, @Nullable Throwable, R> orElse(Function<T, R> success) {
    return (value, error) -> {
      if (error != null || value == null) {
        throw of(
            error == null
                ? new IllegalStateException("the store returned neither a value nor an error")
                : error);
      }
      return success.apply(value);
    };
  }
}
