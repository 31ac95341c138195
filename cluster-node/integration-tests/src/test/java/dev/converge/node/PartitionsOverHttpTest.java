package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.SessionToken;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with four partitions. The keys b, globex, acme and hooli are in 0, 1, 2 and 3. */
@Tag("integration")
@Timeout(120)
class PartitionsOverHttpTest {
  private static final NodeGroup GROUP = new NodeGroup(2);
  private static final String COUNTERS = "/v1/entities/counter";
  private static final String INCREMENT = "{'command':'increment'}";
  private static final String CONTEXT = "Converge-Context";

  @TempDir static Path folder;
  private static Peer one;
  private static Peer two;
  private static ConvergeNode first;
  private static ConvergeNode second;

  @BeforeAll
  static void start() throws Exception {
    one = GROUP.peers().get(0);
    two = GROUP.peers().get(1);
    first = startNode(0);
    second = startNode(1);
    awaitReplication();
  }

  @AfterEach
  void heal() {
    first.faults().heal();
    awaitReplication();
  }

  @AfterAll
  static void stop() {
    first.stop();
    second.stop();
  }

  private static ConvergeNode startNode(int index) throws Exception {
    Peer self = GROUP.peers().get(index);
    return ConvergeNode.start(
        GROUP
            .config(index)
            .dataDir(folder.resolve(self.name()))
            .documents(
                Map.of(
                    "contract",
                    new DocumentTypeConfig(
                        Resolver.MANUAL, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE)))
            .build(),
        ConfigFactory.parseString("converge.partitions { count = 4, key-segments = 1 }")
            .withFallback(FirstStart.of(self, List.of(one, two))));
  }

  /** Waits until both nodes accept and replicate writes in every partition. */
  private static void awaitReplication() {
    for (Peer to : List.of(one, two)) {
      for (String key : List.of("b", "globex", "acme", "hooli")) {
        eventually(() -> ok(send(to, counter(key + "/probe") + "?write=2", INCREMENT)));
      }
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    Waits.await("the assertion").ignoreExceptions().untilAsserted(assertion);
  }

  private static String counter(String id) {
    return COUNTERS + "/" + id.replace("/", "%2F");
  }

  /** Sends a POST, or a GET if the body is empty. */
  private static HttpResponse<byte[]> send(Peer to, String path, String body, String... headers)
      throws Exception {
    return Requests.bytes(to.http(), body.isEmpty() ? "GET" : "POST", path, body, headers);
  }

  private static JsonNode ok(HttpResponse<byte[]> response) {
    assertThat(response.statusCode()).as(new String(response.body(), UTF_8)).isEqualTo(200);
    return Json.read(response.body());
  }

  private static void assertUnavailable(HttpResponse<byte[]> response, String detail) {
    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.headers().firstValue("Retry-After")).isPresent();
    assertThat(Json.read(response.body()).path("detail").asText()).contains(detail);
  }

  private static String header(HttpResponse<byte[]> response, String name) {
    return response.headers().firstValue(name).orElseThrow();
  }

  private static List<String> replicas(String token) {
    return SessionToken.parse(token).positions().entries().keySet().stream()
        .map(ReplicaId::name)
        .toList();
  }

  /** Returns a batch that increments each counter, with the id as the idempotency key. */
  private static String batch(List<String> ids) {
    return ids.stream()
        .map(id -> "{'id':'" + id + "','key':'" + id + "','body':" + INCREMENT + "}")
        .collect(Collectors.joining(",", "{'commands':[", "]}"));
  }

  private static List<String> ids(JsonNode page) {
    return page.path("ids").valueStream().map(JsonNode::asText).toList();
  }

  private static void cutOff() throws Exception {
    assertThat(send(one, "/v1/faults/partition", "{'from':['node-2']}").statusCode())
        .isBetween(200, 204);
  }

