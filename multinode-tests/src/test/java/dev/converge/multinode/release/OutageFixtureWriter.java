package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Has three nodes write the formats that release 5 added. Node 3 is suspended and returns with its
 * tail. Node 2 is then suspended, and stops with a tail that no other node has. It uses the types
 * {@code safe} and {@code shelf} of the release's program.
 */
final class OutageFixtureWriter {
  static final String SETTINGS =
      """
      converge.indexes.note.words = ["text(fields.title)"]
      """;

  /** The events of an entity that is compacted. */
  static final int OLD_EVENTS = 120;

  /** More than a fold keeps in memory for a late write. */
  static final int MISSED_EVENTS = 1_100;

  /** The file with a context that has missed them. */
  static final String OLD_CONTEXT = "old-context";

  private static final String SUSPENDS =
      "converge { replicas.suspend-after = 10s, memory.budget = 8 MiB }";

  private final Release release;
  private final Path folder;
  private final Members members;
  private final List<ReleasedNode> running = new ArrayList<>();

  OutageFixtureWriter(Release release, Path folder) {
    this.release = release;
    this.folder = folder;
    this.members = new Members(folder);
  }

  void write() throws Exception {
    Files.createDirectories(release.file(""));
    members.install(release.program());
    try {
      startAll("");
      writeOldEntities();
      running.remove(0).close();
      release.run(folder, TaggedElements.class, folder + "/node-1.conf");
      stopAll();
      for (String name : Members.NAMES) {
        release.run(folder, Compaction.class, folder + "/" + name, name, folder + "/archive");
      }

      startAll(SUSPENDS);
      writeNewEntities();
      Members.await(
          "the format of suspensions",
          () -> get(1, "/v1/replicas").at("/forms/written").asInt() > 3);
      suspendWithTail(3, "returned");
      members.http(3).delete("/v1/faults").expectSuccess();
      Members.await(
          "node 3 has returned",
          () -> get(1, path("counter", "returned")).at("/state/value").asInt() == 11);
      Members.await("node 3 is a member", () -> members.suspended(1).isEmpty());
      suspendWithTail(2, "suspended");
      running.remove(1).close();
      writeLate();
      recordAnswers();
      stopAll();
    } finally {
      running.forEach(ReleasedNode::kill);
    }
    for (String name : Members.NAMES) {
      Zip.pack(folder.resolve(name), release.file(name + ".zip"));
    }
    assertThat(historyMarks())
        .as("the summary for late writes, a settled state, and results of folds")
        .contains(-66L, -999L)
        .anyMatch(key -> key <= -1_000);
  }

  private void startAll(String more) throws Exception {
    String own = "converge.entities { idle-time = 1s, plugins = \"" + members.plugins() + "\" }";
    for (int node = 1; node <= 3; node++) {
      running.add(ReleasedNode.start(release, members.config(node), SETTINGS, own, more));
    }
  }

  private void stopAll() {
    running.forEach(ReleasedNode::close);
    running.clear();
  }

  private void writeOldEntities() throws Exception {
    for (int i = 0; i < OLD_EVENTS; i++) {
      post(1 + i % 3, "safe", "old", Map.of("command", "deposit", "amount", 2));
      post(1 + i % 3, "shelf", "old", Map.of("command", "put", "item", i % 2 == 0 ? "jam" : "tea"));
    }
    for (int node = 1; node <= 3; node++) {
      for (String type : List.of("safe", "shelf")) {
        int asked = node;
        Members.await(
            "all events have arrived",
            () -> get(asked, path(type, "old") + "/history").path("total").asInt() == OLD_EVENTS);
        awaitFinal(node, path(type, "old"));
      }
    }
    // When they leave memory they are given snapshots.
    for (int node = 1; node <= 3; node++) {
      awaitIdle(node);
    }
  }

  private void writeNewEntities() {
    post(1, "safe", "new", Map.of("command", "deposit", "amount", 7));
    post(1, "shelf", "new", Map.of("command", "put", "item", "jam"));
    post(1, "shelf", "new", Map.of("command", "put", "item", "tea"));
    post(1, "shelf", "new", Map.of("command", "take", "item", "jam"));
    for (int i = 0; i < 20; i++) {
      post(1, "cart", "settled", Map.of("command", "add", "item", "tea"));
    }
    List<String> titles = List.of("東京 e-mail", "東京 email", "京東 email");
    for (int i = 0; i < titles.size(); i++) {
      patch(members.http(1), path("note", "" + i), Map.of("title", titles.get(i)));
    }
  }

