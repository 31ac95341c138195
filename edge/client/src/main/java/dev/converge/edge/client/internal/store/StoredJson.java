package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.nio.charset.StandardCharsets;

/** The JSON in a device's database. */
final class StoredJson {
  /** Has wider limits than the protocol, which earlier releases did not check before storing. */
  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              new JsonFactoryBuilder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNumberLength(Integer.MAX_VALUE)
                          .maxNameLength(Integer.MAX_VALUE)
                          .maxStringLength(Integer.MAX_VALUE)
                          .build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private StoredJson() {}

  static String text(JsonNode json) {
    return new String(FrameCodec.bytes(json), StandardCharsets.UTF_8);
  }

  /** Parses a value; throws {@link IllegalArgumentException} if it is not JSON. */
  static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("a stored value is not valid JSON", e);
    }
  }

  /** Parses a value, or returns it as a string if it is damaged, so that it can be set aside. */
  static JsonNode parseOrKeep(String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException damaged) {
      return TextNode.valueOf(text);
    }
  }
}
