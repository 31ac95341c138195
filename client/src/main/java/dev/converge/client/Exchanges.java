package dev.converge.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
          (task, _) -> Thread.ofVirtual().name("converge-client").start(task));

  private static final BodyHandler<String> TEXT = BodyHandlers.ofString(StandardCharsets.UTF_8);

  private final HttpClient forText;
  private final Supplier<HttpClient> forHandlers;
  private final Executor threads;

  /** Creates exchanges that all use the application's client. */
  Exchanges(HttpClient http) {
    this(http, () -> http, POOLED_OR_VIRTUAL);
  }

  /**
   * Creates exchanges with clients of their own. The one for text does its work on the threads that
   * send and select, which saves several hand-overs for each call. A handler may block, and
   * therefore needs a client with a pool.
   */
  Exchanges(Supplier<HttpClient.Builder> builders) {
    this(
        builders.get().executor(Runnable::run).build(),
        new Lazy(() -> builders.get().build()),
        POOLED_OR_VIRTUAL);
  }

  private Exchanges(HttpClient forText, Supplier<HttpClient> forHandlers, Executor threads) {
    this.forText = forText;
    this.forHandlers = forHandlers;
    this.threads = threads;
  }

  /** A client that is built on first use, because it starts a thread. */
  private static final class Lazy implements Supplier<HttpClient> {
    private final Supplier<HttpClient> build;
    private @Nullable HttpClient built;

    Lazy(Supplier<HttpClient> build) {
      this.build = build;
    }

    @Override
    public synchronized HttpClient get() {
      if (built == null) {
        built = build.get();
      }
      return built;
    }
  }

  /** Returns exchanges that also proceed while the application's virtual threads compute. */
  Exchanges onPlatformThreads() {
    return new Exchanges(forText, forHandlers, Later.THREADS);
  }

  /** Works like {@link #send}, for a response that is read as a whole. */
  CompletableFuture<HttpResponse<String>> text(HttpRequest request) {
    return send(forText, request, TEXT);
  }

  /** Starts an exchange. Cancelling the result aborts it, and may interrupt the handler. */
  <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> handler) {
    return send(forHandlers.get(), request, handler);
  }

  private <T> CompletableFuture<HttpResponse<T>> send(
      HttpClient http, HttpRequest request, BodyHandler<T> handler) {
    CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
    // Only one side ends the exchange, so that no function of the caller is interrupted.
    AtomicBoolean hasEnded = new AtomicBoolean();
    FutureTask<Boolean> exchange =
        new FutureTask<>(() -> {
          try {
            HttpResponse<T> response = http.send(request, handler);
            return !hasEnded.getAndSet(true) && result.complete(response);
          } catch (Throwable e) {
            return !hasEnded.getAndSet(true) && result.completeExceptionally(original(e));
          }
        });
    result.whenComplete((_, _) -> {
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
