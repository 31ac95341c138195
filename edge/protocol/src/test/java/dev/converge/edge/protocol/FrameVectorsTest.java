package dev.converge.edge.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.edge.protocol.internal.Limits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Messages as {@code edge/protocol/PROTOCOL.md} describes them, whole and broken. */
class FrameVectorsTest {
  @TestFactory
  List<DynamicTest> messages() {
    return Vectors.of("frames", FrameVectorsTest::check);
  }

  private static void check(JsonNode vector) {
    byte[] message =
        vector.has("text")
            ? vector.get("text").asText().getBytes(StandardCharsets.UTF_8)
            : FrameCodec.bytes(repeated(vector.get("message")));
    if (vector.has("problem")) {
      FrameProblem problem =
          catchThrowableOfType(FrameProblem.class, () -> FrameCodec.read(message, Limits.DEFAULT));
      assertThat(problem).as("the complaint").isNotNull();
      JsonNode expected = vector.get("problem");
      assertThat(problem.problem().code()).isEqualTo(expected.get("code").asText());
      assertThat(problem.problem().field()).isEqualTo(expected.path("field").textValue());
      return;
    }
    List<Frame> frames = FrameCodec.read(message, Limits.DEFAULT);
    byte[] written = FrameCodec.write(frames);
    JsonNode expected = vector.has("writes") ? vector.get("writes") : vector.get("message");
    assertThat(new String(written, StandardCharsets.UTF_8))
        .isEqualTo(new String(FrameCodec.bytes(expected), StandardCharsets.UTF_8));
    assertThat(FrameCodec.read(written, Limits.DEFAULT)).isEqualTo(frames);
  }

  /** {@code {"$repeat":N,"item":X}} in the items of a write stands for N of X, numbered. */
  private static JsonNode repeated(JsonNode message) {
    JsonNode copy = message.deepCopy();
    JsonNode items = copy.path(0).path("items");
    int times = items.path(0).path("$repeat").asInt(0);
    if (times > 0) {
      JsonNode item = items.get(0).get("item");
      ((ArrayNode) items).removeAll();
      for (int i = 1; i <= times; i++) {
        ((ArrayNode) items).add(((ObjectNode) item.deepCopy()).put("n", i));
      }
    }
    return copy;
  }
}
