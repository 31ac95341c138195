package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A device that stays open through a whole lifecycle, with the first version of the ledger, behind
 * a load balancer that changes the gateway on every request. Each trouble surrounds an increment,
 * which the oracle then expects exactly once.
 */
final class TroubledDevice implements AutoCloseable {
  /** Something that happens to a device while it has a write to send. */
  enum Trouble {
    NARROWED_SCOPE,
    UNACCEPTABLE_WRITE,
    SUSPEND,
    CLOCK_STEP,
    FULL_DISK
  }

  private static final String NAME = "troubled";

  /** Only this device writes here, so that its increments cannot be stale. */
  private static final String COUNTER = "counter/troubled";

  private final ClockedCluster cluster;
  private final Oracle oracle;
  private final Random random;
  private final OfflineAuthors.Acknowledgements acknowledgements;
  private final FaultyPlatform platform;
  private final RoundRobin balancer;
  private final EdgeClient device;
  private volatile String token = "";

  TroubledDevice(
      ClockedCluster cluster,
      TestClock clock,
      Oracle oracle,
      Random random,
      OfflineAuthors.Acknowledgements acknowledgements)
      throws IOException {
    this.cluster = cluster;
    this.oracle = oracle;
    this.random = random;
    this.acknowledgements = acknowledgements;
    this.platform = new FaultyPlatform(clock);
    this.balancer = new RoundRobin(cluster);
    enrol("counter", "cart", "ledger");
    this.device =
        EdgeClient.open(
            cluster
                .deviceConfig(NAME)
                .type(HostedType.of(EntityType.of("ledger", Ledgers.V0::new).withStates()))
                .platform(platform)
                .credential(() -> token)
                .gateway(balancer.url())
                .httpOnly());
    write();
    catchUp();
  }

  private void enrol(String... types) {
    JsonNode enrolment = Json.tree(Map.of("device", NAME, "types", types));
    JsonNode enrolled = cluster.post(cluster.running().get(0), "/v1/devices", enrolment, "").body();
    assertThat(enrolled.has("token")).as("%s", enrolled).isTrue();
    token = enrolled.path("token").asText();
    cluster.settle();
  }

  void meet(Trouble trouble) {
    resume();
    switch (trouble) {
      case NARROWED_SCOPE -> narrowScope();
      case UNACCEPTABLE_WRITE -> {
        device.pause();
        Written foreign = entity("note/a").write(json("{'command':'patch','fields':{'a':1}}"));
        write();
        expectRefusal(foreign);
      }
      case SUSPEND -> {
        platform.suspend(Duration.ofSeconds(20 + random.nextInt(3_600)));
        write();
      }
      case CLOCK_STEP -> {
        platform.stepWallClock(Duration.ofHours(random.nextInt(49) - 24));
        write();
      }
      case FULL_DISK -> fillDisk();
    }
    catchUp();
  }

  private void narrowScope() {
    device.pause();
    Written lost = entity("cart/a").write(json("{'command':'add','item':'tea','quantity':1}"));
    write();
    enrol("counter", "ledger");
    expectRefusal(lost);
    await("the cart leaves the device")
        .untilAsserted(() -> {
          device.sync().join();
          assertThat(value(entity("cart/a"))).isEmpty();
        });
    enrol("counter", "cart", "ledger");
  }

  private void fillDisk() {
    device.pause();
    write();
    platform.isDiskFull = true;
    assertThatThrownBy(() -> entity(COUNTER).write(json("{'command':'increment'}")))
        .isInstanceOf(StorageFullException.class);
    platform.isDiskFull = false;
  }

  private void expectRefusal(Written write) {
    device.resume();
    await("a refusal")
        .until(() -> {
          sync();
          return write.verdict().isDone();
        });
    QueuedWrite refused = write.verdict().join();
    assertThat(refused.rule()).as("%s", refused).isEqualTo("not-allowed");
    device.queue().drop(write.number());
  }

  /** Makes a write safe that the next restore loses, so that the device has its last copy. */
  void writeAfterBackup() {
    resume();
    write();
    awaitEqual();
    device.pause();
  }

  private void write() {
    JsonNode command = json("{'command':'increment','by':%s}", 1 + random.nextInt(9));
    entity(COUNTER).write(command);
    acknowledgements.add(cluster.running().get(0), COUNTER, command, oracle.everything());
  }

  private void resume() {
    device.resume();
    await("a sync").until(this::sync);
  }

  private boolean sync() {
    boolean succeeded = device.sync().join().error() == null;
    if (device.queue().all().stream().anyMatch(it -> it.status() == Status.SENDING)) {
      cluster.passBatchDeadline();
    }
    return succeeded;
  }

  /** Waits until all writes are safe and the views equal the oracle's, then goes offline. */
  void catchUp() {
    device.resume();
    awaitEqual();
    cluster.acknowledge(entity(COUNTER).token());
    device.pause();
  }

  private void awaitEqual() {
    List<EdgeEntity> followed = List.of(entity(COUNTER), entity("cart/a"), entity("ledger/a"));
    await("the troubled device shows the oracle's states")
        .untilAsserted(() -> {
          assertThat(sync()).as("%s", device.status()).isTrue();
          assertThat(device.queue().unsent()).isEmpty();
          assertThat(value(followed.get(0))).isEqualTo(oracle.state(COUNTER, 0));
          assertThat(value(followed.get(1))).isEqualTo(oracle.state("cart/a", 0));
          assertThat(value(followed.get(2)).path("cents"))
              .as("%s", device.status())
              .isEqualTo(oracle.state("ledger/a", 0).path("cents"));
        });
  }

  private static JsonNode value(EdgeEntity entity) {
    JsonNode value = entity.view().value();
    return value.isNull() ? json("{}") : json("%s", value);
  }

  private EdgeEntity entity(String name) {
    String[] parts = name.split("/", 2);
    return device.entity(parts[0], parts[1]);
  }

  @Override
  public void close() {
    device.close();
    balancer.close();
  }
}
