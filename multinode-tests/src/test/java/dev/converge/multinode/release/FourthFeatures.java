package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.NEVER;
import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What release 4 adds to {@link Features}: a batch, a claim, a {@code ydoc}, a text index, sums,
 * timers per item and a webhook. It uses the type {@code seats} of the release's program.
 */
final class FourthFeatures {
  private static final String SETTINGS =
      """
      converge.indexes.order {
        words = ["text(fields.title)"]
        totals = ["lower(fields.title)", fields.total]
      }
      """;

  /** Not a valid part of a request id, which therefore has its hash. */
  private static final String HASHED_SEAT = "box é";

  private final Path folder;
  private final String key;
  private final JsonHttp node;

  FourthFeatures(Path folder, String key, JsonHttp node) {
    this.folder = folder;
    this.key = key;
    this.node = node;
  }

  /** Returns the settings for the nodes in a folder; none for an earlier release. */
  static String settings(Release release, WebhookReceiver receiver, Path folder)
      throws IOException {
    return release.hasFourthFeatures() ? SETTINGS + receiver.register(folder) : "";
  }

  /** Writes the entities during an outage, and returns the paths that show them. */
  List<String> write() throws Exception {
    order("order-held", "Crème Brûlée", 1);
    order("order-held", "Crème Brûlée", 2);
    order("sent", "Apple tart with crème", 3);
    // The cluster's first batch waits for all members to agree on the format version.
    Members.await("the batch is accepted", () -> batch("first").status() != 503);
    claim("take", "ada");
    post("ydoc", "page", Map.of("command", "add", "id", "old", "bytes", "AA=="));
    addPiece(0);
    post("seats", "hall", hold("kept", NEVER));
    post("seats", "hall", hold("7A", Instant.now()));
    post("seats", "hall", hold(HASHED_SEAT, Instant.now()));
    Members.await("two seats have expired", () -> expired().size() == 2);
    Members.await(
        "the webhook fails", () -> get("/v1/hooks").toString().contains(key + "order-held"));
    Members.await("the later order is delivered", () -> received().equals(List.of(key + "sent 3")));
    assertThat(get(search("creme")).path("ids")).hasSize(2);

    List<String> paths = new ArrayList<>();
    for (String query : List.of(search("creme"), totals(1))) {
      paths.addAll(List.of(query, query + "&after=" + Features.next(node, query + "&limit=1")));
    }
    for (String entity :
        List.of(
            path("seats", key + "left"),
            path("seats", key + "right"),
            path("claim", key + "name"),
            path("ydoc", key + "page"))) {
      Members.await(entity + " is final", () -> get(entity).path("final").asBoolean());
      assertThat(get(entity + "/history").path("events")).isNotEmpty();
      paths.addAll(List.of(entity, entity + "/history"));
    }
    return paths;
  }

  /** Sets a timer that is to become due after the nodes have stopped. */
  void setTimer(Instant due) {
    post("seats", "hall", hold("due", due));
  }

  /** Asserts that pending work is done once, and that new writes build on the stored ones. */
  void assertResumed() throws Exception {
    batch("first").expectSuccess();
    batch("second").expectSuccess();
    for (String id : List.of("left", "right")) {
      JsonNode events = get(path("seats", key + id) + "/history").path("events");
      assertThat(events.findValues("batch")).hasSize(2).doesNotHaveDuplicates();
    }

    assertThat(claim("take", "bob")).isEqualTo("ada");
    claim("release", "ada");
    assertThat(claim("take", "bob")).isEqualTo("bob");
    assertThat(addPiece(1).path("chunks")).hasToString("{\"new\":[\"AQ==\",\"AQ==\"]}");

    // An entity's events are posted in order, so a duplicate would come before this one.
    order("sent", "Plum tart", 4);
    List<String> expected = List.of(key + "order-held 1", key + "order-held 2", key + "sent 4");
    Members.await("the pending orders are delivered", () -> received().containsAll(expected));
    assertThat(received()).containsExactlyInAnyOrderElementsOf(expected);
    assertIndexed();

    Members.await("the pending timer fires", () -> expired().contains("due"));
    assertThat(expired()).containsExactlyInAnyOrder("7A", HASHED_SEAT, "due");
  }

  /**
   * Asserts that the indexes have one order as stored, and one as {@link #assertResumed} left it.
   */
  void assertIndexed() {
    assertThat(get(search("creme")).findValuesAsText("id")).containsExactly(key + "order-held");
    assertThat(get(search("plum")).findValuesAsText("id")).containsExactly(key + "sent");
    assertThat(get(totals(0)).at("/groups/0/sum").asInt()).isEqualTo(6);
  }

  private String search(String word) {
    return "/v1/entities/order?index=words&states=true&search=" + word + "&prefix=" + key;
  }

  private String totals(int group) {
    return "/v1/aggregates/order?index=totals&group=" + group + "&prefix=" + key;
  }

  private JsonHttp.Answer batch(String request) {
    List<?> commands =
        Stream.of("left", "right")
            .map(id ->
                new TreeMap<>(
                    Map.of("type", "seats", "id", key + id, "body", hold(request, NEVER))))
            .toList();
    return node.postOnce("/v1/batch", Map.of("commands", commands), request);
  }

  /** Sorted, so that a retry has the same bytes in every JVM. */
  private static Map<String, String> hold(String seat, Instant until) {
    return new TreeMap<>(Map.of("command", "hold", "seat", seat, "until", until.toString()));
  }

  private List<String> expired() {
    return get(path("seats", key + "hall"))
        .at("/state/expired")
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }

  private String claim(String command, String owner) {
    return post("claim", "name", Map.of("command", command, "owner", owner)).path("owner").asText();
  }

  /** Only the first of the two pieces names the chunk that they replace. */
  private JsonNode addPiece(int piece) {
    String add =
        "{'command':'add','id':'new','bytes':'AQ==','piece':%s,'pieces':2,'replaces':[%s]}"
            .formatted(piece, piece == 0 ? "'old'" : "");
    return node.postText(path("ydoc", key + "page"), add.replace('\'', '"'))
        .expectSuccess()
        .body()
        .path("state");
  }

  private void order(String id, String title, int total) {
    Features.patch(node, path("order", key + id), Map.of("title", title, "total", total));
  }

  private List<String> received() throws IOException {
    return WebhookReceiver.received(folder, key);
  }

  private JsonNode post(String type, String id, Object command) {
    return node.post(path(type, key + id), command).expectSuccess().body().path("state");
  }

  private JsonNode get(String path) {
    return node.get(path).expectSuccess().body();
  }
}
