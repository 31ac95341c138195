package dev.converge.node.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.json.Json;
import dev.converge.node.storage.Incarnations;
import dev.converge.replica.entity.ChangeReceiver.Change;
import dev.converge.replica.wire.PublicIncarnations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CloudEventsTest {
  @Test
  void theEnvelopesMatchTheVectorsOfTheKafkaConnector() throws IOException {
    List<JsonNode> cases =
        Json.read(Files.readAllBytes(Path.of("../kafka/cloudevents.json")))
            .path("cases")
            .valueStream()
            .filter(one -> !one.at("/input/kind").asText().equals("state"))
            .toList();
    assertThat(cases).hasSizeGreaterThan(3);
    for (JsonNode one : cases) {
      JsonNode input = one.path("input");
      boolean isErasure = input.path("kind").asText().equals("erasure");
      Change change =
          new Change(
              input.path("type").asText(),
              input.path("id").asText(),
              input.at("/dot/replica").asText(),
              new Dot(
                  new ReplicaId(
                      "any",
                      Long.parseLong(input.path("incarnation").asText("1"), Character.MAX_RADIX)),
                  input.at("/dot/seq").asLong()),
              new HybridTimestamp(
                  input.at("/time/millis").asLong(), input.at("/time/counter").asInt()),
              "key",
              isErasure ? null : "event",
              isErasure ? null : "state");
      assertThat(CloudEvents.of(change, input.path("event"), input.path("state")))
          .as(one.path("name").asText())
          .isEqualTo(one.path("envelope"));
    }
  }

  private static final long NOW = Instant.parse("2027-01-02T00:00:00Z").toEpochMilli();

  private static String idOf(long incarnation) {
    Dot dot = new Dot(new ReplicaId("node-1", incarnation), 3);
    Change change = new Change("order", "o", "node-1", dot, HybridTimestamp.ZERO, "key", "e", "s");
    return CloudEvents.of(change, Json.object(), Json.object()).path("id").asText();
  }

  @Test
  void noIncarnationOfAReleaseChangesTheIdsOfItsEvents() {
    assertThat(
            LongStream.range(0, 1 << 12).mapToObj(bits -> idOf(NOW << 20 | bits << 8)).distinct())
        .containsExactly("order/o/node-1:3");
  }

  @Test
  void aSuccessorHasTheIdsOfItsPredecessorAndALaterIncarnation() {
    Incarnations incarnations = new Incarnations(() -> NOW);
    ReplicaId released = new ReplicaId("node-1", incarnations.getAsLong());
    ReplicaId fresh = new ReplicaId("node-1", PublicIncarnations.of(incarnations.getAsLong()));
    long next = PublicIncarnations.of(incarnations.getAsLong());

    assertThat(PublicIncarnations.succeeding(released, next)).isGreaterThan(released.incarnation());
    assertThat(idOf(PublicIncarnations.succeeding(released, next))).doesNotContain("@");
    assertThat(PublicIncarnations.succeeding(fresh, next)).isGreaterThan(fresh.incarnation());
    assertThat(idOf(next)).endsWith("@" + Long.toString(next, Character.MAX_RADIX));
  }
}
