package dev.converge.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The state shared by all calls and subscriptions of a client. Thread-safe. */
final class Transport {
  /**
   * Answers without looking anywhere, and merges what it is sent, also if nobody has written it.
   */
  private static final String ANY_ENTITY = "/v1/entities/counter/-";

  private final Exchanges exchanges;
  private final Supplier<String> keys;
  private final Supplier<String> token;
  private final Consumer<URI> onConnect;
  private final Limits limits;
  private final Nodes nodes;
  private final HostSearch search;
  private final Pace pace;
  private final UnderWay underWay;
  private final UnknownWrites unknownWrites;

  /**
   * @param keys give names to requests
   * @param token says at each request who asks; empty for nobody
   * @param onConnect called before a subscription opens a connection
   */
  Transport(
      Nodes nodes,
      HostSearch search,
      Exchanges exchanges,
      Limits limits,
      Supplier<String> keys,
      Supplier<String> token,
      Consumer<URI> onConnect) {
    this(
        exchanges,
        keys,
        token,
        onConnect,
        limits,
        nodes,
        search,
        new Pace(System.nanoTime()),
        new UnderWay(),
        new UnknownWrites());
  }

  private Transport(
      Exchanges exchanges,
      Supplier<String> keys,
      Supplier<String> token,
      Consumer<URI> onConnect,
      Limits limits,
      Nodes nodes,
      HostSearch search,
      Pace pace,
      UnderWay underWay,
      UnknownWrites unknownWrites) {
    this.exchanges = exchanges;
    this.keys = keys;
    this.token = token;
    this.onConnect = onConnect;
    this.limits = limits;
    this.nodes = nodes;
    this.search = search;
    this.pace = pace;
    this.underWay = underWay;
    this.unknownWrites = unknownWrites;
  }

  /** The operations in progress, which end when the client is closed. */
  static final class UnderWay {
    private final Set<Runnable> ends = ConcurrentHashMap.newKeySet();
    private final Handovers handovers = new Handovers();
    private volatile boolean isClosed;

    /**
     * Registers an operation.
     *
     * @param end ends it; called once the client is closed, at once if it is
     */
    void began(Runnable end) {
      ends.add(end);
      if (isClosed) {
        end.run();
      }
    }

    boolean isClosed() {
      return isClosed;
    }

    void ended(Runnable end) {
      ends.remove(end);
    }

    Handovers handovers() {
      return handovers;
    }

    /** Ends all operations, after waiting up to {@code limit} for the handover of leases. */
    void close(Duration limit) {
      if (handovers.close(limit)) {
        isClosed = true;
        ends.forEach(Runnable::run);
      }
    }
  }

  /** Returns a copy with other limits. */
  Transport with(Limits other) {
    return new Transport(
        exchanges, keys, token, onConnect, other, nodes, search, pace, underWay, unknownWrites);
  }

  /** Returns a copy whose threads and retry budget the application's calls cannot use up. */
  Transport reserved(Limits other) {
    return new Transport(
        exchanges.onPlatformThreads(),
        keys,
        token,
        onConnect,
        other,
        nodes,
        search,
        new Pace(System.nanoTime()),
        underWay,
        unknownWrites);
  }

  String newKey() {
    return keys.get();
  }

  /**
   * Starts a request with its URL and credentials.
   *
   * @throws RuntimeException if there is no token to be had, or it is none
   */
  HttpRequest.Builder to(Nodes.Node node, String pathAndQuery) {
    HttpRequest.Builder request = HttpRequest.newBuilder(at(node.url(), pathAndQuery));
    String who = token.get().strip(); // one from a file ends with a new line
    if (who.isEmpty()) {
      return request;
    }
    if (!who.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      // The JDK would say so too, with the token in its message.
      throw new IllegalArgumentException(
          "the token must contain only printable ASCII characters and no spaces");
    }
    return request.header("Authorization", "Bearer " + who);
  }

