package dev.converge.client;

import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;

/**
 * Sends requests whose responses are strings. Thread-safe.
 *
 * <p>The JDK's client completes each call in the common pool. With up to two processors there is no
 * such pool, and it starts a thread for each response, which costs more than half as much as the
 * request itself. There, the response is taken from its body handler, and the JDK's future is
 * completed before it would start that thread.
 */
final class Exchanges {
  record Response(int statusCode, HttpHeaders headers, String body) {}

  /** Callers' functions run here, and may block. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "converge-client");
            thread.setDaemon(true);
            return thread;
          });

  private final HttpClient http;
  private final boolean completesEarly;

  Exchanges(HttpClient http, boolean completesEarly) {
    this.http = http;
    this.completesEarly = completesEarly;
  }

  /** Only a client's own {@code http} qualifies, because a caller's may observe its futures. */
  static Exchanges of(HttpClient http, boolean isOwn) {
    return new Exchanges(http, isOwn && ForkJoinPool.getCommonPoolParallelism() <= 1);
  }

  HttpClient http() {
    return http;
  }

  /** Starts an exchange. Cancelling the result aborts it. */
  CompletableFuture<Response> send(HttpRequest request) {
    CompletableFuture<Response> received = new CompletableFuture<>();
    BodyHandler<String> handler =
        head ->
            BodySubscribers.mapping(
                BodySubscribers.ofString(StandardCharsets.UTF_8),
                body -> {
                  received.complete(new Response(head.statusCode(), head.headers(), body));
                  return body;
                });
    CompletableFuture<HttpResponse<String>> exchange = http.sendAsync(request, handler);
    CompletableFuture<Response> result = new CompletableFuture<>();
    exchange.whenComplete(
        (response, error) -> {
          if (error != null) {
            result.completeExceptionally(error);
          } else if (response != null) {
            result.complete(
                new Response(response.statusCode(), response.headers(), response.body()));
          }
        });
    if (completesEarly) {
      received.thenAccept(
          response -> {
            if (exchange.complete(null)) {
              THREADS.execute(() -> result.complete(response));
            }
          });
    }
    result.whenComplete(
        (response, error) -> {
          if (!exchange.isDone()) {
            exchange.cancel(true);
          }
        });
    return result;
  }
}
