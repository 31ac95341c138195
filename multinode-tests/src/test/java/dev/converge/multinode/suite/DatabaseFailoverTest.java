package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes whose PostgreSQL database goes back by some commits, or gets another owner. */
@Tag("integration")
class DatabaseFailoverTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int LOST = 10;

  /** The JVM of this test has the test kit of another release beside it. */
  private static final Config RAW =
      ConfigFactory.parseString(
          "pekko.fail-mixed-versions = off, converge.link.secret = the-test-cluster");

  @TempDir static Path folder;
  private static String url = "";

  private final List<RestartingNode> nodes = new ArrayList<>();

  @BeforeAll
  static void createDatabase() throws SQLException {
    url = PostgresServer.newDatabase();
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(RestartingNode::stop);
  }

  private static List<NodeConfig> configs(String cluster, int count) throws SQLException {
    int port = FreePorts.row(2 * count, new Random());
    List<Peer> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Endpoint remote = new Endpoint("127.0.0.1", port + i);
      all.add(new Peer("node-" + (i + 1), remote, new Endpoint("127.0.0.1", port + count + i)));
    }
    List<NodeConfig> configs = new ArrayList<>();
    for (Peer self : all) {
      String schema = cluster + "_" + self.name().replace('-', '_');
      run("CREATE SCHEMA " + schema);
      configs.add(
          NodeConfig.builder(self.name())
              .access(AccessConfig.ANONYMOUS_OPERATORS)
              .dataDir(folder.resolve(schema))
              .http(self.http())
              .remote(self.remote())
              .peers(all.stream().filter(peer -> !peer.equals(self)).toList())
              .faultsEnabled(true)
              .database(database(schema))
              .build());
    }
    return configs;
  }

  private static DatabaseConfig database(String schema) {
    return new DatabaseConfig(
        DatabaseConfig.Kind.POSTGRESQL,
        url + "&currentSchema=" + schema,
        "postgres",
        "",
        DatabaseConfig.Durability.POWER);
  }

  private static void run(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** What a standby would show that had not got the last commits: each of one row here. */
  private static void loseCommits(String schema) throws SQLException {
    run(
        ("SET search_path = %s; UPDATE log_head SET commits = commits - %s, next_position ="
                + " next_position - %2$s, next_lsn = next_lsn - %2$s; DELETE FROM event_log WHERE"
                + " position >= (SELECT next_position FROM log_head)")
            .formatted(schema, LOST));
  }

  private void start(List<NodeConfig> configs) throws Exception {
    for (NodeConfig config : configs) {
      nodes.add(RestartingNode.start(config, RAW));
    }
    until(() ->
        configs.stream()
            .allMatch(node -> http(node).get("/v1/replicas").body().toString().contains("active")));
  }

  /** What a node says that does not answer, or that answers something else, is asked again. */
  private static void until(Callable<Boolean> condition) {
    long end = System.nanoTime() + LIMIT.toNanos();
    Exception last = null;
    while (System.nanoTime() < end) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception e) {
        last = e;
      }
      LockSupport.parkNanos(50_000_000);
    }
    throw new AssertionError("not within " + LIMIT, last);
  }

  private static JsonHttp http(NodeConfig config) {
    return new JsonHttp("http://" + config.http());
  }

  private static void increment(NodeConfig node, String id) {
    until(() ->
        http(node).post("/v1/entities/counter/" + id, Map.of("command", "increment")).status()
            == 200);
  }

  private static String state(NodeConfig node, String id) {
    return http(node)
        .get("/v1/entities/counter/" + id)
        .expectSuccess()
        .body()
        .at("/state")
        .toString();
  }

  private static List<String> members(NodeConfig node) {
    return http(node).get("/v1/replicas").body().findValuesAsText("id");
  }

  private static void awaitSameEverywhere(List<NodeConfig> configs, int ids) {
    for (int i = 0; i < ids; i++) {
      String id = "c" + i;
      until(() -> configs.stream().allMatch(node -> state(node, id).equals("{\"value\":1}")));
    }
  }

  /** Of three, the node joins again; of two, it recovers its rows and continues as a successor. */
  @Test
  void afterAFailoverThatLostCommitsAllNodesAgreeAlsoAfterARestart() throws Exception {
    failOver(3);
  }

  @Test
  @Tag("full")
  void soDoTwoNodes() throws Exception {
    failOver(2);
  }

  private void failOver(int count) throws Exception {
    List<NodeConfig> configs = configs("lost" + count, count);
    start(configs);
    NodeConfig first = configs.get(0);
    for (int i = 0; i < 30; i++) {
      increment(first, "c" + i);
    }
    awaitSameEverywhere(configs, 30);
    List<String> before = members(configs.get(1));
    loseCommits("lost" + count + "_node_1");
    for (int i = 30; i < 50; i++) {
      increment(first, "c" + i);
    }
    awaitSameEverywhere(configs, 50);
    assertThat(members(configs.get(1)))
        .as("the members, with the new incarnation")
        .isNotEqualTo(before);
    nodes.get(0).stop();
    nodes.set(0, RestartingNode.start(first, RAW));
    awaitSameEverywhere(configs, 50);
  }

  @Test
  void theFirstProcessOfANodeEndsWhenASecondOneTakesItsDatabase() throws Exception {
    NodeConfig config = configs("second", 1).get(0);
    ConvergeNode first = ConvergeNode.start(config, RAW);
    increment(config, "c0");
    int port = FreePorts.row(2, new Random());
    NodeConfig moved =
        NodeConfig.builder(config.name())
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(folder.resolve("moved"))
            .http(new Endpoint("127.0.0.1", port))
            .remote(new Endpoint("127.0.0.1", port + 1))
            .faultsEnabled(true)
            .database(config.database())
            .build();
    nodes.add(RestartingNode.start(moved, RAW));
    Throwable end =
        catchThrowable(
            () -> first.terminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join());
    assertThat(end)
        .isInstanceOf(CompletionException.class)
        .hasMessageContaining("another process has opened this database");
    increment(moved, "c1");
    assertThat(state(moved, "c0")).isEqualTo("{\"value\":1}");
  }
}
