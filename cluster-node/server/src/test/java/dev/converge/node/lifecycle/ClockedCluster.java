package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Requests.send;
import static dev.converge.node.testing.Waits.LIMIT;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.cluster.internal.HttpCalls;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.json.Json;
import dev.converge.node.testing.ListPages;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Real nodes with the default settings on a {@link TestClock}, used through HTTP. */
public final class ClockedCluster implements AutoCloseable {
  private static final int TIME_STEPS = 4;

  private final Path folder;
  private final TestClock clock;
  private final Supplier<DatabaseConfig> databases;
  private final Optional<Accounts> accounts;
  private final NodeGroup group;
  private final List<Peer> peers;
  private final Map<Integer, Storage> storage = new ConcurrentSkipListMap<>();
  private final AtomicInteger names = new AtomicInteger();
  private Optional<SecondWorkers> regions = Optional.empty();
  private SessionToken acknowledged = SessionToken.EMPTY;
  private final Map<Integer, Object> restartLocks = new ConcurrentHashMap<>();
  private boolean restartsNodes;
  private List<NodeConfig.Expiry> expiry = List.of();
  private final Set<Integer> withoutPeers = ConcurrentHashMap.newKeySet();
  private final List<String> moreDocuments = new ArrayList<>();
  private Config settings = ConfigFactory.empty();

  private record Storage(Path folder, DatabaseConfig database) {}

  /** What an operator deploys: the resolver for offers, and custom types. */
  public record Deployment(Resolver offers, UnaryOperator<NodeBuilder> types) {
    public static final Deployment BUILT_IN = new Deployment(Resolver.FIELD_MERGE, node -> node);
  }

  /** Reserves ports for {@code size} nodes; {@code databases} creates an empty database. */
  public ClockedCluster(
      Path folder, int size, TestClock clock, Supplier<DatabaseConfig> databases) {
    this(folder, size, clock, databases, null);
  }

  /** With accounts, the nodes require tokens and have the document types of {@link TeamRules}. */
  ClockedCluster(
      Path folder,
      int size,
      TestClock clock,
      Supplier<DatabaseConfig> databases,
      @Nullable Accounts accounts) {
    this.accounts = Optional.ofNullable(accounts);
    this.folder = folder;
    this.clock = clock;
    this.databases = databases;
    this.group = new NodeGroup(size);
    this.peers = group.peers();
  }

  /** Makes each node a region; call it before the first start. */
  public void useRegions() {
    regions = Optional.of(new SecondWorkers());
  }

  /** Starts a node again when its incarnation ends, as the server does. */
  public void restartEndedNodes() {
    restartsNodes = true;
  }

  /** Adds settings in HOCON, for later starts. */
  public void settings(String hocon) {
    settings = ConfigFactory.parseString(hocon).withFallback(settings);
  }

  /** Adds a document type with the resolver {@code field-merge}, for later starts. */
  void addDocuments(String type) {
    moreDocuments.add(type);
  }

  /** Lets the store's keys with a prefix expire, for later starts. */
  public void expireKeys(String prefix, Duration after) {
    expiry = List.of(new NodeConfig.Expiry(prefix, after));
  }

  /** Chooses the nodes whose configuration names no peers, for later starts. */
  void configureWithoutPeers(Integer... nodes) {
    withoutPeers.clear();
    withoutPeers.addAll(List.of(nodes));
  }

  public static ObjectNode json(String template, Object... values) {
    String text = template.replace('\'', '"').formatted(values);
    return (ObjectNode) Json.read(text.getBytes(StandardCharsets.UTF_8));
  }

