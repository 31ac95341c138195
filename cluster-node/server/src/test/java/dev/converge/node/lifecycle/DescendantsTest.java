package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.await;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.lifecycle.ClockedCluster.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityClient;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleting and erasing the descendants of a job, across a restart and past a damaged one. */
@Tag("integration")
class DescendantsTest {
  private static final Deployment DEPLOYMENT =
      new Deployment(Deployment.BUILT_IN.offers(), TeamRules.FIRST::addTo);

  private static void put(ClockedCluster cluster, String key, String field, String value) {
    String fields = key.startsWith("job/") ? ",'assignee':'ann'" : "";
    cluster
        .write(
            0,
            path(key),
            json("{'command':'patch','fields':{'%s':'%s'" + fields + "}}", field, value))
        .expect(200);
  }

  private static void delete(ClockedCluster cluster, String key) {
    cluster.write(0, path(key), json("{'command':'delete'}")).expect(200);
  }

  private static boolean isDeleted(ClockedCluster cluster, String key) {
    return cluster.read(0, path(key)).expect(200).body().at("/state/deleted").asBoolean();
  }

  @Test
  void descendantsAreDeletedAfterTheHorizonAndErasedOnRequest(@TempDir Path folder)
      throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      cluster.start(DEPLOYMENT, 0);
      for (String id : List.of("p/gone", "p/back", "p/recent")) {
        put(cluster, "job/" + id, "team", "north");
        put(cluster, "task/" + id, "job", id);
        put(cluster, "remark/" + id, "task", id);
      }
      put(cluster, "task/p/damaged", "job", "p/gone");
      put(cluster, "task/p/moved", "job", "p/gone");
      delete(cluster, "job/p/gone");
      delete(cluster, "job/p/back");
      cluster.pass(Duration.ofDays(29));
      put(cluster, "job/p/back", "team", "north");
      put(cluster, "task/p/moved", "job", "p/back");
      delete(cluster, "job/p/recent");
      // A list waits for the index, which must know the task before it is damaged.
      await("the index")
          .until(() -> cluster.getAs("ann", 0, "/v1/entities/task").statusCode() == 200);

      cluster.stop(0);
      try (Connection journal =
              DriverManager.getConnection(
                  "jdbc:sqlite:" + cluster.dataFolder(0).resolve("journal.db"));
          Statement sql = journal.createStatement()) {
        assertThat(
                sql.executeUpdate(
                    "UPDATE event_log SET crc = crc + 1 WHERE persistence_id = 'task|p/damaged'"))
            .isOne();
      }
      cluster.start(DEPLOYMENT, 0);
      cluster.pass(Duration.ofDays(2));
      await("the cascade").until(() -> isDeleted(cluster, "remark/p/gone"));
      assertThat(isDeleted(cluster, "task/p/gone")).isTrue();
      assertThat(List.of("task/p/moved", "task/p/back", "task/p/recent", "remark/p/recent"))
          .noneMatch(key -> isDeleted(cluster, key));

      erase(cluster);
    }
  }

  private static void erase(ClockedCluster cluster) {
    try (ConvergeClient client =
        ConvergeClient.builder()
            .nodes(List.of(cluster.uri(0, "")))
            .token(Accounts.OPERATOR)
            .build()) {
      EntityClient jobs = client.entities("job");
      assertThat(jobs.eraseWithDescendants("p/back", "a test").toCompletableFuture().join())
          .isEqualTo(3);
      assertThat(jobs.eraseWithDescendants("p/back", "a test").toCompletableFuture().join())
          .isZero();
      assertThatThrownBy(
              () -> jobs.eraseWithDescendants("p/gone", "a test").toCompletableFuture().join())
          .hasMessageContaining(
              "job/p/gone is erased, but some of its descendants are not, such as task/p/damaged");
    }
    cluster.read(0, path("remark/p/recent")).expect(200);
    // The descendants of an entity that was erased alone are still found.
    cluster
        .post(0, "/v1/entities/job/p%2Frecent/erase", json("{'reason':'a test'}"), "")
        .expect(200);
    cluster.read(0, path("remark/p/recent")).expect(200);
    String token = cluster.accounts().operatorFile().toString();
    String url = cluster.uri(0, "").toString();
    Transfer.converge(
        "erase",
        "job",
        "p/recent",
        "--descendants",
        "--reason",
        "a test",
        "--url",
        url,
        "--token-file",
        token);
    for (String id : List.of("p/gone", "p/back", "p/recent")) {
      cluster.read(0, path("task/" + id)).expect(410);
      cluster.read(0, path("remark/" + id)).expect(410);
    }
    cluster
        .post(0, "/v1/entities/remark/r/erase?descendants=true", json("{'reason':'a test'}"), "")
        .expect(400);
  }
}
