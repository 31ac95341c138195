package dev.converge.node.cli;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupException;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Backup, restore and migration of nodes with four partitions, through the command line. */
@Tag("integration")
class PartitionedRestoreTest {
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final JsonNode INCREMENT = json("{'command':'increment'}");

  /** Enough events for an entity to write a snapshot when its node stops. */
  private static final int BURST = 110;

  // One counter for each partition. The first is where ClockedCluster writes while time passes.
  private static final String COMPACTED = counterIn(0);
  private static final String ACTIVE = counterIn(1);
  private static final String IDLE = counterIn(2);
  private static final String LOST = counterIn(3);

  private static final Map<String, Integer> AT_MOMENT =
      Map.of(COMPACTED, BURST + 1, ACTIVE, 1, IDLE, 1);
  private static final Map<String, Integer> AT_BACKUP =
      Map.of(COMPACTED, BURST + 2, ACTIVE, 2, IDLE, 1);

  @TempDir static Path shared;
  private static Path backup = Path.of("");
  private static Instant moment = Instant.EPOCH;

  // Session tokens: of the last write in the backup, and of two writes after it.
  private static String keptToken = "";
  private static String lostToken = "";
  private static String lostTokenOfEmptyPartition = "";

  @TempDir Path folder;
  private final List<ConvergeNode> running = new ArrayList<>();
  private final List<Peer> peers = new NodeGroup(2).peers();

  private record Result(int exitCode, String out, String err) {
    Result expect(int expected) {
      assertThat(exitCode).as("%s%s", out, err).isEqualTo(expected);
      return this;
    }
  }