  private NodeConfig config(int node, Deployment deployment) {
    Storage own =
        storage.computeIfAbsent(
            node, n -> new Storage(folder.resolve("data-" + names.addAndGet(1)), databases.get()));
    Map<String, DocumentTypeConfig> documents = new TreeMap<>();
    Map.of("note", Resolver.FIELD_MERGE, "contract", Resolver.MANUAL, "offer", deployment.offers())
        .forEach((type, resolver) ->
            documents.put(
                type,
                new DocumentTypeConfig(
                    resolver, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE)));
    moreDocuments.forEach(type -> documents.put(type, documents.get("note")));
    if (accounts.isPresent()) {
      Map.of(
              "member",
              OnCreateCreate.FIRST_WINS,
              "job",
              OnCreateCreate.MERGE,
              "task",
              OnCreateCreate.MERGE,
              "remark",
              OnCreateCreate.MERGE,
              "page",
              OnCreateCreate.MERGE)
          .forEach((type, creation) ->
              documents.put(
                  type,
                  new DocumentTypeConfig(
                      Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, creation)));
    }
    return group
        .config(node)
        .dataDir(own.folder())
        .database(own.database())
        .peers(withoutPeers.contains(node) ? List.of() : peers)
        .documents(documents)
        .storeExpiry(expiry)
        .access(accounts.map(Accounts::config).orElse(AccessConfig.ANONYMOUS_OPERATORS))
        .build();
  }

  /** Starts nodes side by side, and waits until they are members with all acknowledged writes. */
  public void start(Deployment deployment, int... nodes) {
    List<CompletableFuture<Void>> starts = new ArrayList<>();
    for (int node : nodes) {
      NodeConfig config = config(node, deployment);
      starts.add(inThread(() -> launch(node, config, deployment)));
    }
    starts.forEach(CompletableFuture::join);
    for (int node : nodes) {
      await(name(node) + " is a member")
          .ignoreExceptionsMatching(error -> restartsNodes)
          .untilAsserted(() -> {
            JsonNode replicas = get(node, "/v1/replicas").body();
            assertThat(replicas.path("phase").asText()).as("%s", replicas).isEqualTo("active");
            assertThat(replicas.path("refusesWrites").isNull()).as("%s", replicas).isTrue();
          });
    }
    replicate();
  }

  /** Starts a node, and waits for nothing. */
  void launch(int node) {
    launch(node, Deployment.BUILT_IN);
  }

  public void launch(int node, Deployment deployment) {
    launch(node, config(node, deployment), deployment);
  }

  /** Starts a retired node on its old data, and again as a new incarnation once it has heard. */
  public void rejoin(Deployment deployment, int node) {
    launch(node, config(node, deployment), deployment);
    await(name(node) + " has heard of its retirement")
        .untilAsserted(() -> get(node, "/v1/replicas").expect(409));
    stop(node);
    start(deployment, node);
  }

  private void launch(int node, NodeConfig config, Deployment deployment) {
    Function<NodeConfig, NodeBuilder> builder =
        own -> deployment.types().apply(ConvergeNode.builder(own).clock(clock::wallMillis));
    try {
      if (regions.isEmpty()) {
        ConvergeNode started = builder.apply(config).settings(settings).start();
        group.add(node, started);
        if (restartsNodes) {
          started
              .over()
              .thenRun(() ->
                  inThread(() -> {
                    synchronized (restartLock(node)) {
                      started.stop();
                      if (group.find(node).orElse(null) == started) {
                        launch(node, config, deployment);
                      }
                    }
                  }));
        }
      } else {
        group.add(node, builder.apply(config).settings(regions.get().settings(config)).start());
        regions.get().start(node, config, builder);
      }
    } catch (StartupException e) {
      throw new AssertionError(e.getMessage(), e);
    }
  }

