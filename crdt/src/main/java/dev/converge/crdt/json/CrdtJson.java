package dev.converge.crdt.json;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Converts CRDTs to and from JSON, without requiring a custom mapper or throwing checked
 * exceptions.
 *
 * <pre>{@code
 * CrdtJson json = CrdtJson.create();
 * String text = json.write(set);
 * ORSet<String> read = json.read(text, new TypeReference<ORSet<String>>() {});
 * }</pre>
 *
 * <p>Equal values produce identical JSON. Immutable and thread-safe. Reading and writing cost O(n
 * log n).
 */
public final class CrdtJson {
  private final JsonMapper mapper;
  private final DecodingLimits limits;

  private CrdtJson(JsonMapper mapper, DecodingLimits limits) {
    this.mapper = mapper;
    this.limits = limits;
  }

  /** Creates an instance with the default limits. */
  public static CrdtJson create() {
    return with(DecodingLimits.DEFAULT);
  }

  /** Creates an instance with the given decoding limits. */
  public static CrdtJson with(DecodingLimits limits) {
    return with(limits, JsonMapper.builder(factory(limits)));
  }

  /**
   * Creates an instance from the caller's mapper builder, which may have modules for custom element
   * types.
   *
   * @param builder a builder created with {@link #factory}, so that the limits are enforced; it
   *     must not be reused
   */
  public static CrdtJson with(DecodingLimits limits, JsonMapper.Builder builder) {
    JsonMapper mapper =
        builder
            .addModule(new CrdtModule(limits))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    return new CrdtJson(mapper, limits);
  }

  /** Returns a factory of parsers that enforce the limits and reject duplicate fields. */
  public static JsonFactory factory(DecodingLimits limits) {
    StreamReadConstraints constraints =
        StreamReadConstraints.builder()
            .maxDocumentLength(limits.maxBytes())
            .maxStringLength(limits.maxStringBytes())
            .maxNameLength(Math.min(limits.maxStringBytes(), 50_000))
            // An object in an array for each level of a map.
            .maxNestingDepth(16 + 4 * Math.min(limits.maxDepth(), 10_000))
            .build();
    return JsonFactory.builder()
        .streamReadConstraints(constraints)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build();
  }

  /**
   * Returns {@code value} as JSON.
   *
   * @throws IllegalArgumentException if Jackson cannot serialize one of its elements
   */
  public String write(Crdt<?> value) {
    try {
      return mapper.writeValueAsString(value);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "cannot serialize the value as JSON: " + e.getMessage(), e);
    }
  }

  /** Returns the JSON of {@code value}, in UTF-8. */
  public byte[] writeBytes(Crdt<?> value) {
    try {
      return mapper.writeValueAsBytes(value);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "cannot serialize the value as JSON: " + e.getMessage(), e);
    }
  }

  /**
   * Parses the output of {@link #write}. Field order and whitespace are ignored.
   *
   * @throws DecodingException if the input is not a valid value of the type
   */
  public <T extends Crdt<T>> T read(String text, TypeReference<T> type) {
    return read(text.getBytes(StandardCharsets.UTF_8), type);
  }

  /**
   * Parses the output of {@link #writeBytes}. Field order and whitespace are ignored.
   *
   * @throws DecodingException if the input is not a valid value of the type
   */
  public <T extends Crdt<T>> T read(byte[] bytes, TypeReference<T> type) {
    Objects.requireNonNull(type, "type");
    if (bytes.length > limits.maxBytes()) {
      throw new DecodingException(
          "input of " + bytes.length + " bytes exceeds the limit of " + limits.maxBytes(), null);
    }
    try {
      T value = mapper.readValue(bytes, type);
      if (value == null) {
        throw new DecodingException("null is not a valid CRDT", null);
      }
      return value;
    } catch (DecodingException e) {
      throw e;
    } catch (JacksonException e) {
      throw new DecodingException(
          "invalid JSON for the requested type: " + e.getOriginalMessage(), e);
    } catch (IOException | RuntimeException e) {
      throw new DecodingException("invalid JSON for the requested type: " + e.getMessage(), e);
    }
  }
}
