package dev.converge.node.http.admin;

import dev.converge.node.cluster.internal.HttpCalls;
import dev.converge.node.cluster.internal.PeerHttp;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.http.ApiSpec;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ScalaStages;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.javadsl.JavaFlowSupport;
import org.apache.pekko.util.ByteString;

/**
 * Serves {@code /v1/nodes/{node}/...}, which relays some requests to another node. The console
 * thereby shows all nodes with one address, one certificate and one sign-in.
 *
 * <p>Only the routes that {@link ApiSpec} lists below this path are relayed, and only to known
 * peers. Each requires the role and scopes of its original here, and the peer checks the caller's
 * token again: this node adds no rights of its own. Thread-safe.
 */
final class RelayRoutes {
  private static final String PREFIX = "/v1/nodes/{node}";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
  private static final long MAX_RESPONSE_BYTES = 2 << 20;

  /** Refused, because dropping them would break their guarantees. */
  private static final List<String> NOT_RELAYED =
      List.of("Idempotency-Key", Responses.CONTEXT_HEADER);

  private final ActorSystem<?> system;
  private final NodeConfig config;
  private final AccessGuard access;
  private final Function<String, Optional<Peer>> peers;
  private final Supplier<PeerHttp> http;

  RelayRoutes(
      ActorSystem<?> system,
      NodeConfig config,
      AccessGuard access,
      Function<String, Optional<Peer>> peers) {
    this.system = system;
    this.config = config;
    this.access = access;
    this.peers = peers;
    this.http = PeerHttp.lazy(config, CONNECT_TIMEOUT);
  }

  /** Adds the routes whose originals the router has by now. */
  void addTo(Router router) {
    for (Router.Route original : router.routes()) {
      String pattern = original.pattern().replaceFirst("^/v1", PREFIX);
      if (pattern.startsWith(PREFIX)) {
        ApiSpec.operation(original.method(), pattern)
            .ifPresent(relayed ->
                router.add(
                    original.method(),
                    pattern,
                    original.access(),
                    call -> relay(call, original, relayed)));
      }
    }
  }

  private CompletionStage<HttpResponse> relay(
      Call call, Router.Route original, ApiSpec.Operation relayed) {
    call.onlyQuery(relayed.query().toArray(String[]::new));
    String node = call.path().getOrDefault("node", "");
    for (String header : NOT_RELAYED) {
      if (call.header(header).isPresent()) {
        throw Problem.badRequest(
            "the header "
                + header
                + " cannot be relayed; send the request directly to the target node");
      }
    }
    if (node.equals(config.name())) {
      return original.handler().handle(call);
    }
    Peer peer = peer(node);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(http.get().uri(peer.http(), target(call, original)))
            .timeout(RESPONSE_TIMEOUT)
            .header("Content-Type", "application/json")
            .method(original.method(), BodyPublishers.ofByteArray(call.body()));
    access
        .token(call.request())
        .filter(token -> token.matches("[!-~]+")) // The client would quote any other in its error.
        .ifPresent(it -> request.header("Authorization", "Bearer " + it));
    return HttpCalls.send(http.get().client(), request.build(), BodyHandlers.ofPublisher())
        .thenCompose(this::read)
        .exceptionally(error -> {
          throw failure(peer, original, error);
        })
        .thenApply(response -> explained(call, peer, response));
  }

  /** Replaces the peer's 401 to a caller with a certificate, which the peer has not seen. */
  private HttpResponse explained(Call call, Peer peer, HttpResponse response) {
    boolean hasCertificate = !call.who().isAnybody() && access.token(call.request()).isEmpty();
    if (hasCertificate && response.status() == 401) {
      throw new Problem(
              ProblemType.UNAUTHORIZED,
              "a client certificate cannot be relayed; send a token, or connect to %s directly at %s"
                  .formatted(peer.name(), peer.http()))
          .withHeader(new HttpHeader("WWW-Authenticate", "Bearer"));
    }
    return response;
  }

  private Peer peer(String name) {
    return peers
        .apply(name)
        .orElseThrow(() ->
            Problem.notFound(
                config.name()
                    + " has no address for node '"
                    + name
                    + "'; add it to converge.peers"));
  }

  private static String target(Call call, Router.Route original) {
    String path = original.pattern();
    for (Map.Entry<String, String> part : call.path().entrySet()) {
      if (part.getValue().matches("\\.{0,2}")) {
        // The peer would normalize the path, and match another route.
        throw Problem.badParameter(
            part.getKey(), "'" + part.getValue() + "' is not a valid path segment");
      }
      path = path.replace("{" + part.getKey() + "}", encoded(part.getValue()));
    }
    String query =
        call.query().entrySet().stream()
            .map(one -> one.getKey() + "=" + encoded(one.getValue()))
            .collect(Collectors.joining("&"));
    return query.isEmpty() ? path : path + "?" + query;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private Problem failure(Peer peer, Router.Route route, Throwable error) {
    if (Failures.cause(error) instanceof StreamLimitReachedException) {
      return new Problem(
          ProblemType.VALUE_TOO_LARGE,
          peer.name()
              + " executed the request, but the response is too large to relay; read from"
              + " that node directly");
    }
    String detail = peer.name() + " is unreachable from " + config.name() + " at " + peer.http();
    return route.method().equals("GET")
        ? new Problem(ProblemType.UNAVAILABLE, detail)
        : new Problem(
            ProblemType.NO_ANSWER,
            detail + "; the request may have been executed, so check its outcome before you retry");
  }

  private CompletionStage<HttpResponse> read(
      java.net.http.HttpResponse<Flow.Publisher<List<ByteBuffer>>> upstream) {
    HttpResponse response = HttpResponse.create().withStatus(upstream.statusCode());
    String type = response.status() / 100 == 2 ? MediaTypes.JSON : MediaTypes.PROBLEM_JSON;
    return ScalaStages.plain(
            JavaFlowSupport.Source.fromPublisher(upstream.body())
                .mapConcat(buffers -> buffers)
                .map(ByteString::fromByteBuffer)
                .limitWeighted(MAX_RESPONSE_BYTES, part -> (long) part.size())
                .completionTimeout(RESPONSE_TIMEOUT)
                .runFold(ByteString.emptyByteString(), ByteString::concat, system))
        .thenApply(body -> response.withBody(type, body.toArrayUnsafe()));
  }
}
