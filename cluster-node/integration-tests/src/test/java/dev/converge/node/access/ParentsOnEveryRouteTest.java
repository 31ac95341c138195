package dev.converge.node.access;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityClient;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.RuledNode;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.LockedDatabases;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Jobs have tasks, and tasks have notes. Each test has a partition key of its own. */
@Tag("integration")
@Tag("any-partitions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ParentsOnEveryRouteTest {
  private static final String ENTITIES = "/v1/entities/";
  private static final String DELETE = "{'command':'delete'}";
  private static final String HASH = HexFormat.of().formatHex(Token.hash("photo"));
  private static final String SETTINGS =
      """
      converge {
        documents { task.resolver = field-merge, note.resolver = manual }
        indexes.note.by-task = [fields.task]
        access {
          task {
            parent { type = job, id = "doc.job" }
            create = "true", update = "true", delete = "true"
          }
          note {
            parent { type = task, id = "doc.task" }
            create = "true", update = "true", history = "true"
          }
          text.like = task
        }
      }
      """;

  private Path folder;
  private RuledNode node;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    this.folder = folder;
    node = new RuledNode(folder, SETTINGS);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private RuledDevice device(String name, String token) throws Exception {
    RuledDevice.Route route =
        (body, headers) -> node.send(token, "POST", "/v1/sync", body, headers);
    RuledDevice device = new RuledDevice(name, route, "task", "note", "text");
    device.hello();
    return device;
  }

  private int status(String token, String path) throws Exception {
    return node.send(token, "GET", ENTITIES + path, "").statusCode();
  }

  /** Repeats a list that is refused while its index is behind. */
  private JsonNode list(String token, String path) {
    return json(
        await()
            .atMost(LIMIT)
            .pollInSameThread()
            .until(() -> node.send(token, "GET", path, ""), it -> it.statusCode() != 503));
  }

  private void assertReads(String token, RuledDevice device, boolean may) throws Exception {
    for (String part : List.of("", "/history", "/conflicts", "/files/" + HASH)) {
      assertThat(status(token, "note/m%2Fn" + part)).as(part).isEqualTo(may ? 200 : 404);
    }
    assertThat(status(token, "text/m%2Ft")).isEqualTo(may ? 200 : 404);
    for (String path :
        List.of(
            ENTITIES + "note",
            ENTITIES + "note?states=true",
            ENTITIES + "note?index=by-task",
            "/v1/conflicts")) {
      assertThat(list(token, path).toString().contains("m/n")).as(path).isEqualTo(may);
    }
    assertThat(
            device
                .ask(new Frame.Presence("note", "m/n", Json.object()))
                .equals(new Frame.Peers("note", "m/n", List.of(), true)))
        .isEqualTo(!may);
    device.awaitKeys(may ? new String[] {"task|m/t", "note|m/n", "text|m/t"} : new String[0]);
  }

  @Test
  void theDescendantsOfAMovedOrDeletedParentFollowIt() throws Exception {
    String ann = node.member("ann", "first", "write");
    String bob = node.member("bob", "second", "write");
    node.put(ann, "job/m%2Fa", "'team':'first'");
    node.put(ann, "job/m%2Fc", "'team':'first'");
    node.put(bob, "job/m%2Fb", "'team':'second'");
    node.put(ann, "task/m%2Ft", "'job':'m/a'");
    node.post(
        ann, ENTITIES + "text/m%2Ft", "{'command':'splice','index':0,'text':'x','author':'a'}");
    String fields = "'task':'m/t','photo':{'$file':'%s','size':5}".formatted(HASH);
    String seen =
        node.put(ann, "note/m%2Fn", fields).headers().firstValue("Converge-Context").orElseThrow();
    node.send(ann, "PATCH", ENTITIES + "note/m%2Fn/files/" + HASH, "photo", "Upload-Offset", "0");
    node.put(ann, "note/m%2Fn", "'title':'one'");
    node.put(ann, "note/m%2Fn?seen=context", "'title':'two'", "Converge-Context", seen);
    await()
        .atMost(LIMIT)
        .until(() -> node.get(OPERATOR, "/v1/conflicts").toString().contains("m/n"));
    RuledDevice anns = device("anns", ann);
    RuledDevice bobs = device("bobs", bob);
    assertReads(ann, anns, true);
    assertReads(bob, bobs, false);

    HttpResponse<String> refused = node.patch(ann, "task/m%2Ft", "'job':'m/b'");
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(refused.body()).contains("task.parent, because job/m/b does not exist, or you");
    try (StreamMessages changes = node.events(ann, ENTITIES + "note/m%2Fn/changes")) {
      changes.until("photo");
      // The stream has to follow the new ancestor to notice its change.
      node.put(ann, "task/m%2Ft", "'job':'m/c'");
      node.put(OPERATOR, "job/m%2Fc", "'team':'second'");
      assertReads(ann, anns, false);
      assertThat(changes.until(StreamMessages.END)).contains("not-found");
    }
    assertReads(bob, bobs, true);

    node.post(bob, ENTITIES + "job/m%2Fc", DELETE);
    assertReads(bob, bobs, false);
    node.put(bob, "job/m%2Fc", "'team':'second'");
    assertReads(bob, bobs, true);
    assertThat(bobs.checked).as("ids that only the sums have corrected").isEmpty();
  }

  @Test
  void aDeviceWritesParentsFirstAndCannotAddToADeletedOne() throws Exception {
    String cy = node.member("cy", "offline", "write");
    RuledDevice device = device("cys", cy);
    assertThat(((Frame.Welcome) device.hello()).can()).contains("grants:job", "grants:task");
    assertThat(
            device.write(
                device.patch("job", "o/j", "'team':'offline'"),
                device.patch("task", "o/t", "'job':'o/j'"),
                device.patch("note", "o/n", "'task':'o/t'")))
        .extracting(Verdict::is)
        .containsOnly(Verdict.Is.APPLIED);
    device.awaitKeys("task|o/t", "note|o/n");

    node.post(cy, ENTITIES + "task/o%2Ft", DELETE);
    Verdict late = device.write(device.patch("note", "o/late", "'task':'o/t'")).get(0);
    assertThat(late.rule()).isEqualTo("not-allowed");
    assertThat(late.code()).isEqualTo("deleted");
    assertThat(late.why()).isEqualTo("task/o/t was deleted");
    device.awaitKeys("task|o/t");
  }

  private HttpResponse<String> batch(String token, String... parts) throws Exception {
    String commands =
        Stream.of(parts)
            .map(part -> (Object[]) part.split(" ", 3))
            .map("{'type':'%s','id':'%s','body':{'command':'patch','fields':{%s}}}"::formatted)
            .collect(Collectors.joining(","));
    return node.send(token, "POST", "/v1/batch", "{'commands':[" + commands + "]}");
  }

  @Test
  void aBatchAddsChildrenToStoredParentsAndToItsEarlierParts() throws Exception {
    String eli = node.member("eli", "batching", "write");
    node.put(eli, "job/b%2Fj", "'team':'batching'");
    node.put(OPERATOR, "job/b%2Fforeign", "'team':'others'");
    String[] parts = {
      "task b/t 'job':'b/j'", "note b/n 'task':'b/t'", "task b/u 'job':'b/foreign'"
    };
    HttpResponse<String> refused = batch(eli, parts);
    assertThat(refused.statusCode()).as(refused.body()).isEqualTo(403);
    assertThat(json(refused).path("part").asInt()).isEqualTo(2);
    assertThat(status(eli, "task/b%2Ft")).isEqualTo(404);

    assertThat(batch(eli, parts[0], parts[1]).statusCode()).isEqualTo(200);
    assertThat(status(eli, "note/b%2Fn")).isEqualTo(200);
    // After the first part, the task is under a job that its author can no longer read.
    assertThat(batch(eli, "job b/j 'team':'others'", "note b/o 'task':'b/t'").statusCode())
        .isEqualTo(403);
    assertThat(status(eli, "note/b%2Fn")).isEqualTo(200);
  }

  @Test
  void aSlowErasureOfDescendantsSaysThatMoreRemainAndTheClientContinuesIt() throws Exception {
    node.put(OPERATOR, "job/e%2Fj", "'team':'erasing'");
    List<String> tasks = IntStream.range(0, 4).mapToObj(i -> "task/e%2F" + i).toList();
    for (String task : tasks) {
      node.put(OPERATOR, task, "'job':'e/j'");
    }
    // Beforehand, so that the first write of the requests below is that of a descendant.
    String erase = ENTITIES + "job/e%2Fj/erase";
    node.post(OPERATOR, erase, "{'reason':'a test'}");
    list(node.writer("eva"), ENTITIES + "task"); // waits for the index

    JsonNode first =
        whileTheJournalStalls(
            () -> node.post(OPERATOR, erase + "?descendants=true", "{'reason':'a test'}"));

    assertThat(first.path("descendants").toString())
        .isEqualTo("{\"erased\":1,\"more\":true,\"failed\":[]}");
    try (ConvergeClient client =
        ConvergeClient.builder().nodes(List.of(URI.create(node.url()))).token(OPERATOR).build()) {
      EntityClient jobs = client.entities("job");
      assertThat(
              whileTheJournalStalls(
                  () -> jobs.eraseWithDescendants("e/j", "a test").toCompletableFuture().get()))
          .isEqualTo(tasks.size() - 1);
    }
    for (String task : tasks) {
      assertThat(status(OPERATOR, task)).as(task).isEqualTo(410);
    }
  }

  /** Blocks an erasure's first write for longer than one request may continue erasing. */
  @SuppressWarnings("try")
  private <T> T whileTheJournalStalls(Callable<T> erasure) throws Exception {
    FutureTask<T> request = new FutureTask<>(erasure);
    try (LockedDatabases locked = new LockedDatabases(folder, "journal.db")) {
      new Thread(request, "erasure").start();
      await().atMost(LIMIT).until(ParentsOnEveryRouteTest::isErasingDescendants);
      await().pollDelay(Duration.ofSeconds(2)).atMost(LIMIT).until(() -> !request.isDone());
    }
    return request.get();
  }

  private static boolean isErasingDescendants() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(it ->
            it.getClassName().endsWith("DescendantErasure") && it.getMethodName().equals("erase"));
  }

  @Test
  void moreChildrenThanFitASliceArriveBeforeTheirParentAndLeaveWithIt() throws Exception {
    int count = 700;
    String dan = node.member("dan", "many", "write");
    RuledDevice device = device("dans", dan);
    String commands =
        IntStream.range(0, count)
            .mapToObj("{'id':'l/%s','body':{'command':'patch','fields':{'job':'l/j'}}}"::formatted)
            .collect(Collectors.joining(","));
    JsonNode results = node.post(OPERATOR, ENTITIES + "task", "{'commands':[" + commands + "]}");
    assertThat(results.findValuesAsText("detail")).as("failed commands").isEmpty();
    assertThat(device.sync()).isEmpty();

    node.put(dan, "job/l%2Fj", "'team':'many'");
    assertThat(list(dan, ENTITIES + "task?count=true").path("count").asInt()).isEqualTo(count);
    assertThat(device.sync()).hasSize(count);
    node.put(OPERATOR, "job/l%2Fj", "'team':'other'");
    assertThat(status(dan, "task/l%2F99")).isEqualTo(404);
    assertThat(device.sync()).isEmpty();
  }
}
