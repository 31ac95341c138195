package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Takes three SQLite nodes of a release through a scenario, and keeps their data directories. */
abstract class ClusterFixtureWriter {
  final Release release;
  final Path folder;
  final Members members;
  private final Map<Integer, ReleasedNode> running = new ConcurrentHashMap<>();

  ClusterFixtureWriter(Release release, Path folder) {
    this.release = release;
    this.folder = folder;
    this.members = new Members(folder);
  }

  /** Runs the scenario, which ends with all nodes stopped. */
  abstract void writeData() throws Exception;

  final void write() throws Exception {
    Files.createDirectories(release.file(""));
    members.install(release.program());
    try {
      writeData();
    } finally {
      running.values().forEach(ReleasedNode::kill);
    }
    for (String name : Members.NAMES) {
      Zip.pack(folder.resolve(name), release.file(name + ".zip"));
    }
  }

  final void start(String settings, int... nodes) {
    String own = "converge.entities { idle-time = 1s, plugins = \"" + members.plugins() + "\" }";
    NodeGroup.inParallel(
        IntStream.of(nodes).boxed().toList(),
        node -> {
          try {
            running.put(node, ReleasedNode.start(release, members.config(node), own, settings));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  final void stop(int... nodes) {
    IntStream.of(nodes).forEach(node -> running.remove(node).close());
  }

  /** Removes the events that snapshots cover from the journals of stopped nodes. */
  final void compact(int... nodes) throws Exception {
    for (int node : nodes) {
      String name = Members.NAMES.get(node - 1);
      release.run(folder, Compaction.class, folder + "/" + name, name, folder + "/archive");
    }
  }

  final void isolate(int node) {
    List<String> others = new ArrayList<>(Members.NAMES);
    others.remove(node - 1);
    members.http(node).post("/v1/faults/partition", Map.of("from", others)).expectSuccess();
  }

  final void heal(int node) {
    members.http(node).delete("/v1/faults").expectSuccess();
  }

  /** Keeps the responses on which two nodes agree, as those that all nodes must give. */
  final void record(List<String> paths, int one, int other) throws Exception {
    List<String> answers = new ArrayList<>();
    for (String path : paths) {
      Members.await(
          "the same at two nodes: " + path,
          () -> Answers.of(members.http(one), path).equals(Answers.of(members.http(other), path)));
      String relative = path.substring("/v1/".length());
      answers.add(RecordedAnswers.record(members.http(one), relative, List.of(1, 2, 3)));
    }
    RecordedAnswers.write(release, answers);
  }

  /** Returns the first column of a query on a closed SQLite database. */
  final List<String> query(String database, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection journal =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve(database));
        Statement statement = journal.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  /** Returns the names of the values that a stopped node has stored. */
  final List<String> namedValues(int node) throws SQLException {
    return query("node-" + node + "/journal.db", "SELECT name FROM converge_state");
  }

  final void awaitFinal(int node, String entity) throws Exception {
    Members.await(
        entity + " is final",
        () -> members.http(node).get(entity).body().path("final").asBoolean());
  }

  final void awaitIdle(int node) throws Exception {
    Members.await("all entities are out of memory", () -> members.isIdle(node));
  }

  final JsonNode get(int node, String path) {
    return members.http(node).get(path).expectSuccess().body();
  }

  final void post(int node, String type, String id, Map<String, ?> command) {
    members.http(node).post(path(type, id), command).expectSuccess();
  }
}
