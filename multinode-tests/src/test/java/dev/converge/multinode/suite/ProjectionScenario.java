package dev.converge.multinode.suite;

import static dev.converge.multinode.suite.ProjectionTestNode.EARLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.MultiNode;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Writes to counters at {@link ProjectionTestNode}s, and compares the projections with them. */
abstract class ProjectionScenario extends Scenario {
  private static final int COUNTERS = 8;

  /** The value of each counter, by the acknowledged writes. Each write adds another amount. */
  private final Map<String, Long> written = new TreeMap<>();

  private long writes;
  String url = "";

  ProjectionScenario(MultiNode group) {
    super(group);
  }

  void startProjections() throws IOException, SQLException {
    url = PostgresServer.newDatabase();
    try (Connection connection = DriverManager.getConnection(url);
        Statement create = connection.createStatement()) {
      create.execute(ProjectionTestNode.TABLE);
      create.execute(StockProjection.TABLE);
    }
    ProjectionTestNode.useDatabase(group, url);
    awaitWritable(all);
    awaitActors(1);
    // This write may arrive as a state or as an event. All later ones are events.
    add(1, "first");
    awaitApplied("at the beginning", EARLY);
  }

  void assertEachEventOnce() throws SQLException {
    assertThat(
            rows(
                "SELECT count(*) || ' ' || count(DISTINCT amount) FROM applied"
                    + " WHERE projection = 'early' AND is_event AND id <> 'first'"))
        .containsExactly((writes - 1) + " " + (writes - 1));
    assertThat(
            rows(
                "SELECT projection || ' ' || id || ' ' || state FROM (SELECT *, sum(amount) OVER"
                    + " (PARTITION BY projection, id ORDER BY n) AS total FROM applied) AS sums"
                    + " WHERE total <> state"))
        .as("changes whose state is not the sum of the changes up to them")
        .isEmpty();
    assertThat(rows("SELECT count(*) || ' ' || count(DISTINCT amount) FROM stock"))
        .containsExactly(writes + " " + writes);
    assertThat(rows("SELECT id FROM stock GROUP BY id HAVING max(sequence) <> count(*)"))
        .as("entities whose sequence numbers have gaps")
        .isEmpty();
    assertThat(rows("SELECT DISTINCT node FROM stock")).hasSizeGreaterThan(1);
  }

  /** Returns the node that has applied the latest change. */
  int runner() throws SQLException {
    String name =
        rows("SELECT node FROM applied WHERE projection = 'early' ORDER BY n DESC LIMIT 1").get(0);
    return Integer.parseInt(name.substring("node-".length()));
  }

  int[] others(int node) {
    return IntStream.of(all).filter(other -> other != node).toArray();
  }

  void restart(int node) {
    cluster.node(node).start();
    awaitWritable(node);
    awaitActors(node);
  }

  void awaitActors(int node) {
    nodes.await(
        "three members of the Pekko cluster are up",
        () ->
            cluster
                .node(node)
                .http()
                .get("/v1/cluster")
                .body()
                .path("actors")
                .findValuesAsText("status")
                .equals(List.of("Up", "Up", "Up")));
  }

  void awaitWritable(int... at) {
    for (int node : at) {
      nodes.await(
          "node-" + node + " accepts writes in all partitions",
          () -> {
            JsonHttp.Answer ready = cluster.node(node).http().get("/health/ready");
            return ready.status() == 200 && ready.body().path("unavailablePartitions").isEmpty();
          });
    }
  }

  /** Writes to every counter at each of these nodes. */
  void write(int... at) {
    for (int node : at) {
      IntStream.range(0, COUNTERS).forEach(counter -> add(node, "c" + counter));
    }
  }

  void add(int node, String id) {
    addUnexpected(node, id).run();
  }

  /** Writes, and returns the action after which the projections are expected to have the write. */
  Runnable addUnexpected(int node, String id) {
    long amount = ++writes;
    nodes.count(node, id, amount);
    return () -> written.merge(id, amount, Long::sum);
  }

  void awaitApplied(String when, String projection) {
    List<String> expected = new ArrayList<>();
    written.forEach((id, value) -> expected.add(id + " " + value));
    String sums =
        "SELECT id || ' ' || sum(amount) FROM applied WHERE projection = '"
            + projection
            + "' GROUP BY id ORDER BY id COLLATE \"C\"";
    nodes.await(
        when + ": the projection '" + projection + "' has " + expected,
        () -> rows(sums).equals(expected));
    String stock =
        "SELECT id || ' ' || sum(amount) FROM stock GROUP BY id ORDER BY id COLLATE \"C\"";
    nodes.await(
        when + ": the stock projection has " + expected, () -> rows(stock).equals(expected));
  }

  List<String> rows(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement query = connection.createStatement();
        ResultSet found = query.executeQuery(sql)) {
      List<String> rows = new ArrayList<>();
      while (found.next()) {
        rows.add(found.getString(1));
      }
      return rows;
    }
  }
}
