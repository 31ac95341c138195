package dev.converge.node.http.forwarding;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RequestSpans;
import dev.converge.node.http.Router;
import dev.converge.node.http.Workload;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests at the hosts of their partitions. The receiving worker authenticates, authorizes,
 * limits and audits a request; the host runs only the route's handler, see {@link
 * ForwardedRequests}. On a node without a region, every request runs locally. Thread-safe.
 */
public final class Forwarding {
  /** For a node that is not a worker. */
  public static final Forwarding NONE = new Forwarding(null);

  /** Repairs take no timeout; this one is just within that of the HTTP server. */
  private static final Duration OPERATOR_TIMEOUT = Duration.ofSeconds(125);

  private final @Nullable Worker worker;

  /** By method and pattern, each with the handler that runs at the host. */
  private final Map<String, Router.Route> routes = new ConcurrentHashMap<>();

  /**
   * The parts that only a worker has.
   *
   * @param askTimeout the timeout of a request that sets none
   */
  public record Worker(
      Region region,
      PartitionLayout layout,
      StreamedBodies bodies,
      RequestSpans spans,
      Duration askTimeout) {}

  /** The complete response to a part of a request. */
  public static final class Reply {
    private final ResponseEnvelope response;

    private Reply(ResponseEnvelope response) {
      if (!response.rest().isEmpty()) {
        throw new IllegalStateException("the response to a part of a request must not be streamed");
      }
      this.response = response;
    }

    public int status() {
      return response.status();
    }

    public Optional<String> header(String name) {
      return response.headers().stream()
          .filter(header -> header.name().equalsIgnoreCase(name))
          .map(HttpHeader::value)
          .findFirst();
    }

    public byte[] body() {
      return response.body();
    }

    public JsonNode json() {
      return Json.read(response.body());
    }
  }

  public Forwarding(@Nullable Worker worker) {
    this.worker = worker;
  }

  /** Returns whether this node is a worker of a region. */
  public boolean isEnabled() {
    return worker != null;
  }

  /** Returns the layout by which requests are placed; one partition if none is forwarded. */
  public PartitionLayout layout() {
    return worker == null ? PartitionLayout.SINGLE : worker.layout();
  }

  /** Returns the routes added so far, by method and pattern, with their handlers for the host. */
  public Map<String, Router.Route> routes() {
    return Map.copyOf(routes);
  }

  /** Returns a handler that runs that of a route here, or at the host that {@code at} selects. */
  public Router.Handler placed(Router.Route route, HostedAt at) {
    Worker own = worker;
    if (own == null) {
      return route.handler();
    }
    routes.putIfAbsent(route.method() + " " + route.pattern(), route);
    return call -> serve(own, route, at, call);
  }

  private static CompletionStage<HttpResponse> serve(
      Worker worker, Router.Route route, HostedAt at, Call call) {
    int partition = at.partition(call);
    if (partition == HostedAt.HERE) {
      return route.handler().handle(call.of(route));
    }
    Optional<Region.Hold> hold = worker.region().hold(partition);
    if (hold.isPresent()) {
      return held(hold.get(), route, call.at(partition));
    }
    return call(worker, route, call, partition, call.body(), at.isRepeatable(call))
        .thenApply(response -> response.response(() -> worker.bodies().rest(response)));
  }

  private static CompletionStage<HttpResponse> held(
      Region.Hold hold, Router.Route route, Call call) {
    try {
      return route.handler().handle(call).whenComplete((_, _) -> hold.close());
    } catch (RuntimeException e) {
      hold.close();
      throw e;
    }
  }

  /**
   * Runs the route of a call with another body at the host of a partition, where {@link
   * Call#partition} is present. Only a worker can call it.
   *
   * @return fails with a {@code PartitionUnavailableException} if nothing was executed, and with a
   *     {@link Problem} 503 if the outcome is unknown
   */
  public CompletionStage<Reply> send(Call call, int partition, byte[] body, boolean isRepeatable) {
    Worker own = Objects.requireNonNull(worker, "this node is not a worker");
    Router.Route route = call.route().orElseThrow();
    return call(own, route, call, partition, body, isRepeatable).thenApply(Reply::new);
  }

  private static CompletionStage<ResponseEnvelope> call(
      Worker worker,
      Router.Route route,
      Call call,
      int partition,
      byte[] body,
      boolean isRepeatable) {
    // A request can wait twice: for its session, and then for its command.
    Duration timeout =
        route.workload() == Workload.OPERATOR
            ? OPERATOR_TIMEOUT
            : call.duration("timeout", worker.askTimeout()).multipliedBy(2).plusSeconds(1);
    RequestEnvelope request = RequestEnvelope.of(call, route, worker.spans().current(), body);
    boolean isRead = route.method().equals("GET");
    long deadline = System.nanoTime() + timeout.toNanos();
    Region region = worker.region();
    return ForwardedRequests.SERVICE
        .withDelivery(isRead && isRepeatable ? Delivery.REPEATABLE : Delivery.ONCE)
        .withTimeout(timeout)
        .call(region, partition, request)
        .exceptionallyCompose(error ->
            isRepeatable
                    && !isRead
                    && Failures.cause(error) instanceof CallException first
                    && first.isUnanswered()
                ? again(region, partition, request, deadline, first)
                : CompletableFuture.failedFuture(error))
        .exceptionallyCompose(
            error -> CompletableFuture.failedFuture(lost(Failures.cause(error), isRead)));
  }

  /** Repeats a write whose host was lost. A refusal now says nothing about the first attempt. */
  private static CompletionStage<ResponseEnvelope> again(
      Region region, int partition, RequestEnvelope request, long deadline, CallException first) {
    Duration left = Duration.ofNanos(deadline - System.nanoTime());
    return ForwardedRequests.SERVICE
        .withDelivery(Delivery.REPEATABLE)
        .withTimeout(left)
        .call(region, partition, request)
        .handle((response, error) -> {
          if (error != null || response.status() == 429 || response.status() == 503) {
            throw first;
          }
          return response;
        });
  }

  private static Throwable lost(Throwable error, boolean isRead) {
    if (!(error instanceof CallException)) {
      return error;
    }
    return isRead
        ? Problem.unavailable(error.getMessage() + "; retry the request")
        : new Problem(
            ProblemType.NO_ANSWER,
            error.getMessage()
                + "; the request may have been executed. Check its outcome, or retry it with the"
                + " same idempotency key");
  }
}
