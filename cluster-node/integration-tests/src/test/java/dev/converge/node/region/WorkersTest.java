package dev.converge.node.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Placement, leases and calls among the workers of one region. */
@Tag("integration")
class WorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir static Path directory;
  private static TestRegion region;
  private static final Map<String, AtomicInteger> RUNS = new ConcurrentHashMap<>();

  @BeforeAll
  static void start() throws Exception {
    region = new TestRegion(directory, "eu", 4).inRealTime();
    launch(1);
    launch(2);
    region.awaitBalanced();
  }

  @AfterAll
  static void stop() {
    if (region != null) {
      region.close();
    }
  }

  private static void launch(int worker) throws Exception {
    region.launch(worker);
    at(worker).serve("echo/1", request -> CompletableFuture.completedFuture(request.bytes()));
    at(worker)
        .serve(
            "fail/1",
            request -> CompletableFuture.failedFuture(new IllegalStateException("no luck")));
    at(worker)
        .serve(
            "count/1",
            request -> {
              RUNS.computeIfAbsent(new String(request.bytes(), UTF_8), it -> new AtomicInteger())
                  .incrementAndGet();
              return CompletableFuture.completedFuture(new byte[0]);
            });
  }

  private static Region at(int worker) {
    return region.partitions(worker).region().orElseThrow();
  }

  private static int hostedBy(int worker) {
    return region.partitions(worker).open().get(0).id().number();
  }

  private static CompletableFuture<byte[]> call(
      int from, int partition, String service, byte[] request, Delivery delivery) {
    return at(from).call(partition, service, request, delivery, LIMIT).toCompletableFuture();
  }

  @Test
  void aMessageOfManyFramesPassesAHopInBothDirections() {
    byte[] large = new byte[(8 << 20) + 17];
    new Random(1).nextBytes(large);

    assertThat(Arrays.equals(call(1, hostedBy(2), "echo/1", large, Delivery.ONCE).join(), large))
        .isTrue();
    assertThat(
            at(2).callWorker("eu-1", "echo/1", new byte[] {7}, LIMIT).toCompletableFuture().join())
        .containsExactly(7);
  }

  @Test
  void eachCallOfABurstGetsItsOwnResultWhateverHappensToTheOthers() {
    at(2).serve("hang/1", request -> new CompletableFuture<>());
    int partition = hostedBy(2);
    List<String> services = List.of("echo/1", "fail/1", "echo/1", "unknown/1");
    Random random = new Random(2);
    List<byte[]> requests = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      requests.add(new byte[i % 50 == 0 ? 1_000 * (100 + i / 20) : 8]);
      random.nextBytes(requests.get(i));
    }

    at(1).call(partition, "hang/1", new byte[0], Delivery.POLL, Duration.ofSeconds(1));
    List<CompletableFuture<byte[]>> responses = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      responses.add(call(1, partition, services.get(i % 4), requests.get(i), Delivery.ONCE));
    }

    for (int i = 0; i < requests.size(); i += 4) {
      assertThat(Arrays.equals(responses.get(i).join(), requests.get(i))).isTrue();
      assertThatThrownBy(responses.get(i + 1)::join).hasRootCauseMessage("no luck");
      assertThat(Arrays.equals(responses.get(i + 2).join(), requests.get(i + 2))).isTrue();
      assertThatThrownBy(responses.get(i + 3)::join).hasMessageContaining("no service unknown/1");
    }
  }

  @Test
  void theCallerLearnsThatAHandlerHasFailed() {
    assertThatThrownBy(
            () -> call(1, hostedBy(2), "fail/1", new byte[0], Delivery.REPEATABLE).join())
        .cause()
        .isInstanceOfSatisfying(CallException.class, e -> assertThat(e.isUnanswered()).isFalse())
        .hasMessage("no luck");
  }

  @Test
  void eachWorkerSeesWhatTheOthersHostAndPublish() {
    at(2).publish("color", () -> "green");

    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          Region.WorkerState other = at(1).workers().get(1);
          assertThat(other.name()).isEqualTo("eu-2");
          assertThat(other.partitions()).hasSize(2).contains(hostedBy(2));
          assertThat(other.facts()).containsEntry("color", "green");
        });
  }

  @Test
  void aRestartFailsNoCallRunsNoneTwiceAndMovesAPoll() throws Exception {
    int moving = hostedBy(1);
    CompletableFuture<Void> polling = new CompletableFuture<>();
    at(1)
        .serve(
            "poll/1",
            request -> {
              polling.complete(null);
              return new CompletableFuture<>();
            });
    at(2).serve("poll/1", request -> CompletableFuture.completedFuture(new byte[] {2}));
    CompletableFuture<byte[]> poll = call(2, moving, "poll/1", new byte[0], Delivery.POLL);
    polling.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Integer> load =
        CompletableFuture.supplyAsync(
            () -> {
              int sent = 0;
              for (; !isDone.get(); sent++) {
                call(2, sent % 4, "count/1", ("call-" + sent).getBytes(UTF_8), Delivery.ONCE)
                    .join();
              }
              return sent;
            },
            task -> new Thread(task).start());

    region.stop(1);
    try {
      assertThat(poll.join()).containsExactly(2);
      region.awaitBalanced();
      isDone.set(true);

      assertThat(RUNS)
          .hasSize(load.join())
          .allSatisfy((name, runs) -> assertThat(runs).hasValue(1));
    } finally {
      isDone.set(true);
      launch(1); // the other tests need it
      region.awaitBalanced();
    }
  }

  @Test
  void aPartitionWhoseLeaseIsTakenClosesAndReturnsWithIt() throws Exception {
    int partition = hostedBy(2);
    Partition before = region.partitions(2).get(partition);
    String lease = LeaseTable.ofPartition(partition);
    try (Connection connection =
        DriverManager.getConnection(region.databases().get(0), "postgres", "")) {
      LeaseTable.seize(connection, lease, "an operator");

      await()
          .atMost(LIMIT)
          .until(() -> region.node(1).unavailablePartitions().equals(List.of(partition)));
      assertThat(region.partitions(2).find(partition)).isEmpty();
      assertThat(before.database().isConfirmed()).isFalse();
      assertThat(region.node(2).isReady()).isTrue();
      assertThatThrownBy(() ->
              at(1)
                  .call(partition, "echo/1", new byte[0], Delivery.ONCE, Duration.ofMillis(300))
                  .toCompletableFuture()
                  .join())
          .hasCauseInstanceOf(PartitionUnavailableException.class);

      LeaseTable.release(connection, lease, "an operator");
    }
    region.awaitBalanced();
    assertThat(region.partitions(2).get(partition).database().self())
        .isEqualTo(before.database().self());
  }

  @Test
  void aWorkerHasNoSecondPekkoCluster() {
    assertThatThrownBy(() -> region.node(1).startActors(ConfigFactory.empty(), system -> {}))
        .hasMessageContaining("ActorPlugin");
  }
}