  @Test
  void a_batch_spans_the_partitions_and_pages_list_its_ids_in_order() throws Exception {
    List<String> written = IntStream.range(100, 160).mapToObj(n -> "page-" + n).toList();
    ok(send(one, COUNTERS, batch(written)));
    HttpResponse<byte[]> repeated = send(one, COUNTERS, batch(written));
    assertThat(ok(repeated).findValuesAsText("value")).hasSize(60).containsOnly("1");
    String token = header(repeated, CONTEXT);
    assertThat(replicas(token)).containsExactly("node-1.0", "node-1.1", "node-1.2", "node-1.3");

    List<String> listed = new ArrayList<>();
    String after = "";
    while (!after.equals("null")) {
      String query = "?read=session&prefix=page-&limit=7&after=" + after;
      JsonNode page = ok(send(two, COUNTERS + query, "", CONTEXT, token));
      listed.addAll(ids(page));
      after = page.path("next").asText();
    }
    assertThat(listed).isEqualTo(written);
  }

  @Test
  void a_request_waits_only_for_the_session_entries_of_the_partitions_that_it_reads()
      throws Exception {
    cutOff();
    String token = header(send(one, counter("acme/session"), INCREMENT), CONTEXT);
    String session = "?read=session&timeout=200ms";

    HttpResponse<byte[]> elsewhere = send(two, counter("b/session"), INCREMENT, CONTEXT, token);
    assertThat(ok(elsewhere).path("version")).hasToString("{\"node-2\":1}");
    assertThat(replicas(header(elsewhere, CONTEXT))).containsExactly("node-2.0");
    assertThat(replicas(header(elsewhere, "Converge-Session")))
        .containsExactly("node-1.2", "node-2.0");
    ok(send(two, COUNTERS + session + "&prefix=b/", "", CONTEXT, token));
    for (String path : List.of(counter("acme/other"), COUNTERS, "/v1/conflicts")) {
      assertUnavailable(send(two, path + session, "", CONTEXT, token), "was not replicated");
    }

    first.faults().heal();
    String list = COUNTERS + "?read=session&timeout=60s&prefix=acme/s";
    assertThat(ids(ok(send(two, list, "", CONTEXT, token)))).containsExactly("acme/session");
  }

  @Test
  void the_token_of_a_cluster_with_another_layout_is_not_ignored() throws Exception {
    for (String replica : List.of("node-1", "node-1.7")) {
      String token =
          SessionToken.of(VersionVector.empty().with(new ReplicaId(replica, 5), 1)).text();
      String read = counter("b/foreign") + "?read=session&timeout=200ms";
      assertUnavailable(send(one, read, "", CONTEXT, token), "was not replicated");
    }
  }

  @Test
  void conflicts_of_all_partitions_are_listed_and_decided_by_node_name() throws Exception {
    cutOff();
    for (String id : List.of("hooli", "acme", "b")) {
      for (Peer at : List.of(one, two)) {
        String patch = "{'command':'patch','fields':{'by':'" + at.name() + "'}}";
        ok(send(at, "/v1/entities/contract/" + id, patch));
      }
    }
    first.faults().heal();
    eventually(() ->
        assertThat(ok(send(one, "/v1/conflicts", "")).findValuesAsText("entity"))
            .containsExactly("acme", "b", "hooli"));

    JsonNode page = ok(send(one, "/v1/conflicts?limit=1&after=contract/acme", ""));
    assertThat(page.path("next").asText()).isEqualTo("contract/b");
    assertThat(page.findValuesAsText("side")).containsExactlyInAnyOrder("node-1:1", "node-2:1");
    String decide = "/v1/conflicts/" + page.at("/conflicts/0/id").asText();
    JsonNode decided = ok(send(one, decide, "{'choose':'node-2:1'}"));
    assertThat(decided.at("/state/fields/by").asText()).isEqualTo("node-2");
  }

  @Test
  void history_export_repair_and_erasure_find_the_partition_and_name_nodes() throws Exception {
    String path = counter("globex/erased");
    ok(send(two, path + "?write=2", INCREMENT));
    assertThat(ok(send(one, path + "/history", "")).at("/events/0/dot/replica").asText())
        .isEqualTo("node-2");
    assertThat(new String(send(one, path + "/export", "").body(), UTF_8).lines()).hasSize(3);
    ok(send(one, path + "/repair", "{'from':'node-2'}"));
    ok(send(one, path + "/repair", "{}"));

    assertThat(ok(send(one, path + "/erase", "{'reason':'test'}")).at("/erased/by").asText())
        .isEqualTo("node-1");
    JsonNode gone = Json.read(send(one, path, "").body());
    assertThat(gone.path("status").asInt()).isEqualTo(410);
    assertThat(gone.at("/erased/by").asText()).isEqualTo("node-1");
    assertThat(gone.path("detail").asText()).contains("erased by node-1 at");
    assertThat(ids(ok(send(one, COUNTERS + "?prefix=globex/e", "")))).isEmpty();
  }

