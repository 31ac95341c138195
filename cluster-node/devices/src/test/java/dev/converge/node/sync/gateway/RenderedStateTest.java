package dev.converge.node.sync.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenderedStateTest {
  private static final JsonNode TREE =
      FrameCodec.json(("{\"a\":[1.5,null],\"é\":\"" + "☃".repeat(9_000) + "\"}").getBytes(UTF_8));

  private static byte[] message(JsonNode state) {
    EntityState item = EntityState.shown("note", "n", "AQ", 1, state);
    return FrameCodec.write(List.of(new Frame.Changes(1, List.of(item, item), "AQ", 0, false)));
  }

  @Test
  void itEqualsItsTreeAndGivesTheSameMessage() {
    JsonNode rendered = RenderedState.of(TREE, FrameCodec.bytes(TREE));

    assertThat(rendered).isEqualTo(TREE).hasToString(TREE.toString());
    assertThat(message(rendered)).isEqualTo(message(TREE));
  }

  @Test
  void aMessageCopiesTheTextInsteadOfSerializingTheTree() {
    JsonNode rendered = RenderedState.of(TREE, "{\"copied\":1}".getBytes(UTF_8));

    assertThat(new String(message(rendered), UTF_8)).contains("\"state\":{\"copied\":1}");
  }
}
