package dev.converge.node.http.server;

import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.http.Caching;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RequestBody;
import dev.converge.node.http.RequestSpans;
import dev.converge.node.http.ResponseTap;
import dev.converge.node.http.Router;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.admission.AdmissionControl;
import dev.converge.node.http.admission.AdmissionTicket;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.auth.Audit;
import dev.converge.node.http.auth.OriginGuard;
import dev.converge.node.http.auth.RequestRates;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.node.security.access.Principal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server. It rejects foreign origins, routes and reads each request, and turns every
 * failure into a problem document.
 */
public final class HttpServer {
  private final NodeRun run = new NodeRun();

  private final ActorSystem<?> system;
  private final Router router;
  private final HttpMetrics metrics;
  private final OriginGuard guard;
  private final AccessGuard access;
  private final Audit audit;
  private final Connections connections;
  private final RequestSpans spans;
  private final AdmissionControl admission;
  private final UnaryOperator<HttpResponse> placement;
  private final RequestBody bodies;
  private final HttpListener listener;

  /** Runs what may block or take long, and so must leave the thread of its connection. */
  private final Executor aside;

  /**
   * Listens.
   *
   * @param system whose settings include {@code converge-http.conf}
   * @param placement adds to each response what a worker hosts
   * @throws UncheckedIOException if the port is taken
   */
  public HttpServer(
      ActorSystem<?> system,
      Endpoint endpoint,
      Router router,
      HttpMetrics metrics,
      OriginGuard guard,
      AccessGuard access,
      Audit audit,
      Connections connections,
      RequestSpans spans,
      AdmissionControl admission,
      UnaryOperator<HttpResponse> placement) {
    this.system = system;
    this.router = router;
    this.metrics = metrics;
    this.guard = guard;
    this.access = access;
    this.audit = audit;
    this.connections = connections;
    this.spans = spans;
    this.admission = admission;
    this.placement = placement;
    this.aside = HttpListener.materializer(system.classicSystem()).executionContext();
    this.bodies =
        new RequestBody(
            system.settings().config().getBytes("pekko.http.server.parsing.max-content-length"),
            aside);
    try {
      this.listener =
          new HttpListener(
              system.classicSystem(),
              endpoint.host(),
              endpoint.port(),
              access.tlsEngines(),
              new Requests());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot listen for HTTP on "
              + endpoint
              + "; is another process using the port? Set converge.http.port to a free port",
          e);
    }
  }

  /** What the listener calls. */
  private final class Requests implements HttpListener.Handler {
    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
      return HttpServer.this.handle(request);
    }

    @Override
    public HttpResponse timedOut(HttpRequest request) {
      String detail =
          "the request timed out but may still complete; check its outcome before you retry";
      Problem problem = new Problem(ProblemType.NO_ANSWER, detail);
      return guard.share(
          request,
          (request.method().equals("GET")
                  ? problem
                  : WriteOutcomes.stated(problem, IdempotencyKey.given(request)))
              .response());
    }

    @Override
    public HttpResponse malformed(int status, String title, String detail) {
      return Problem.plain(status, title, detail).response();
    }

    @Override
    public void opened(int more) {
      connections.opened(more);
    }

    @Override
    public boolean isFull() {
      return connections.isFull();
    }
  }

  /** The facts gathered about a request so far; used by one thread at a time. */
  private static final class RequestState {
    private volatile Router.@Nullable Match match;
    private volatile @Nullable Principal who;
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    long start = System.nanoTime();
    metrics.began();
    AdmissionTicket ticket = admission.open();
    RequestState state = new RequestState();
    CompletionStage<HttpResponse> pending;
    try {
      guard.check(request);
      Router.Match match = router.find(request.method(), request.target().segments());
      state.match = match;
      pending =
          access
              .admit(request, match, who -> state.who = who)
              .handle((who, error) ->
                  error == null ? respond(request, match, who, ticket) : refused(request, error))
              .thenCompose(Function.identity());
    } catch (RuntimeException e) {
      pending = refused(request, e);
    }
    return pending
        .exceptionally(error -> {
          Router.Match match = state.match;
          return WriteOutcomes.of(error, match == null ? null : match.route(), request).response();
        })
        .thenApply(response -> ResponseTap.pass(request, state.match, response))
        .thenApply(response -> ticket.send(request, Caching.applied(request, response)))
        .thenApply(response -> guard.share(request, placement.apply(run.signed(response))))
        .thenApply(connections::released)
        .whenComplete((response, error) -> {
          ticket.close();
          int status = error == null ? response.status() : 500;
          long nanos = System.nanoTime() - start;
          Router.Match match = state.match;
          if (match == null) {
            metrics.refused(status, nanos);
          } else {
            metrics.answered(match.route().method(), match.route().pattern(), status, nanos);
          }
          access.completed(request, state.who, status);
          audit.completed(request, match, state.who, status);
        });
  }

  private CompletionStage<HttpResponse> refused(HttpRequest request, Throwable why) {
    return bodies.drop(request).thenCompose(_ -> CompletableFuture.failedFuture(why));
  }

  private CompletionStage<HttpResponse> respond(
      HttpRequest request, Router.Match match, Principal who, AdmissionTicket ticket) {
    CallerShare share;
    Map<String, String> query;
    try {
      share = ticket.identify(match.route(), RequestRates.caller(request, who));
      query = query(request);
      access.namedUsers().check(who, query);
      checkContentType(request);
      run.check(request);
      ticket.admit(request, match.path(), query);
    } catch (RuntimeException e) {
      return refused(request, e);
    }
    CompletableFuture<byte[]> body = bodies.read(request, ticket::reserve).toCompletableFuture();
    boolean isHere = body.isDone();
    return body.thenCompose(
            bytes -> {
              Call call = new Call(request, match.path(), query, bytes, who, share, Set.of());
              if (isHere && bytes.length <= CallerQuota.SMALL_MESSAGE) {
                return router.isQuick(match)
                    ? serve(match, call, ticket)
                    : CompletableFuture.supplyAsync(() -> serve(match, call, ticket), aside)
                        .thenCompose(Function.identity());
              }
              // Parsing a batch would hold up the probes and refusals of other connections.
              ticket.queued(bytes.length);
              return CompletableFuture.supplyAsync(
                      () -> serve(match, call, ticket), system.executionContext())
                  .thenCompose(Function.identity());
            })
        .thenApply(
            response -> connections.track(request, match.route(), who, share.caller(), response));
  }

  private CompletionStage<HttpResponse> serve(
      Router.Match match, Call call, AdmissionTicket ticket) {
    return ticket.run(
        call,
        () -> spans.around(call.request(), match.route(), () -> match.handler().handle(call)));
  }

  private static Map<String, String> query(HttpRequest request) {
    if (request.target().query().isEmpty()) {
      return Map.of();
    }
    Map<String, String> values = new HashMap<>();
    request
        .target()
        .parameters()
        .forEach((name, all) -> {
          if (all.size() > 1 && new HashSet<>(all).size() > 1) {
            throw Problem.badParameter(
                name,
                "query parameter '"
                    + name
                    + "' must be given once, but appears "
                    + all.size()
                    + " times");
          }
          values.put(name, all.get(0));
        });
    return values;
  }

  private static void checkContentType(HttpRequest request) {
    if (!request.method().equals("POST") || request.content().length() == 0) {
      return;
    }
    String media = request.mediaType();
    if (!media.equals(MediaTypes.JSON)
        && !media.endsWith("+json")
        && !media.equals(MediaTypes.OCTET_STREAM)) {
      throw new Problem(
          ProblemType.UNSUPPORTED_MEDIA_TYPE,
          "send the header 'content-type: application/json', not " + media);
    }
  }

  /** Stops taking connections, lets running requests end within {@code limit}. */
  public CompletionStage<?> stop(Duration limit) {
    return listener.stop(limit);
  }
}
