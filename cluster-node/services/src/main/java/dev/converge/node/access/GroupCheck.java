package dev.converge.node.access;

import dev.converge.node.security.access.User;
import dev.converge.replica.threads.Failures;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The last step of every response that shows entities to a user. It looks up the user's groups
 * after all states and ancestors have been read, so the groups are never older than a state. With
 * the opposite order, a slow read would show what was written after the user's removal.
 * Thread-safe; nothing blocks.
 */
public final class GroupCheck {
  private static final int ATTEMPTS = 3;

  private final Supplier<CompletionStage<User>> groups;

  GroupCheck(Supplier<CompletionStage<User>> groups) {
    this.groups = groups;
  }

  /** Passes the result of a read to {@code decide}, with the groups that the user has after it. */
  public <T, R> CompletionStage<R> after(CompletionStage<T> read, BiFunction<T, User, R> decide) {
    return read.thenCompose(result -> groups.get().thenApply(user -> decide.apply(result, user)));
  }

  /** Returns whether the user is in one of the groups that a read yields. */
  public CompletionStage<Boolean> isAmong(CompletionStage<Set<String>> readers) {
    return after(readers, (found, user) -> user.isInAny(found));
  }

  /**
   * Returns the outcome of a read that needed the groups beforehand, to select its entities. Fails
   * with {@link AccessLostException} instead if the user has lost one of those groups since.
   */
  public <T> CompletionStage<T> confirm(User before, CompletionStage<T> read) {
    // A failure can describe a state too.
    CompletionStage<Boolean> ended = read.handle((_, _) -> true);
    return after(ended, (_, user) -> user.groups().containsAll(before.groups()))
        .thenCompose(
            hasAll -> hasAll ? read : CompletableFuture.failedFuture(new AccessLostException()));
  }

  /** Runs a read with the present groups, {@linkplain #confirm confirmed} and repeated. */
  public <T> CompletionStage<T> around(Function<User, CompletionStage<T>> read) {
    return repeated(() ->
        groups.get().thenCompose(user -> confirm(user, Failures.attempt(() -> read.apply(user)))));
  }

  /** Starts a read again, a few times, if it fails with {@link AccessLostException}. */
  public static <T> CompletionStage<T> repeated(Supplier<CompletionStage<T>> read) {
    CompletionStage<T> result = read.get();
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      result =
          result.exceptionallyCompose(error ->
              Failures.cause(error) instanceof AccessLostException
                  ? read.get()
                  : CompletableFuture.failedFuture(error));
    }
    return result;
  }
}