  @BeforeAll
  static void backUpANode() {
    TestClock clock = TestClock.inThePast();
    Deployment partitioned =
        new Deployment(
            NodeConfig.Resolver.FIELD_MERGE,
            node -> node.settings(ConfigFactory.parseString("converge.partitions.count = 4")));
    try (ClockedCluster cluster =
        new ClockedCluster(shared, 1, clock, () -> DatabaseConfig.DEFAULT)) {
      cluster.start(partitioned, 0);
      cluster.writeAll(0, "counter/" + COMPACTED, Collections.nCopies(BURST, INCREMENT));
      cluster.settle();
      cluster.read(0, "counter/" + COMPACTED).expect(200);
      cluster.awaitRelease(0);
      cluster.stop(0);
      cluster.start(partitioned, 0);
      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(7));
      cluster.awaitCompaction("counter/" + COMPACTED);

      for (String id : List.of(COMPACTED, ACTIVE, IDLE)) {
        increment(cluster, id);
      }
      JsonNode red = json("{'type':'lwwregister','op':'set','value':'red'}");
      cluster.post(0, "/v1/data/color", red, "").expect(200);
      clock.advance(Duration.ofMinutes(1));
      moment = Instant.ofEpochMilli(clock.wallMillis());
      clock.advance(Duration.ofMinutes(1));
      increment(cluster, COMPACTED);
      keptToken = increment(cluster, ACTIVE);

      backup = shared.resolve("four.backup");
      run("backup", "--url", cluster.uri(0, ""), "--out", backup).expect(0);
      lostToken = increment(cluster, ACTIVE);
      lostTokenOfEmptyPartition = increment(cluster, LOST);
    }
  }

  @AfterEach
  void stopNodes() {
    running.forEach(ConvergeNode::stop);
    running.clear();
  }

  @Test
  void aBackupIsRestoredUnderAnotherNameAndASecondNodeJoins() throws Exception {
    assertThat(run("backup", "--check", backup).expect(0).out())
        .contains("Backup is intact: ", " of 4 entities in 4 partitions and 1 keys");
    Path north = config("north", 0, peer("south", 1));
    run("restore-from", backup, "--config", north).expect(0);
    start(north);
    start(config("south", 1, peer("north", 0)));

    for (int node : List.of(0, 1)) {
      awaitCounters(node, AT_BACKUP);
      awaitStore(node);
      await("all partitions of the node have joined")
          .untilAsserted(() -> {
            assertThat(readInSession(node, ACTIVE, keptToken)).isEqualTo(200);
            assertThat(readInSession(node, ACTIVE, lostToken)).isEqualTo(410);
            assertThat(readInSession(node, LOST, lostTokenOfEmptyPartition)).isEqualTo(410);
          });
    }
    for (String id : List.of(COMPACTED, LOST)) {
      await("a write to " + id).untilAsserted(() -> assertThat(post(1, id)).isEqualTo(200));
    }
    awaitCounters(0, Map.of(COMPACTED, BURST + 3, LOST, 1));
  }

  @Test
  void untilCutsAllPartitionsAtOneMoment() throws Exception {
    Path config = config("node-1", 0, "");
    Instant beforeCompaction = moment.minus(Duration.ofDays(20));
    assertThat(
            run("restore-from", backup, "--config", config, "--until", beforeCompaction)
                .expect(1)
                .err())
        .contains("nothing was changed", "counter/" + COMPACTED, "earliest possible restore point");

    run("restore-from", backup, "--config", config, "--until", moment).expect(0);
    start(config);

    awaitCounters(0, AT_MOMENT);
    assertThat(readInSession(0, ACTIVE, keptToken)).isEqualTo(410);
  }

  @Test
  void anInterruptedRestoreKeepsTheNodeFromStartingUntilItIsRepeated() throws Exception {
    Path config = config("node-1", 0, "");
    NodeConfig node = ConfigLoader.load(config).node();
    byte[] bytes = Files.readAllBytes(backup);
    Path truncated = Files.write(folder.resolve("x"), Arrays.copyOf(bytes, bytes.length - 10));
    BackupContents contents = BackupContents.check(backup);

    // Interrupted before any partition is complete.
    assertThatThrownBy(() -> OfflineRestore.run(node, truncated, contents, null))
        .isInstanceOf(BackupException.class);
    assertDoesNotStart(config);
    run("restore-from", backup, "--config", config).expect(0);
    assertThat(run("restore-from", backup, "--config", config).expect(1).err())
        .contains("Data of node-1 already exists");

    // Interrupted when all partitions but one are complete.
    try (JournalDatabase root = NodeStorage.openRoot(node)) {
      UnfinishedRestore.begin(root).toCompletableFuture().join();
    }
    Files.createDirectory(moveAside(node, COMPACTED));
    assertDoesNotStart(config);
    assertThat(run("restore-from", backup, "--config", config, "--until", moment).expect(1).err())
        .contains("already completed some partitions", "repeat that command");
    run("restore-from", backup, "--config", config).expect(0);

    start(config);
    awaitCounters(0, AT_BACKUP);
    awaitStore(0);
  }

  @Test
  void anotherLayoutIsRefusedBeforeAnythingIsWritten() throws Exception {
    for (Map.Entry<String, String> other :
        Map.of(
                "partitions.count = 1", "{ count = 1 }",
                "partitions.count = 8", "{ count = 8, key-segments = 1 }",
                "partitions.key-segments = 2", "{ count = 4, key-segments = 2 }")
            .entrySet()) {
      Path config = config("node-1", 0, other.getKey());
      assertThat(run("restore-from", backup, "--config", config).expect(1).err())
          .contains(
              "taken with converge.partitions { count = 4, key-segments = 1 }",
              "node-1 is configured with " + other.getValue(),
              "configure all nodes with the backup's values");
      assertThat(folder.resolve("node-1")).doesNotExist();
    }
  }

  @Test
  void aClosedPartitionFailsTheBackup() throws Exception {
    Path config = config("node-1", 0, "");
    run("restore-from", backup, "--config", config).expect(0);
    moveAside(ConfigLoader.load(config).node(), IDLE);
    start(config);
    awaitCounters(0, Map.of(ACTIVE, 2));
    Path file = folder.resolve("short.backup");

    assertThat(send(request(0, "/v1/backup")).statusCode()).isEqualTo(503);
    assertThat(run("backup", "--url", uri(0, ""), "--out", file).expect(1).err())
        .contains("partition " + LAYOUT.partitionOf(IDLE) + " is unavailable");
    assertThat(file).doesNotExist();
  }

  @Test
  void aBackupMovesTheDataToPostgresqlAndBack() throws Exception {
    Path second = folder.resolve("second.backup");
    Path config =
        config(
            "north",
            0,
            "database { kind = postgresql, user = postgres, password = \"\", url = \"%s\" }"
                .formatted(TestPostgres.newDatabase()));
    run("restore-from", backup, "--config", config).expect(0);
    assertThat(run("restore-from", backup, "--config", config).expect(1).err())
        .contains("Data of north already exists");
    start(config);
    try {
      awaitCounters(0, AT_BACKUP);
      run("backup", "--url", uri(0, ""), "--out", second).expect(0);
    } finally {
      stopNodes();
    }
    Path south = config("south", 1, "");
    run("restore-from", second, "--config", south).expect(0);
    start(south);

    awaitCounters(1, AT_BACKUP);
    awaitStore(1);
  }

  @Test
  void aMigrationRoutesEachEntityToItsPartitionAndResumes() throws Exception {
    String url = "jdbc:h2:file:" + folder.resolve("old");
    Path config = config("node-1", 0, "");
    Object[] migrate = {"migrate", "--from", url, "--config", config, "--type", "counter"};
    List<String> ids = List.of(COMPACTED, ACTIVE, IDLE, LOST);
    String last = Collections.max(ids);
    for (String id : ids) {
      putOldEvent(url, id, 1, "{\"by\":2}");
      putOldEvent(url, id, 2, id.equals(last) ? "{\"event\":\"exploded\"}" : "{\"by\":3}");
    }

    assertThat(run(migrate).expect(1).err()).contains("Migration incomplete");
    putOldEvent(url, last, 2, "{\"by\":3}");
    assertThat(run(migrate).expect(0).out()).contains("4 entities, 8 events read, 2 new");

    start(config);
    awaitCounters(0, Map.of(COMPACTED, 5, ACTIVE, 5, IDLE, 5, LOST, 5));
  }

  /** Returns an id in the partition that is {@code distance} after that of ClockedCluster's. */
  private static String counterIn(int distance) {
    int partition = (LAYOUT.partitionOf("unrelated") + distance) % LAYOUT.count();
    return IntStream.range(0, 1_000)
        .mapToObj(number -> "c" + number)
        .filter(id -> LAYOUT.partitionOf(id) == partition)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the session token of the write. */
  private static String increment(ClockedCluster cluster, String id) {
    return cluster.write(0, "counter/" + id, INCREMENT).expect(200).context();
  }

  private static Result run(Object... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        Main.commandLine(
            PartitionedRestoreTest.class,
            _ -> {
              throw new StartupException("this test starts its nodes itself");
            });
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    int exitCode = line.execute(Arrays.stream(args).map(Object::toString).toArray(String[]::new));
    return new Result(exitCode, out.toString(), err.toString());
  }

  private static void putOldEvent(String url, String id, long sequence, String event)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE IF NOT EXISTS \"event_journal\" (\"ordering\" BIGINT AUTO_INCREMENT,"
              + " \"deleted\" BOOLEAN DEFAULT FALSE NOT NULL, \"persistence_id\" VARCHAR(255),"
              + " \"sequence_number\" BIGINT, \"write_timestamp\" BIGINT DEFAULT 1700000000000,"
              + " \"event_ser_id\" INTEGER DEFAULT 31, \"event_ser_manifest\" VARCHAR(255)"
              + " DEFAULT '', \"event_payload\" BLOB,"
              + " PRIMARY KEY (\"persistence_id\", \"sequence_number\"))");
      try (PreparedStatement insert =
          connection.prepareStatement(
              "MERGE INTO \"event_journal\" (\"persistence_id\", \"sequence_number\","
                  + " \"event_payload\") KEY (\"persistence_id\", \"sequence_number\")"
                  + " VALUES (?, ?, ?)")) {
        insert.setString(1, "counter|" + id);
        insert.setLong(2, sequence);
        insert.setBytes(3, event.getBytes(UTF_8));
        insert.execute();
      }
    }
  }

  private Path config(String name, int node, String more) throws IOException {
    String text =
        Loopback.settings(named(name, node), folder.resolve(name))
            + """
            converge {
              partitions.count = 4
              %s
            }
            """
                .formatted(more);
    return Files.writeString(folder.resolve(name + ".conf"), text);
  }

  private Peer named(String name, int node) {
    return new Peer(name, peers.get(node).remote(), peers.get(node).http());
  }

  private String peer(String name, int node) {
    return "peers = [" + Loopback.entry(named(name, node)) + "]";
  }

  private void start(Path config) throws Exception {
    LoadedConfig loaded = ConfigLoader.load(config);
    running.add(ConvergeNode.start(loaded.node()));
  }

  private void assertDoesNotStart(Path config) {
    assertThatThrownBy(() -> start(config))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("was interrupted; run converge restore-from again");
  }

  /** Moves the directory of a counter's partition away, and returns where it was. */
  private Path moveAside(NodeConfig node, String id) throws IOException {
    Path directory = NodeStorage.localDir(node, LAYOUT.id(LAYOUT.partitionOf(id)));
    Files.move(directory, folder.resolve("aside"));
    return directory;
  }

  private void awaitCounters(int node, Map<String, Integer> expected) {
    expected.forEach((id, value) ->
        await("the value of " + id)
            .untilAsserted(() -> {
              String body = send(request(node, "/v1/entities/counter/" + id)).body();
              assertThat(Json.read(body.getBytes(UTF_8)).at("/state/value").asText())
                  .as("%s", body)
                  .isEqualTo(value.toString());
            }));
  }

  private void awaitStore(int node) {
    await("the store")
        .untilAsserted(
            () -> assertThat(send(request(node, "/v1/data/color")).body()).contains("\"red\""));
  }

  private int readInSession(int node, String id, String token) throws Exception {
    String path = "/v1/entities/counter/" + id + "?read=session";
    return send(request(node, path).header("Converge-Context", token)).statusCode();
  }

  /** Increments a counter, once even if it is repeated. */
  private int post(int node, String id) throws Exception {
    return send(request(node, "/v1/entities/counter/" + id)
            .header("Content-Type", "application/json")
            .header("Idempotency-Key", "after-restore")
            .POST(BodyPublishers.ofByteArray(Json.write(INCREMENT))))
        .statusCode();
  }

  private URI uri(int node, String path) {
    return URI.create("http://" + peers.get(node).http() + path);
  }

  private HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(uri(node, path));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }
}
