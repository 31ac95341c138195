package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous client for a Converge cluster that retries requests and fails over between the
 * configured nodes. Thread-safe; create one instance and reuse it.
 *
 * <p>A returned stage fails with a {@link ProblemException} if a node rejects the request, with an
 * {@link OutcomeUnknownException} if a write may or may not have been committed, and with a plain
 * {@link NoAnswerException} if no node responds in time. Cancelling a stage stops its retries.
 * Stages complete on the client's own threads, so their functions may block.
 *
 * <p>Each client has a session that tracks what it has read and written. Entity commands and {@link
 * EntityClient#get(String)} use the session, so they provide read-your-writes consistency on any
 * node. Store reads do so only with {@link Read#SESSION}: {@link StoreClient#get(String)} reads the
 * local state of one node, which may be stale after a failover. Lists of ids and histories also
 * read local state, while {@link EntityClient#find} uses the session. Use {@link #newSession} to
 * give each user a separate session.
 *
 * <pre>{@code
 * ConvergeClient client = ConvergeClient.of(URI.create("http://127.0.0.1:8551"), ...);
 * client.entities("cart").run("c1", Command.of("add").with("item", "tea"));
 * client.counter("visits").increment(1).thenAccept(System.out::println);
 * }</pre>
 */
public final class ConvergeClient implements AutoCloseable {
  private final Transport transport;
  private final Session session;

  private ConvergeClient(Transport transport, Session session) {
    this.transport = transport;
    this.session = session;
  }

  /** Creates a client for these nodes with default settings. */
  public static ConvergeClient of(URI... nodes) {
    return builder().nodes(List.of(nodes)).build();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Returns a client with a new session that shares this client's nodes and connections. */
  public ConvergeClient newSession() {
    return new ConvergeClient(transport, session.fresh());
  }

  /**
   * Returns a client with a {@linkplain #newSession new session}, whose commands name a user.
   * Histories and the feed show that user beside this client's credential, which needs the role
   * {@code operate} or an entry in {@code converge.security.on-behalf-of}; otherwise commands fail
   * with the status 403.
   *
   * @param user 1 to 64 bytes of UTF-8
   */
  public ConvergeClient onBehalfOf(String user) {
    return new ConvergeClient(transport, new Session(user));
  }

  /**
   * Returns a view of this client and session with a different call timeout.
   *
   * @param limit the maximum duration of a call, including all attempts
   */
  public ConvergeClient within(Duration limit) {
    return new ConvergeClient(transport.with(transport.limits().withCall(limit)), session);
  }

  /** Returns a client for the CRDT store. */
  public StoreClient store() {
    return new StoreClient(transport, session);
  }

  /** Returns a client for the entities of a type. */
  public EntityClient entities(String type) {
    return new EntityClient(transport, session, type);
  }

  /** Returns a client for an entity of the built-in {@code counter} type. */
  public CounterClient counter(String id) {
    return new CounterClient(entities("counter"), id);
  }

  /** Returns a client for an entity of the built-in {@code claim} type. */
  public ClaimClient claim(String id) {
    return new ClaimClient(entities("claim"), id);
  }

  /**
   * Returns one owner's client for an entity of the built-in {@code lease} type.
   *
   * @param duration how long the lease outlasts a holder that has failed; from a second to a day
   */
  public LeaseClient lease(String id, String owner, Duration duration) {
    return new LeaseClient(transport, id, owner, duration);
  }

  /** Returns a client for an entity of the built-in {@code cart} type. */
  public CartClient cart(String id) {
    return new CartClient(entities("cart"), id);
  }

  /** Returns a client for a document whose type is declared in the node configuration. */
  public DocumentClient document(String type, String id) {
    return new DocumentClient(entities(type), id);
  }

  /** Calls {@link #run(Batch, Write)} with {@link Write#DEFAULT}. */
  public CompletionStage<List<Entity>> run(Batch batch) {
    return run(batch, Write.DEFAULT);
  }

  /**
   * Runs all commands of a batch or none of them, on states that include everything this session
   * has observed. Retries are deduplicated, so the batch takes effect at most once.
   *
   * @return the entities after their commands, in order; a state that does not fit the response or
   *     that the caller may not read is a missing node. Fails like {@link EntityClient#run(String,
   *     Command, Write)}, and {@link ProblemException#part} names the command that was rejected
   */
  public CompletionStage<List<Entity>> run(Batch batch, Write write) {
    JsonNode body = batch.body();
    return Later.map(
        transport
            .request("POST", "/v1/batch", session.naming(write.query()))
            .level(write.level())
            .forEntity(body.at("/commands/0/id").asText())
            .body(body)
            .after(session)
            .key(write.key().orElseGet(transport::newKey))
            .send(),
        answer -> answer.body().path("results").valueStream().map(Entity::of).toList());
  }

  /**
   * Subscribes to the final events of all entities, in their total order. Each event is delivered
   * once, unless the listener throws or the application resumes from an earlier cursor, for example
   * after a crash.
   *
   * <p>If compaction has removed events that the listener would miss, the subscription {@linkplain
   * Subscription#ended ends} with a {@link ProblemException} of status 410. Begin again with {@code
   * states}.
   *
   * @param from {@code start}, {@code oldest} (only the events that compaction has left), {@code
   *     end} (only events that become final from now on), or a cursor
   * @param listener called by one thread at a time. It may block, which applies backpressure. If it
   *     throws, the event is redelivered after a short delay
   */
  public Subscription feed(String from, Consumer<FeedEvent> listener) {
    return feed(FeedQuery.from(from), entry -> listener.accept(entry.event()));
  }

  /**
   * Works like {@link #feed(String, Consumer)} for one partition, so that several consumers can
   * work in parallel. Each partition has its own cursors.
   *
   * @param partition from 0; a cluster without partitions has only partition 0
   */
  public Subscription feed(int partition, String from, Consumer<FeedEvent> listener) {
    String query = "from=" + Transport.segment(from) + "&partition=" + partition;
    return followFeed(query, entry -> listener.accept(entry.event()));
  }

  /** Works like {@link #feed(String, Consumer)}, with a filter or with states. */
  public Subscription feed(FeedQuery query, Consumer<FeedEntry> listener) {
    return followFeed(query.text(), listener);
  }

  private Subscription followFeed(String query, Consumer<FeedEntry> listener) {
    return EventReader.start(
        transport,
        "/v1/feed",
        query,
        (name, node) -> {
          if (name.isEmpty()) {
            listener.accept(new FeedEntry(node));
          }
        });
  }

  /**
   * Fetches a page of final events, from {@code GET /v1/feed}. Use it instead of {@link #feed} to
   * process events in batches, or to read fields that {@link FeedEvent} omits.
   *
   * @param type the entity type, or an empty string for all types
   * @param from {@code start}, {@code oldest}, {@code end}, or a cursor such as {@code next} of the
   *     previous page
   * @param limit the number of events, which a page exceeds only to complete a batch
   */
  public CompletionStage<JsonNode> feedPage(String type, String from, int limit) {
    return transport.get(feedPath(type, from, limit));
  }

  /**
   * Works like {@link #feedPage(String, String, int)} for one partition. Each partition has its own
   * cursors.
   *
   * @param partition from 0; a cluster without partitions has only partition 0
   */
  public CompletionStage<JsonNode> feedPage(int partition, String type, String from, int limit) {
    return transport.get(feedPath(type, from, limit) + "&partition=" + partition);
  }

  /**
   * Works like {@link #feedPage(String, String, int)} for a query. A page can be short or empty
   * while its {@code end} is false.
   */
  public CompletionStage<JsonNode> feedPage(FeedQuery query, int limit) {
    return transport.get("/v1/feed?" + query.text() + "&limit=" + limit);
  }

  private static String feedPath(String type, String from, int limit) {
    String filter = type.isEmpty() ? "" : "&type=" + Transport.segment(type);
    return "/v1/feed?from=" + Transport.segment(from) + "&limit=" + limit + filter;
  }

  /** Fetches the conflicts that await manual resolution, from {@code GET /v1/conflicts}. */
  public CompletionStage<JsonNode> conflicts() {
    return transport.get("/v1/conflicts");
  }

  /**
   * Fetches the next page of conflicts.
   *
   * @param next the {@code next} field of the previous page
   */
  public CompletionStage<JsonNode> conflictsAfter(String next) {
    return transport.get("/v1/conflicts?after=" + Transport.segment(next));
  }

  /**
   * Resolves a conflict by choosing one side. The decision is based on the state shown in {@code
   * conflict}, and is concurrent with any other change.
   *
   * @param conflict a conflict returned by {@link #conflicts}
   * @param side the name of the winning side, or {@code as-it-is} to keep the current state
   * @return the entity after the decision; fails with a {@link ProblemException} of status 409 if
   *     the conflict is no longer pending
   */
  public CompletionStage<Entity> decide(JsonNode conflict, String side) {
    return choose(conflict, TextNode.valueOf(side));
  }

  /** Resolves a conflict with a command that replaces all sides. */
  public CompletionStage<Entity> decide(JsonNode conflict, Command instead) {
    return choose(conflict, instead.body());
  }

  private CompletionStage<Entity> choose(JsonNode conflict, JsonNode choice) {
    return Later.map(
        transport
            .request(
                "POST",
                "/v1/conflicts/" + Transport.id(conflict.path("id").asText()),
                session.naming(""))
            .body(Json.MAPPER.createObjectNode().set("choose", choice))
            .session(session)
            .context(conflict.path("context").asText())
            .key(transport.newKey())
            .send(),
        Entity::of);
  }

  /** Returns one node's view of the cluster, from {@code GET /v1/cluster}. */
  public CompletionStage<JsonNode> cluster() {
    return transport.get("/v1/cluster");
  }

  /**
   * Sends a request to a route that has no typed method, such as an administrative one. Unlike the
   * other calls, it goes to one node and ignores the session, and an error status is a normal
   * response. It is retried only after status 429, which guarantees that it had no effect. The call
   * timeout applies to the response headers, so the body may be a long download.
   *
   * @param path the percent-encoded path and query, such as {@code /v1/replicas}
   * @param body the request body, or null for none
   * @param handler the reader of the response body
   * @throws IllegalArgumentException if {@code path} does not start with exactly one slash
   */
  public <T> CompletionStage<HttpResponse<T>> send(
      String method, String path, @Nullable JsonNode body, HttpResponse.BodyHandler<T> handler) {
    return send(method, path, Map.of(), body, handler);
  }

  /**
   * Works like {@link #send(String, String, JsonNode, HttpResponse.BodyHandler)}, with additional
   * request headers, such as {@code Idempotency-Key} or {@code If-Match}.
   */
  public <T> CompletionStage<HttpResponse<T>> send(
      String method,
      String path,
      Map<String, String> headers,
      @Nullable JsonNode body,
      HttpResponse.BodyHandler<T> handler) {
    // "//host/..." would resolve to another host, which would receive the token.
    if (!path.startsWith("/") || path.startsWith("//")) {
      throw new IllegalArgumentException(
          "the path must start with one slash, as in /v1/replicas, but was '" + path + "'");
    }
    return new RawRequest<>(transport, method, path, headers, body, handler).send();
  }

  /**
   * Closes all subscriptions and aborts all calls of this client and of every client that shares
   * its connections through {@link #newSession} or {@link #within}. Further calls fail. Idempotent.
   *
   * <p>It first runs the loss callback of each lease that is held, on this thread, and lets the
   * lease expire within a fifth of its duration. It waits for that, and for releases in flight, up
   * to the {@linkplain Builder#attemptTimeout timeout of one attempt}.
   */
  @Override
  public void close() {
    transport.underWay().close(transport.limits().attempt());
  }

  /** A builder for {@link ConvergeClient}. Not thread-safe. */
  public static final class Builder {
    private final List<URI> nodes = new ArrayList<>();
    private Callable<? extends Collection<URI>> workers = List::of;
    private Limits limits = Limits.DEFAULT;
    private Supplier<String> keys = () -> UUID.randomUUID().toString();
    private Supplier<String> token = () -> "";
    private Consumer<URI> onConnect = _ -> {};
    private @Nullable HttpClient http;
    private @Nullable SSLContext trusted;

    private Builder() {}

    /**
     * Adds the nodes to contact. The first is preferred, so it should be nearby. A URL may include
     * the path prefix under which a proxy serves the node. If the URLs are those of a region's
     * workers, each request for an entity or a store key goes to the worker that hosts it.
     */
    public Builder nodes(List<URI> urls) {
      nodes.addAll(urls);
      return this;
    }

    /**
     * Sets a source of the URLs of a region's workers, for addresses that change, such as those of
     * Kubernetes pods. The client sends a request to one of them, with its token, only after a
     * health check has shown that it hosts the request's partition. All other requests, and those
     * for which a worker fails, go to the {@link #nodes}.
     *
     * @param source called in the background while a partition's host is unknown, at most once per
     *     second; may block. If it throws, the previous URLs remain in use
     */
    public Builder workers(Callable<? extends Collection<URI>> source) {
      workers = source;
      return this;
    }

    /** Sets the timeout of a call, including all attempts. The default is 30 seconds. */
    public Builder timeout(Duration limit) {
      limits = limits.withCall(limit);
      return this;
    }

    /**
     * Sets the timeout of one attempt. After a timeout, the call is retried on another node, or on
     * the same node if only that node can detect a duplicate. The default is 3 seconds, and the
     * timeout doubles after each attempt that gets no response. Consistency levels other than local
     * add 10 seconds.
     */
    public Builder attemptTimeout(Duration limit) {
      limits = limits.withAttempt(limit);
      return this;
    }

    /**
     * Sets how long a subscription waits for a heartbeat before it fails over to another node.
     * Nodes send one at least every 10 seconds. The default is 25 seconds.
     */
    public Builder silence(Duration limit) {
      limits = limits.withSilence(limit);
      return this;
    }

    /**
     * Sets a custom HTTP client, for proxies, executors or TLS; cannot be combined with {@link
     * #trust}.
     */
    public Builder http(HttpClient client) {
      http = client;
      return this;
    }

    /** Sets the bearer token that authenticates requests. */
    public Builder token(String secret) {
      return token(() -> secret);
    }

    /**
     * Sets a supplier of bearer tokens, for example short-lived tokens from an identity provider.
     *
     * @param present called for each request; must not block. If it throws, the call fails with
     *     that exception
     */
    public Builder token(Supplier<String> present) {
      token = present;
      return this;
    }

    /**
     * Trusts only the CA certificates in a PEM file, such as the {@code ca.crt} created by {@code
     * converge certs}. By default, the JVM's trust store is used.
     *
     * @throws IllegalArgumentException if the file cannot be read or contains no certificate
     */
    public Builder trust(Path authorities) {
      trusted = Authorities.trusting(authorities);
      return this;
    }

    /**
     * Sets a listener for logs or metrics, which receives the node's URL each time a subscription
     * starts to connect or reconnect.
     *
     * @param listener must not block. If it throws, the subscription fails with that exception
     */
    public Builder onConnect(Consumer<URI> listener) {
      onConnect = listener;
      return this;
    }

    /** Sets the source of idempotency keys, which must be unique. The default is random UUIDs. */
    public Builder idempotencyKeys(Supplier<String> names) {
      keys = names;
      return this;
    }

    /**
     * Builds the client.
     *
     * @throws IllegalStateException if no node is configured, or if both {@link #http(HttpClient)}
     *     and {@link #trust} are set
     */
    public ConvergeClient build() {
      if (nodes.isEmpty()) {
        throw new IllegalStateException(
            "no nodes are configured; add at least one, such as http://127.0.0.1:8551");
      }
      Exchanges exchanges = exchanges();
      Nodes known = new Nodes(nodes, System.nanoTime());
      HostSearch search = new HostSearch(exchanges, known, workers, limits.attempt());
      return new ConvergeClient(
          new Transport(known, search, exchanges, limits, keys, token, onConnect), new Session());
    }

    private Exchanges exchanges() {
      if (http != null) {
        if (trusted != null) {
          throw new IllegalStateException(
              "trust(...) cannot be combined with http(...); set an SSLContext on your"
                  + " HttpClient instead");
        }
        return new Exchanges(http);
      }
      SSLContext tls = trusted;
      return new Exchanges(() -> {
        HttpClient.Builder own =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2));
        return tls == null ? own : own.sslContext(tls);
      });
    }
  }
}
