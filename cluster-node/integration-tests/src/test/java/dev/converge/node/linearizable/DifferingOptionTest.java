package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.linearizable.Account.Add;
import dev.converge.node.linearizable.Account.Event;
import dev.converge.node.linearizable.Account.State;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that disagree on whether a type is linearizable. */
@Tag("integration")
@Tag("any-partitions")
class DifferingOptionTest {
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);

  private static final EntityType<Add, Event, State> UNDECLARED =
      ReplicatedEventSourcing.actorType("account", it -> new Account(it.persistenceId(), true));
  private static final EntityType<Add, Event, State> ORDINARY = UNDECLARED.concurrentWriters();
  private static final EntityType<Add, Event, State> LINEARIZABLE = UNDECLARED.linearizable();

  private final Set<Integer> withOption = ConcurrentHashMap.newKeySet();
  private ClusterTestKit cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void start(boolean isLinearizable, String settings) {
    ClusterTestKit.Builder builder = ClusterTestKit.builder(3).settings(settings);
    for (int node : List.of(1, 2, 3)) {
      if (isLinearizable) {
        withOption.add(node);
      }
      builder.configure(node, it -> it.host(account(node)).serve(register(node)));
    }
    cluster = builder.start();
    add(1);
    cluster.awaitConverged();
  }

  private EntityType<Add, Event, State> account(int node) {
    return withOption.contains(node) ? LINEARIZABLE : ORDINARY;
  }

  private EntityType<Register.Put, Register.Put, Integer> register(int node) {
    return withOption.contains(node) ? Register.TYPE.linearizable() : Register.TYPE;
  }

  private void toggle(int node) {
    if (!withOption.remove(node)) {
      withOption.add(node);
    }
    cluster.restart(node);
  }

  private void add(int node) {
    var account = cluster.node(node).entities().get(account(node), "a");
    done(account.run(new Add("option", 1, noReply()), PATIENT));
  }

  private void assertRefused(int node, String member) {
    assertThatThrownBy(() -> add(node))
        .cause()
        .isExactlyInstanceOf(EntityUnavailableException.class)
        .hasMessageContainingAll("'account'", "linearizable", member);
  }

  private HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(cluster.uri(node).resolve(path)).timeout(Waits.LIMIT);
  }

  private Response post(int node, String path, String body) {
    return Requests.send(
        request(node, path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body)));
  }

  /** Returns the members that a node's alarms name for the account. */
  private List<String> alarms(int node) {
    List<String> members = new ArrayList<>();
    for (JsonNode alarm : Requests.send(request(node, "/v1/status")).body().path("alarms")) {
      if (alarm.path("kind").asText().equals("linearizable-mismatch")
          && alarm.path("detail").asText().contains("'account'")) {
        members.add(alarm.path("peer").asText());
      }
    }
    return members;
  }

  private void awaitAlarms(int node, String... members) {
    await("the alarms")
        .untilAsserted(() -> assertThat(alarms(node)).containsExactlyInAnyOrder(members));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commandsAreRefusedOnBothSidesUntilARollingChangeIsComplete(boolean before) throws Exception {
    start(before, "");

    toggle(3);

    assertRefused(3, "node-");
    awaitAlarms(3, "node-1", "node-2");
    awaitAlarms(1, "node-3");
    String side = before ? "on this node but not on node-3" : "on node-3 but not on this node";
    assertRefused(1, side);
    assertThat(Requests.send(request(1, "/v1/status")).body().path("alarms").toString())
        .contains(side);
    for (int node : new int[] {1, 3}) {
      String put = "{\"command\": \"put\", \"value\": 1}";
      assertThat(post(node, "/v1/entities/register/r", put).expect(503).body().toString())
          .contains("/problems/unavailable", "not-done");
      String bulk = "{\"commands\": [{\"id\": \"new\", \"body\": " + put + "}]}";
      assertThat(post(node, "/v1/entities/register", bulk).body().toString()).contains("503");
      post(node, "/v1/entities/counter/c", "{\"command\": \"increment\"}").expect(200);
      assertThat(
              Requests.HTTP.send(request(node, "/metrics").build(), BodyHandlers.ofString()).body())
          .containsPattern("converge_types_linearizable_mismatches\\S* [1-9]");
    }
    int ordinary = before ? 3 : 1;
    Batch batch = new Batch();
    batch.add(Register.TYPE, "r", new Register.Put(1));
    assertThatThrownBy(() -> done(cluster.node(ordinary).entities().run(batch, PATIENT)))
        .hasStackTraceContaining("linearizable");

    toggle(2);
    toggle(1);

    for (int node = 1; node <= 3; node++) {
      awaitAlarms(node);
      add(node);
      // Without the option, the next write could be concurrent, and then would not fit.
      cluster.awaitConverged();
    }
    var account = cluster.node(1).entities().get(account(1), "a");
    assertThat(done(account.get(ReadLevel.linearizable(), Waits.LIMIT)).state().balance())
        .isEqualTo(4);
    assertThat(cluster.node(1).entities().ids(register(1), "", "", 10)).isEmpty();
  }

  @Test
  void aNodeThatRestartsWithoutTheOptionRemembersItsPeersAndBlocksThemOnlyUntilItsSuspension() {
    start(true, "converge.replicas.suspend-after = 10s");
    toggle(3);
    awaitAlarms(1, "node-3");
    awaitAlarms(3, "node-1", "node-2");

    cluster.partition(3);
    cluster.restart(3);

    assertRefused(3, "node-1");
    await("the suspension").ignoreExceptions().untilAsserted(() -> add(1));
    assertThat(alarms(1)).containsExactly("node-3");
    assertRefused(3, "node-1");

    toggle(3);
    cluster.heal();
    awaitAlarms(1);
    await("the return").ignoreExceptions().untilAsserted(() -> add(3));
  }
}
