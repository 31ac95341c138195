package dev.converge.node.cli;

import static dev.converge.node.cli.TestCli.run;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The backup of a node with one partition, split through the command line. */
@Tag("integration")
class SplitRestoreTest {
  private static final List<String> IDS = IntStream.range(0, 24).mapToObj(i -> "c" + i).toList();

  /** The entities of one batch, which the split puts into different partitions. */
  private static final List<String> PARTS = IntStream.range(0, 12).mapToObj(i -> "p" + i).toList();

  private static final String NOTE = "/v1/entities/contract/";

  /** Enough events for an entity to write a snapshot when its node stops. */
  private static final int BURST = 110;

  @TempDir static Path shared;
  private static Path backup = Path.of("");
  private static String keptToken = "";
  private static String lostToken = "";
  private static String feedCursor = "";

  @TempDir Path folder;

  private final List<ConvergeNode> running = new ArrayList<>();
  private final List<Peer> peers = new NodeGroup(2).peers();

  @BeforeAll
  static void backUpANode() throws Exception {
    Deployment single = new Deployment(NodeConfig.Resolver.FIELD_MERGE, node -> node);
    try (ClockedCluster cluster =
        new ClockedCluster(shared, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(single, 0);
      cluster.writeAll(
          0, "counter/old", Collections.nCopies(BURST, json("{'command':'increment'}")));
      cluster.settle();
      cluster.read(0, "counter/old").expect(200);
      cluster.awaitRelease(0);
      cluster.stop(0);
      cluster.start(single, 0);
      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(7));
      cluster.awaitCompaction("counter/old");
      TestApi api = new TestApi(cluster.uri(0, ""));
      for (String id : IDS) {
        keptToken = api.increment(id, "first").expect(200).token();
      }
      for (String id : List.of("acme%2F1", "acme%2F2", "secret")) {
        api.increment(id, "first").expect(200);
      }
      api.post("/v1/entities/counter/secret/erase", "{'reason':'request'}").expect(200);
      api.post("/v1/data/color", "{'type':'lwwregister','op':'set','value':'red'}").expect(200);
      cluster.settle();
      feedCursor = api.get("/v1/feed?from=oldest&limit=3").json().path("next").asText();
      // Last, so that the log of most partitions ends with a row that announces further ones.
      api.post("/v1/batch", increments(PARTS)).expect(200);
      backup = shared.resolve("one.backup");
      run(0, "backup", "--url", api.base(), "--out", backup);
      lostToken = api.increment("c0", "lost").expect(200).token();
    }
  }

  @AfterEach
  void stopNodes() {
    running.forEach(ConvergeNode::stop);
    running.clear();
  }

  @Test
  void statesTokensAndIdempotencyKeysSurviveAlsoOnANodeThatJoins() throws Exception {
    Path north = config("north", 0, 4, peer("south", 1));
    run(0, "restore-from", backup, "--config", north, "--partitions", 4);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    log.start();
    root.addAppender(log);
    try {
      for (TestApi api :
          List.of(start(north, 0), start(config("south", 1, 4, peer("north", 0)), 1))) {
        await("the restored data").untilAsserted(() -> assertRestored(api));
        await("the feed")
            .untilAsserted(() ->
                assertThat(fedIds(api, ""))
                    .containsSubsequence(IDS)
                    .containsOnlyOnceElementsOf(PARTS));
        assertPartsAreFedByPartition(api);
        assertThat(api.get("/v1/feed?from=" + feedCursor).expect(410).text()).contains("split");
      }
    } finally {
      root.detachAppender(log);
    }
    assertThat(log.list)
        .filteredOn(event -> event.getLevel() == Level.ERROR)
        .extracting(ILoggingEvent::getFormattedMessage)
        .isEmpty();
    for (String id : IDS) {
      api(1).increment(id, "second").expect(200);
    }
    for (String id : IDS) {
      await("replication").untilAsserted(() -> assertThat(api(0).value(id)).isEqualTo(2));
    }
    assertThat(api(1).post("/v1/batch", increments(PARTS)).expect(400).text())
        .contains("partition key");
    List<String> related = List.of("acme/1", "acme/2");
    api(1).post("/v1/batch", increments(related)).expect(200);
    await("a new batch")
        .untilAsserted(() -> assertThat(fedIds(api(0), "")).endsWith("acme/1", "acme/2"));
  }

