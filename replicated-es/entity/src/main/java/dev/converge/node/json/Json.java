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
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The one JSON mapper: exact numbers, no duplicate fields, nothing after the value, at most 64
 * levels deep. Thread-safe.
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
          .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  private static final JavaValues VALUES = new JavaValues(MAPPER);

  /** The advice for programmers that the parser appends to its error messages. */
  private static final Pattern ADVICE =
      Pattern.compile(
          ", from `[^`]*`|: enable `.*| \\((start marker|bound as|not recognized).*",
          Pattern.DOTALL);

  private Json() {}

  /**
   * Reads one JSON value.
   *
   * @throws BadInputException if the bytes are no JSON; the message says where
   */
  public static JsonNode read(byte[] bytes) {
    try {
      JsonNode node = MAPPER.readTree(bytes);
      if (node == null || node.isMissingNode()) {
        throw new BadInputException("the body is empty; a JSON object is expected");
      }
      if (!isWellFormed(node)) {
        throw new BadInputException(
            "a text in it has half a surrogate pair, which is no valid Unicode");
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
          "not JSON" + where + ": " + ADVICE.matcher(e.getOriginalMessage()).replaceAll(""));
    } catch (NumberFormatException e) {
      throw new BadInputException("a number with an exponent that is out of any range");
    } catch (IOException e) {
      throw new BadInputException("not JSON: " + e.getMessage());
    }
  }

  /** Returns whether all texts in {@code node} have a form in UTF-8. O(size). */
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
   * Returns whether every surrogate has its other half, so that the text has a form in UTF-8.
   * O(size).
   */
  public static boolean isWellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
      }
    }
    return true; // as nearly all are, and no encoder was made for it
  }

  /** Returns an empty object to fill. */
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns an empty array to fill. */
  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  /** Returns a text. */
  public static TextNode text(String value) {
    return JsonNodeFactory.instance.textNode(value);
  }

  /**
   * Returns {@code value} as a JSON tree. The classes of {@code java.time} become ISO 8601 strings.
   *
   * @throws IllegalArgumentException if a part is of a class without a JSON form; names its path
   */
  public static JsonNode tree(Object value) {
    return VALUES.tree(value);
  }

  /** Works like {@link #tree}, and also refuses NaN, infinity and invalid Unicode. */
  public static JsonNode validTree(Object value) {
    JsonNode tree = tree(value);
    JavaValues.check(tree, new StringBuilder());
    return tree;
  }

  /** Returns the bytes of {@code node}, UTF-8. */
  public static byte[] write(JsonNode node) {
    try {
      return MAPPER.writeValueAsBytes(node);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a JSON tree that cannot be written", e);
    }
  }

  /**
   * Returns the bytes of {@code node} for a client, UTF-8: texts as they are, numbers as people
   * write.
   */
  public static byte[] show(JsonNode node) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator to = showing(bytes)) {
      MAPPER.writeTree(to, node);
    } catch (IOException e) {
      throw new IllegalStateException("a JSON tree that cannot be written", e);
    }
    return bytes.toByteArray();
  }

  /** Writes as {@link #show} does. */
  static JsonGenerator showing(ByteArrayOutputStream bytes) {
    try {
      return Numbers.showing(MAPPER.createGenerator(bytes))
          .enable(JsonGenerator.Feature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
    } catch (IOException e) {
      throw new UncheckedIOException("no stream is behind it", e);
    }
  }

  /** Writes {@code node} as a part of more. */
  static void write(JsonNode node, JsonGenerator to) throws IOException {
    if (node.isTextual()) {
      to.writeString(node.textValue()); // as most are, and it takes no serializer
    } else {
      MAPPER.writeTree(to, node);
    }
  }

  /**
   * Returns bytes that are the same however a value is spelled: in any order of its fields, with or
   * without escapes, 1 as 1.0. They are compared with those of other versions, so they never
   * change.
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
