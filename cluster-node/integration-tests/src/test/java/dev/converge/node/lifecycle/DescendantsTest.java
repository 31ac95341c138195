package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.lifecycle.ClockedCluster.path;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityClient;
import dev.converge.node.Suspensions;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleting and erasing the descendants of a job, across a restart and past a damaged one. */
@Tag("integration")
class DescendantsTest {
  /** A person decides the conflicts of a contract. */
  private static final String CONTRACTS =
      """
      converge.documents.note.on-parent-deleted = delete
      converge.access.contract.readers = "['user:ann']"
      converge.access.note.parent { type = contract, id = "doc.contract" }
      """;

  private static final Deployment DEPLOYMENT =
      new Deployment(
          Deployment.BUILT_IN.offers(),
          node -> TeamRules.FIRST.addTo(node).settings(ConfigFactory.parseString(CONTRACTS)));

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

  private static Response eraseAll(ClockedCluster cluster, String key, String query) {
    String path = "/v1/entities/" + path(key) + "/erase?descendants=true" + query;
    return cluster.post(0, path, json("{'reason':'a test'}"), "");
  }

  private static int update(ClockedCluster cluster, String file, String statement)
      throws Exception {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + cluster.dataFolder(0).resolve(file));
        Statement sql = database.createStatement()) {
      return sql.executeUpdate(statement);
    }
  }

  @Test
  void aNodeThatLagsDoesNotEraseAChildThatHasMovedAway(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 2, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      cluster.start(DEPLOYMENT, 0, 1);
      put(cluster, "job/old", "team", "north");
      put(cluster, "task/moved", "job", "old");
      put(cluster, "task/stays", "job", "old");
      cluster.read(1, "task/moved").expect(200);
      cluster.node(0).faults().cut(Set.of(cluster.name(1)));
      cluster.node(1).faults().cut(Set.of(cluster.name(0)));
      cluster
          .write(1, "task/moved", json("{'command':'patch','fields':{'job':'new'}}"))
          .expect(200);

      eraseAll(cluster, "job/old", "&timeout=300ms").expect(503);
      cluster.get(0, "/v1/entities/job/old").expect(200);

      cluster.running().forEach(node -> cluster.node(node).faults().heal());
      await("the erasure").until(() -> eraseAll(cluster, "job/old", "").status() == 200);
      cluster.read(0, "task/moved").expect(200);
      cluster.read(0, "task/stays").expect(410);
    }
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
      put(cluster, "job/p/far", "team", "north");
      put(cluster, "task/p/unknown", "job", "p/far");
      put(cluster, "remark/p/unknown", "task", "p/unknown");
      deleteDuringAnUpdate(cluster);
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
      String damage =
          "UPDATE event_log SET crc = crc + 1"
              + " WHERE persistence_id IN ('task|p/damaged', 'task|p/unknown')";
      assertThat(update(cluster, "journal.db", damage)).isEqualTo(2);
      // As if the index had been rebuilt after the damage to this task.
      assertThat(update(cluster, "groups.db", "DELETE FROM link WHERE entity = 'task|p/unknown'"))
          .isOne();
      update(cluster, "groups.db", "INSERT INTO unreadable VALUES ('task|p/unknown')");
      cluster.start(DEPLOYMENT, 0);
      cluster.pass(Duration.ofDays(2));
      await("the cascade").until(() -> isDeleted(cluster, "remark/p/gone"));
      assertThat(isDeleted(cluster, "task/p/gone")).isTrue();
      assertThat(List.of("task/p/moved", "task/p/back", "task/p/recent", "remark/p/recent"))
          .noneMatch(key -> isDeleted(cluster, key));
      assertThat(isDeleted(cluster, "note/p/disputed")).isFalse();

      eraseAroundAnUnknownTask(cluster);
      erase(cluster);
      eraseLateArrivals(cluster);
    }
  }

  @Test
  void aCascadeContinuesOnceAnAbsentNodeIsReleased(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 3, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      cluster.settings("converge.replicas { suspend-after = 10s, release-after = 10s }");
      cluster.start(DEPLOYMENT, 0, 1, 2);
      Suspensions.awaitConsent(cluster);
      cluster.stop(2);
      put(cluster, "job/gone", "team", "north");
      put(cluster, "task/gone", "job", "gone");
      delete(cluster, "job/gone");
      await("the release")
          .until(() -> cluster.get(0, "/v1/replicas").body().findValue("released") != null);
      assertThat(isDeleted(cluster, "task/gone")).isFalse();
      cluster.pass(Duration.ofDays(31));
      await("the cascade").until(() -> isDeleted(cluster, "task/gone"));
    }
  }

  private static void deleteDuringAnUpdate(ClockedCluster cluster) {
    String contract = path("contract/p/disputed");
    JsonNode patch = json("{'command':'patch','fields':{'price':1}}");
    String created = cluster.write(0, contract, patch).expect(200).context();
    put(cluster, "note/p/disputed", "contract", "p/disputed");
    delete(cluster, "contract/p/disputed");
    cluster.write(0, contract, json("{'command':'patch','fields':{'price':2}}"), created);
    assertThat(isDeleted(cluster, "contract/p/disputed")).isTrue();
    assertThat(cluster.node(0).entities().conflicted()).hasSize(1);
  }

  private static void eraseAroundAnUnknownTask(ClockedCluster cluster) throws Exception {
    assertThat(eraseAll(cluster, "job/p/far", "").expect(409).body().at("/descendants/failed"))
        .extracting(it -> it.path("entity").asText())
        .containsExactly("task/p/unknown");
    String undo = "UPDATE event_log SET crc = crc - 1 WHERE persistence_id = 'task|p/unknown'";
    assertThat(update(cluster, "journal.db", undo)).isOne();
    cluster.post(0, "/v1/entities/task/p%2Funknown/repair", json("{}"), "").expect(200);
    await("the erasure")
        .atMost(Duration.ofSeconds(20))
        .until(() -> eraseAll(cluster, "job/p/far", "").status() == 200);
    cluster.read(0, path("remark/p/unknown")).expect(410);
  }

  /** All these tasks were erased with the same reason, but only one below the job. */
  private static void eraseLateArrivals(ClockedCluster cluster) {
    cluster.post(0, "/v1/entities/task/alone/erase", json("{'reason':'a test'}"), "").expect(200);
    put(cluster, "remark/late", "task", "p/back");
    put(cluster, "remark/other", "task", "p/recent");
    put(cluster, "remark/alone", "task", "alone");
    try (ConvergeClient narrow =
        ConvergeClient.builder()
            .nodes(List.of(cluster.uri(0, "")))
            .token(Accounts.PLANNER)
            .build()) {
      EntityClient jobs = narrow.entities("job");
      assertThatThrownBy(
              () -> jobs.eraseWithDescendants("p/back", "a test").toCompletableFuture().join())
          .hasMessageContaining("such as remark: an entity of this type is outside");
    }
    cluster.read(0, "remark/late").expect(200);

    eraseAll(cluster, "job/p/back", "").expect(200);
    cluster.read(0, "remark/late").expect(410);
    cluster.read(0, "remark/other").expect(200);
    cluster.read(0, "remark/alone").expect(200);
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
