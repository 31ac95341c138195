package dev.converge.edge.protocol.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Vectors;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Patches, conditions of filters, and compression. */
class DownloadVectorsTest {
  @TestFactory
  List<DynamicTest> patches() {
    return Vectors.of(
        "patches",
        vector -> {
          int form = vector.path("form").asInt();
          StatePatch patch = new StatePatch("", vector.get("patch"));
          JsonNode base = vector.get("base");
          if (vector.has("state")) {
            assertThat(patch.apply(base, form)).isEqualTo(vector.get("state"));
            assertThat(StatePatch.between("", base, vector.get("state"), form)).isEqualTo(patch);
          } else {
            assertThatIllegalArgumentException().isThrownBy(() -> patch.apply(base, form));
          }
        });
  }

  @TestFactory
  List<DynamicTest> conditions() {
    return Vectors.of(
        "conditions",
        vector -> {
          String message =
              "[{\"frame\":\"got\",\"ask\":1,\"behind\":[{\"type\":\"note\",\"where\":"
                  + vector.get("where")
                  + "}]}]";
          Frame.Got got =
              (Frame.Got) FrameCodec.read(message.getBytes(UTF_8), Limits.DEFAULT).get(0);
          assertThat(got.behind().get(0).matches(vector.get("state")))
              .isEqualTo(vector.get("matches").asBoolean());
        });
  }

  @Test
  void aPatchLeadsFromAnyStateToAnyOther() {
    Random random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      JsonNode before = value(random, 3);
      JsonNode after = value(random, 3);
      JsonNode sent = FrameCodec.json(FrameCodec.bytes(JsonDiff.between(before, after)));
      assertThat(JsonDiff.apply(before, sent)).isEqualTo(after);
      byte[] from = FrameCodec.bytes(before);
      byte[] to = FrameCodec.bytes(after);
      assertThat(ByteDiff.apply(from, ByteDiff.between(from, 0, to))).isEqualTo(to);
    }
  }

  private static JsonNode value(Random random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(4);
    if (kind == 0) {
      return TextNode.valueOf(
          "ab".repeat(random.nextInt(20))
              + Character.toString(0x1F600 + random.nextInt(2))
              + "b".repeat(random.nextInt(3)));
    }
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (int i = random.nextInt(4); i > 0; i--) {
      JsonNode child = value(random, depth - 1);
      array.add(child);
      object.set("f" + random.nextInt(3), child);
    }
    return kind == 1 ? array : object;
  }

  @Test
  void aStateTravelsAsAPatchOnlyIfThatIsSmallerAndAppliesToItsBaseAlone() {
    EntityState base = EntityState.shown("note", "n", "A", 1, TextNode.valueOf("a".repeat(200)));
    EntityState near = EntityState.shown("note", "n", "B", 2, TextNode.valueOf("a".repeat(201)));
    EntityState far = EntityState.shown("note", "n", "C", 3, TextNode.valueOf("b".repeat(200)));
    assertThat(far.against(base)).isEqualTo(far);
    assertThat(near.against(base).state()).isNull();
    assertThat(near.against(base).patched(base)).isEqualTo(near);
    assertThatIllegalArgumentException().isThrownBy(() -> near.against(base).patched(far));
  }

  @Test
  void compressionBeginsAtTheThresholdAndKeepsToTheLimit() {
    byte[] noise = new byte[2_000];
    new Random(1).nextBytes(noise);
    assertThat(Compression.pack(noise)).isSameAs(noise);
    assertThat(Compression.pack(new byte[255])).hasSize(255);
    byte[] packed = Compression.pack(new byte[256]);
    assertThat(Compression.unpack(packed, 256)).isEqualTo(new byte[256]);
    assertThatThrownBy(() -> Compression.unpack(packed, 255)).hasMessageContaining("limit of 255");
    assertThatThrownBy(() -> Compression.unpack(Arrays.copyOf(packed, 14), 256))
        .hasMessageContaining("not valid gzip");
  }
}