  private static void assertPartsAreFedByPartition(TestApi api) throws Exception {
    PartitionLayout layout = new PartitionLayout(4, 1);
    for (int number = 0; number < layout.count(); number++) {
      int partition = number;
      assertThat(fedIds(api, "&partition=" + partition))
          .filteredOn(PARTS::contains)
          .isNotEmpty()
          .isEqualTo(PARTS.stream().filter(id -> layout.partitionOf(id) == partition).toList());
    }
  }

  private static String increments(List<String> ids) {
    return ids.stream()
        .map("{'type':'counter','id':'%s','body':{'command':'increment'}}"::formatted)
        .collect(Collectors.joining(",", "{'commands':[", "]}"));
  }

  @Test
  void aSplitBackupIsSplitAgainAndOldTokensStillSayWhatAWriterHasSeen() throws Exception {
    Path two = config("two", 0, 2, "");
    run(0, "restore-from", backup, "--config", two, "--partitions", 2);
    TestApi before = start(two, 0);
    await("the restored data").untilAsserted(() -> assertRestored(before));
    List<String> tokens = new ArrayList<>();
    for (String id : IDS) {
      tokens.add(before.post(NOTE + id, patch("draft")).expect(200).token());
    }
    Path second = folder.resolve("two.backup");
    run(0, "backup", "--url", before.base(), "--out", second);
    stopNodes();
    Files.move(folder.resolve("two"), folder.resolve("aside"));

    Path eight = config("two", 0, 8, "");
    run(0, "restore-from", second, "--config", eight, "--partitions", 8);
    TestApi after = start(eight, 0);

    await("the restored data").untilAsserted(() -> assertRestored(after));
    for (int i = 0; i < IDS.size(); i++) {
      String path = NOTE + IDS.get(i);
      after.post(path, patch("signed"), "Converge-Context", tokens.get(i)).expect(200);
      assertThat(after.get(path).json().at("/state/fields/status").asText()).isEqualTo("signed");
    }
  }

  @Test
  void erasureReachesTheArchivesOfEarlierPartitionCounts() throws Exception {
    Path archive = folder.resolve("archive");
    List<Path> directories = new ArrayList<>();
    for (int count : new int[] {1, 2, 4}) {
      PartitionLayout layout = new PartitionLayout(count, 1);
      for (int number = 0; number < count; number++) {
        Path directory = NodeStorage.below(archive, layout.id(number));
        directories.add(directory);
        try (JournalArchive old = new JournalArchive(directory, 1 << 20, () -> 0)) {
          for (String id : IDS) {
            if (layout.partitionOf(id) == number) {
              old.append(List.of(archivedRow(id)));
            }
          }
        }
      }
    }
    Path config =
        config("north", 0, 8, "entities.archive = " + ConfigUtil.quoteString(archive.toString()));
    run(0, "restore-from", backup, "--config", config, "--partitions", 8);
    TestApi api = start(config, 0);
    await("the restored data").untilAsserted(() -> assertRestored(api));
    assertThat(archivedIds(directories)).hasSameElementsAs(IDS);

    List<String> kept = IDS.subList(0, 4);
    for (String id : IDS.subList(kept.size(), IDS.size())) {
      api.post("/v1/entities/counter/" + id + "/erase", "{'reason':'request'}").expect(200);
    }

    await("erasure from the archives")
        .untilAsserted(() ->
            assertThat(archivedIds(directories)).hasSameElementsAs(kept).hasSize(3 * kept.size()));
  }

  private static LogRow archivedRow(String id) {
    Dot dot = Dot.of(ReplicaId.of("old"), 1);
    HybridTimestamp time = new HybridTimestamp(1_000, 0);
    byte[] payload = {1};
    byte[] hash = ContentHash.of(dot, time, CausalContext.empty(), 1, null, payload).bytes();
    EventRecord event = new EventRecord(dot, time, CausalContext.empty(), 1, null, hash, payload);
    LogEntry entry = new LogEntry.Event(Keys.key("counter", id), EventRecordCodec.encode(event));
    return new LogRow(ReplicaId.of("old"), 1, VersionVector.empty(), entry, 1);
  }

