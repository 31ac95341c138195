package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The fixtures' attachments, indexes, timers and reactions, under one partition key. It uses the
 * type {@code lot} of the releases' program.
 */
final class Features {
  static final String SETTINGS =
      """
      converge.files.enabled = on
      converge.indexes.lot.by-price = [price]
      """;

  static final Instant NEVER = Instant.parse("2200-01-01T00:00:00Z");

  /** JSON, so that it is recorded and compared like any other response. */
  private static final String ATTACHMENT = "{\"attached\":\"é 😀\"}";

  private final Path folder;
  private final String key;
  private Instant due = Instant.MIN;
  private String file = "";
  private List<String> fourthPaths = List.of();

  /** Takes the folder that contains the nodes' plugin folder, and the start of all ids. */
  Features(Path folder, String key) {
    this.folder = folder;
    this.key = key;
  }

  static String path(String type, String id) {
    return "/v1/entities/" + type + "/" + URLEncoder.encode(id, UTF_8);
  }

  static void patch(JsonHttp http, String path, Map<String, Object> fields) {
    http.post(path, Map.of("command", "patch", "fields", fields)).expectSuccess();
  }

  /** Adds a file to a profile, and returns the file's path. */
  static String attach(JsonHttp node, String id, String content) throws Exception {
    byte[] bytes = content.getBytes(UTF_8);
    String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    Map<String, Object> reference = Map.of("$file", hash, "size", bytes.length);
    node.post(path("profile", id), Map.of("command", "patch", "fields", Map.of("file", reference)))
        .expectSuccess();
    String file = path("profile", id) + "/files/" + hash;
    var uploaded = node.with("Upload-Offset", "0").exchange("PUT", file, content);
    assertThat(uploaded.statusCode()).as(uploaded.body()).isEqualTo(200);
    return file;
  }

  /** Leaves a failing reaction, later ones that have run, a timer that has fired, and a file. */
  void write(JsonHttp node) throws Exception {
    Files.writeString(folder.resolve("outage"), "");
    fourthPaths = new FourthFeatures(folder, key, node).write();
    bid(node, "held", 7);
    Members.await(
        "the reaction fails", () -> node.get("/v1/hooks").body().toString().contains(key + "held"));
    open(node, "open", NEVER);
    bid(node, "open", 5);
    bid(node, "sold", 9);
    open(node, "sold", Instant.now());
    Members.await("the other reactions have run", () -> reactions().size() == 3);
    Members.await("the lot is final", () -> lot(node, "sold").path("final").asBoolean());
    file = attach(node, key + "attached", ATTACHMENT);
  }

  /** Returns the paths below {@code /v1/} that show what {@link #write} has written. */
  List<String> paths(JsonHttp node) throws Exception {
    String query = "/v1/entities/lot?index=by-price&from=1&states=true&prefix=" + key;
    Members.await("the lots are indexed", () -> node.get(query).body().path("ids").size() == 3);
    List<String> paths = new ArrayList<>(List.of(file, query, path("profile", key + "attached")));
    paths.add(query + "&after=" + next(node, query + "&limit=1"));
    String states = "/v1/feed?type=lot&limit=1&from=";
    paths.add(states + next(node, states + "states"));
    for (String lot : List.of("held", "open", "sold")) {
      paths.addAll(List.of(path("lot", key + lot), path("lot", key + lot) + "/history"));
    }
    paths.addAll(fourthPaths);
    return paths.stream().map(path -> path.substring("/v1/".length())).toList();
  }

  static String next(JsonHttp node, String path) {
    return URLEncoder.encode(node.get(path).expectSuccess().body().path("next").asText(), UTF_8);
  }

  /** Sets timers that are to become due after the nodes have stopped. */
  void setTimer(JsonHttp node, Duration delay) {
    due = Instant.now().plus(delay);
    open(node, "due", due);
    new FourthFeatures(folder, key, node).setTimer(due);
  }

  void requireTimerPending() {
    assertThat(Instant.now()).as("the time when the nodes had stopped").isBefore(due);
  }

  /** Asserts that the pending timer and reaction run once, and that no earlier one is repeated. */
  void assertResumed(Release release, JsonHttp node) throws Exception {
    // An entity's reactions run in order, so a repetition would come before this one.
    bid(node, "open", 6);
    List<String> expected = List.of(key + "held bid 7", key + "due close", key + "open bid 6");
    Members.await("the pending reactions run", () -> reactions().containsAll(expected));
    assertThat(reactions()).containsExactlyInAnyOrderElementsOf(expected);
    Members.await("the firing is here", () -> closings(node, "due") > 0);
    assertThat(List.of(closings(node, "due"), closings(node, "sold"), closings(node, "open")))
        .containsExactly(1, 1, 0);
    if (release.hasFourthFeatures()) {
      new FourthFeatures(folder, key, node).assertResumed();
    }
  }

  private int closings(JsonHttp node, String lot) {
    return lot(node, lot).at("/state/closings").asInt();
  }

  private JsonNode lot(JsonHttp node, String lot) {
    return node.get(path("lot", key + lot)).expectSuccess().body();
  }

  private void open(JsonHttp node, String lot, Instant closesAt) {
    node.post(path("lot", key + lot), Map.of("command", "open", "closesAt", closesAt.toString()))
        .expectSuccess();
  }

  private void bid(JsonHttp node, String lot, int amount) {
    node.post(path("lot", key + lot), Map.of("command", "bid", "amount", amount)).expectSuccess();
  }

  private List<String> reactions() throws IOException {
    Path log = folder.resolve("reactions.log");
    return Files.exists(log)
        ? Files.readAllLines(log).stream().filter(line -> line.startsWith(key)).toList()
        : List.of();
  }
}
