package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.multinode.suite.Databases;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.DatabaseConfig.Durability;
import dev.converge.node.config.DatabaseConfig.Kind;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** Three nodes that know each other, whichever version runs each, and what one asks them. */
final class Members {
  static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

  /** The number of consecutive ports that the nodes use: a remote and an HTTP port each. */
  static final int PORTS = 2 * NAMES.size();

  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final DocumentTypeConfig DELETE_WINS =
      new DocumentTypeConfig(
          Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
  private static final Map<String, DocumentTypeConfig> DOCUMENTS =
      Map.of(
          "note", documents(Resolver.LAST_WRITER_WINS),
          "profile", documents(Resolver.FIELD_MERGE),
          "order", DELETE_WINS,
          "invoice", DELETE_WINS,
          "contract", documents(Resolver.MANUAL));

  /** The fixtures get older each day, and their histories are compared from the first event on. */
  static final Duration FOR_EVER = Duration.ofDays(36_500);

  /** A line of settings with which the nodes of both releases admit each other. */
  static final String SECRET = "\nconverge.link.secret = the-test-cluster\n";

  private final Path folder;
  private final List<NodeConfig> configs = new ArrayList<>();
  private String more = "";
  private final AtomicLong clockOffset = new AtomicLong();

  /** Configures the nodes on free ports, with a folder for each under {@code folder}. */
  Members(Path folder) {
    this(folder, FreePorts.row(PORTS, new Random()));
  }

  /** Configures the nodes on the ports from {@code firstPort} on. */
  Members(Path folder, int firstPort) {
    this.folder = folder;
    int port = firstPort;
    List<Peer> all = new ArrayList<>();
    for (String name : NAMES) {
      all.add(new Peer(name, endpoint(port), endpoint(port + 1)));
      port += 2;
    }
    for (Peer self : all) {
      configs.add(
          NodeConfig.builder(self.name())
              .access(AccessConfig.ANONYMOUS_OPERATORS)
              .dataDir(folder.resolve(self.name()))
              .http(self.http())
              .remote(self.remote())
              .peers(all)
              .faultsEnabled(true)
              .documents(DOCUMENTS)
              .entities(entities(EntitiesConfig.DEFAULT.idleTime(), FOR_EVER))
              .httpAccess(new HttpAccess(4_096, Set.of(BrowserRelease.ORIGIN), Set.of()))
              .build());
    }
  }

  /** Returns the nodes with the data that a {@link ClusterFixtureWriter} has kept. */
  static Members onSqliteFixture(Release release, Path folder) throws IOException {
    Members members = new Members(folder);
    members.install(release.program());
    members.returnTo(release);
    for (String name : NAMES) {
      Zip.unpack(release.file(name + ".zip"), folder);
    }
    return members;
  }

  private EntitiesConfig entities(Duration idleTime, Duration retention) {
    return new EntitiesConfig(
        idleTime,
        EntitiesConfig.DEFAULT.maxLive(),
        EntitiesConfig.DEFAULT.askTimeout(),
        EntitiesConfig.DEFAULT.promiseInterval(),
        retention,
        EntitiesConfig.DEFAULT.archive(),
        plugins(),
        EntitiesConfig.DEFAULT.levels());
  }

  /** Sets how long all nodes keep idle entities in memory, and events in their journals. */
  void keep(Duration idleTime, Duration retention) {
    configs.replaceAll(
        config -> config.toBuilder().entities(entities(idleTime, retention)).build());
  }

  private static Endpoint endpoint(int port) {
    return new Endpoint("127.0.0.1", port);
  }

  private static DocumentTypeConfig documents(Resolver resolver) {
    return new DocumentTypeConfig(resolver, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE);
  }

  /** Returns the configuration of a node, counted from 1. */
  NodeConfig config(int node) {
    return configs.get(node - 1);
  }

  /** Returns a database of PostgreSQL, given by a node's settings. */
  static DatabaseConfig postgresql(String settings) {
    Config said = ConfigFactory.parseString(settings).getConfig("converge.database");
    return new DatabaseConfig(
        Kind.POSTGRESQL,
        said.getString("url"),
        said.getString("user"),
        said.getString("password"),
        Durability.POWER);
  }

  /** Makes a node require the tokens of this file. */
  void requireTokens(int node, Path file) {
    AccessConfig access = new AccessConfig(Optional.of(file), AccessConfig.WithoutToken.NONE);
    configs.set(node - 1, config(node).toBuilder().access(access).build());
  }

  /** Switches a node to this database. */
  void use(int node, DatabaseConfig database) {
    configs.set(node - 1, config(node).toBuilder().database(database).build());
  }

  /** Adds a document type to all nodes. */
  void declare(String type, Resolver resolver) {
    configs.replaceAll(config -> {
      Map<String, DocumentTypeConfig> all = new HashMap<>(config.documents());
      all.put(type, documents(resolver));
      return config.toBuilder().documents(all).build();
    });
  }

  /** Adds settings in HOCON, for the nodes that {@link #start} starts. */
  void configure(String settings) {
    more += "\n" + settings;
  }

  /**
   * Sets the clocks of the nodes that {@link #start} starts back to an hour after the last event of
   * a release's fixtures. Otherwise the nodes would forget its idempotency keys after 30 days.
   */
  void returnTo(Release release) throws IOException {
    long last =
        Pattern.compile("\"time\":\"(\\d+)\\.")
            .matcher(Files.readString(release.file("answers.json")))
            .results()
            .mapToLong(time -> Long.parseLong(time.group(1)))
            .max()
            .orElseThrow();
    clockOffset.set(
        Math.min(0, last + Duration.ofHours(1).toMillis() - System.currentTimeMillis()));
  }

  /** Moves the clocks of the nodes that {@link #start} starts, also while they run. */
  void moveClocks(Duration by) {
    clockOffset.updateAndGet(offset -> Math.min(0, offset + by.toMillis()));
  }

  /** Removes a node's peers, so that it is a cluster of one. */
  void leaveAlone(int node) {
    configs.set(node - 1, config(node).toBuilder().peers(List.of()).build());
  }

  Path plugins() {
    return folder.resolve("plugins");
  }

  /** Adds a plug-in to all nodes. */
  void install(Path jar) throws IOException {
    Files.copy(jar, Files.createDirectories(plugins()).resolve(jar.getFileName()));
  }

  /**
   * Gives the nodes a release's data. Aborts the test where PostgreSQL cannot run.
   *
   * @return the server of node 3, which the caller closes
   */
  Databases unpack(Release release) throws IOException, SQLException {
    for (String name : NAMES) {
      Zip.unpack(release.file(name + ".zip"), folder);
    }
    Databases databases;
    try {
      databases = Databases.start(List.of("node-3"), folder);
    } catch (IOException e) {
      return abort("PostgreSQL cannot run here: " + e);
    }
    DatabaseConfig database = postgresql(databases.config("node-3"));
    use(3, database);
    try {
      Dumps.restore(folder.resolve("node-3.sql"), database.url());
    } catch (IOException | SQLException e) {
      databases.close();
      throw e;
    }
    return databases;
  }

  /** Starts a node of today in this JVM. */
  ConvergeNode start(int node) throws StartupException {
    return builder(node).start();
  }

  NodeBuilder builder(int node) {
    // The test kit on the class path is of another version of Pekko. The fixtures' devices have
    // been offline for longer each day.
    String settings = "pekko.fail-mixed-versions = off, converge.entities.offline-horizon = 36500d";
    return ConvergeNode.builder(config(node))
        .settings(ConfigFactory.parseString(settings + SECRET + more))
        .clock(() -> System.currentTimeMillis() + clockOffset.get());
  }

  /** Asks a node, from 1. */
  JsonHttp http(int node) {
    return new JsonHttp(url(node));
  }

  String url(int node) {
    return "http://" + config(node).http();
  }

  /** Sends a request that counts once, however often and at whichever node it is sent. */
  JsonNode addOnce(int node) throws Exception {
    return new ObjectMapper()
        .readTree(
            send(
                HttpRequest.newBuilder(uri(node, "/v1/entities/counter/once"))
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", "once")
                    .POST(BodyPublishers.ofString("{\"command\":\"increment\",\"by\":5}"))));
  }

  /** Returns whether a node has no entity in memory. */
  boolean isIdle(int node) throws Exception {
    return new String(bytes(node, "/metrics"), UTF_8).contains("\nconverge_entities_live 0");
  }

  /** Returns the names of the members that a node knows to be suspended. */
  List<String> suspended(int node) {
    return marked(node, "suspended");
  }

  /** Returns the names of the members that a node knows to be released. */
  List<String> released(int node) {
    return marked(node, "released");
  }

  /** Returns the text of a node's alarms. */
  String alarms(int node) {
    return http(node).get("/v1/status").body().path("alarms").toString();
  }

  /** Begins {@code converge rejoin} on a node. */
  void rejoin(int node) throws Exception {
    await(
        "the rejoin begins",
        () -> http(node).post("/v1/replicas/restore", Map.of()).status() == 202);
  }

  /** Waits until a counter has a value at a node, which may be restarting. */
  void awaitCount(int node, String counter, int count) throws Exception {
    await(
        "node " + node + " counts " + count + " in " + counter,
        () -> {
          try {
            return http(node).get(counter).body().at("/state/value").asInt() == count;
          } catch (UncheckedIOException isRestarting) {
            return false;
          }
        });
  }

  private List<String> marked(int node, String flag) {
    return http(node)
        .get("/v1/replicas")
        .expectSuccess()
        .body()
        .path("members")
        .valueStream()
        .filter(it -> it.path(flag).asBoolean())
        .map(it -> it.path("replica").asText())
        .toList();
  }

  /** Returns a node's raw response. */
  byte[] bytes(int node, String path) throws Exception {
    return send(HttpRequest.newBuilder(uri(node, path)));
  }

  private URI uri(int node, String path) {
    return URI.create(url(node) + path);
  }

  private static byte[] send(HttpRequest.Builder request) throws Exception {
    return HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofByteArray()).body();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + LIMIT + ": " + what);
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }
}