  /** Appends a path of the API to a node's URL, which may have a proxy's path, and a final /v1. */
  static URI at(URI node, String path) {
    if (node.getHost() == null && String.valueOf(node.getRawAuthority()).contains("_")) {
      throw new IllegalArgumentException(
          "the host name in "
              + node.getRawAuthority().replaceFirst(".*@", "")
              + " has an underscore, which Java's HTTP client refuses; use an alias or an IP address");
    }
    String prefix = Objects.toString(node.getRawPath(), "");
    return node.resolve(prefix.isEmpty() ? path : prefix.replaceFirst("(/v1)?/*$", "") + path);
  }

  /** Reports that a subscription is about to connect to {@code node}. */
  void connects(Nodes.Node node) {
    onConnect.accept(node.url());
  }

  Exchanges exchanges() {
    return exchanges;
  }

  Limits limits() {
    return limits;
  }

  Nodes nodes() {
    return nodes;
  }

  HostSearch search() {
    return search;
  }

  Pace pace() {
    return pace;
  }

  UnderWay underWay() {
    return underWay;
  }

  UnknownWrites unknownWrites() {
    return unknownWrites;
  }

  /** Returns the query for a page of a sorted list. */
  static String page(String prefix, String after, int limit) {
    return "prefix=" + segment(prefix) + "&after=" + segment(after) + "&limit=" + limit;
  }

  /** URL-encodes a path segment or query value. */
  static String segment(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * Encodes a key or id for a path.
   *
   * @throws IllegalArgumentException if it has another meaning there
   */
  static String id(String text) {
    if (text.equals(".") || text.equals("..") || text.isEmpty()) {
      throw new IllegalArgumentException(
          "a key or id must not be empty, '.' or '..', because it is part of a URL, but was '"
              + text
              + "'");
    }
    return segment(text);
  }

  /**
   * Chooses the node to subscribe to: one that has all that the session has seen of the resource,
   * or any if none is found quickly.
   *
   * @param level the parameter that asks for it
   */
  Supplier<CompletionStage<Nodes.Node>> whoHas(Session session, String path, String level) {
    Transport soon = with(limits.withCall(limits.attempt()));
    return () ->
        session.tokens().isEmpty()
            ? CompletableFuture.completedFuture(nodes.choose(System.nanoTime()))
            : soon.request("GET", path, level + "=session")
                .after(session)
                .orMissing()
                .send()
                .handle((answer, error) ->
                    error == null ? answer.by() : nodes.choose(System.nanoTime()));
  }

  /** Lets nodes merge what a session has seen, until one request can say all of it. */
  CompletionStage<?> merged(Session session) {
    return session.isSaidAtOnce()
        ? CompletableFuture.completedFuture(null)
        : session
            .merge(() -> request("GET", ANY_ENTITY, "consistency=local").session(session).send())
            .thenCompose(_ -> merged(session));
  }

  CompletionStage<JsonNode> get(String path) {
    return Later.map(request("GET", path, "").send(), Request.Answer::body);
  }

  Request request(String method, String path, String query) {
    return new Request(this, method, path, query);
  }

  static JsonNode json(String body) {
    return json(body, false);
  }

  static JsonNode json(String body, boolean hasExactDecimals) {
    if (body.isEmpty()) {
      return MissingNode.getInstance();
    }
    try {
      return (hasExactDecimals ? Json.EXACT : Json.LOSSLESS).readTree(body);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "the node's response is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }

  /** Parses an error response, which need not be JSON if it comes from an intermediary. */
  static ProblemException problem(int status, String body) {
    JsonNode document;
    try {
      document = json(body);
    } catch (IllegalStateException e) {
      document = MissingNode.getInstance();
    }
    return new ProblemException(status, document);
  }

  /** Parses a problem document that contains its own status. */
  static ProblemException problem(String body) {
    JsonNode document = json(body);
    return new ProblemException(document.path("status").asInt(), document);
  }

  /** Returns the pause before retrying a call or a subscription. */
  static Duration pause(int repetitions) {
    return Pace.pause(repetitions, ThreadLocalRandom.current().nextDouble());
  }
}
