package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static dev.converge.multinode.release.OutageFixtureWriter.MISSED_EVENTS;
import static dev.converge.multinode.release.OutageFixtureWriter.OLD_EVENTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Current nodes open what {@link OutageFixtureWriter} wrote with a release. */
abstract class ReleasedOutage extends ReleasedSuspension {
  ReleasedOutage(Release release) {
    super(release.part("outage"));
  }

  @Override
  void configure() {
    members.configure(OutageFixtureWriter.SETTINGS);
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
    String context = Files.readString(release.file(OutageFixtureWriter.OLD_CONTEXT));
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
}
