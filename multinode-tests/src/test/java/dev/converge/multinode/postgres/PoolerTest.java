package dev.converge.multinode.postgres;

import static dev.converge.multinode.postgres.Postgres.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.RestartingNode;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers, nodes and commands behind PgBouncer in transaction mode. */
@Tag("integration")
class PoolerTest {
  private static final int SERVER_CONNECTIONS = 4;

  /** More than the driver's threshold for preparing a statement by name. */
  private static final int ROUNDS = 8;

  private static Postgres server;
  private static PgBouncer pooler;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws IOException {
    server = Postgres.primary();
    pooler = new PgBouncer(server, "transaction", SERVER_CONNECTIONS);
  }

  @AfterAll
  static void stop() {
    if (pooler != null) {
      pooler.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private static String newSchema(String name) {
    server.sql("CREATE SCHEMA " + name + " AUTHORIZATION converge");
    return pooler.url() + "?currentSchema=" + name;
  }

  private static void write(JsonHttp http, List<String> counters, String phase) {
    for (int round = 0; round < ROUNDS; round++) {
      String key = phase + round;
      for (String counter : counters) {
        Map<String, String> command = Map.of("command", "increment");
        until(counter, () -> http.postOnce(counter, command, key).expectSuccess() != null);
      }
      Map<String, String> add = Map.of("type", "orset", "op", "add", "element", key);
      until("the store", () -> http.post("/v1/data/set", add).expectSuccess() != null);
    }
  }

  private static void awaitWritten(JsonHttp http, List<String> counters, int phases) {
    int sum = phases * ROUNDS;
    for (String counter : counters) {
      until(counter, () -> http.get(counter).body().at("/state/value").asInt() == sum);
    }
    until("the store", () -> http.get("/v1/data/set").body().path("value").size() == sum);
  }

  @Test
  void twoWorkersShareFourServerConnectionsAcrossAMoveAndAHandover() {
    try (Deployment eu = Deployment.region(directory, "eu", 4, newSchema("eu"))) {
      List<String> counters = eu.counters("c");
      write(eu.start(1, 2).http(2), counters, "a");
      until(
          "each worker hosts partitions",
          () -> server.sql("SELECT DISTINCT owner FROM eu.converge_leases").size() == 2);
      String target = pooler.url() + "?currentSchema=other";
      Deployment.Output moved =
          Deployment.converge("partition", "move", 1, "--to", target, "--config", eu.configFile(1));
      assertThat(moved.code()).as(moved.text()).isZero();
      eu.stop(1);
      write(eu.http(2), counters, "b");

      awaitWritten(eu.http(2), counters, 2);
      assertThat(server.count("other_p1.event_log")).isGreaterThanOrEqualTo(2 * ROUNDS);
    }
  }

  @Test
  void aNodeKeepsItsEntitiesStoreAndActorsInItsSchema() throws Exception {
    try (Deployment node = Deployment.node(directory, "plain", newSchema("plain"))) {
      node.settings("converge.actors.journal = jdbc");
      Deployment.Output checked = Deployment.converge("config", "--check", node.configFile(1));
      assertThat(checked.code()).as(checked.text()).isZero();
      RestartingNode running = node.launch(1);
      write(node.http(1), node.counters("c"), "a");
      StoredNotes.store(running.node(), server, "plain");
      node.stop(1);

      awaitWritten(node.start(1).http(1), node.counters("c"), 1);
    }
  }

  @AfterEach
  void sessionsAreUnchanged() throws SQLException {
    assertThat(server.count("pg_tables WHERE schemaname = 'public'")).isZero();
    String state =
        """
        SELECT string_agg(name, ', ') FROM (SELECT statement AS name FROM pg_prepared_statements
          UNION SELECT locktype FROM pg_locks WHERE locktype = 'advisory'
          UNION SELECT name || ' = ' || setting FROM pg_settings WHERE source = 'session'
            AND name NOT IN ('application_name', 'TimeZone', 'DateStyle', 'client_encoding')) AS kept\
        """;
    String url = pooler.url() + "?prepareThreshold=0";
    try (Connection other = DriverManager.getConnection(url, Postgres.USER, Postgres.PASSWORD);
        Statement statement = other.createStatement()) {
      for (int i = 0; i < SERVER_CONNECTIONS; i++) {
        ResultSet row = statement.executeQuery(state);
        assertThat(row.next()).isTrue();
        assertThat(row.getString(1)).isNull();
      }
    }
  }

  @Test
  void statementModeIsRefusedWithItsRemedy() throws Exception {
    try (PgBouncer other = new PgBouncer(server, "statement", 1);
        Connection connection =
            Servers.connect(
                DatabaseAddress.postgresql(other.url(), Postgres.USER, Postgres.PASSWORD))) {
      assertThatThrownBy(connection::getSchema).hasMessageContaining("pool_mode = transaction");
    }
  }
}
