package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * JSON with exact decimals. Unlike {@link Json}, it keeps small integers in small nodes, so that
 * the largest entity fits the command's heap.
 */
final class ExactJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .configure(JsonNodeFeature.WRITE_PROPERTIES_SORTED, true)
          .build();

  private static final ObjectReader ONE_VALUE =
      MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private static final Pattern TRAILING_ZERO = Pattern.compile("\\.\\d++(?<=0)");

  private ExactJson() {}

  /** Receives a field of an object, or one element of a field's array. */
  interface MemberConsumer {
    void accept(String field, JsonNode value) throws IOException;
  }

  /** Parses exactly one value. */
  static JsonNode parse(String text) throws InvalidRowException {
    JsonNode value;
    try {
      value = ONE_VALUE.readTree(text);
    } catch (JsonProcessingException e) {
      String cause = String.valueOf(e.getOriginalMessage());
      throw new InvalidRowException(
          "invalid JSON: "
              + cause.replaceFirst("(?s)(: enable `| \\((start marker|bound as|not recog)).*", ""));
    } catch (NumberFormatException e) {
      throw new InvalidRowException("invalid JSON: the exponent of a number is out of range");
    }
    if (value.isMissingNode()) {
      throw new InvalidRowException("invalid JSON: the value is empty");
    }
    if (!Json.isWellFormed(value)) {
      throw new InvalidRowException("invalid JSON: a string contains an unpaired surrogate");
    }
    return value;
  }

  /** Parses what {@link #show} has returned, which may have an escape for half a character. */
  static JsonNode read(String shown) throws IOException {
    return MAPPER.readTree(shown);
  }

  /**
   * Reads an object field by field.
   *
   * @param streamed the fields whose arrays are passed on element by element
   */
  static void stream(InputStream object, Set<String> streamed, MemberConsumer consumer)
      throws IOException {
    try (JsonParser parser = MAPPER.createParser(object)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("the response is not a JSON object");
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        if (parser.nextToken() == JsonToken.START_ARRAY && streamed.contains(field)) {
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            consumer.accept(field, value(parser));
          }
        } else {
          consumer.accept(field, value(parser));
        }
      }
    }
  }

  private static JsonNode value(JsonParser parser) throws IOException {
    return MAPPER.<JsonNode>readTree(parser);
  }

  /** Serializes with sorted fields, so that the order of columns does not matter. */
  static byte[] sorted(JsonNode value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Drops the trailing zeros of decimals from the result of {@link #sorted}. */
  static String byValue(String sorted) {
    if (!TRAILING_ZERO.matcher(sorted).find()) {
      return sorted;
    }
    try {
      JsonNode value =
          ONE_VALUE.with(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).readTree(sorted);
      ObjectWriter plain = MAPPER.writer().with(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN);
      return new String(plain.writeValueAsBytes(value), StandardCharsets.UTF_8);
    } catch (JsonProcessingException tooManyDigits) {
      return sorted; // a node will reject it
    }
  }

  /** Serializes as a node does. */
  static String show(JsonNode value) {
    return new String(Json.show(value), StandardCharsets.UTF_8);
  }
}