  /** The isolated node writes first, so that its recovered patch must lose to the other one. */
  private void suspendWithTail(int node, String id) throws Exception {
    List<String> others = new ArrayList<>(Members.NAMES);
    String name = others.remove(node - 1);
    members.http(node).post("/v1/faults/partition", Map.of("from", others)).expectSuccess();
    patch(members.http(node), path("profile", id), Map.of("by", "tail", "tail", true));
    post(node, "counter", id, Map.of("command", "increment", "by", 10));
    Members.await(name + " is suspended", () -> members.suspended(1).equals(List.of(name)));
    patch(members.http(1), path("profile", id), Map.of("by", "majority"));
    post(1, "counter", id, Map.of("command", "increment", "by", 1));
    awaitFinal(1, path("counter", id));
  }

  private void writeLate() throws Exception {
    JsonHttp http = members.http(1);
    String late = path("profile", "late");
    patch(http, late, Map.of("first", true));
    String context =
        http.exchange("GET", late, "").headers().firstValue("Converge-Context").orElseThrow();
    Files.writeString(release.file(OLD_CONTEXT), context);
    Map<String, ?> fields = Map.of("text", "x".repeat(1_000));
    Map<String, ?> command =
        Map.of("id", "late", "body", Map.of("command", "patch", "fields", fields));
    for (int i = 0; i < MISSED_EVENTS; i += 100) {
      http.post("/v1/entities/profile", Map.of("commands", Collections.nCopies(100, command)))
          .expectSuccess();
    }
    awaitFinal(1, late);
    awaitIdle(1);
    patch(http.with("Converge-Context", context), late + "?seen=context", Map.of("text", "late"));
  }

  private void recordAnswers() throws Exception {
    List<String> paths = new ArrayList<>(List.of("/v1/data/tagged-set", "/v1/data/tagged-map"));
    for (String entity :
        List.of(
            "safe/old",
            "safe/new",
            "shelf/old",
            "shelf/new",
            "cart/settled",
            "profile/returned",
            "counter/returned",
            "profile/late")) {
      String path = "/v1/entities/" + entity;
      awaitFinal(1, path);
      awaitFinal(3, path);
      // The late write's concurrentWith is partial, and differs between the nodes.
      String page = entity.equals("profile/late") ? "from=500&limit=2" : "from=-3";
      paths.addAll(List.of(path, path + "/history?" + page));
    }
    String search = "/v1/entities/note?index=words&search=" + URLEncoder.encode("東京 email", UTF_8);
    assertThat(get(1, search).path("ids")).hasSize(2);
    paths.add(search);
    paths.add(search + "&after=" + Features.next(members.http(1), search + "&limit=1"));

    List<String> answers = new ArrayList<>();
    for (String path : paths) {
      Members.await(
          "the same at nodes 1 and 3: " + path,
          () -> Answers.of(members.http(1), path).equals(Answers.of(members.http(3), path)));
      String relative = path.substring("/v1/".length());
      answers.add(RecordedAnswers.record(members.http(1), relative, List.of(1, 2, 3)));
    }
    RecordedAnswers.write(release, answers);
  }

  private List<Long> historyMarks() throws SQLException {
    List<Long> keys = new ArrayList<>();
    try (Connection journal =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("node-1/journal.db"));
        Statement statement = journal.createStatement();
        ResultSet rows = statement.executeQuery("SELECT events FROM history_mark")) {
      while (rows.next()) {
        keys.add(rows.getLong(1));
      }
    }
    return keys;
  }

  private void awaitFinal(int node, String entity) throws Exception {
    Members.await(
        entity + " is final",
        () -> members.http(node).get(entity).body().path("final").asBoolean());
  }

  private void awaitIdle(int node) throws Exception {
    Members.await("all entities are out of memory", () -> members.isIdle(node));
  }

  private JsonNode get(int node, String path) {
    return members.http(node).get(path).expectSuccess().body();
  }

  private void post(int node, String type, String id, Map<String, ?> command) {
    members.http(node).post(path(type, id), command).expectSuccess();
  }
}
