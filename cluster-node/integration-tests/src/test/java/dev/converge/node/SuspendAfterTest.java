package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.timer.ReactingShop;
import dev.converge.pekko.Effect;
import dev.converge.replica.membership.suspension.Handover;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code converge.replicas.suspend-after} on real nodes. */
@Tag("integration")
class SuspendAfterTest {
  private static final int ORDERS = 8;

  private final ReactingShop shop = new ReactingShop();
  private final TestClock clock = TestClock.inThePast();
  @TempDir Path folder;
  private ClockedCluster cluster;
  private Deployment deployment;

  private void start(int partitions, Supplier<DatabaseConfig> databases) {
    cluster = new ClockedCluster(folder, 3, clock, databases);
    cluster.restartEndedNodes();
    deployment =
        shop.deployment(
            "converge { partitions.count = %s, replicas.suspend-after = 10s }"
                .formatted(partitions));
    cluster.start(deployment, 0, 1, 2);
    awaitActive(0, 1, 2);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void awaitActive(int... nodes) {
    for (int node : nodes) {
      await(cluster.name(node) + " is active")
          .ignoreExceptions()
          .untilAsserted(() -> {
            JsonNode replicas = cluster.get(node, "/v1/replicas").expect(200).body();
            assertThat(replicas.path("phase").asText()).as("%s", replicas).isEqualTo("active");
            assertThat(replicas.path("refusesWrites").isNull()).as("%s", replicas).isTrue();
            assertThat(replicas.path("notes")).isEmpty();
            assertThat(replicas.findValues("suspended")).hasSize(3 - nodes.length);
          });
    }
  }

  private void awaitSuspension() {
    await("the suspension")
        .until(() ->
            cluster.node(0).partitions().open().stream()
                .allMatch(it -> it.replicas().suspended().size() == 1));
  }

  private Response take(int node, String owner) {
    return cluster
        .post(
            node,
            "/v1/entities/claim/name?write=final&timeout=30s",
            json("{'command':'take','owner':'%s'}", owner),
            "")
        .expect(200);
  }

  private void place(int node, String prefix) {
    for (int i = 0; i < ORDERS; i++) {
      cluster.write(node, "order/" + prefix + i, json("{'command':'place'}")).expect(200);
    }
  }

  private void awaitConfirmations(int node, int count) {
    await(count + " confirmations")
        .untilAsserted(() ->
            assertThat(cluster.get(node, "/v1/entities/order/total").body().path("state").asInt())
                .isEqualTo(count));
  }

  @Test
  void aNodeWithoutATailKeepsItsJournalAndRestoresTheMajority() {
    start(1, () -> DatabaseConfig.DEFAULT);
    stock(2, "'op':'increment','by':5").expect(200);
    await("the stock").untilAsserted(() -> cluster.get(0, "/v1/data/stock?read=all").expect(200));
    place(2, "early");
    cluster.settle();
    ReplicaId journal = cluster.node(2).entities().self();
    cluster.stop(2);

    awaitSuspension();
    take(0, "ada");
    place(1, "late");
    awaitConfirmations(0, 2 * ORDERS);
    assertThat(stock(0, "'op':'take-over','from':'node-3'").body().path("detail").asText())
        .contains("retire");
    assertThat(cluster.get(0, "/v1/status").body().path("alarms").findValuesAsText("kind"))
        .contains("member-suspended");

    cluster.stop(1);
    cluster.start(deployment, 2);
    awaitActive(0, 2);
    assertThat(take(2, "bob").body().at("/state/owner").asText()).isEqualTo("ada");
    assertThat(cluster.dataFolder(2).resolve("attic")).doesNotExist();
    assertThat(Handover.journalIdOf(cluster.node(2).partitions().get(0).database()))
        .isEqualTo(journal);
    awaitConfirmations(2, 2 * ORDERS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void orderlyRestartsAddNoLogAndFinalityDoesNotWaitForThem(int partitions) {
    start(partitions, () -> DatabaseConfig.DEFAULT);
    Suspensions.awaitConsent(cluster);
    int rounds = Integer.getInteger("converge.restarts", 3);
    for (int round = 0; round < rounds; round++) {
      int node = round % 3;
      int other = (round + 1) % 3;
      ReplicaId before = cluster.node(node).partitions().get(0).database().self();
      String failing = "stuck" + round + "-";
      IntStream.range(0, ORDERS).forEach(i -> shop.failing.add(failing + i));
      place(node, failing);
      await("the failures")
          .until(() ->
              shop.calls.stream().filter(it -> it.startsWith("confirm " + failing)).count()
                  >= ORDERS);
      cluster.stop(node);

      // Well before the 15 seconds that a silent node would take.
      cluster
          .write(other, "counter/c?write=final&timeout=8s", json("{'command':'increment'}"))
          .expect(200);
      shop.failing.clear();
      await("the calls at another node")
          .until(
              () -> shop.succeeded.stream().filter(it -> it.startsWith(failing)).count() == ORDERS);
      shop.calls.clear();
      cluster.start(deployment, node);
      awaitActive(0, 1, 2);
      place(node, "later" + round + "-");
      awaitConfirmations(other, 2 * ORDERS * (round + 1));
      assertThat(shop.calls).as("calls after the return").noneMatch(it -> it.contains(failing));
      assertThat(cluster.node(node).partitions().get(0).database().self()).isEqualTo(before);
    }
  }

  @Test
  void keysExpireWhileANodeIsSuspended() {
    cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT);
    cluster.expireKeys("login.", Duration.ofSeconds(2));
    cluster.start(shop.deployment("converge.replicas.suspend-after = 10s"), 0, 1, 2);
    awaitActive(0, 1, 2);
    cluster.stop(2);
    cluster
        .post(0, "/v1/data/login.ada", json("{'type':'gcounter','op':'increment','by':1}"), "")
        .expect(200);
    await("the expiry").untilAsserted(() -> cluster.get(0, "/v1/data/login.ada").expect(404));
  }

  private Response stock(int node, String operation) {
    return cluster.post(
        node, "/v1/data/stock", json("{'type':'boundedcounter'," + operation + "}"), "");
  }

  /** Counts its commands. */
  private static final class Visits
      extends EventSourcedBehavior<CompletableFuture<Integer>, String, Integer> {
    Visits() {
      super(PersistenceId.ofUniqueId("visits"));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<CompletableFuture<Integer>, String, Integer> commandHandler() {
      return (count, reply) ->
          Effect().persist("visit").thenRun((Integer now) -> reply.complete(now));
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, event) -> count + 1;
    }
  }

  private int visit() {
    await("the restart").until(() -> !cluster.node(2).over().toCompletableFuture().isDone());
    CompletableFuture<Integer> reply = new CompletableFuture<>();
    cluster.node(2).system().systemActorOf(new Visits(), "visits", Props.empty()).tell(reply);
    await("the actor").until(reply::isDone);
    return reply.join();
  }

  @Test
  void aTailReturnsAfterACompactionAndBeyondTheOfflineHorizon() {
    start(1, () -> DatabaseConfig.DEFAULT);
    cluster.writeAll(0, "cart/c", Collections.nCopies(110, json("{'command':'add','item':'tea'}")));
    cluster.settle();
    for (int node : cluster.running()) {
      cluster.read(node, "cart/c");
      cluster.awaitRelease(node);
      cluster.stop(node); // which writes the snapshot
      cluster.start(deployment, node);
    }
    cluster.pass(Duration.ofDays(45));
    cluster.awaitCompaction("cart/c");

    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
    cluster.write(2, "cart/c", json("{'command':'remove','item':'tea'}")).expect(200);
    awaitSuspension();
    for (int i = 0; i < 3; i++) {
      cluster
          .write(0, "cart/c?write=final&timeout=30s", json("{'command':'add','item':'tea'}"))
          .expect(200);
      clock.advance(Duration.ofDays(20));
    }
    cluster.node(2).faults().heal();
    awaitActive(0, 1, 2);
    for (int node : cluster.running()) {
      assertThat(cluster.read(node, "cart/c").expect(200).body().at("/state/items/tea").asInt())
          .isEqualTo(3);
    }
  }

  @Test
  void aTailReturnsOnceAndOnlyTheNewestFormerJournalStays() {
    start(1, () -> DatabaseConfig.DEFAULT);
    assertThat(visit()).isOne();
    for (int round = 1; round <= 2; round++) {
      returnWithTail(round);
      assertThat(visit()).isEqualTo(round + 1);
    }
    await("one former journal")
        .untilAsserted(
            () -> assertThat(cluster.dataFolder(2).resolve("attic").toFile().list()).hasSize(1));
    assertThat(cluster.dataFolder(2).resolve("next-journal")).doesNotExist();
  }

  @Test
  void eachPartitionReturnsByItself() {
    start(4, () -> DatabaseConfig.DEFAULT);
    returnWithTail(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theSameHoldsOnPostgresql(int partitions) {
    start(
        partitions,
        () ->
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                TestPostgres.newDatabase(),
                "postgres",
                "",
                DatabaseConfig.Durability.POWER));
    returnWithTail(1);
  }

  private void returnWithTail(int round) {
    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
    place(2, "isolated" + round);
    cluster.write(2, "counter/c", json("{'command':'increment'}")).expect(200);
    awaitSuspension();
    cluster.get(2, "/v1/backup?timeout=1s").expect(503);
    place(0, "connected" + round);
    awaitConfirmations(1, (2 * round - 1) * ORDERS);
    assertThat(cluster.read(0, "counter/c").expect(503).body().path("detail").asText())
        .contains("only a suspended node has");

    cluster.node(2).faults().heal();
    for (int node : List.of(0, 1, 2)) {
      Response first =
          await("the session's writes")
              .ignoreExceptions()
              .until(() -> cluster.read(node, "counter/c"), it -> it.status() != 503);
      assertThat(first.expect(200).body().at("/state/value").asInt())
          .as("%s", first)
          .isEqualTo(round);
    }
    awaitActive(0, 1, 2);
    cluster.settle();
    awaitConfirmations(2, 2 * round * ORDERS);
    assertThat(cluster.node(2).partitions().open())
        .as("a return in place")
        .anyMatch(it -> !Handover.removedTailsOf(it.database()).isEmpty());
  }
}
