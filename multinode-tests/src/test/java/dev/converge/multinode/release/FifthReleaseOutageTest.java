package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static dev.converge.multinode.release.OutageFixtureWriter.MISSED_EVENTS;
import static dev.converge.multinode.release.OutageFixtureWriter.OLD_EVENTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.RestartingNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Current nodes open what {@link OutageFixtureWriter} wrote with release 5. */
@Tag("integration")
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FifthReleaseOutageTest {
  private static final Release RELEASE = Release.FIFTH.part("outage");

  private final List<RestartingNode> running = new ArrayList<>();
  private Members members;

  @BeforeAll
  void startAndAwaitTheReturnOfNodeTwo(@TempDir Path folder) throws Exception {
    members = new Members(folder);
    // Long, so that a slow start suspends no further node.
    members.configure(OutageFixtureWriter.SETTINGS + "converge.replicas.suspend-after = 1h");
    members.install(RELEASE.program());
    members.returnTo(RELEASE);
    for (String name : Members.NAMES) {
      Zip.unpack(RELEASE.file(name + ".zip"), folder);
    }
    running.add(members.builder(1).startRestarting());
    running.add(members.builder(3).startRestarting());
    assertThat(members.suspended(1)).containsExactly("node-2");
    RestartingNode returning = members.builder(2).startRestarting();
    running.add(returning);
    Members.await(
        "node 2 has returned",
        () ->
            members.suspended(1).isEmpty()
                && returning.node().isReady()
                && !returning.node().over().toCompletableFuture().isDone());
  }

  @AfterAll
  void stop() {
    running.forEach(RestartingNode::stop);
  }

  @Test
  @Order(1) // the other tests change the entities
  void allNodesGiveTheRecordedAnswers() throws Exception {
    new RecordedAnswers(RELEASE).awaitAll(members);
  }

  /** The release has recovered the first tail, and the current build the second. */
  @ParameterizedTest
  @ValueSource(strings = {"returned", "suspended"})
  void aTailIsAppliedOnceAndDoesNotOverwriteANewerWrite(String id) throws Exception {
    for (int node = 1; node <= 3; node++) {
      JsonNode events = awaitFinalHistory(node, path("profile", id), 2);
      assertThat(events.valueStream().map(it -> it.has("originalTime")))
          .containsExactly(false, true);
      assertThat(state(node, path("profile", id)).path("fields"))
          .hasToString("{\"by\":\"majority\",\"tail\":true}");
      awaitFinalHistory(node, path("counter", id), 2);
      assertThat(state(node, path("counter", id)).path("value").asInt()).isEqualTo(11);
    }
  }

  /** The entity {@code old} has only a snapshot, and {@code new} only events. */
  @ParameterizedTest
  @CsvSource({"old, " + 2 * OLD_EVENTS, "new, 7"})
  void privateFieldsKeepTheirValues(String id, int sum) {
    for (int node = 1; node <= 3; node++) {
      JsonNode safe = run(node, path("safe", id), Map.of("command", "count"));
      assertThat(safe.path("counted").asInt()).isEqualTo(sum);
    }
  }

  @ParameterizedTest
  @CsvSource({"old, " + OLD_EVENTS + ", jam rye", "new, 3, rye"})
  void anActorContinuesWithItsSetCounterAndTime(String id, int moves, String items) {
    JsonNode before = state(2, path("shelf", id));
    run(2, path("shelf", id), Map.of("command", "take", "item", "tea"));
    JsonNode shelf = run(2, path("shelf", id), Map.of("command", "put", "item", "rye"));

    assertThat(shelf.path("items").findValuesAsText("element")).containsExactly(items.split(" "));
    assertThat(shelf.at("/moves/total").asInt()).isEqualTo(moves + 2);
    assertThat(shelf.at("/at/originReplica/id").asText()).isEqualTo("node-2");
    assertThat(shelf.at("/at/timestamp").asLong())
        .isGreaterThan(before.at("/at/timestamp").asLong());
  }

  @Test
  void taggedElementsKeepTheirClasses() {
    running.forEach(node -> TaggedElements.assertStored(node.node()));
  }

  @Test
  void aCartContinuesFromItsSettledState() {
    JsonNode cart = run(1, path("cart", "settled"), Map.of("command", "add", "item", "tea"));
    assertThat(cart.path("items")).hasToString("{\"tea\":21}");
  }

  /** Node 2 was suspended meanwhile, so it folds all events, whereas node 1 has the summary. */
  @Test
  void aFurtherLateWriteHasTheSameOutcomeWithAndWithoutTheSummary() throws Exception {
    String late = path("profile", "late");
    String context = Files.readString(RELEASE.file(OutageFixtureWriter.OLD_CONTEXT));
    JsonHttp author = members.http(1).with("Converge-Context", context);
    Features.patch(author, late + "?seen=context", Map.of("text", "later"));

    for (int node = 1; node <= 3; node++) {
      JsonNode events = awaitFinalHistory(node, late, MISSED_EVENTS + 3);
      // Each of the two late writes wins over the event before it.
      assertThat(events.at("/0/reason").asText()).endsWith(":" + (MISSED_EVENTS + 1));
      assertThat(events.at("/1/reason").asText()).endsWith(":" + (MISSED_EVENTS + 2));
      assertThat(state(node, late).path("fields"))
          .hasToString("{\"first\":true,\"text\":\"later\"}");
    }
  }

  /** Returns the last two events. */
  private JsonNode awaitFinalHistory(int node, String entity, int total) throws Exception {
    JsonHttp http = members.http(node);
    String history = entity + "/history?from=-2";
    Members.await(
        entity + " is final with " + total + " events",
        () ->
            http.get(history).body().path("total").asInt() == total
                && http.get(entity).body().path("final").asBoolean());
    return http.get(history).body().path("events");
  }

  private JsonNode state(int node, String entity) {
    return members.http(node).get(entity).expectSuccess().body().path("state");
  }

  private JsonNode run(int node, String entity, Map<String, String> command) {
    return members.http(node).post(entity, command).expectSuccess().body().path("state");
  }
}