  private static CompletableFuture<Void> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, work -> new Thread(work, "lifecycle").start());
  }

  public void stop(int node) {
    regions.ifPresent(workers -> workers.stop(node));
    synchronized (restartLock(node)) {
      group.stop(node);
    }
  }

  /** A node responds before its restart has returned, and a stop must not miss it. */
  private Object restartLock(int node) {
    return restartLocks.computeIfAbsent(node, it -> new Object());
  }

  /** Loses a stopped node's disk. */
  public void wipe(int node) {
    storage.remove(node);
  }

  /** Follows the manual: back up, lose every disk, restore at the first node, join the others. */
  public void backUpAndRestore(int from, Deployment deployment) throws Exception {
    restore(backUp(from), deployment);
  }

  public Path backUp(int from) throws Exception {
    Path file = folder.resolve("cluster-" + names.addAndGet(1) + ".backup");
    Files.createDirectories(folder);
    HttpRequest backup = request(from, "/v1/backup").build();
    assertThat(HTTP.send(backup, BodyHandlers.ofFile(file)).statusCode()).isEqualTo(200);
    return file;
  }

  public void restore(Path file, Deployment deployment) throws Exception {
    close();
    storage.clear();
    restoreFirst(file, deployment, null);
    for (int node = 0; node < peers.size(); node++) {
      start(deployment, node);
    }
  }

  /** Restores a backup on a new disk of the first node, up to a time if one is given. */
  void restoreFirst(Path file, Deployment deployment, @Nullable Instant until) throws Exception {
    wipe(0);
    NodeConfig first = config(0, deployment);
    if (regions.isEmpty()) {
      OfflineRestore.run(first, file, BackupContents.check(file), until);
    } else {
      NodeConfig worker = first.withSettings(regions.get().settings(first));
      OfflineRestore.run(
          first, worker.region(), worker.layout(), file, BackupContents.check(file), until);
    }
  }

  public List<Integer> running() {
    return group.running();
  }

  public ConvergeNode node(int node) {
    return group.node(node);
  }

  public String name(int node) {
    return peers.get(node).name();
  }

  public Path dataFolder(int node) {
    return Objects.requireNonNull(storage.get(node)).folder();
  }

  public URI uri(int node, String path) {
    return URI.create("http://" + peers.get(node).http() + path);
  }

  /** Opens a Java device on its folder, with one node as its gateway. */
  public EdgeClient device(String name, int gateway) {
    return EdgeClient.open(deviceConfig(name).gateway(uri(gateway, "").toString()));
  }

  EdgeConfig deviceConfig(String name) {
    EdgeConfig config =
        EdgeConfig.in(folder.resolve(name).toFile())
            .device(name)
            .documents("note")
            .documents("contract")
            .documents("offer")
            .platform(clock);
    return accounts.isPresent() ? config.credential(Accounts.OPERATOR) : config;
  }

  Accounts accounts() {
    return accounts.orElseThrow();
  }

  /** Starts a request of the operator. */
  private HttpRequest.Builder request(int node, String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(node, path));
    return accounts.isPresent()
        ? request.header("Authorization", "Bearer " + Accounts.OPERATOR)
        : request;
  }

  /** Sends a user's request, with the context of every acknowledged write. */
  HttpResponse<byte[]> getAs(String user, int node, String path) {
    HttpRequest request =
        withContext(requestAs(user, node, path), acknowledged.text()).timeout(LIMIT).build();
    return HttpCalls.send(HTTP, request, BodyHandlers.ofByteArray()).join();
  }

  Response getWithoutContextAs(String user, int node, String path) {
    return send(requestAs(user, node, path));
  }

  Response getAnonymously(int node, String path) {
    return send(HttpRequest.newBuilder(uri(node, path)));
  }

  /** Opens a stream of Server-Sent Events, and returns the data of the first as the body. */
  Response firstEventAs(String user, int node, String path) {
    HttpRequest request = requestAs(user, node, path).timeout(LIMIT).build();
    HttpResponse<Stream<String>> response =
        HttpCalls.send(HTTP, request, BodyHandlers.ofLines()).join();
    try (Stream<String> lines = response.body()) {
      String data = lines.filter(line -> line.startsWith("data:")).findFirst().orElse("data:{}");
      byte[] body = data.substring("data:".length()).getBytes(StandardCharsets.UTF_8);
      return Response.of(response.statusCode(), body, "");
    }
  }

  WebSocket socketAs(String user, int node, String path, WebSocket.Listener listener) {
    WebSocket.Builder socket = HTTP.newWebSocketBuilder();
    return (path.equals("/v1/sync") ? socket.subprotocols(Capabilities.SUBPROTOCOL) : socket)
        .header("Authorization", "Bearer " + accounts().token(user))
        .buildAsync(URI.create("ws://" + peers.get(node).http() + path), listener)
        .join();
  }

  Response upload(int node, String path, String content) {
    return send(
        request(node, path).header("Upload-Offset", "0").PUT(BodyPublishers.ofString(content)));
  }

  private HttpRequest.Builder requestAs(String user, int node, String path) {
    return request(node, path).setHeader("Authorization", "Bearer " + accounts().token(user));
  }

  Response postAs(String user, int node, String path, JsonNode body) {
    return postJson(requestAs(user, node, path), body);
  }

  /** Sends frames in an existing session. */
  Response syncAs(String user, int node, String session, JsonNode frames) {
    return postJson(requestAs(user, node, "/v1/sync").header("X-Session-Id", session), frames);
  }

  private Response postJson(HttpRequest.Builder request, JsonNode body) {
    clock.advance(Duration.ofMillis(1));
    Response response =
        send(
            request
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(Json.write(body))));
    acknowledge(response.context());
    return response;
  }

  public String metrics(int node) {
    return HttpCalls.send(
            HTTP, request(node, "/metrics").timeout(LIMIT).build(), BodyHandlers.ofString())
        .join()
        .body();
  }

  public Response get(int node, String path) {
    return send(request(node, path));
  }

  /** Reads an entity, such as {@code cart/c1}, once the node has every acknowledged write. */
  public Response read(int node, String entity) {
    return send(
        withContext(
            request(node, "/v1/entities/" + entity + "?read=session"), acknowledged.text()));
  }

  /** Sends a list request, such as {@code cart?read=session}, with every acknowledged write. */
  Response list(int node, String query) {
    return send(withContext(request(node, "/v1/entities/" + query), acknowledged.text()));
  }

  /** Returns the states of a type that a node has, by id. */
  Map<String, JsonNode> states(int node, String type) {
    Map<String, JsonNode> states = new TreeMap<>();
    ListPages.joined(
            "/v1/entities/" + type + "?states=true", path -> get(node, path).expect(200).body())
        .path("entities")
        .forEach(it -> states.put(it.path("id").asText(), it.path("state")));
    return states;
  }

  static String encoded(String parameter) {
    return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
  }

  /** Turns {@code type/id} into two segments of a path. */
  static String path(String key) {
    String[] name = key.split("/", 2);
    return name[0] + "/" + encoded(name[1]);
  }

  /** Runs a command on what the node has. */
  public Response write(int node, String entity, JsonNode command) {
    return post(node, "/v1/entities/" + entity, command, "");
  }

  /** Runs a command as made from the state that {@code context} names. */
  public Response write(int node, String entity, JsonNode command, String context) {
    return post(node, "/v1/entities/" + entity + "?seen=context", command, context);
  }

  /** Runs a command without HTTP, and waits for it. */
  @SuppressWarnings("unchecked") // the caller knows the type's commands
  <C> void run(int node, String type, String id, C command) {
    clock.advance(Duration.ofMillis(1));
    var entities = node(node).entities();
    var ref = entities.get((EntityType<C, ?, ?>) entities.hostedTypes().get(type), id);
    acknowledge(ref.run(command).toCompletableFuture().join().token().text());
  }

  /** Runs many commands on one entity, in one request. */
  public void writeAll(int node, String entity, List<? extends JsonNode> commands) {
    String[] name = entity.split("/", 2);
    ObjectNode batch = Json.object();
    commands.forEach(
        it -> batch.withArray("commands").addObject().put("id", name[1]).set("body", it));
    JsonNode results = post(node, "/v1/entities/" + name[0], batch, "").expect(200).body();
    assertThat(results.path("results"))
        .hasSize(commands.size())
        .allSatisfy(it -> assertThat(it.has("state")).as("%s", it).isTrue());
  }

  /** Runs an all-or-nothing batch, given the command for each entity. */
  Response writeTogether(int node, Map<String, JsonNode> commands) {
    ObjectNode batch = Json.object();
    commands.forEach((entity, command) -> {
      String[] name = entity.split("/", 2);
      batch
          .withArray("commands")
          .addObject()
          .put("type", name[0])
          .put("id", name[1])
          .set("body", command);
    });
    return post(node, "/v1/batch", batch, "");
  }

  public Response post(int node, String path, JsonNode body, String context) {
    // The millisecond keeps the total order of events equal to the order of the test's calls.
    clock.advance(Duration.ofMillis(1));
    Response response =
        send(
            withContext(request(node, path), context)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(Json.write(body))));
    if (!path.startsWith("/v1/data")) { // the store has tokens of its own
      acknowledge(response.context());
    }
    return response;
  }

  private static HttpRequest.Builder withContext(HttpRequest.Builder request, String context) {
    return context.isEmpty() ? request : request.header("Converge-Context", context);
  }

  /** Adds a token to what {@link #read} and {@link #replicate} wait for. */
  public void acknowledge(@Nullable String token) {
    if (token != null && !token.isEmpty()) {
      acknowledged = acknowledged.merge(SessionToken.parse(token));
    }
  }

  /** Stops waiting for earlier writes, whose log positions a retirement may have cut off. */
  public void forgetAcknowledgements() {
    acknowledged = SessionToken.EMPTY;
  }

  /** Waits until every running node has every acknowledged write. */
  public void replicate() {
    for (int node : running()) {
      // A list waits for every partition, whereas a read waits only for that of its entity.
      await(name(node) + " has all writes")
          .untilAsserted(() -> list(node, "counter?read=session&limit=1").expect(200));
    }
  }

  /** Works like {@link #replicate} and, unless a node is down, waits until the writes are final. */
  public void settle() {
    String path = "counter/unrelated";
    write(running().get(0), path, json("{'command':'increment'}")).expect(200);
    replicate();
    for (int node : running().size() == peers.size() ? running() : List.<Integer>of()) {
      await("finality at " + name(node))
          .untilAsserted(
              () -> assertThat(read(node, path).body().path("final").asBoolean()).isTrue());
    }
  }

  /**
   * Waits until a node's live entities have released all their events from memory. Read an entity
   * after its last write: otherwise it reports unreleased events only at the next periodic sweep.
   */
  public void awaitRelease(int node) {
    await("release of events at " + name(node))
        .until(() ->
            Stream.concat(Stream.of(node(node)), regions.flatMap(it -> it.of(node)).stream())
                .allMatch(it -> it.entities().status().notSettled() == 0));
  }

  /** Lets time pass in a few steps, with an unrelated write in each. */
  public void pass(Duration time) {
    int steps = time.compareTo(Duration.ofHours(1)) < 0 ? 1 : TIME_STEPS;
    for (int i = 0; i < steps; i++) {
      clock.advance(time.dividedBy(steps));
      settle();
    }
  }

  /** Skips the time for which a refusal waits, in case another gateway has taken the write. */
  public void passBatchDeadline() {
    clock.advance(Duration.ofSeconds(16));
  }

  /** Lets hours pass until every node has compacted the beginning of an entity's history. */
  public void awaitCompaction(String entity) {
    running().forEach(node -> awaitCompaction(node, entity));
  }

  public void awaitCompaction(int node, String entity) {
    await("compaction of " + entity + " at " + name(node))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          boolean isCompacted = isCompacted(node, entity);
          if (!isCompacted) {
            pass(Duration.ofMinutes(10));
          }
          return isCompacted;
        });
  }

  /** Asks the journal through an export, since the history may be served from memory. */
  public boolean isCompacted(int node, String entity) {
    JsonNode version = read(node, entity).expect(200).body().path("version");
    HttpRequest export = request(node, "/v1/entities/" + entity + "/export").build();
    HttpResponse<String> response = HttpCalls.send(HTTP, export, BodyHandlers.ofString()).join();
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    long rows = response.body().lines().filter(line -> line.contains("\"dot\"")).count();
    return rows < version.valueStream().mapToLong(JsonNode::asLong).sum();
  }

  @Override
  public void close() {
    NodeGroup.inParallel(running(), this::stop);
  }
}
