package dev.converge.edge.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.Deltas;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Deltas and digests, as {@code edge/protocol/PROTOCOL.md} describes them. */
class EncodingVectorsTest {
  @TestFactory
  List<DynamicTest> deltas() {
    return Vectors.of("deltas", EncodingVectorsTest::checkDeltas);
  }

  private static void checkDeltas(JsonNode vector) {
    Deltas receiver = new Deltas();
    Deltas sender = new Deltas();
    Deltas sendersPeer = new Deltas();
    for (JsonNode message : vector.get("messages")) {
      byte[] delta = HexFormat.of().parseHex(message.get("delta").asText());
      if (!message.has("text")) {
        assertThatThrownBy(() -> receiver.decode(delta)).isInstanceOf(FrameProblem.class);
        return;
      }
      byte[] text = message.get("text").asText().getBytes(UTF_8);
      assertThat(receiver.decode(delta)).isEqualTo(text);
      byte[] encoded = sender.encode(text);
      assertThat(encoded.length).isLessThanOrEqualTo(delta.length);
      assertThat(sendersPeer.decode(encoded)).isEqualTo(text);
    }
  }

  @Test
  void messagesOfAnySizeSurviveManyTurnsOfTheWindow() {
    Random random = new Random(1);
    Deltas sender = new Deltas();
    Deltas receiver = new Deltas();
    for (int i = 0; i < 500; i++) {
      StringBuilder text = new StringBuilder();
      for (int left = random.nextInt(Deltas.LARGEST / 2 + 1); left > 0; left--) {
        text.append("abé".charAt(random.nextInt(1 + i % 3)));
      }
      byte[] message = text.toString().getBytes(UTF_8);
      assertThat(receiver.decode(sender.encode(message))).isEqualTo(message);

      byte[] repeated = sender.encode(message);
      assertThat(repeated.length).as("a few copies").isLessThanOrEqualTo(15);
      assertThat(receiver.decode(repeated)).isEqualTo(message);
    }
  }

  @Test
  void aDeltaThatExpandsBeyondTheLimitIsRefused() {
    byte[] copies = HexFormat.of().parseHex("0000ff".repeat(5));
    assertThatThrownBy(() -> new Deltas().decode(copies)).hasMessageContaining("1024 bytes");
  }

  @TestFactory
  List<DynamicTest> digests() {
    return Vectors.of(
        "digests",
        vector -> {
          JsonNode expected = vector.get("digest");
          Digest digest = new Digest(expected.get(0).asInt(), expected.get(1).asInt(), 0);
          for (JsonNode state : vector.get("states")) {
            digest =
                digest.with(
                    state.get("t").asText(),
                    state.get("k").asText(),
                    state.get("seen").asText(),
                    state.get("time").asLong());
          }
          assertThat(digest.sum()).isEqualTo(expected.get(2).asLong());
        });
  }
}
