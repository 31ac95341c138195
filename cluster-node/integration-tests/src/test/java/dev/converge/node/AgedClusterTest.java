package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.sync.SyncSocketClient;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerEnvelope;
import dev.converge.replica.wire.PeerMessage;
import dev.converge.replica.wire.PeerMessageCodec;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens, cursors, heartbeats and rows of a cluster whose nodes have had many incarnations. */
@Tag("integration")
class AgedClusterTest {
  @TempDir Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;
  private Deployment deployment;

  /** One counter in each partition. */
  private List<String> ids;

  private int increments;
  private String session = SessionToken.EMPTY.text();
  private String feedCursor = "start";
  private int fed;
  private @Nullable String syncCursor;
  private String history = "";

  private void start(int partitions, Supplier<DatabaseConfig> databases, boolean hasRegions) {
    cluster = new ClockedCluster(folder, 3, clock, databases);
    cluster.restartEndedNodes();
    if (hasRegions) {
      cluster.useRegions();
    }
    var settings =
        ConfigFactory.parseString(
            "converge { partitions.count = %s, replicas.suspend-after = 10s }"
                .formatted(partitions));
    deployment = new Deployment(Deployment.BUILT_IN.offers(), node -> node.settings(settings));
    cluster.start(deployment, 0, 1, 2);
    Map<Integer, String> byPartition = new TreeMap<>();
    for (int i = 0; byPartition.size() < partitions; i++) {
      byPartition.putIfAbsent(cluster.node(0).partitions().layout().partitionOf("c" + i), "c" + i);
    }
    ids = List.copyOf(byPartition.values());
    awaitMembers();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void sizesStayTheSameAndPositionsStayExact(int partitions) throws Exception {
    age(partitions, 1, 3, 1.5);
    cluster.backUpAndRestore(0, deployment);
    use();
  }

  @Test
  @Tag("full")
  void sixtyFourPartitionsAfterTwentyReturnsAndTwentyRejoins() throws Exception {
    age(64, 20, 20, 1.5);
  }

  /** Orderly restarts add no log, so ten years have about 120. */
  @Test
  @Tag("full")
  void onePartitionWithTheLogsOfTenYears() throws Exception {
    age(1, 0, 120, 1.2);
    // In turns, so that warming up and background work affect both alike.
    for (int round = 0; round < 3; round++) {
      System.out.printf(
          "CPU time of a command: %s us for the oldest entity, %s us for a new one%n",
          cpuMicrosOfACommand(ids.get(0)), cpuMicrosOfACommand("new" + round));
    }
  }

  /** Measures the whole process, which runs all three nodes and the client. */
  private long cpuMicrosOfACommand(String id) {
    int commands = 300;
    Duration before = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    for (int i = 0; i < commands; i++) {
      cluster.write(i % 3, "counter/" + id, json("{'command':'increment'}")).expect(200);
    }
    cluster.replicate();
    Duration after = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    return after.minus(before).toNanos() / 1_000 / commands;
  }

  @Test
  void workersShortenTheCursorsOfPartitionsThatTheyDoNotHost() throws Exception {
    start(
        4,
        () ->
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                TestPostgres.newDatabase(),
                "postgres",
                "",
                DatabaseConfig.Durability.POWER),
        true);
    use();
    int first = syncCursor.length();
    for (int round = 0; round < 2; round++) {
      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(deployment, 2);
      use();
    }
    assertThat(syncCursor).hasSizeLessThan(first * 12 / 10);
    assertThat(SessionToken.parse(session).positions().entries()).hasSize(3 * 4);
  }

