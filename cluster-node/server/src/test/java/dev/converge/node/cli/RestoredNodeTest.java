package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** From a node that is written to, by a file, to nodes on other databases. */
@Tag("integration")
class RestoredNodeTest {
  private static final int WRITERS = 4;
  private static final int COUNTERS = 7;

  private static final String MANY =
      "{'commands':["
          + String.join(
              ",", Collections.nCopies(900, "{'id':'many','body':{'command':'increment'}}"))
          + "]}";

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final List<ConvergeNode> running = new ArrayList<>();
  private final List<Peer> peers = new NodeGroup(2).peers();

  @AfterEach
  void stop() {
    running.forEach(ConvergeNode::stop);
  }

  private Path config(int node, String folderName, String more) throws IOException {
    String own = Loopback.settings(peers.get(node), folder.resolve(folderName));
    return Files.writeString(
        folder.resolve(folderName + ".conf"), own + "converge { " + more + " }");
  }

  private ConvergeNode start(Path config) throws Exception {
    ConvergeNode node = ConvergeNode.start(ConfigLoader.load(config).node(), ConfigFactory.empty());
    running.add(node);
    return node;
  }

  private void stop(ConvergeNode node) {
    node.stop();
    running.remove(node);
  }

  private int run(String... args) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    CommandLine line =
        Main.commandLine(
            RestoredNodeTest.class,
            _ -> {
              throw new StartupException("no node here");
            });
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(args);
  }

  private HttpResponse<String> get(int node, String path, String... headers) throws Exception {
    return Requests.text(peers.get(node).http(), "GET", path, "", headers);
  }

  private JsonNode json(int node, String path) throws Exception {
    return Json.read(get(node, path).body().getBytes(java.nio.charset.StandardCharsets.UTF_8));
  }

  private HttpResponse<String> post(int node, String path, String body) throws Exception {
    HttpResponse<String> answer = Requests.text(peers.get(node).http(), "POST", path, body);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer;
  }

  private String count(int node, String id) throws Exception {
    return json(node, "/v1/entities/counter/" + id).at("/state/value").toString();
  }

  /** Counts until it is told to stop. */
  private Future<?> load(ExecutorService threads, AtomicBoolean stopped) {
    return threads.submit(() -> {
      for (int i = 0; !stopped.get(); i++) {
        post(0, "/v1/entities/counter/c" + i % COUNTERS, "{'command': 'increment'}");
      }
      return null;
    });
  }

  /** What the counters are when the log ends before its first event that is later. */
  private Map<String, Long> fold(Path data, Instant until) {
    Map<String, Long> counts = new TreeMap<>();
    try (JournalDatabase journal = JournalDatabase.open(data, "node-1", () -> 1)) {
      ReplicaId self = journal.self();
      for (LogRow row : journal.log(self, 0, Integer.MAX_VALUE, Long.MAX_VALUE)) {
        if (row.entry() instanceof LogEntry.Event event) {
          EventRecord record = event.record();
          if (record.time().millis() > until.toEpochMilli()) {
            break;
          }
          counts.merge(event.key().substring("counter|".length()), 1L, Long::sum);
        }
      }
    }
    return counts;
  }

  @Test
  void aBackupUnderLoadComesBackOnAnotherDatabaseAsItWasAtAMoment() throws Exception {
    Path config = config(0, "first", "");
    ConvergeNode first = start(config);
    post(0, "/v1/data/color", "{'type': 'lwwregister', 'op': 'set', 'value': 'red'}");
    // So many that there is a checkpoint.
    for (int i = 0; i < 3; i++) {
      post(0, "/v1/entities/counter", MANY);
    }
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<?>> load = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      load.add(load(threads, stopped));
    }
    await().until(() -> get(0, "/v1/entities/counter/c1").body().matches(".*state\":\\D*\\d\\d.*"));
    Instant moment = Instant.ofEpochMilli(first.entities().clock().now().millis());
    await()
        .until(() -> get(0, "/v1/entities/counter/c1").body().matches(".*state\":\\D*\\d\\d\\d.*"));
    String file = folder.resolve("monday.backup").toString();
    String url = "http://" + peers.get(0).http();
    assertThat(run("backup", "--url", url, "--out", file, "--complete"))
        .as(err.toString())
        .isZero();
    stopped.set(true);
    for (Future<?> writer : load) {
      writer.get();
    }
    threads.shutdown();
    HttpResponse<String> late = post(0, "/v1/entities/counter/c1", "{'command': 'increment'}");
    String seen = late.headers().firstValue("Converge-Context").orElseThrow();
    await().until(() -> json(0, "/v1/feed?from=end").path("end").asBoolean());
    String cursor = json(0, "/v1/feed?limit=5000").path("next").asText();
    stop(first);
    Map<String, Long> expected = fold(folder.resolve("first"), moment);

    assertThat(run("backup", "--check", file)).as(err.toString()).isZero();
    assertThat(out.toString())
        .contains("Backup is intact: ", " of 8 entities and 1 keys, taken from node-1 at ");
    Path restored = config(0, "second", "peers = [" + peer(1) + "]");
    assertThat(
            run(
                "restore-from",
                file,
                "--config",
                restored.toString(),
                "--until",
                moment.toString()))
        .as(err.toString())
        .isZero();
    start(restored);
    for (Map.Entry<String, Long> counter : expected.entrySet()) {
      assertThat(count(0, counter.getKey())).isEqualTo(String.valueOf(counter.getValue()));
    }
    assertThat(expected).containsEntry("many", 2_700L);
    assertThat(json(0, "/v1/entities/counter/many/history").path("total").asInt()).isEqualTo(2_700);
    assertThat(get(0, "/v1/data/color").body()).contains("\"red\"");
    post(0, "/v1/entities/counter/c1", "{'command': 'increment'}");
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> json(0, "/v1/entities/counter/c1").path("final").asBoolean());

    long counted = expected.getOrDefault("c1", 0L) + 1;
    // What clients have of the time that is gone is of no use, and they are told.
    assertGivenUp(0, seen, cursor);
    start(config(1, "third", "peers = [" + peer(0) + "]"));
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(count(1, "c1")).isEqualTo("" + counted));
    assertGivenUp(1, seen, cursor);
  }

  @Test
  void whatIsThereIsNeverTouched() throws Exception {
    Path config = config(0, "first", "");
    ConvergeNode node = start(config);
    post(0, "/v1/entities/counter/c1", "{'command': 'increment'}");
    Path file = folder.resolve("x.backup");
    String url = "http://" + peers.get(0).http();
    assertThat(run("backup", "--url", url, "--out", file.toString())).as(err.toString()).isZero();
    byte[] backup = Files.readAllBytes(file);
    assertThat(run("backup", "--url", url, "--out", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("already exists; choose another file name");
    assertThat(Files.readAllBytes(file)).isEqualTo(backup);
    assertThat(run("backup", "--url", url, "--out", folder.resolve("no/x").toString()))
        .isEqualTo(1);
    assertThat(err.toString()).contains("its directory does not exist");
    assertThat(run("backup", "--url", url)).isEqualTo(2);
    if (Files.exists(Path.of("/dev/full"))) {
      Path full = folder.resolve("full.part");
      Files.createSymbolicLink(full, Path.of("/dev/full"));
      assertThat(run("backup", "--url", url, "--out", folder.resolve("full").toString()))
          .isEqualTo(1);
      assertThat(err.toString()).contains("Cannot write", "No space left");
      assertThat(folder.resolve("full")).doesNotExist();
    }

    String[] restore = {"restore-from", file.toString(), "--config", config.toString()};
    assertThat(run(restore)).isEqualTo(1);
    assertThat(err.toString()).contains("Data of node-1 already exists", "Nothing was changed");
    stop(node);
    assertThat(run(restore)).isEqualTo(1);
    assertThat(err.toString()).contains("Data of node-1 already exists", "Nothing was changed");
    start(config);
    assertThat(count(0, "c1")).isEqualTo("1");

    // A node of the old cluster runs: it would not get the backup.
    Path other = config(1, "second", "peers = [" + peer(0) + "]");
    String[] beside = {"restore-from", file.toString(), "--config", other.toString()};
    assertThat(run(beside)).isEqualTo(1);
    assertThat(err.toString()).contains("node-1 (" + peers.get(0).http() + ") is running", "--yes");
    assertThat(folder.resolve("second/journal.db")).doesNotExist();
    assertThat(
            run("restore-from", file.toString(), "--config", other.toString(), "--until", "noon"))
        .isEqualTo(2);
    assertThat(err.toString()).contains("such as 2027-03-01T12:00:00Z");
  }

  private String peer(int node) {
    return Loopback.entry(peers.get(node));
  }

  private void assertGivenUp(int node, String seen, String cursor) throws Exception {
    HttpResponse<String> read =
        get(node, "/v1/entities/counter/c1?read=session", "Converge-Context", seen);
    assertThat(read.statusCode()).isEqualTo(410);
    assertThat(read.body())
        .contains("restored from a backup", "discard all session tokens and cursors");
    assertThat(get(node, "/v1/feed?from=" + cursor).statusCode()).isEqualTo(410);
    String device =
        "[{'frame':'hello','protocol':[1,1],'device':'phone','run':'a1','client':'test','now':0,'want':"
            + "[{'type':'counter','prefix':''}]},{'frame':'got','ask':1,'from':'"
            + seen
            + "'}]";
    assertThat(post(node, "/v1/sync", device).body()).contains("welcome", "revoked", "backup");
  }
}