  @Test
  void a_stream_continues_after_its_partition_reopens() throws Exception {
    String path = counter("hooli/stream");
    ok(send(one, path, INCREMENT));
    HttpRequest changes = Requests.request(one.http(), "GET", path + "/changes", "");
    try (Stream<String> lines = HTTP.send(changes, BodyHandlers.ofLines()).body()) {
      Iterator<String> data = lines.filter(line -> line.startsWith("data:")).iterator();
      assertThat(data.next()).contains("\"value\":1");

      first.partitions().restart(3).toCompletableFuture().get(60, TimeUnit.SECONDS);
      eventually(() -> ok(send(one, path, INCREMENT, "Idempotency-Key", "second")));

      String next = data.next();
      while (next.contains("\"value\":1")) { // the first event may have become final
        next = data.next();
      }
      assertThat(next).contains("\"value\":2");
    }
  }

  @Test
  void a_full_session_is_merged_while_the_partition_of_the_merge_request_is_closed()
      throws Exception {
    List<String> tokens = new ArrayList<>(Collections.nCopies(254, SessionToken.EMPTY.text()));
    tokens.add(header(send(one, counter("b/merged"), INCREMENT), CONTEXT));
    tokens.add(header(send(one, counter("acme/merged"), INCREMENT), CONTEXT));
    String full = String.join(",", tokens);
    Path directory = folder.resolve("node-2/partitions/0");
    Path aside = folder.resolve("aside-0");
    second.stop();
    Files.move(directory, aside);
    try {
      second = startNode(1);
      eventually(() -> ok(send(two, counter("acme/open"), INCREMENT)));

      String merge = counter("-") + "?consistency=local";
      HttpResponse<byte[]> merged = send(two, merge, "", CONTEXT, full);
      assertThat(merged.statusCode()).isEqualTo(204);
      assertThat(replicas(header(merged, "Converge-Session")))
          .containsExactly("node-1.0", "node-1.2");

      String closed = "partition 0 is unavailable";
      assertUnavailable(send(two, merge, "", CONTEXT, tokens.get(255)), closed);
      assertUnavailable(send(two, counter("b") + "?consistency=local", "", CONTEXT, full), closed);
    } finally {
      Files.move(aside, directory);
    }
  }

  @Test
  void a_closed_partition_fails_its_keys_and_the_lists_that_need_it() throws Exception {
    Path directory = folder.resolve("node-2/partitions/2");
    Path aside = folder.resolve("aside");
    second.stop();
    Files.move(directory, aside);
    try {
      second = startNode(1);
      eventually(() -> ok(send(two, counter("b/closed"), INCREMENT)));

      String closed = "partition 2 is unavailable";
      String path = counter("acme/closed");
      assertUnavailable(send(two, path, INCREMENT), closed);
      for (String read :
          List.of(
              path,
              path + "/history",
              path + "/changes",
              path + "/export",
              path + "/conflicts",
              COUNTERS,
              COUNTERS + "?prefix=acme/",
              "/v1/conflicts",
              "/v1/hooks")) {
        assertUnavailable(send(two, read, ""), closed);
      }
      assertThat(ids(ok(send(two, COUNTERS + "?prefix=b/c", "")))).containsExactly("b/closed");

      JsonNode results = ok(send(two, COUNTERS, batch(List.of("acme/item", "b/item"))));
      assertThat(results.at("/results/0/status").asInt()).isEqualTo(503);
      assertThat(results.at("/results/1/state/value").asInt()).isEqualTo(1);
    } finally {
      Files.move(aside, directory);
    }
  }
}