  private void age(int partitions, int returns, int rejoins, double growth) throws Exception {
    start(partitions, () -> DatabaseConfig.DEFAULT, false);
    use();
    Map<String, Integer> first = sizes();
    int firstEvent = ((LogEntry.Event) lastRow().entry()).encoded().length;
    String firstSession = session;
    String firstCart = addTea(0);
    for (int round = 0; round < returns + rejoins; round++) {
      int node = round % 3;
      addTea(node);
      cluster.replicate();
      // Otherwise the nodes count as flapping, and a suspended one delays its return by minutes.
      clock.advance(Duration.ofMinutes(1));
      renew(node, round < returns);
      use();
    }
    Map<String, Integer> last = sizes();
    System.out.printf(
        "first %s%nlast %s%nan event of the oldest entity: %s, then %s bytes%n",
        first, last, firstEvent, ((LogEntry.Event) lastRow().entry()).encoded().length);
    first.forEach((what, size) ->
        assertThat((double) last.get(what)).as(what).isLessThanOrEqualTo(growth * size));

    // A removal takes exactly the additions that its context has, listed or not.
    String lastCart = addTea((returns + rejoins - 1) % 3);
    assertThat(SessionToken.parse(lastCart).positions().entries()).hasSize(1);
    addTea(0);
    assertThat(removeTea(firstCart)).isEqualTo(returns + rejoins + 2);
    assertThat(removeTea(lastCart)).isOne();
    session += "," + firstSession;
    use();
    assertThat((double) session.length()).isLessThanOrEqualTo(growth * firstSession.length());
  }

  private String addTea(int node) {
    // Concurrent with all others, so that no context covers an addition by causality.
    return cluster
        .write(node, "cart/c", json("{'command':'add','item':'tea'}"), SessionToken.EMPTY.text())
        .expect(200)
        .context();
  }

  private int removeTea(String context) {
    cluster.replicate();
    return cluster
        .write(1, "cart/c", json("{'command':'remove','item':'tea'}"), context)
        .expect(200)
        .body()
        .at("/state/items/tea")
        .asInt();
  }

  private List<ReplicaId> replicasOf(int node) {
    return cluster.node(node).partitions().open().stream().map(it -> it.database().self()).toList();
  }

