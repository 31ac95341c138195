package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cloudevents.CloudEvent;
import io.cloudevents.jackson.JsonFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EnvelopeTest {
  private static final Map<String, String> DECISIONS =
      Map.of("event", "applied", "erasure", "erased", "state", "state");

  static Stream<Named<JsonNode>> vectors() throws IOException {
    return Json.read(Files.readAllBytes(Path.of("cloudevents.json")))
        .path("cases")
        .valueStream()
        .map(one -> Named.of(one.path("name").asText(), one));
  }

  @ParameterizedTest
  @MethodSource("vectors")
  void the_envelope_equals_the_vector_and_the_sdk_reads_it(JsonNode vector) throws IOException {
    JsonNode input = vector.path("input");
    ObjectNode entry = input.deepCopy();
    entry.put("decision", DECISIONS.get(input.path("kind").asText()));
    entry.put("time", input.at("/time/millis") + "." + input.at("/time/counter"));
    byte[] envelope = Envelope.of(entry).toString().getBytes(UTF_8);
    assertThat(Json.read(envelope)).isEqualTo(vector.path("envelope"));

    CloudEvent event = new JsonFormat().deserialize(envelope);
    assertThat(event.getSubject()).isEqualTo(input.path("id").asText());
    assertThat(event.getTime().toInstant().toEpochMilli())
        .isEqualTo(input.at("/time/millis").asLong());
    assertThat(event.getExtensionNames()).containsExactly("hybridtime");
    JsonNode data = Json.read(event.getData().toBytes());
    assertThat(data.get("event")).isEqualTo(input.get("event"));
    assertThat(data.get("state")).isEqualTo(input.get("state"));
  }

  @Test
  void the_example_of_the_manual_is_the_first_vector() throws IOException {
    String example =
        Files.readString(Path.of("../../docs/hooks.md")).split("```json")[1].split("```")[0];
    assertThat(Json.read(example.getBytes(UTF_8)))
        .isEqualTo(vectors().findFirst().orElseThrow().getPayload().path("envelope"));
  }
}
