package dev.converge.node.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.json.Numbers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * JSON parsing and serialization with shared settings: numbers are exact and keep their scale,
 * duplicate fields and trailing content are rejected, and nesting is limited to 64 levels.
 * Thread-safe.
 */
public final class Json {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(64).maxNumberLength(1_000).build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(FACTORY)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  private static final ObjectReader AS_WRITTEN = MAPPER.reader();
  private static final ObjectReader BY_VALUE =
      AS_WRITTEN.with(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

  private static final JavaValues VALUES = new JavaValues(MAPPER);

  /** The advice for programmers that the parser appends to its error messages. */
  private static final Pattern ADVICE =
      Pattern.compile(
          ", from `[^`]*`|: enable `.*| \\((start marker|bound as|not recognized).*",
          Pattern.DOTALL);

  private Json() {}

  /**
   * Parses one JSON value.
   *
   * @throws BadInputException if the bytes are not valid JSON; the message gives the location
   */
  public static JsonNode read(byte[] bytes) {
    return read(AS_WRITTEN, bytes);
  }

  /**
   * Works like {@link #read}, but drops the trailing zeros of decimals, where only values count.
   */
  public static JsonNode readByValue(byte[] bytes) {
    return read(BY_VALUE, bytes);
  }

  private static JsonNode read(ObjectReader reader, byte[] bytes) {
    try {
      JsonNode node = reader.readTree(bytes);
      if (node == null || node.isMissingNode()) {
        throw new BadInputException("the body is empty; a JSON object is expected");
      }
      if (!isWellFormed(node)) {
        throw new BadInputException(
            "a string contains an unpaired surrogate, which is not valid Unicode");
      }
      return node;
    } catch (JsonProcessingException e) {
      String where =
          e.getLocation() == null
              ? ""
              : " at line "
                  + e.getLocation().getLineNr()
                  + ", column "
                  + e.getLocation().getColumnNr();
      throw new BadInputException(
          "invalid JSON" + where + ": " + ADVICE.matcher(e.getOriginalMessage()).replaceAll(""));
    } catch (NumberFormatException e) {
      throw new BadInputException("the exponent of a number is out of range");
    } catch (IOException e) {
      throw new BadInputException("invalid JSON: " + e.getMessage());
    }
  }

  /** Returns whether all strings in {@code node} can be encoded in UTF-8. Runs in linear time. */
  public static boolean isWellFormed(JsonNode node) {
    if (node.isTextual()) {
      return isWellFormed(node.textValue());
    }
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      if (!isWellFormed(field.getKey())) {
        return false;
      }
    }
    for (JsonNode child : node) {
      if (!isWellFormed(child)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a string has no unpaired surrogates, so that it can be encoded in UTF-8. Runs
   * in linear time.
   */
  public static boolean isWellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
      }
    }
    return true; // as nearly all are, and no encoder was made for it
  }

  /** Returns a new, empty object. */
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns a new, empty array. */
  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  /** Returns a string node. */
  public static TextNode text(String value) {
    return JsonNodeFactory.instance.textNode(value);
  }

  /**
   * Returns {@code value} as a JSON tree. The classes of {@code java.time} become ISO 8601 strings.
   *
   * @throws IllegalArgumentException if a part of the value cannot be converted to JSON; the
   *     message gives its path
   */
  public static JsonNode tree(Object value) {
    return VALUES.tree(value);
  }

  /** Works like {@link #tree}, and also rejects NaN, infinity and invalid Unicode. */
  public static JsonNode validTree(Object value) {
    JsonNode tree = tree(value);
    JavaValues.check(tree, new StringBuilder());
    return tree;
  }

  /** Serializes {@code node} as UTF-8. */
  public static byte[] write(JsonNode node) {
    try {
      return MAPPER.writeValueAsBytes(node);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize a JSON tree", e);
    }
  }

  /**
   * Serializes {@code node} as UTF-8 for a client, with strings unchanged and numbers in
   * human-readable notation.
   */
  public static byte[] show(JsonNode node) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator to = showing(bytes)) {
      MAPPER.writeTree(to, node);
    } catch (IOException e) {
      throw new IllegalStateException("cannot serialize a JSON tree", e);
    }
    return bytes.toByteArray();
  }

  /** Writes as {@link #show} does. */
  @InternalApi
  public static JsonGenerator showing(ByteArrayOutputStream bytes) {
    try {
      return Numbers.showing(MAPPER.createGenerator(bytes))
          .enable(JsonGenerator.Feature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to an in-memory buffer", e);
    }
  }

  /** Writes {@code node} as a part of more. */
  @InternalApi
  public static void write(JsonNode node, JsonGenerator to) throws IOException {
    if (node.isTextual()) {
      to.writeString(node.textValue()); // as most are, and it takes no serializer
    } else {
      MAPPER.writeTree(to, node);
    }
  }

  /**
   * Returns a canonical encoding that does not depend on field order, escapes or number notation (1
   * equals 1.0). The encoding is compared across releases, so it never changes.
   */
  public static byte[] canonical(JsonNode node) {
    return write(sorted(node));
  }

  private static JsonNode sorted(JsonNode node) {
    if (node.isObject()) {
      Map<String, JsonNode> fields = new TreeMap<>();
      node.properties().forEach(field -> fields.put(field.getKey(), sorted(field.getValue())));
      return object().setAll(fields);
    }
    if (node.isArray()) {
      ArrayNode elements = array();
      node.forEach(element -> elements.add(sorted(element)));
      return elements;
    }
    return node.isNumber() ? DecimalNode.valueOf(node.decimalValue().stripTrailingZeros()) : node;
  }
}
