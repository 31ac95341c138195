package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.NodeInternals;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.region.TestPostgres;
import dev.converge.replica.membership.suspension.Handover;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The return of a node that keeps its journal and its derived files, and loses only its tail. */
@Tag("integration")
class ReturnInPlaceTest {
  private static final long SEED = Long.getLong("converge.seed", 1);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void itEqualsTheReturnOnACopy(int partitions) throws Exception {
    compare(Lifecycle.SQLITE, partitions, 1);
  }

  @Test
  void theSameHoldsOnPostgresql() throws Exception {
    compare(
        () ->
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                TestPostgres.newDatabase(),
                "postgres",
                "",
                DatabaseConfig.Durability.POWER),
        2,
        1);
  }

  @Test
  @Tag("full")
  @Timeout(1_500)
  void theSameHoldsIn208Histories() throws Exception {
    compare(Lifecycle.SQLITE, 16, 13);
  }

  private void compare(Supplier<DatabaseConfig> databases, int partitions, int rounds)
      throws Exception {
    try (TailHistories inPlace =
            new TailHistories(folder.resolve("in-place"), databases, partitions, SEED, true);
        TailHistories copy =
            new TailHistories(folder.resolve("copy"), databases, partitions, SEED, false)) {
      inPlace.start();
      copy.start();
      for (int round = 1; round <= rounds; round++) {
        FutureTask<Map<String, Object>> copied = inThread(copy::play);
        Map<String, Object> kept = inPlace.play();
        assertThat(kept.keySet()).containsExactlyInAnyOrderElementsOf(copied.get().keySet());
        for (Map.Entry<String, Object> expected : copied.get().entrySet()) {
          assertThat(kept.get(expected.getKey()))
              .as("%s in round %d with -Dconverge.seed=%d", expected.getKey(), round, SEED)
              .isEqualTo(expected.getValue());
        }
      }
    }
  }

  private static <T> FutureTask<T> inThread(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task, "copying cluster").start();
    return task;
  }

  /** No recovered event names these entities, so only the renewal can correct their entries. */
  @Test
  void theTailOfANodeThatStaysAwayLeavesIndexesAndGrants() throws Exception {
    String settings =
        "converge { replicas.suspend-after = 10s, indexes.note.by-title = fields.title }";
    Deployment deployment =
        new Deployment(
            Deployment.BUILT_IN.offers(),
            node -> TeamRules.FIRST.addTo(node).settings(ConfigFactory.parseString(settings)));
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 5, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      cluster.restartEndedNodes();
      cluster.start(deployment, 0, 1, 2, 3, 4);
      patch(cluster, 4, "note/old", "'title':1");
      patch(cluster, 4, "job/j", "'team':'north','assignee':'wim'");
      cluster.settle();
      for (int node : List.of(0, 1, 2)) {
        cluster.node(node).faults().cut(Set.of("node-4", "node-5"));
      }
      await("the network partition")
          .until(() ->
              cluster.get(4, "/v1/entities/note/old?read=majority&timeout=1s").status() == 503);
      patch(cluster, 4, "note/old", "'title':2");
      patch(cluster, 4, "note/new", "'title':2");
      JsonNode untitled = json("{'command':'patch','fields':{'text':'in a batch'}}");
      cluster.writeTogether(4, Map.of("note/a", untitled, "note/b", untitled)).expect(200);
      patch(cluster, 4, "member/lea", "'user':'lea','team':'north','role':'lead'");
      await("the tail at node-4")
          .untilAsserted(() -> {
            assertThat(titled(cluster, 2)).containsExactly("new", "old");
            assertThat(jobsOf(cluster, "lea")).containsExactly("j");
          });
      await("the suspension")
          .until(() ->
              NodeInternals.partitions(cluster.node(0)).get(0).replicas().suspended().size() == 2);
      cluster.stop(4);
      cluster.forgetAcknowledgements();

      cluster.running().forEach(node -> cluster.node(node).faults().heal());
      await("the return")
          .ignoreExceptions()
          .until(() ->
              !Handover.removedTailsOf(NodeInternals.partitions(cluster.node(3)).get(0).database())
                      .isEmpty()
                  && cluster.node(3).isReady());

      assertThat(titled(cluster, 2)).isEmpty();
      assertThat(titled(cluster, 1)).containsExactly("old");
      assertThat(jobsOf(cluster, "lea")).isEmpty();
      assertThat(jobsOf(cluster, "wim")).containsExactly("j");
      assertThat(doneJournals(cluster)).isEmpty();

      cluster.start(deployment, 4);
      await("the recovered writes")
          .ignoreExceptions()
          .untilAsserted(() -> {
            assertThat(titled(cluster, 2)).containsExactly("new", "old");
            assertThat(jobsOf(cluster, "lea")).containsExactly("j");
          });
      await("the release of the copy of that tail")
          .ignoreExceptions()
          .until(() -> !doneJournals(cluster).isEmpty());
    }
  }

  private static List<Path> doneJournals(ClockedCluster cluster) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.dataFolder(3).resolve("attic"))) {
      return files.filter(it -> it.getFileName().toString().contains("done")).toList();
    }
  }

  private static void patch(ClockedCluster cluster, int node, String entity, String fields) {
    cluster
        .write(node, entity, json("{'command':'patch','fields':{%s}}".formatted(fields)))
        .expect(200);
  }

  private static List<String> titled(ClockedCluster cluster, int title) {
    String path = "/v1/entities/note?index=by-title&states=true&equal=" + title;
    return ids(
        await(path).until(() -> cluster.get(3, path), it -> it.status() != 503).expect(200).body());
  }

  private static List<String> jobsOf(ClockedCluster cluster, String user) {
    return ids(
        await("the jobs of " + user)
            .until(
                () -> cluster.getWithoutContextAs(user, 3, "/v1/entities/job?states=true"),
                it -> it.status() != 503)
            .expect(200)
            .body());
  }

  private static List<String> ids(JsonNode page) {
    return page.path("entities").valueStream().map(it -> it.path("id").asText()).toList();
  }
}
