package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Json;
import dev.converge.node.recording.LiveRecording;
import dev.converge.node.sync.DeviceTransfers;
import dev.converge.node.sync.Phone;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionLayout;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices at a node with four partitions. */
@Tag("integration")
class DevicesOverPartitionsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);

  /** A tenant of each partition, in the order of their numbers. */
  private static final List<String> TENANTS = List.of("south", "east", "acme", "north");

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static Endpoint http;

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    http = group.peers().get(0).http();
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder.resolve("node"))
                .documents(
                    Map.of(
                        "account",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE,
                            OnDeleteUpdate.DELETE_WINS,
                            OnCreateCreate.FIRST_WINS)))
                .edge(
                    dev.converge.node.config.EdgeConfig.DEFAULT.withTelemetry(
                        new TelemetryConfig(Duration.ZERO, Optional.empty(), Duration.ZERO)))
                .build(),
            ConfigFactory.parseString("converge.partitions { count = 4, key-segments = 1 }"));
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static EdgeConfig device(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile()).device(name).gateway("http://" + http);
  }

  private static JsonNode add(String item) {
    return Json.tree(Map.of("command", "add", "item", item));
  }

  private static HttpResponse<String> call(String method, String path, String body)
      throws Exception {
    return Requests.text(http, method, path, body);
  }

  private static void await(Callable<Boolean> condition) {
    Waits.await("the condition").until(condition);
  }

  /** Syncs until a sync succeeds with nothing left to send. */
  private static void settle(EdgeClient device) throws Exception {
    device.resume();
    await(() -> {
      QueueStatistics queue = device.queue().statistics();
      boolean isSent = queue.pending() + queue.sending() == 0;
      return device.sync().get(LIMIT.toSeconds(), TimeUnit.SECONDS).error() == null && isSent;
    });
  }

  /** Adds an item to a cart from another device, once the partition takes writes. */
  private static void write(String cart, String item) throws Exception {
    Phone writer = new Phone("writer-" + Long.toUnsignedString(System.nanoTime()));
    WriteItem write = writer.item("cart", cart, add(item).toString(), "");
    await(() -> writer.write(http, write).get(0).is() == Verdict.Is.APPLIED);
  }

  @Test
  void offlineWritesReachEveryPartitionAndAFirstLoadReturnsThemInPages() throws Exception {
    // Together larger than a page.
    String large = "x".repeat(20_000);
    List<String> carts = new ArrayList<>();
    try (EdgeClient van = EdgeClient.open(device("van"))) {
      van.pause();
      for (String tenant : TENANTS) {
        for (int i = 0; i < 5; i++) {
          String cart = "load-" + tenant + "-" + i + "/cart";
          carts.add(cart);
          van.entity("cart", cart).write(add(large));
        }
      }
      settle(van);
    }
    assertThat(carts.stream().map(LAYOUT::partitionOf)).contains(0, 1, 2, 3);

    Phone pager = new Phone("pager", Filter.all("cart", "load-"));
    Frame.Changes page = pager.changes(http, null, 0);
    assertThat(page.more()).isTrue();
    List<EntityState> states = new ArrayList<>(page.items());
    while (page.more()) {
      page = pager.changes(http, page.from(), 0);
      states.addAll(page.items());
    }
    assertThat(states).extracting(EntityState::id).containsExactlyInAnyOrderElementsOf(carts);

    try (EdgeClient office = EdgeClient.open(device("office"))) {
      office.want("cart", "load-");
      settle(office);
      assertThat(office.entities("cart", "load-")).hasSameSizeAs(carts);
    }
  }

  @Test
  void devicesShowTransfersWhole() {
    new DeviceTransfers("bank/").run(device("teller-1"), device("teller-2"), device("auditor"));
  }

  @Test
  void aBatchAcrossPartitionKeysIsRefusedWithTheRemedy() throws Exception {
    try (EdgeClient till = EdgeClient.open(device("spanning"))) {
      Written batch =
          till.batch(b -> {
            b.entity("cart", "east/span").write(add("tea"));
            b.entity("cart", "north/span").write(add("tea"));
          });

      assertThat(batch.verdict().get(LIMIT.toSeconds(), TimeUnit.SECONDS).why())
          .contains("partition keys", "common prefix");
      assertThat(till.queue().refused()).hasSize(2);
    }
  }

  @Test
  void theCursorOfOneTenantNamesOnePartition() throws Exception {
    for (String tenant : TENANTS) {
      write(tenant + "/cursor", "tea");
    }

    Frame.Changes changes = new Phone("tenant", Filter.all("cart", "acme/")).changes(http, null, 0);

    assertThat(changes.items()).extracting(EntityState::id).contains("acme/cursor");
    assertThat(SessionToken.parse(changes.from()).positions().entries().keySet())
        .extracting(ReplicaId::name)
        .containsExactly("_", "node-1.2");
  }

  @Test
  void aStateBecomesFinalOnADeviceAlthoughItsOtherPartitionsAreIdle() throws Exception {
    try (EdgeClient till = EdgeClient.open(device("till"))) {
      till.want("cart", "final-");
      till.entity("cart", "final-1").write(add("tea"));
      await(() -> {
        settle(till);
        return till.entity("cart", "final-1").view().isFinal();
      });
    }
  }

  @Test
  void aRepeatedWriteIsRefusedInAQuietPartition() throws Exception {
    Phone phone = new Phone("quiet", Filter.of("cart", "east/quiet"));
    phone.write(http, phone.item("cart", "east/quiet", "{'command':'checkout'}", ""));
    EntityState closed = phone.changes(http, null, 0).items().get(0);
    await(() -> phone.changes(http, null, 0).finalTo() >= closed.time());
    // Later than any watermark that is still planned.
    long tried = System.currentTimeMillis() + 500;
    WriteItem late =
        Phone.tried(phone.item("cart", "east/quiet", add("tea").toString(), closed.seen()), tried);

    await(() -> phone.write(http, late).get(0).is() == Verdict.Is.REFUSED);
  }

  @Test
  void aDeviceFollowsAPartitionThatReopensAndARevocationOutlastsThat() throws Exception {
    String enrolled = call("POST", "/v1/devices", "{\"device\":\"van-2\"}").body();
    String token = Json.read(enrolled.getBytes(StandardCharsets.UTF_8)).get("token").asText();
    int partition = LAYOUT.partitionOf("van-2");
    String cart = TENANTS.get(partition) + "/reopened";
    write(cart, "tea");
    try (EdgeClient van = EdgeClient.open(device("van-2").credential(token))) {
      van.want("cart", cart);
      settle(van);

      node.partitions().restart(partition).toCompletableFuture().get(60, TimeUnit.SECONDS);
      write(cart, "milk");
      await(() -> van.entity("cart", cart).view().value().toString().contains("milk"));

      assertThat(call("DELETE", "/v1/devices/van-2", "").statusCode()).isEqualTo(204);
      await(() -> van.stopped().isPresent());
      assertThat(van.stopped().orElseThrow().code()).isEqualTo(Frame.Problem.REVOKED);
    }

    node.partitions().restart(partition).toCompletableFuture().get(60, TimeUnit.SECONDS);
    Phone namesake = new Phone("van-2");
    assertThat(((Frame.Problem) namesake.connect(http, namesake.hello(1, 1))).code())
        .isEqualTo(Frame.Problem.REVOKED);
    assertThat(call("GET", "/v1/devices?prefix=van-2", "").body()).contains("\"revoked\":true");
    write(cart, "honey"); // leaves the partition writable for the other tests
  }

  @Test
  void telemetryIsArchivedInTheDirectoryOfItsPartition() throws Exception {
    for (String name : List.of("sensor-1", "sensor-2")) {
      try (EdgeTelemetry sensor = EdgeTelemetry.open(device(name), TelemetryOptions.DEFAULT)) {
        sensor.append("door", Map.of("angle", 45));
        assertThat(sensor.flush()).succeedsWithin(LIMIT);
      }
      Path cold = folder.resolve("node/partitions/" + LAYOUT.partitionOf(name) + "/telemetry");
      await(() -> Files.exists(cold.resolve(name).resolve("manifest.json")));
      assertThat(call("GET", "/v1/telemetry/" + name, "").body().lines())
          .singleElement()
          .asString()
          .contains("\"angle\":45");
    }
  }

  @Test
  void aRecordingOfWritesToSeveralPartitionsIsReplayed() throws Exception {
    LiveRecording recording = new LiveRecording("http://" + http, "recorded", 2);
    Phone phone = new Phone("recorded");

    phone.write(
        http,
        phone.item("cart", "north/recorded", add("tea").toString(), ""),
        phone.item("cart", "south/recorded", add("milk").toString(), ""));

    assertThat(LiveRecording.replay(recording.text(), List.of(new CartType())))
        .contains("2 replayed with the same outcome", "The replay matches the recording.");
  }
}
