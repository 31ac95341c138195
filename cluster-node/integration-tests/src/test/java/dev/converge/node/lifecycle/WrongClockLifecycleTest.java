package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import dev.converge.replica.clock.MachineClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Days in the life of two to five real nodes, of which a minority, or one of two, has a wrong
 * clock. Each day has a quiet night, and may have an outage and a network partition. No document
 * may expire early, no lease have two holders, and no acknowledged sale be missing.
 */
@Tag("integration")
class WrongClockLifecycleTest {
  private static final int DAYS = 4;
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long LIFETIME = Duration.ofHours(36).toMillis();
  private static final long LEASE = 10_000;
  private static final List<Long> ERRORS = List.of(4_000L, 20_000L, 1_200_000L, DAY, 21 * DAY);

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private final long began = clock.wallMillis();
  private final AtomicLongArray errors = new AtomicLongArray(5);

  /** The true time just before each note was written. */
  private final Map<String, Long> written = new LinkedHashMap<>();

  private Random random;
  private ClockedCluster cluster;
  private int size;
  private long believedUntil;
  private long sold;
  private long maybeSold;

  static LongStream seeds() {
    long first = Long.getLong("converge.seed", 1);
    return LongStream.range(first, first + Long.getLong("converge.seeds", 4));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nothingExpiresEarlyALeaseHasOneHolderAndNoSaleIsMissing(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    size = 2 + (int) (seed % 4);
    begin();
    for (int day = 1; day <= DAYS; day++) {
      live(day);
    }
    assertThat(believedUntil).as("the lease was granted").isPositive();
    // An isolated node may have dated events by its fast clock.
    clock.advance(Duration.ofDays(30));
    await("the expiry of all notes")
        .until(() -> written.keySet().stream().allMatch(id -> isDeleted(0, "note", id)));
    for (int node : cluster.running()) {
      long counted = cluster.read(node, "escrow/tea").expect(200).body().at("/state/sold").asLong();
      assertThat(counted).as("sales at %s", node).isPositive().isBetween(sold, sold + maybeSold);
    }
  }

  private void begin() {
    cluster = new ClockedCluster(folder, size, clock, Lifecycle.SQLITE);
    cluster.settings(
        """
        converge.lifetimes { note.expire-after = 36h, offer.expire-at = until }
        converge.timers.takeover-delay = 100ms
        """);
    recover();
    cluster.write(0, "escrow/tea", json("{'command':'add','amount':1000}")).expect(200);
    for (int day = 1; day <= DAYS; day++) {
      Instant noon = Instant.ofEpochMilli(began + day * DAY + DAY / 2);
      cluster
          .write(0, "offer/" + day, json("{'command':'patch','fields':{'until':'%s'}}", noon))
          .expect(200);
    }
    cluster.settle();
    work();
  }

  private void live(int day) {
    if (random.nextBoolean()) {
      cluster.stop(random.nextInt(size));
    }
    if (random.nextBoolean()) {
      partition();
    }
    for (int node = size - wrongClocks(); node < size; node++) {
      errors.set(node, ERRORS.get(random.nextInt(ERRORS.size())) * (random.nextBoolean() ? 1 : -1));
    }
    advanceTo(began + day * DAY);
    work();
    if (random.nextBoolean()) {
      cluster.stop(cluster.running().getLast());
    }
    reconnect();
    work();
    recover();
    // The day's offer expires on time, so whatever else was due has had its turn.
    advanceTo(began + day * DAY + DAY / 2 - 600_000);
    verify(day);
    advanceTo(began + day * DAY + DAY / 2 + 1_000);
    await("the expiry of offer " + day).until(() -> isDeleted(0, "offer", "" + day));
    verify(day + 1);
  }

  private int wrongClocks() {
    return Math.max(1, (size - 1) / 2);
  }

  private void advanceTo(long millis) {
    clock.advance(Duration.ofMillis(millis - clock.wallMillis()));
  }

  private void partition() {
    int first = 1 + random.nextInt(size - 1);
    for (int node : cluster.running()) {
      cluster
          .node(node)
          .faults()
          .cut(
              IntStream.range(0, size)
                  .filter(other -> (other < first) != (node < first))
                  .mapToObj(cluster::name)
                  .collect(Collectors.toSet()));
    }
  }

  private void reconnect() {
    List<Integer> running = cluster.running();
    running.forEach(node -> cluster.node(node).faults().heal());
    IntStream.range(0, size).filter(node -> !running.contains(node)).forEach(this::launch);
  }

  private void launch(int node) {
    MachineClock wrong = () -> clock.wallMillis() + errors.get(node);
    cluster.launch(
        node,
        node < size - wrongClocks()
            ? Deployment.BUILT_IN
            : new Deployment(Resolver.FIELD_MERGE, builder -> builder.clock(wrong)));
  }

  private void recover() {
    IntStream.range(0, size).forEach(node -> errors.set(node, 0));
    reconnect();
    for (int node : cluster.running()) {
      await("expiry runs at " + cluster.name(node))
          .until(() -> cluster.metrics(node).contains("converge_lifetime_paused 0"));
    }
    cluster.replicate();
  }

  /** Writes, sells and asks for the lease at each node, which may refuse any of that. */
  private void work() {
    for (int node : cluster.running().reversed()) {
      long sentAt = clock.wallMillis();
      String id = "n" + written.size();
      if (send(node, "note/" + id, "{'command':'patch','fields':{'a':1}}").status() == 200) {
        written.put(id, sentAt);
      }
      int sale = send(node, "escrow/tea", "{'command':'take','amount':1}").status();
      sold += sale == 200 ? 1 : 0;
      maybeSold += sale == 503 ? 1 : 0;
    }
    for (int node : cluster.running().reversed()) {
      long sentAt = clock.wallMillis();
      String acquire = "{'command':'acquire','owner':'o','durationMillis':" + LEASE + "}";
      if (send(node, "lease/job", acquire).status() == 200) {
        assertThat(clock.wallMillis()).as("a second holder").isGreaterThan(believedUntil);
        believedUntil = sentAt + LEASE * 4 / 5;
      }
    }
  }

  private Response send(int node, String entity, String command) {
    Response response = cluster.write(node, entity + "?timeout=1s", json(command));
    assertThat(response.status()).as("%s", response).isIn(200, 422, 503);
    return response;
  }

  private void verify(int firstLiveOffer) {
    for (int node : cluster.running()) {
      written.forEach((id, at) ->
          assertThat(isDeleted(node, "note", id) && clock.wallMillis() < at + LIFETIME - 1_000)
              .as("note %s has expired early at %s", id, cluster.name(node))
              .isFalse());
      for (int day = firstLiveOffer; day <= DAYS; day++) {
        assertThat(isDeleted(node, "offer", "" + day)).as("offer %s is deleted", day).isFalse();
      }
    }
  }

  private boolean isDeleted(int node, String type, String id) {
    return LifetimesTest.stored(cluster.node(node), type, id).status() == Document.Status.DELETED;
  }
}
