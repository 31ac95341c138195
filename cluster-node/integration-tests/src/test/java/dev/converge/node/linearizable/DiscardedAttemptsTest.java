package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.engine.fold.Folded;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import java.io.File;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an isolated node has tried on linearizable documents before it was suspended. */
@Tag("integration")
@Tag("any-partitions")
class DiscardedAttemptsTest {
  private static final String CREATE = "{\"command\": \"replace\", \"fields\": {\"v\": 1}}";
  private static final String ERASE = "{\"reason\": \"asked\"}";
  private static final List<String> ATTEMPTED = List.of("retried", "unused", "erased");

  private static ClusterTestKit cluster;
  private static Response commandAfterErasure;
  private static Response laterCommandAtMajority;

  @BeforeAll
  static void isolateAndReturn() {
    cluster =
        ClusterTestKit.builder(3)
            .settings("converge.documents.reg.resolver = linearizable")
            .settings("converge.replicas.suspend-after = 10s")
            .settings("converge.entities.ask-timeout = 60s")
            .start();
    send(3, "POST", "/person", CREATE).expect(200);
    cluster.awaitConverged();
    cluster.partition(3);
    for (String id : ATTEMPTED) {
      create(3, id + "?timeout=1s").expect(503);
      await("the attempt")
          .until(() -> !get(3, "/" + id + "?read=local").body().path("version").isEmpty());
    }
    send(3, "POST", "/person/erase?write=final&timeout=1s", ERASE).expect(503);
    commandAfterErasure = send(3, "POST", "/person?timeout=1s", CREATE);
    laterCommandAtMajority = send(1, "POST", "/person", CREATE);
    cluster.heal();
    for (String id : ATTEMPTED) {
      await("the discarded attempt").ignoreExceptions().until(() -> history(1, id).size() == 1);
    }
    await("the return").untilAsserted(() -> send(3, "POST", "/other", CREATE).expect(200));
    cluster.awaitConverged();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Response send(
      int node, String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(cluster.uri(node).resolve("/v1/entities/reg" + path))
            .timeout(Waits.LIMIT)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    return Requests.send(headers.length == 0 ? request : request.headers(headers));
  }

  private static Response get(int node, String path) {
    return send(node, "GET", path, "").expect(200);
  }

  private static Response create(int node, String id) {
    return send(node, "POST", "/" + id, CREATE, "If-None-Match", "*", "Idempotency-Key", "first");
  }

  private static List<? extends Folded<?>> history(int node, String id) {
    Entities entities = cluster.node(node).entities();
    EntityType<?, ?, ?> type = entities.hostedTypes().get("reg");
    return entities.get(type, id).history(0, 10).toCompletableFuture().join().events();
  }

  @Test
  void theCreationCanBeRepeatedOnce() {
    send(1, "POST", "/retried", CREATE, "If-Match", "*").expect(412);

    create(2, "retried").expect(200);

    send(1, "POST", "/retried", CREATE, "If-None-Match", "*").expect(412);
    assertThat(get(3, "/retried?read=linearizable").body().path("version")).hasSize(2);
    assertThat(get(3, "?prefix=ret").body().toString()).contains("retried");
  }

  @Test
  void noReadOrListShowsTheEntityAlsoAfterARestart() {
    cluster.restart(2);
    for (int node = 1; node <= 3; node++) {
      for (String level : List.of("linearizable", "local")) {
        assertThat(get(node, "/unused?read=" + level).body().required("version")).isEmpty();
      }
      assertThat(get(node, "").body().toString()).contains("other").doesNotContain("unused");
      Entities entities = cluster.node(node).entities();
      EntityType<?, ?, ?> type = entities.hostedTypes().get("reg");
      assertThat(entities.ids(type, "u", "", 1)).isEmpty();
      assertThat(entities.peek(type, "unused")).isEmpty();
      assertThat(history(node, "unused")).singleElement().matches(it -> it.effect().isEmpty());
    }
    Response states =
        Requests.send(
            HttpRequest.newBuilder(cluster.uri(1).resolve("/v1/feed?from=states&type=reg")));
    assertThat(states.expect(200).body().path("events").findValuesAsText("id"))
        .contains("other")
        .doesNotContain("unused");
  }

  @Test
  void aDeviceDoesNotReceiveTheEntity(@TempDir File folder) {
    EdgeConfig config = EdgeConfig.in(folder).documents("reg").gateway(cluster.uri(1).toString());
    try (EdgeClient phone = EdgeClient.open(config)) {
      phone.want("reg", "");

      await("the first sync").until(() -> phone.isLoaded());

      assertThat(phone.entities("reg", "").toString()).contains("other").doesNotContain("unused");
    }
  }

  @Test
  void anErasureFindsTheEntityUnused() {
    Response erased = send(1, "POST", "/erased/erase", ERASE).expect(200);

    assertThat(erased.body().path("unused").asBoolean()).isTrue();
  }

  @Test
  void anErasureRefusesCommandsOnlyOnceItIsFinal() {
    commandAfterErasure.expect(503);
    laterCommandAtMajority.expect(200);
    for (int node : new int[] {3, 1, 2}) {
      send(node, "GET", "/person?read=linearizable", "").expect(410);
      send(node, "POST", "/person", CREATE).expect(410);
    }
  }
}
