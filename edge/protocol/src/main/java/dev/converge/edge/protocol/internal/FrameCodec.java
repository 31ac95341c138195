package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.edge.protocol.Frame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages as bytes: a JSON array of {@linkplain Frame frames}, in UTF-8. Fields that nobody knows
 * are passed over, so that later versions can add some. Thread-safe.
 */
public final class FrameCodec {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(72).maxNumberLength(1_000).build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(FACTORY)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private FrameCodec() {}

  /** Returns the bytes of a message. */
  public static byte[] write(List<? extends Frame> frames) {
    ArrayNode message = JsonNodeFactory.instance.arrayNode();
    for (Frame frame : frames) {
      message.add(FrameWriter.write(frame));
    }
    return bytes(message);
  }

  /** Returns the bytes of any JSON value. */
  public static byte[] bytes(JsonNode value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the JSON value", e);
    }
  }

  /**
   * Reads a message.
   *
   * @throws FrameProblem if it is none, or longer than the limits allow; what to answer is in it
   */
  public static List<Frame> read(byte[] message, Limits limits) {
    if (message.length > limits.message()) {
      throw new FrameProblem(
          Frame.Problem.TOO_LARGE,
          "a message must be at most " + limits.message() + " bytes, but was " + message.length,
          null);
    }
    JsonNode frames = json(message);
    if (!frames.isArray()) {
      throw FrameProblem.bad("a message must be a JSON array of frames", null);
    }
    List<Frame> read = new ArrayList<>();
    for (JsonNode frame : frames) {
      read.add(FrameReader.read(new Part("frame " + (read.size() + 1), frame), limits));
    }
    return read;
  }

  /**
   * Reads any JSON value, with exact numbers.
   *
   * @throws FrameProblem if it is none
   */
  public static JsonNode json(byte[] bytes) {
    try {
      JsonNode node = MAPPER.readTree(bytes);
      if (node == null || node.isMissingNode()) {
        throw FrameProblem.bad("expected a JSON value, but the input is empty", null);
      }
      return node;
    } catch (JsonProcessingException e) {
      String said = e.getOriginalMessage();
      int end = said.indexOf('\n');
      throw FrameProblem.bad("invalid JSON: " + (end < 0 ? said : said.substring(0, end)), null);
    } catch (IOException | NumberFormatException e) {
      throw FrameProblem.bad("invalid JSON: " + e.getMessage(), null);
    }
  }
}
