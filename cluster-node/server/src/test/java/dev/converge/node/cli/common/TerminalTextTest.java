package dev.converge.node.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TerminalTextTest {
  @ParameterizedTest
  @ValueSource(
      ints = {0x00, 0x07, 0x09, 0x0a, 0x0d, 0x1b, 0x7f, 0x85, 0x9b, 0x2028, 0x202e, 0x2066})
  void aControlCharacterIsEscapedWithoutChangingTheValue(int control) {
    String text = "a\\" + Character.toString(control) + "b";
    JsonNode value = Json.object().put(text, text);

    assertThat(TerminalText.escape(text)).matches("[ -~]+");
    assertThat(TerminalText.json(value)).matches("[ -~]+");
    assertThat(read(TerminalText.json(value)).path(text).asText()).isEqualTo(text);
    assertThat(TerminalText.indented(value)).hasSize(3).allMatch(line -> line.matches("[ -~]+"));
    assertThat(read(TerminalText.name(text)).asText()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c1", "acme/17", "two words", "Müller 東京 😀", "@ada", "-1", "a\\b"})
  void anOrdinaryIdIsPrintedUnchanged(String id) {
    assertThat(TerminalText.name(id)).isEqualTo(id);
  }

  @Test
  void anIdThatCouldBeMisreadIsQuoted() {
    assertThat(TerminalText.name("a ")).isEqualTo("\"a \"");
    assertThat(TerminalText.name("a  {}")).isEqualTo("\"a  {}\"");
    assertThat(TerminalText.name("\"a\"")).isEqualTo("\"\\\"a\\\"\"");
  }

  private static JsonNode read(String json) {
    return Json.read(json.getBytes(UTF_8));
  }
}
