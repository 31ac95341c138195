package dev.converge.node.http.richtext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlainTextTest {
  /** {@code edge/js/test/yjs-texts.js} generates this file, and any number of further histories. */
  private static JsonNode histories() throws IOException {
    String file = System.getProperty("converge.texts", "src/test/resources/yjs-texts.json");
    return new ObjectMapper().readTree(new File(file));
  }

  @Test
  void theTextIsThatOfYjs() throws IOException {
    assertThat(histories())
        .hasSizeGreaterThan(10)
        .allSatisfy(history ->
            assertThat(PlainText.of(history.path("state"), "default"))
                .as("seed %s", history.path("seed"))
                .hasValue(history.path("text").asText()));
  }

  @Test
  void aDamagedChunkCausesNoException() throws IOException {
    Random random = new Random(1);
    for (JsonNode history : histories()) {
      for (JsonNode pieces : history.path("state").path("chunks")) {
        byte[] bytes = Base64.getDecoder().decode(pieces.path(0).asText());
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        ObjectNode state = history.path("state").deepCopy();
        state
            .withObjectProperty("chunks")
            .putArray("-")
            .add(Base64.getEncoder().encodeToString(bytes));
        assertThatCode(() -> PlainText.of(state, "default")).doesNotThrowAnyException();
      }
    }
  }

  @Test
  void aFewBytesWithBillionsOfItemsGiveNoText() {
    // Encoding 2, in which the kind "collected" and the length 1 repeat 2^35 times.
    String many = "8080808080" + "01";
    byte[] update =
        HexFormat.of()
            .parseHex(
                "00" + "00" + "0101" + "0000" + "0100" + "0100" + "0000" + "0741" + many + "01"
                    + many + "0000");
    byte[] chunk =
        ByteBuffer.allocate(5 + update.length)
            .put((byte) 2)
            .putInt(update.length)
            .put(update)
            .array();
    ObjectNode state = Json.object();
    state.putObject("chunks").putArray("1").add(Base64.getEncoder().encodeToString(chunk));
    assertThat(PlainText.of(state, "default")).isEmpty();
  }
}
