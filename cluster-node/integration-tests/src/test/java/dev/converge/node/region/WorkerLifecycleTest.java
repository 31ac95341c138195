package dev.converge.node.region;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.json.Json;
import dev.converge.node.storage.PartitionMove;
import dev.converge.node.testing.Requests;
import dev.converge.replica.Partition;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that start, are fenced and are replaced. The rollout comes last, as it ends the two. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkerLifecycleTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Set<String> CAUSES_AT_START = ConcurrentHashMap.newKeySet();

  @TempDir static Path directory;
  private static TestRegion region;

  @BeforeAll
  static void start() throws Exception {
    region =
        new TestRegion(directory, "eu", 4)
            .settings("converge.node.stop-timeout = 2m, pekko.cluster.app-version = 0.0.0-rb");
    FutureTask<TestRegion> first = new FutureTask<>(() -> region.start(1));
    new Thread(first).start();
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptions()
        .until(() -> first.isDone() || isReady(get(1, "/health/ready")));
    first.get().start(2);
  }

  private static boolean isReady(HttpResponse<byte[]> readiness) {
    JsonNode cause = Json.read(readiness.body()).path("cause");
    if (cause.isTextual()) {
      CAUSES_AT_START.add(cause.asText());
    }
    return readiness.statusCode() == 200;
  }

  @AfterAll
  static void stop() {
    if (region != null) {
      region.close();
    }
  }

  private static HttpResponse<byte[]> get(int worker, String path)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(region.http(worker).resolve(path)).build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  private static int post(int worker, String path, String body)
      throws IOException, InterruptedException {
    return Requests.text(region.http(worker), "POST", path, body).statusCode();
  }

  @Test
  @Order(1)
  void aStartingWorkerDoesNotBlameItsDatabase() {
    assertThat(CAUSES_AT_START).isNotEmpty().isSubsetOf("starting", "joining");
  }

  /** After a pause, the store and the journal race to find that another worker has been there. */
  @ParameterizedTest
  @Order(2)
  @ValueSource(strings = {"tables_owner", "log_head"})
  void aWorkerThatIsFencedOpensThePartitionAgainAndKeepsRunning(String table) throws Exception {
    ConvergeNode node = region.node(1);
    Partition before = region.partitions(1).open().get(0);
    int number = before.id().number();
    // Enough keys to reach every partition.
    List<String> keys = IntStream.range(0, 24).mapToObj(i -> "/v1/data/" + table + i).toList();
    String set = "{'type':'lwwregister','op':'set','value':'x'}";
    for (String key : keys) {
      await().atMost(LIMIT).pollDelay(Duration.ZERO).until(() -> post(1, key, set) == 200);
    }

    TestPostgres.execute(
        region.databases().get(0),
        "UPDATE public_p%s.%s SET owner = owner + 1".formatted(number, table));

    CompletableFuture<Void> ended = node.terminated().toCompletableFuture();
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> {
          if (ended.isDone()) {
            return true;
          }
          for (String key : keys) {
            post(1, key, set);
          }
          return region.partitions(1).find(number).filter(it -> it != before).isPresent();
        });
    assertThat(ended).isNotDone();
    region.awaitBalanced();
    for (String key : keys) {
      await().atMost(LIMIT).pollDelay(Duration.ZERO).until(() -> post(1, key, set) == 200);
    }
  }

  /** Otherwise it would leave the region as if it could not reach that server, and stay out. */
  @Test
  @Order(3)
  void aWorkerThatWaitsForAPartitionWatchesAServerToWhichAnotherHasMoved() throws Exception {
    int moved = region.node(1).hostedPartitions().get(0);
    int other = region.node(2).hostedPartitions().get(0);
    new PartitionMove(
            ConfigLoader.load(region.configFile(1)).node(),
            region.databases(),
            moved,
            Duration.ZERO)
        .to(TestPostgres.newDatabase(), step -> {});

    TestPostgres.execute(
        region.databases().get(0),
        "UPDATE converge_leases SET owner = 'a move' WHERE name = '%s'"
            .formatted(LeaseTable.ofPartition(other)));

    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(region.partitions(1).region().orElseThrow().workers())
                .hasSize(2)
                .allSatisfy(it -> assertThat(it.facts().get("servers/1")).isNotEmpty()));
    TestPostgres.execute(
        region.databases().get(0), "DELETE FROM converge_leases WHERE owner = 'a move'");
    region.awaitBalanced();
  }

  @Test
  @Order(4)
  void aRolloutMovesPartitionsOnlyToTheNewWorkerAndWaitsForASlowHandover() throws Exception {
    // Lower than the old version, as after a rollback.
    ConvergeNode newer = region.settings("pekko.cluster.app-version = 0.0.0-ra").launch(3);
    await("its share").atMost(LIMIT).until(() -> !newer.hostedPartitions().isEmpty());
    region.awaitBalanced();
    List<Integer> staying = region.node(1).hostedPartitions();
    CompletableFuture<Void> closing = new CompletableFuture<>();
    CompletableFuture<Void> mayClose = new CompletableFuture<>();
    region
        .partitions(2)
        .open()
        .get(0)
        .onClose(() -> {
          closing.complete(null);
          mayClose.join();
        });

    FutureTask<Void> stop = new FutureTask<>(() -> region.stop(2), null);
    try {
      new Thread(stop).start();
      await().atMost(LIMIT).until(closing::isDone);
      await("it serves beyond the default limit of the handover")
          .during(Duration.ofSeconds(6))
          .atMost(LIMIT)
          .until(() -> get(2, "/health/live").statusCode() == 200);
    } finally {
      mayClose.complete(null);
    }
    stop.get();

    await().atMost(LIMIT).until(() -> newer.hostedPartitions().size() == 4 - staying.size());
    assertThat(region.node(1).hostedPartitions()).isEqualTo(staying);
  }
}
