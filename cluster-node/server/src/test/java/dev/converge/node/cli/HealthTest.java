package dev.converge.node.cli;

import static dev.converge.node.cli.status.WatchedNode.INCREMENT;
import static dev.converge.node.cli.status.WatchedNode.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.status.WatchedNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfigBuilder;
import dev.converge.node.lifecycle.Reboot;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.membership.loss.BootId;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** For each cause, every view of a node's health agrees with its writes, and recovers. */
@Tag("integration")
class HealthTest {
  private static final int MIB = 1 << 20;

  private final List<Peer> peers = new NodeGroup(3).peers();
  private final int databasePort = Loopback.port();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @TempDir Path folder;

  @BeforeEach
  void recordTheLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void close() throws Exception {
    root.detachAppender(log);
    for (AutoCloseable part : opened) {
      part.close();
    }
  }

  private <T extends AutoCloseable> T open(T part) {
    opened.push(part);
    return part;
  }

  private List<String> warnings() {
    return log.list.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private NodeConfigBuilder config(int number) {
    Peer self = peers.get(number - 1);
    return Loopback.config(self, folder.resolve(self.name()));
  }

  private NodeConfig oneOfThree(int number) {
    // Only a node that does not flush can have lost commits in a reboot.
    return config(number).peers(peers).build();
  }

  private ConvergeNode start(NodeConfig config) throws Exception {
    return open(ConvergeNode.builder(config).start());
  }

  @Test
  void aFullDiskIsAnnouncedRefusesWritesAndLosesNothing() throws Exception {
    Tmpfs disk = open(Tmpfs.mount(folder.resolve("disk"), 64));
    NodeConfig config = config(1).dataDir(disk.root().resolve("data")).build();
    ConvergeNode running = start(config);
    WatchedNode node = new WatchedNode(config);
    node.awaitReady();

    disk.leave(5 * MIB);
    await().atMost(LIMIT).until(() -> node.status(0).contains("node-1 disk-low: "));
    assertThat(node.get("/metrics").body()).contains("converge_disk_low 1.0");
    node.awaitReady();

    disk.leave(0);
    // A failed background commit has the same cause, but only the next sample suspends writes.
    await().atMost(LIMIT).until(() -> warnings().toString().contains("until space is freed"));
    node.awaitNotReady("disk-full");
    assertThat(node.command()).isEqualTo(503);
    assertThat(node.update()).isEqualTo(507);
    assertThat(node.json("/v1/data/k").path("value").asInt()).isEqualTo(2);
    assertThat(warnings())
        .filteredOn(line -> line.contains("writes are rejected until space is freed"))
        .hasSize(1);

    disk.free();
    node.awaitReady();
    running.stop();
    start(config);
    assertThat(node.json("/v1/data/k").path("value").asInt()).isEqualTo(3);
    assertThat(node.json("/v1/entities/counter/c").at("/state/value").asInt()).isEqualTo(3);
  }

  @Test
  void writesThatDoNotFitAreAnsweredAndCountOnceWhenRepeated() throws Exception {
    Tmpfs disk = open(Tmpfs.mount(folder.resolve("disk"), 8));
    NodeConfig config = config(1).dataDir(disk.root().resolve("data")).build();
    start(config);
    WatchedNode node = new WatchedNode(config);
    node.awaitReady();
    // More than the reserve, so that the database itself runs out of space.
    disk.leave(250_000);

    String text = "x".repeat(450_000);
    String insert = "{\"type\":\"text\",\"op\":\"insert\",\"index\":0,\"text\":\"" + text + "\"}";
    String path = "/v1/data/large?timeout=2s&late=accept";
    String run = Requests.runOf(URI.create("http://" + config.http()));
    String[] key = {"Idempotency-Key", "once", "Converge-Run", run};
    for (int attempt = 0; attempt < 3; attempt++) {
      HttpResponse<String> pending = node.post(path, insert, key);
      assertThat(pending.statusCode()).as(pending.body()).isEqualTo(503);
      assertThat(pending.body()).contains("/problems/no-answer").doesNotContain("stands");
    }
    node.awaitNotReady("disk-full");
    assertThat(node.post("/v1/data/k", INCREMENT).statusCode()).isEqualTo(507);
    assertThat(warnings())
        .noneMatch(line -> line.contains("rollback"))
        .filteredOn(line -> line.contains("Cannot save the store"))
        .singleElement()
        .asString()
        .contains("disk is full");

    disk.free();
    node.awaitReady();
    assertThat(node.post(path, insert, key).statusCode()).isEqualTo(200);
    assertThat(node.json("/v1/data/large").path("value").asText().length())
        .isEqualTo(text.length());
  }

  private EmbeddedPostgres postgres() {
    try {
      return open(
          EmbeddedPostgres.builder()
              .setPort(databasePort)
              .setDataDirectory(folder.resolve("postgres"))
              .setCleanDataDirectory(false)
              .start());
    } catch (IOException | IllegalStateException e) {
      return abort("PostgreSQL cannot run here: " + e);
    }
  }

  @Test
  void aDatabaseServerThatStopsIsNoticedWithoutWrites() throws Exception {
    EmbeddedPostgres server = postgres();
    DatabaseConfig database =
        new DatabaseConfig(
            DatabaseConfig.Kind.POSTGRESQL,
            "jdbc:postgresql://127.0.0.1:" + server.getPort() + "/postgres",
            "postgres",
            "",
            DatabaseConfig.Durability.POWER);
    NodeConfig config = config(1).database(database).build();
    ConvergeNode running = start(config);
    WatchedNode node = new WatchedNode(config);
    node.awaitReady();

    server.close();
    node.awaitNotReady("database-unavailable");
    await().atMost(LIMIT).until(() -> warnings().toString().contains("Cannot save the store"));
    assertThat(node.update()).isEqualTo(503);
    assertThat(node.command()).isEqualTo(503);

    postgres();
    node.awaitReady();
    assertThat(node.json("/v1/data/k").path("value").asInt()).isEqualTo(2);

    NodeConfig second =
        Loopback.config(Loopback.peer("node-1"), folder.resolve("second"))
            .database(database)
            .build();
    start(second);
    await().atMost(LIMIT).until(() -> running.notReadyCause().orElse("").equals("fenced"));
    new WatchedNode(second).awaitReady();
  }

  @Test
  void aDrainingNodeIsNotReadyButStillCommits() throws Exception {
    NodeConfig config = config(1).drainTime(Duration.ofSeconds(6)).build();
    start(config);
    WatchedNode node = new WatchedNode(config);
    node.awaitReady();

    assertThat(node.post("/v1/drain", "").statusCode()).isEqualTo(202);
    assertThat(node.command()).isEqualTo(200);
    assertThat(node.update()).isEqualTo(200);
    node.awaitNotReady("draining");
  }

  @Test
  void aRebootedNodeNeedsAMajorityAndARetiredOneARestart() throws Exception {
    assumeTrue(BootId.read() != null, "this system has no boot id");
    ConvergeNode first = open(ConvergeNode.start(oneOfThree(1), FirstStart.BEFORE_A_PEER));
    ConvergeNode second = open(ConvergeNode.start(oneOfThree(2), FirstStart.BEFORE_A_PEER));
    ConvergeNode third = start(oneOfThree(3));
    List<WatchedNode> nodes =
        IntStream.of(1, 2, 3).mapToObj(this::oneOfThree).map(WatchedNode::new).toList();
    for (WatchedNode node : nodes) {
      await().atMost(LIMIT).until(() -> node.json("/v1/replicas").path("epoch").asInt() == 0);
      node.awaitReady();
    }

    assertThat(nodes.get(0).post("/v1/replicas/retire", "{\"replicas\":[\"node-3\"]}").statusCode())
        .isEqualTo(200);
    nodes.get(2).awaitNotReady("fenced");
    assertThat(nodes.get(2).command()).isEqualTo(503);
    third.stop();
    ConvergeNode joined = start(oneOfThree(3));
    nodes.get(2).awaitReady();

    List.of(joined, first, second).forEach(ConvergeNode::stop);
    Reboot.imitate(oneOfThree(2).dataDir());
    RestartingNode rebooted = open(ConvergeNode.builder(oneOfThree(2)).startRestarting());
    nodes.get(1).awaitNotReady("checking");
    assertThat(nodes.get(1).command()).isEqualTo(503);
    start(oneOfThree(1));
    nodes.get(1).awaitReady();
    assertThat(rebooted.node().isReady()).isTrue();
    assertThat(nodes.get(1).json("/v1/status").path("replica").asText()).isEqualTo("node-2~2");
  }
}
