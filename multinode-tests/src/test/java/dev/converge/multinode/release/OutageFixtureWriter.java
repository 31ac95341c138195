package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Has three nodes write the formats that release 5 added. Node 3 is suspended and returns with its
 * tail. Node 2 is then suspended, and stops with a tail that no other node has. It uses the types
 * {@code safe} and {@code shelf} of the release's program.
 */
final class OutageFixtureWriter extends ClusterFixtureWriter {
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

  OutageFixtureWriter(Release release, Path folder) {
    super(release, folder);
  }

  @Override
  void writeData() throws Exception {
    start(SETTINGS, 1, 2, 3);
    writeOldEntities();
    stop(1);
    release.run(folder, TaggedElements.class, folder + "/node-1.conf");
    stop(2, 3);
    compact(1, 2, 3);

    start(SETTINGS + SUSPENDS, 1, 2, 3);
    writeNewEntities();
    suspendWithTail(3, "returned");
    heal(3);
    Members.await(
        "node 3 has returned",
        () -> get(1, path("counter", "returned")).at("/state/value").asInt() == 11);
    Members.await("node 3 is a member", () -> members.suspended(1).isEmpty());
    suspendWithTail(2, "suspended");
    stop(2);
    writeLate();
    recordAnswers();
    stop(1, 3);
    assertThat(query("node-1/journal.db", "SELECT events FROM history_mark"))
        .as("the summary for late writes, a settled state, and results of folds")
        .contains("-66", "-999")
        .anyMatch(key -> Long.parseLong(key) <= -1_000);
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
    List<String> titles = List.of("東京 e-mail", "東京 email", "京東 email", "1½", "11");
    for (int i = 0; i < titles.size(); i++) {
      patch(members.http(1), path("note", "" + i), Map.of("title", titles.get(i)));
    }
  }

  /** The isolated node writes first, so that its recovered patch must lose to the other one. */
  private void suspendWithTail(int node, String id) throws Exception {
    String name = Members.NAMES.get(node - 1);
    isolate(node);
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
    // Before words 3, this also found "1½".
    String eleven = "/v1/entities/note?index=words&search=11";
    assertThat(get(1, eleven).path("ids")).hasSize(1);
    paths.add(eleven);
    record(paths, 1, 3);
  }
}
