package dev.converge.node.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.json.Json;
import dev.converge.pekko.entity.ChangeReceiver.Change;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
}
