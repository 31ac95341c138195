package dev.converge.node.wiring;

import static dev.converge.node.CountingNode.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.node.CountingNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfigBuilder;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Loopback;
import dev.converge.replica.Partition;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a partition leaves behind when it closes, and its storage on PostgreSQL. */
@Tag("integration")
class PartitionHostTest {
  /** More than a shared pool grows on demand, and fewer than the openings of a test. */
  private static final int POOL_GROWTH = 10;

  private final Peer self = Loopback.peer("node-1");

  @TempDir Path folder;

  private String database = "";

  private NodeConfigBuilder config() {
    return Loopback.config(self, folder);
  }

  private void sql(String command) {
    TestPostgres.execute(database, command);
  }

  private NodeConfig inSchema(String schema) {
    database = TestPostgres.newDatabase();
    sql("CREATE SCHEMA " + schema);
    String url = database + "?currentSchema=" + schema;
    return config()
        .database(
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                url,
                "postgres",
                "",
                DatabaseConfig.Durability.POWER))
        .build();
  }

  private static long openFiles() throws IOException {
    Path descriptors = Path.of("/proc/self/fd");
    assumeTrue(Files.isDirectory(descriptors), "needs Linux");
    try (Stream<Path> open = Files.list(descriptors)) {
      return open.count();
    }
  }

  private long sessions() throws SQLException {
    try (Connection connection = DriverManager.getConnection(database, "postgres", "");
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()")) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Counts the actors, the connections, and the threads by name, except those of dispatchers. */
  private static Map<String, Long> resources(CountingNode node, Callable<Long> connections)
      throws Exception {
    Map<String, Long> counts = new HashMap<>();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!thread.getName().contains("dispatcher")) {
        counts.merge("threads " + thread.getName().replaceAll("[0-9]+", "N"), 1L, Long::sum);
      }
    }
    counts.put("actors", node.node().system().printTree().lines().count());
    counts.put("connections", connections.call());
    return counts;
  }

  /** Writes to partition 1 and restarts it; returns references to the parts that were closed. */
  private static List<WeakReference<Object>> reopen(CountingNode node) throws Exception {
    node.increment(1);
    Partition closed = node.partitions().get(1);
    node.partitions().restart(1).toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    return Stream.<Object>of(closed.database(), closed.replicas(), closed.link(), closed.entities())
        .map(part -> new WeakReference<Object>(part))
        .toList();
  }

  private static List<String> reachable(List<WeakReference<Object>> references) {
    List<String> names = new ArrayList<>();
    for (WeakReference<Object> reference : references) {
      Object part = reference.get();
      if (part != null) {
        names.add(part.getClass().getSimpleName());
      }
    }
    return names;
  }

  private static void assertNothingIsLeft(NodeConfig config, int times, Callable<Long> connections)
      throws Exception {
    try (CountingNode node = CountingNode.start(config, 2)) {
      Partition other = node.partitions().get(0);
      List<WeakReference<Object>> closed = new ArrayList<>(reopen(node));
      Map<String, Long> before = resources(node, connections);

      for (int i = 1; i < times; i++) {
        closed.addAll(reopen(node));
      }

      assertThat(node.value(1)).isEqualTo(times);
      assertThat(node.partitions().get(0)).isSameAs(other);
      await()
          .atMost(LIMIT)
          .untilAsserted(() -> {
            resources(node, connections)
                .forEach((kind, count) ->
                    assertThat(count - before.getOrDefault(kind, 0L))
                        .as("additional %s", kind)
                        .isLessThan(POOL_GROWTH));
            // A timer, listener, actor or thread that remained would keep its owner reachable.
            System.gc();
            assertThat(reachable(closed)).isEmpty();
          });
    }
  }

  @Test
  void closingLeavesNoThreadTimerActorOrConnectionOnSqlite() throws Exception {
    assertNothingIsLeft(config().build(), 20, PartitionHostTest::openFiles);
  }

  @Test
  void closingLeavesNoThreadTimerActorOrConnectionOnPostgresql() throws Exception {
    assertNothingIsLeft(inSchema("few"), 20, this::sessions);
  }

  @Test
  @Tag("full")
  void twoHundredClosingsLeaveNothingOnSqlite() throws Exception {
    assertNothingIsLeft(config().build(), 200, PartitionHostTest::openFiles);
  }

  @Test
  @Tag("full")
  void twoHundredClosingsLeaveNothingOnPostgresql() throws Exception {
    assertNothingIsLeft(inSchema("many"), 200, this::sessions);
  }

  @Test
  void postgresqlKeepsTheLayoutAndAMissingSchemaIsNotReplaced() throws Exception {
    NodeConfig config = inSchema("kept");
    try (CountingNode node = CountingNode.start(config, 2)) {
      node.increment(0);
    }
    assertThatThrownBy(() -> CountingNode.start(config, 1))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("count is 1", "written with 2");

    sql("ALTER SCHEMA kept_p0 RENAME TO aside");
    try (CountingNode node = CountingNode.start(config, 2)) {
      node.increment(1);
      assertThat(node.partitions().find(0)).isEmpty();
      assertThat(node.partitions().detail(0)).contains("the schema kept_p0", "is missing");

      sql("ALTER SCHEMA aside RENAME TO kept_p0");
      node.increment(0);
      assertThat(node.value(0)).isEqualTo(2);
    }
  }
}
