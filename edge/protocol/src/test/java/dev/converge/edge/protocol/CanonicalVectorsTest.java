package dev.converge.edge.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Texts and checksums that every client has to come to. */
class CanonicalVectorsTest {
  @TestFactory
  List<DynamicTest> canonical_texts() {
    return Vectors.of(
        "canonical",
        vector -> {
          byte[] json = vector.get("json").asText().getBytes(StandardCharsets.UTF_8);
          String canonical = CanonicalJson.text(FrameCodec.json(json));
          assertThat(canonical).isEqualTo(vector.get("canonical").asText());
          byte[] again = canonical.getBytes(StandardCharsets.UTF_8);
          assertThat(CanonicalJson.text(FrameCodec.json(again))).isEqualTo(canonical);
        });
  }

  @TestFactory
  List<DynamicTest> checksums() {
    return Vectors.of(
        "checksums",
        vector -> {
          byte[] command = vector.get("command").asText().getBytes(StandardCharsets.UTF_8);
          String sum =
              Checksum.of(
                  vector.get("type").asText(), vector.get("id").asText(), FrameCodec.json(command));
          assertThat(sum).isEqualTo(vector.get("sum").asText());
        });
  }

  @TestFactory
  List<DynamicTest> names_of_writes() {
    return Vectors.of(
        "names",
        vector -> {
          String text = vector.get("write").asText();
          if (vector.has("bad")) {
            assertThatThrownBy(() -> WriteName.parse(text))
                .isInstanceOf(IllegalArgumentException.class);
          } else {
            WriteName name = WriteName.parse(text);
            assertThat(name.text()).isEqualTo(text);
            assertThat(name.request(vector.get("device").asText()))
                .isEqualTo(vector.get("request").asText());
          }
        });
  }
}
