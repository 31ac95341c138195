package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.json.Json;
import dev.converge.node.recording.LiveRecording;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.wire.LogEntry;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices come back after every event that they had seen or missed has left the journal. */
@Tag("integration")
@Tag("any-partitions")
class LongAbsenceTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Enough for an entity to write a checkpoint when it leaves memory. */
  private static final int EVENTS = 120;

  private static final int PARTITIONS = Integer.getInteger("converge.partitions.count", 1);
  private static final CounterType COUNTER = new CounterType();

  @TempDir static Path folder;
  private final NodeGroup group = new NodeGroup(1);
  private final Endpoint at = group.peers().get(0).http();

  private ConvergeNode start() throws Exception {
    EntitiesConfig usual = EntitiesConfig.DEFAULT;
    EntitiesConfig soonIdle =
        new EntitiesConfig(
            Duration.ofSeconds(1),
            usual.maxLive(),
            usual.askTimeout(),
            usual.promiseInterval(),
            usual.retention(),
            usual.archive(),
            usual.plugins(),
            Map.of());
    return ConvergeNode.start(
        group.config(0).dataDir(folder.resolve("node")).entities(soonIdle).build(),
        ConfigFactory.empty());
  }

  private EdgeClient open(String device) {
    return EdgeClient.open(
        EdgeConfig.in(folder.resolve(device).toFile())
            .device(device)
            .type(COUNTER)
            .gateway("http://" + at));
  }

  private static void count(ConvergeNode node, String id) {
    var counter = node.entities().get(COUNTER.type(), id);
    IntStream.range(0, EVENTS)
        .mapToObj(i -> counter.run(new CounterType.Add(BigInteger.ONE)).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    counter
        .get()
        .thenCompose(all -> counter.awaitFinal(all.version(), LIMIT))
        .toCompletableFuture()
        .join();
  }

  private static void awaitConfirmed(EdgeClient phone, String id, int value) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(phone.entities()).contains(new EntityName("counter", id));
          var view = phone.entity("counter", id).view();
          assertThat(view.value().path("value").asInt()).isEqualTo(value);
          assertThat(view.pending()).isZero();
        });
  }

  @Test
  void theyGetOnlyWhatChangedAndKeepTheirPendingWritesWithOrWithoutTheIndex() throws Exception {
    Phone reader = new Phone("reader", Filter.all("counter", ""));
    String checkpoint;
    ConvergeNode first = start();
    try {
      count(first, "same");
      count(first, "changed");
      checkpoint = reader.changes(at, null, 0).from();
      for (String device : List.of("index", "scan")) {
        try (EdgeClient phone = open(device)) {
          phone.want("counter", "");
          awaitConfirmed(phone, "changed", EVENTS);
          phone.pause();
          phone.entity("counter", "changed").write(Json.object().put("command", "increment"));
        }
      }
      count(first, "changed");
      count(first, "new");
      await().atMost(LIMIT).until(() -> first.entities().status().live() == 0);
    } finally {
      first.stop();
    }
    compactAll();

    int expected = 2 * EVENTS;
    for (String source : List.of("index", "scan")) {
      ConvergeNode node = start();
      LiveRecording recording = new LiveRecording("http://" + at, source, 1);
      try (EdgeClient phone = open(source)) {
        awaitConfirmed(phone, "changed", ++expected);
        awaitConfirmed(phone, "new", EVENTS);
        assertThat(LiveRecording.replay(recording.text(), List.of(COUNTER)))
            .as("a replay from the checkpoint")
            .contains("1 replayed with the same outcome", "The replay matches the recording.");
        reader.connect(at);
        assertThat(reader.changes(at, checkpoint, 0).items())
            .extracting(EntityState::id)
            .containsExactly("changed", "new");
        assertThat(Phone.metrics(at))
            .contains("converge_sync_lookups_total{source=\"" + source + "\"}");
      } finally {
        node.stop();
      }
      for (int partition = 0; partition < PARTITIONS; partition++) {
        Files.delete(journalFolder(partition).resolve("scope-index.db"));
      }
    }
  }

  private static Path journalFolder(int partition) {
    return folder.resolve(PARTITIONS == 1 ? "node" : "node/partitions/" + partition);
  }

  private static void compactAll() {
    assertThat(IntStream.range(0, PARTITIONS).mapToLong(LongAbsenceTest::compact).sum())
        .isEqualTo(4 * EVENTS);
  }

  /** Raises the floor and compacts, as the node does by itself after an hour and a week. */
  private static long compact(int partition) {
    String replica = new PartitionId(partition, PARTITIONS).replicaName("node-1");
    try (JournalDatabase journal =
        JournalDatabase.open(journalFolder(partition), replica, () -> 1)) {
      VersionVector all = journal.held();
      journal.append((promise, held) -> new LogEntry.Floor(all)).toCompletableFuture().join();
      HybridTimestamp end = new HybridTimestamp(System.currentTimeMillis() + LIMIT.toMillis(), 0);
      return journal
          .compact(new Retention(end, all, all, end), (id, saved) -> true, null, "", 10)
          .rows();
    }
  }
}
