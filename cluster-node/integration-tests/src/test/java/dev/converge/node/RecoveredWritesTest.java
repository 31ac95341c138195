package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Requests;
import dev.converge.pekko.EntityType;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unreplicated writes of a retired node, against those that the others made meanwhile. */
@Tag("integration")
class RecoveredWritesTest {
  /** Offers are {@code last-writer-wins}, and notes {@code field-merge}. */
  private static final Deployment DEPLOYMENT =
      new Deployment(Resolver.LAST_WRITER_WINS, node -> node);

  private static void patch(ClockedCluster cluster, int node, String entity, String fields) {
    cluster
        .write(node, entity, json("{'command':'patch','fields':{%s}}".formatted(fields)))
        .expect(200);
  }

  private static void assertFields(ClockedCluster cluster, String entity, String fields) {
    assertThat(cluster.get(0, "/v1/entities/" + entity).body().at("/state/fields"))
        .as(entity)
        .isEqualTo(json("{%s}".formatted(fields)));
  }

  private static void retireThird(ClockedCluster cluster) {
    cluster.stop(2);
    await("the retirement")
        .untilAsserted(() ->
            cluster
                .post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "")
                .expect(200));

    cluster.forgetAcknowledgements();
  }

  private static JsonNode run(ClockedCluster cluster, int node, String entity, String command) {
    return cluster
        .write(node, entity, json("{'command':%s}".formatted(command)))
        .expect(200)
        .body()
        .path("state");
  }

  private static JsonNode state(ClockedCluster cluster, int node, String entity) {
    return cluster.read(node, entity).expect(200).body().path("state");
  }

  @Test
  void aNodeServesNoEntityWhileItRecoversAndReportsTheOneThatFails(@TempDir Path folder) {
    AtomicReference<CompletableFuture<?>> gate = new AtomicReference<>(CompletableFuture.allOf());
    EntityType<ClaimType.Request, ClaimType.Request, ClaimType.State> gated =
        EntityType.of(
            "gated",
            ClaimType.Request.class,
            id -> {
              if (id.equals("held")) {
                gate.get().join();
              }
              return ClaimType.TYPE.factory().apply(id);
            });
    Deployment deployment = new Deployment(Resolver.FIELD_MERGE, node -> node.serve(gated));
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(deployment, 0, 1, 2);
      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      run(cluster, 2, "gated/held", "'request','takes':true,'owner':'ada','value':'v'");
      patch(cluster, 2, "note/n", "'a':1");
      retireThird(cluster);

      gate.set(new CompletableFuture<>());
      CompletableFuture<Void> returned =
          CompletableFuture.runAsync(
              () -> cluster.rejoin(deployment, 2), task -> new Thread(task).start());
      try {
        await("the other entity").untilAsserted(() -> assertFields(cluster, "note/n", "'a':1"));
        await("the progress")
            .ignoreExceptions()
            .until(() -> cluster.get(2, "/v1/replicas").body().toString().contains("0 of 2 rows"));
        for (String path :
            List.of(
                "entities/note/n?timeout=100ms",
                "entities/note",
                "entities/note/n/export",
                "backup")) {
          cluster.get(2, "/v1/" + path).expect(503);
        }
        HttpRequest changes =
            HttpRequest.newBuilder(cluster.uri(2, "/v1/entities/note/n/changes")).build();
        assertThat(
                Requests.HTTP
                    .sendAsync(changes, BodyHandlers.ofString())
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join()
                    .body())
            .doesNotContain("fields");
        cluster.get(2, "/health/ready").expect(503);
        cluster.write(2, "counter/c", json("{'command':'increment'}")).expect(503);
      } finally {
        gate.get().completeExceptionally(new IllegalStateException("broken code"));
      }
      returned.join();
      assertThat(cluster.get(2, "/v1/replicas").body().toString()).doesNotContain("gated/held");
      assertThat(cluster.get(2, "/v1/status").body().path("alarms").toString())
          .contains("unrecovered", "cannot recover the writes to gated/held", "broken code");
      assertThat(
              cluster
                  .get(2, "/v1/entities/note/n/history")
                  .expect(200)
                  .body()
                  .findValues("originalTime"))
          .hasSize(1);

      cluster.stop(2);
      gate.set(CompletableFuture.allOf());
      cluster.start(deployment, 2);
      await("the repaired entity")
          .until(() -> state(cluster, 0, "gated/held").path("owner").asText().equals("ada"));
    }
  }

  @Test
  void aNodeThatIsSuspendedAgainWhileItRecoversKeepsItsIndexes(@TempDir Path folder) {
    Set<String> slow = ConcurrentHashMap.newKeySet();
    EntityType<ClaimType.Request, ClaimType.Request, ClaimType.State> gated =
        EntityType.of(
            "gated",
            ClaimType.Request.class,
            id -> {
              if (slow.contains(id)) {
                throw new CompletionException(new TimeoutException());
              }
              return ClaimType.TYPE.factory().apply(id);
            });
    Deployment deployment = new Deployment(Resolver.FIELD_MERGE, node -> node.serve(gated));
    try (ClockedCluster cluster =
            new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
        LogCapture log = new LogCapture()) {
      cluster.restartEndedNodes();
      cluster.settings("converge { replicas.suspend-after = 2s, indexes.note.by-a = fields.a }");
      cluster.start(deployment, 0, 1, 2);
      Suspensions.awaitConsent(cluster);
      patch(cluster, 2, "note/n?write=final", "'a':0");
      assertThat(indexed(cluster, 0)).containsExactly("n");

      suspendThird(cluster);
      patch(cluster, 2, "note/n", "'a':1");
      for (String id : List.of("first", "last")) {
        run(cluster, 2, "gated/" + id, "'request','takes':true,'owner':'ada','value':'v'");
      }
      cluster.forgetAcknowledgements();
      slow.addAll(List.of("first", "last"));
      List.of(0, 1).forEach(node -> cluster.node(node).faults().heal());
      await("the recovery").untilAsserted(() -> assertFields(cluster, "note/n", "'a':1"));

      suspendThird(cluster);
      slow.remove("first");
      await("a second tail")
          .ignoreExceptions()
          .until(() ->
              cluster.node(2).partitions().get(0).database().persistenceIds("gated", "", 1).size()
                  == 1);
      List.of(0, 1).forEach(node -> cluster.node(node).faults().heal());
      await("the second return")
          .until(() -> state(cluster, 0, "gated/first").path("owner").asText().equals("ada"));
      slow.clear();

      await("the index")
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(indexed(cluster, 1)).containsExactly("n"));
      assertThat(indexed(cluster, 0)).isEmpty();
      assertThat(log.containing("its unreplicated writes are in the attic")).hasSize(2);
      assertThat(log.containing("another incarnation")).isEmpty();
    }
  }

  private static void suspendThird(ClockedCluster cluster) {
    List.of(0, 1).forEach(node -> cluster.node(node).faults().cut(Set.of("node-3")));
    await("the suspension")
        .until(() -> !cluster.node(0).partitions().get(0).replicas().suspended().isEmpty());
  }

  private static List<String> indexed(ClockedCluster cluster, int a) {
    return cluster
        .get(2, "/v1/entities/note?index=by-a&states=true&equal=" + a)
        .expect(200)
        .body()
        .findValuesAsText("id");
  }

  @Test
  void aReturningNodeHasAllItsWritesAndUndoesNoFinalOne(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(DEPLOYMENT, 0, 1, 2);
      List.of("claim/kept", "claim/freed")
          .forEach(it -> run(cluster, 0, it, "'take','owner':'ada'"));
      List.of("note/edited", "note/deleted").forEach(it -> patch(cluster, 0, it, "'a':0"));
      cluster.settle();

      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      for (int i = 0; i < 10; i++) {
        cluster.writeAll(
            2, "counter/c" + i, Collections.nCopies(40, json("{'command':'increment'}")));
      }
      List.of("claim/kept", "claim/freed")
          .forEach(it -> run(cluster, 2, it + "?write=local", "'release','owner':'ada'"));
      run(cluster, 2, "note/edited", "'edit','edits':[{'op':'set','path':'a','value':1}]");
      run(cluster, 2, "note/deleted", "'delete'");
      String part =
          "{'type':'cart','id':'%s','body':{'command':'setQuantity','item':'tea','quantity':1}}";
      cluster
          .post(
              2,
              "/v1/batch",
              json("{'commands':[" + part + "," + part + "]}", "b:lost", "b:won"),
              "")
          .expect(200);
      patch(cluster, 2, "note/own", "'a':'First'");
      retireThird(cluster);

      run(cluster, 0, "claim/kept?write=final", "'take','owner':'ada'");
      run(cluster, 0, "claim/freed?write=final", "'take','owner':'bob'");
      run(cluster, 0, "cart/b:lost?write=final", "'setQuantity','item':'tea','quantity':2");
      List.of("note/edited", "note/deleted")
          .forEach(it -> patch(cluster, 0, it + "?write=final", "'a':2"));
      cluster.rejoin(DEPLOYMENT, 2);

      assertThat(state(cluster, 2, "note/own").at("/fields/a").asText()).isEqualTo("First");
      patch(cluster, 2, "note/own?write=final", "'a':'Second'");
      for (int node : cluster.running()) {
        for (int i = 0; i < 10; i++) {
          assertThat(state(cluster, node, "counter/c" + i)).isEqualTo(json("{'value':40}"));
        }
        assertThat(state(cluster, node, "note/own").at("/fields/a").asText()).isEqualTo("Second");
        assertThat(state(cluster, node, "claim/kept")).isEqualTo(json("{'owner':'ada'}"));
        assertThat(state(cluster, node, "claim/freed")).isEmpty();
        assertThat(state(cluster, node, "note/edited").at("/fields/a").asInt()).isEqualTo(2);
        assertThat(state(cluster, node, "note/deleted").at("/fields/a").asInt()).isEqualTo(2);
        assertThat(state(cluster, node, "cart/b:lost").at("/items/tea").asInt()).isEqualTo(2);
        assertThat(state(cluster, node, "cart/b:won").at("/items/tea").asInt()).isEqualTo(1);
      }
    }
  }

  @Test
  void aRecoveredWriteWinsOnlyWhereItWasTheLatest(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(DEPLOYMENT, 0, 1, 2);
      List.of("offer/lost", "offer/won", "note/n").forEach(it -> patch(cluster, 0, it, "'a':0"));
      cluster.replicate();

      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      patch(cluster, 0, "offer/won", "'a':1");
      patch(cluster, 0, "note/n", "'b':1");
      patch(cluster, 2, "offer/lost", "'a':2");
      patch(cluster, 2, "offer/lost", "'b':2");
      patch(cluster, 2, "offer/won", "'a':2");
      patch(cluster, 2, "note/n", "'a':2,'b':2,'c':2");
      patch(cluster, 0, "offer/lost", "'a':3");
      patch(cluster, 0, "note/n", "'a':3");
      patch(cluster, 2, "note/last", "'a':4");
      retireThird(cluster);
      cluster.rejoin(DEPLOYMENT, 2);
      await("the last write").untilAsserted(() -> assertFields(cluster, "note/last", "'a':4"));
      await("the outcomes")
          .untilAsserted(() -> {
            assertFields(cluster, "offer/won", "'a':2");
            assertFields(cluster, "offer/lost", "'a':3");
            assertFields(cluster, "note/n", "'a':3,'b':2,'c':2");
          });
    }
  }
}
