package dev.converge.replica.journal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import scala.Function1;
import scala.Option;
import scala.concurrent.CanAwait;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.duration.Duration;
import scala.jdk.javaapi.FutureConverters;
import scala.util.Try;

/**
 * The result of a persistence plugin's method, for both major versions of Pekko. Version 1 declares
 * these methods with Scala's future, and version 2 with {@link CompletionStage}. A plugin that
 * returns this type and also implements the second set of declarations gets both methods from the
 * compiler.
 */
public final class PluginFuture<T> extends CompletableFuture<T> implements Future<T> {
  private final Future<T> future;

  private PluginFuture(CompletionStage<T> stage) {
    this.future = FutureConverters.asScala(stage);
  }

  static <T> PluginFuture<T> of(CompletionStage<T> stage) {
    PluginFuture<T> result = new PluginFuture<>(stage);
    stage.whenComplete((value, error) -> {
      if (error == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(error);
      }
    });
    return result;
  }

  @Override
  public <U> void onComplete(Function1<Try<T>, U> action, ExecutionContext executor) {
    future.onComplete(action, executor);
  }

  @Override
  public boolean isCompleted() {
    return future.isCompleted();
  }

  @Override
  public Option<Try<T>> value() {
    return future.value();
  }

  @Override
  public <S> Future<S> transform(Function1<Try<T>, Try<S>> next, ExecutionContext executor) {
    return future.transform(next, executor);
  }

  @Override
  public <S> Future<S> transformWith(Function1<Try<T>, Future<S>> next, ExecutionContext executor) {
    return future.transformWith(next, executor);
  }

  @Override
  public PluginFuture<T> ready(Duration timeout, CanAwait permit)
      throws InterruptedException, TimeoutException {
    future.ready(timeout, permit);
    return this;
  }

  @Override
  public T result(Duration timeout, CanAwait permit) throws InterruptedException, TimeoutException {
    return future.result(timeout, permit);
  }
}
