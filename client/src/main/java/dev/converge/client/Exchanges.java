package dev.converge.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends each request on a thread of its own, where the caller's functions then run and may block.
 * {@link HttpClient#sendAsync} would report each response and failure in the common pool, which the
 * application can fill. Thread-safe.
 */
final class Exchanges {
  static final int MAX_POOLED = 64;

  /** A pooled thread costs less for each request, and virtual ones let thousands be in flight. */
  private static final Executor POOLED_OR_VIRTUAL =
      new ThreadPoolExecutor(
          0,
          MAX_POOLED,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("converge-client").daemon().factory(),
          (task, full) -> Thread.ofVirtual().name("converge-client").start(task));

  private final HttpClient http;
  private final Executor threads;

  Exchanges(HttpClient http) {
    this(http, POOLED_OR_VIRTUAL);
  }

  private Exchanges(HttpClient http, Executor threads) {
    this.http = http;
    this.threads = threads;
  }

  /** Returns exchanges that also proceed while the application's virtual threads compute. */
  Exchanges onPlatformThreads() {
    return new Exchanges(http, Later.THREADS);
  }

  /** Starts an exchange. Cancelling the result aborts it, and may interrupt the handler. */
  <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> handler) {
    CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
    // Only one side ends the exchange, so that no function of the caller is interrupted.
    AtomicBoolean hasEnded = new AtomicBoolean();
    FutureTask<Boolean> exchange =
        new FutureTask<>(
            () -> {
              try {
                HttpResponse<T> response = http.send(request, handler);
                return !hasEnded.getAndSet(true) && result.complete(response);
              } catch (Throwable e) {
                return !hasEnded.getAndSet(true) && result.completeExceptionally(original(e));
              }
            });
    result.whenComplete(
        (response, error) -> {
          if (!hasEnded.getAndSet(true)) {
            exchange.cancel(true);
          }
        });
    threads.execute(exchange);
    return result;
  }

  /** Unwraps a failure, which {@code send} turns into an IOException even if it is a handler's. */
  private static Throwable original(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof IOException
            && cause != null
            && Objects.equals(cause.getMessage(), error.getMessage())
        ? cause
        : error;
  }
}
