package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A call of {@link ConvergeClient#send}. The client does not know whether the route is idempotent,
 * so it retries only a request that the node has declared to have had no effect.
 */
final class RawRequest<T> {
  private final Transport transport;
  private final String method;
  private final String path;
  private final Map<String, String> headers;
  private final @Nullable JsonNode body;
  private final HttpResponse.BodyHandler<T> handler;
  private final Nodes.Node node;
  private final long deadline;
  private final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
  private volatile @Nullable CompletableFuture<?> inFlight;
  private volatile boolean mayHaveArrived;

  /** The pause that the latest response asks for; zero if that response is the result. */
  private volatile Duration pause = Duration.ZERO;

  RawRequest(
      Transport transport,
      String method,
      String path,
      Map<String, String> headers,
      @Nullable JsonNode body,
      HttpResponse.BodyHandler<T> handler) {
    long now = System.nanoTime();
    this.transport = transport;
    this.method = method;
    this.path = path;
    this.headers = Map.copyOf(headers);
    this.body = body;
    this.handler = handler;
    this.node = transport.nodes().choose(now);
    this.deadline = now + transport.limits().call().toNanos();
  }

  CompletionStage<HttpResponse<T>> send() {
    Runnable closing = () -> fail(new IOException("the client is closed"));
    result.whenComplete((_, _) -> {
      transport.underWay().ended(closing);
      abortIfFailed();
    });
    transport.underWay().began(closing);
    attempt();
    return result;
  }

  private void attempt() {
    if (result.isDone()) {
      return;
    }
    HttpRequest request;
    try {
      request = httpRequest();
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
      return;
    }
    mayHaveArrived = true;
    CompletableFuture<HttpResponse<T>> exchange = transport.exchanges().send(request, this::reader);
    inFlight = exchange;
    abortIfFailed();
    exchange.whenComplete((response, error) -> {
      if (error != null) {
        failed(Request.cause(error));
      } else if (pause.isZero()) {
        transport.nodes().answered(node, System.nanoTime());
        result.complete(response);
      } else {
        mayHaveArrived = false;
        Later.run(pause, this::attempt);
      }
    });
  }

  private HttpRequest httpRequest() {
    Duration left = Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
    HttpRequest.Builder request = transport.to(node, path).timeout(left);
    headers.forEach(request::header);
    if (body == null) {
      return request.method(method, BodyPublishers.noBody()).build();
    }
    return request
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofString(body.toString()))
        .build();
  }

  /** Discards the body of a response that causes a retry, so that the handler runs only once. */
  private HttpResponse.BodySubscriber<T> reader(HttpResponse.ResponseInfo head) {
    pause =
        head.headers()
            .firstValue("Retry-After")
            .filter(seconds -> head.statusCode() == 429 && seconds.matches("\\d{1,4}"))
            .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
            .filter(asked -> asked.toNanos() < deadline - System.nanoTime())
            .orElse(Duration.ZERO);
    return pause.isZero() ? handler.apply(head) : BodySubscribers.replacing(null);
  }

  private void failed(Throwable cause) {
    if (result.isDone()) {
      return;
    }
    if (cause instanceof IOException) {
      mayHaveArrived = Outcome.of(cause) == Outcome.LOST;
      transport.nodes().failed(node, System.nanoTime());
      fail(cause);
    } else {
      result.completeExceptionally(cause);
    }
  }

  private void fail(Throwable cause) {
    String reason = "no response from " + node + ": " + cause;
    boolean isRead = method.equals("GET") || method.equals("HEAD");
    result.completeExceptionally(
        mayHaveArrived && !isRead
            ? new OutcomeUnknownException("the outcome is unknown; " + reason, cause, "")
            : new NoAnswerException(reason, cause));
  }

  /** Leaves a successful exchange alone, because the caller may still be reading its body. */
  private void abortIfFailed() {
    CompletableFuture<?> exchange = inFlight;
    if (exchange != null && result.isCompletedExceptionally()) {
      exchange.cancel(true);
    }
  }
}