  /** Returns the entity id of each archived event that still has its contents. */
  private static List<String> archivedIds(List<Path> directories) {
    List<LogRow> rows = new ArrayList<>();
    directories.stream()
        .distinct()
        .flatMap(directory -> JournalArchive.files(directory).stream())
        .forEach(file -> JournalArchive.read(file, rows::add));
    return rows.stream()
        .map(row -> (LogEntry.Event) row.entry())
        .filter(event -> !Erased.shows(event))
        .map(event -> Keys.idOf(event.key()))
        .filter(IDS::contains)
        .toList();
  }

  @Test
  void aDryRunShowsTheLargestKeysAndOnlyAnExplicitCountSplits() throws Exception {
    Path config = config("north", 0, 4, "");

    String shown =
        run(0, "restore-from", backup, "--config", config, "--partitions", 16, "--dry-run");

    assertThat(shown.lines().filter(line -> line.matches("[ \\d]+"))).hasSize(16);
    assertThat(shown)
        .containsPattern(" 1 +0 +\\d+  old\\n")
        .containsPattern(" 2 +2 +\\d+  acme\\n");
    assertThat(run(1, "restore-from", backup, "--config", config)).contains("add --partitions 4");
    assertThat(run(2, "restore-from", backup, "--config", config, "--partitions", 8))
        .contains("make them equal");
    assertThat(run(2, "restore-from", backup, "--config", config, "--partitions", 3, "--dry-run"))
        .contains("power of two");
    assertThat(folder.resolve("north")).doesNotExist();
  }

  private static String patch(String status) {
    return "{'command':'patch','fields':{'status':'" + status + "'}}";
  }

  private static void assertRestored(TestApi api) throws Exception {
    assertThat(api.value("old")).isEqualTo(BURST);
    api.get("/v1/entities/counter/secret").expect(410);
    for (String id : PARTS) {
      assertThat(api.value(id)).isEqualTo(1);
    }
    assertThat(api.get("/v1/data/color").json().path("value").asText()).isEqualTo("red");
    for (String id : IDS) {
      String inSession = "/v1/entities/counter/" + id + "?read=session";
      api.get(inSession, "Converge-Context", keptToken).expect(200);
      api.get(inSession, "Converge-Context", lostToken).expect(410);
      api.increment(id, "first").expect(200);
      assertThat(api.value(id)).isEqualTo(1);
    }
  }

  private static List<String> fedIds(TestApi api, String filter) throws Exception {
    List<String> ids = new ArrayList<>();
    JsonNode page = api.get("/v1/feed?from=oldest&limit=10" + filter).json();
    while (!page.path("events").isEmpty()) {
      page.path("events").forEach(event -> ids.add(event.path("id").asText()));
      page = api.get("/v1/feed?limit=10&from=" + page.path("next").asText() + filter).json();
    }
    return ids;
  }

  private Path config(String name, int node, int partitions, String more) throws IOException {
    String text =
        Loopback.settings(named(name, node), folder.resolve(name))
            + """
            converge {
              node.drain-time = 0s
              partitions.count = %s
              documents.contract.resolver = manual
              %s
            }
            """
                .formatted(partitions, more);
    return Files.writeString(folder.resolve(name + ".conf"), text);
  }

  private Peer named(String name, int node) {
    return new Peer(name, peers.get(node).remote(), peers.get(node).http());
  }

  private String peer(String name, int node) {
    return "peers = [" + Loopback.entry(named(name, node)) + "]";
  }

  private TestApi start(Path config, int node) throws Exception {
    LoadedConfig loaded = ConfigLoader.load(config);
    running.add(ConvergeNode.start(loaded.node()));
    return api(node);
  }

  private TestApi api(int node) {
    return new TestApi(URI.create("http://" + peers.get(node).http()));
  }
}
