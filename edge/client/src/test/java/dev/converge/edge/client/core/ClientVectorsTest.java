package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.pekko.SessionToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** What every client does alike, whatever it is written in. */
class ClientVectorsTest {
  private static List<DynamicTest> vectors(String file, Consumer<JsonNode> run) throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    Path path = Path.of("..", "vectors", file + ".json");
    for (JsonNode vector : FrameCodec.json(Files.readAllBytes(path))) {
      assertThat(vector.path("why").asText()).as("why it is there").isNotEmpty();
      tests.add(DynamicTest.dynamicTest(vector.get("name").asText(), () -> run.accept(vector)));
    }
    return tests;
  }

  @TestFactory
  List<DynamicTest> tokens() throws IOException {
    return vectors(
        "tokens",
        vector -> {
          String text = vector.get("token").asText();
          if (vector.has("bad")) {
            assertThatThrownBy(() -> SessionToken.parse(text))
                .isInstanceOf(IllegalArgumentException.class);
            return;
          }
          SessionToken token = SessionToken.parse(text);
          if (vector.has("covers")) {
            SessionToken other = SessionToken.parse(vector.get("other").asText());
            assertThat(token.covers(other)).isEqualTo(vector.get("covers").asBoolean());
            return;
          }
          Map<ReplicaId, Long> positions = new TreeMap<>();
          for (JsonNode entry : vector.get("positions")) {
            positions.put(
                new ReplicaId(entry.get(0).asText(), entry.get(1).asLong()), entry.get(2).asLong());
          }
          assertThat(token.positions().entries()).isEqualTo(positions);
        });
  }

  @TestFactory
  List<DynamicTest> pauses_after_failures() throws IOException {
    return vectors(
        "backoff",
        vector ->
            assertThat(
                    Settings.DEFAULT.backoff(
                        vector.get("failures").asInt(), vector.get("chance").asDouble()))
                .isEqualTo(vector.get("wait").asLong()));
  }

  @TestFactory
  List<DynamicTest> sessions() throws IOException {
    return vectors("sessions", vector -> new SessionVector(vector).play(vector));
  }
}