  private void renew(int node, boolean hasTail) {
    List<ReplicaId> before = replicasOf(node);
    if (hasTail) {
      int other = (node + 1) % 3;
      cluster.node(node).faults().cut(Set.of(cluster.name(other), cluster.name((node + 2) % 3)));
      incrementAll(node);
      await("the suspension")
          .until(() ->
              cluster.node(other).partitions().open().stream()
                  .allMatch(it -> it.replicas().suspended().size() == 1));
      cluster.node(node).faults().heal();
    } else {
      cluster.post(node, "/v1/replicas/restore", json("{}"), "").expect(202);
    }
    await("the new incarnations")
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(replicasOf(node)).hasSameSizeAs(before).doesNotContainAnyElementsOf(before));
    awaitMembers();
  }

  private void awaitMembers() {
    for (int node : cluster.running()) {
      await(cluster.name(node) + " is active")
          .ignoreExceptions()
          .until(() ->
              cluster.node(node).isReady()
                  && cluster.node(node).partitions().open().stream()
                      .map(it -> it.replicas())
                      .allMatch(it ->
                          it.refusesWrites() == null
                              && it.suspended().isEmpty()
                              && !it.hasPendingTail()));
    }
  }

  /** Writes at every node, and continues the session, the device and the feed at each. */
  private void use() throws Exception {
    for (int node : cluster.running()) {
      incrementAll(node);
    }
    for (int node : cluster.running()) {
      for (String id : ids) {
        assertThat(
                inSession(
                        HttpRequest.newBuilder(
                            cluster.uri(
                                node, "/v1/entities/counter/" + id + "?read=session&timeout=60s")))
                    .at("/state/value")
                    .asInt())
            .isEqualTo(increments);
      }
      // Any state that a cursor has passed would come again if an omitted log were not restored.
      assertThat(sync(node)).containsExactlyInAnyOrderElementsOf(node == 0 ? ids : List.of());
      await("the feed").pollInSameThread().until(() -> readFeed(node) >= increments);
      assertThat(fed).isEqualTo(increments);
    }
  }

  private void incrementAll(int node) {
    increments++;
    for (String id : ids) {
      inSession(
          HttpRequest.newBuilder(cluster.uri(node, "/v1/entities/counter/" + id + "?timeout=60s"))
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString("{\"command\":\"increment\"}")));
    }
  }

  private JsonNode inSession(HttpRequest.Builder request) {
    HttpResponse<byte[]> response =
        Requests.HTTP
            .sendAsync(
                request.header("Converge-Context", session).timeout(Waits.LIMIT).build(),
                BodyHandlers.ofByteArray())
            .join();
    JsonNode body =
        Requests.Response.of(response.statusCode(), response.body(), "").expect(200).body();
    session = response.headers().firstValue("Converge-Session").orElseThrow();
    return body;
  }

  private int readFeed(int node) {
    JsonNode page =
        cluster
            .get(node, "/v1/feed?partition=0&type=counter&from=" + feedCursor)
            .expect(200)
            .body();
    feedCursor = page.path("next").asText();
    fed += page.path("events").size();
    return fed;
  }

  /** Returns the ids that a device gets after its cursor. */
  private Set<String> sync(int node) throws InterruptedException {
    URI gateway = cluster.uri(node, "");
    Set<String> changed = new TreeSet<>();
    try (SyncSocketClient device =
        new SyncSocketClient(new Endpoint(gateway.getHost(), gateway.getPort()), "")) {
      device
          .say(
              new Frame.Hello(
                  1,
                  1,
                  "phone",
                  "run",
                  "",
                  Map.of(),
                  List.of(Filter.all("counter", "")),
                  new TreeSet<>(),
                  0,
                  0,
                  0,
                  0,
                  Capabilities.DEVICE,
                  history))
          .next(Frame.Welcome.class);
      for (boolean hasMore = true; hasMore; ) {
        Frame frame = device.say(new Frame.Got(1, syncCursor, List.of(), 0)).next(Frame.class);
        if (frame instanceof Frame.Mark mark) {
          history = mark.history();
          frame = device.next(Frame.class);
        }
        assertThat(frame).isInstanceOf(Frame.Changes.class);
        Frame.Changes changes = (Frame.Changes) frame;
        changes.items().forEach(state -> changed.add(state.id()));
        syncCursor = changes.from();
        hasMore = changes.more();
      }
    }
    return changed;
  }

  private LogRow lastRow() {
    return lastRow("counter", ids.get(0));
  }

  private LogRow lastRow(String type, String id) {
    List<LogRow> rows =
        cluster.node(2).partitions().of(id).database().entityRows(type + "|" + id, 0, increments);
    return rows.get(rows.size() - 1);
  }

  /** Returns the bytes that a row adds to a message, once every node has written to its entity. */
  private int bytesOfARowOfANewEntity() {
    String id = String.format(Locale.ROOT, "%04d", increments);
    for (int node : cluster.running()) {
      cluster.write(node, "cart/" + id, json("{'command':'add','item':'tea'}")).expect(200);
      cluster.replicate();
    }
    LogRow row = lastRow("cart", id);
    return bytesOf(row.origin(), new PeerMessage.Rows(List.of(row), false))
        - bytesOf(row.origin(), new PeerMessage.Rows(List.of(), false));
  }

  private static int bytesOf(ReplicaId sender, PeerMessage message) {
    return PeerMessageCodec.encode(new PeerEnvelope(sender, 1, Forms.OWN, message)).length;
  }

  private Map<String, Integer> sizes() throws Exception {
    // A node lists a retired log as such at its next tick.
    for (int node : cluster.running()) {
      await("the lineage")
          .until(() ->
              cluster.node(node).partitions().open().stream()
                  .map(it -> it.database())
                  .allMatch(it -> it.lineage().shorten(it.held()).entries().size() == 3));
    }
    use();
    ReplicaLog log = cluster.node(0).partitions().get(0).database();
    var watermarks =
        log.held().entries().keySet().stream()
            .collect(Collectors.toMap(it -> it, it -> log.promise()));
    var heartbeat =
        new PeerMessage.Progress(1, 1, log.held(), true, watermarks, 0)
            .shortened(log.lineage(), log.held());
    return new TreeMap<>(
        Map.of(
            "session", session.length(),
            "context", cluster.read(0, "counter/" + ids.get(0)).context().length(),
            "sync cursor", syncCursor.length(),
            "device history", history.length(),
            "feed cursor", feedCursor.length(),
            "dependencies of a row", lastRow().after().entries().size(),
            "row of a new entity", bytesOfARowOfANewEntity(),
            "heartbeat", bytesOf(log.self(), heartbeat)));
  }
}
