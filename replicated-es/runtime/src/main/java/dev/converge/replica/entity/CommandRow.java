package dev.converge.replica.entity;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.entity.command.Observation;
import dev.converge.replica.threads.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a caller's commands to one entity in order, although its {@link CommandHook} may hold one
 * back. They share commits until one would have to wait. That one and all later ones then run one
 * at a time. One thread at a time adds the commands, each with a local write level.
 */
public final class CommandRow {
  private volatile boolean hasWaited;
  private volatile CompletableFuture<?> earlier = CompletableFuture.allOf();

  /** The condition of a command's first attempt. Only a local entity can find that it holds. */
  final class Step<S> implements Observation<S> {
    private final Observation<S> observer;
    volatile Predicate<EntityAnswer<?>> runsAtOnce = _ -> false;

    private Step(Observation<S> observer) {
      this.observer = observer;
    }

    @Override
    public boolean test(EntityAnswer<S> entity) {
      if (hasWaited || !runsAtOnce.test(entity)) {
        hasWaited = true;
        return false;
      }
      return observer.test(entity);
    }
  }

  /**
   * Runs the next command.
   *
   * @param observer sees the entity just before the command; null if nothing needs to
   */
  public <C, S> CompletionStage<EntityAnswer<S>> run(
      EntityRef<C, ?, S> ref, C command, @Nullable Observation<S> observer, RunOptions options) {
    CompletableFuture<?> before = earlier;
    Supplier<CompletionStage<EntityAnswer<S>>> alone =
        () ->
            before.thenCompose(_ ->
                observer == null
                    ? ref.run(command, options)
                    : ref.runIf(observer, command, options));
    CompletionStage<EntityAnswer<S>> result =
        hasWaited
            ? alone.get()
            : ref.runIf(new Step<S>(observer == null ? _ -> true : observer), command, options)
                .exceptionallyCompose(error ->
                    Failures.cause(error) instanceof PreconditionFailedException
                        ? alone.get()
                        : CompletableFuture.failedFuture(error));
    earlier = CompletableFuture.allOf(before, result.handle((_, _) -> true).toCompletableFuture());
    return result;
  }
}
