package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.entity.internal.types.ActorSerializers.Serialized;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores a value of an actor type with the serializer that Pekko has for it, as the CBOR array
 * {@code ["@pekko", id, manifest, bytes]}. Earlier releases take the first element for an unknown
 * subtype, and park such an event. Codecs use this only for what they cannot store themselves, so
 * that all other values keep the bytes that those releases read.
 *
 * @param type the declared type of the values
 */
public record BoundSerializers(@Nullable ActorSerializers actors, JavaType type) {
  private static final String MARK = "@pekko";
  private static final byte[] PREFIX = {(byte) 0x84, 0x66, '@', 'p', 'e', 'k', 'k', 'o'};
  private static final List<JsonToken> TOKENS =
      List.of(
          JsonToken.START_ARRAY,
          JsonToken.VALUE_STRING,
          JsonToken.VALUE_NUMBER_INT,
          JsonToken.VALUE_STRING,
          JsonToken.VALUE_EMBEDDED_OBJECT);

  /** Returns false if no serializer can do better, which saves plain records a second check. */
  boolean mayNeed(Object value, TypeGraph graph) {
    Object plain = plain(value);
    if (actors == null || plain == null) {
      return false;
    }
    String name = actors.serializerOf(plain.getClass());
    return name != null && !(name.startsWith("jackson-") && graph.isPlainRecord(plain.getClass()));
  }

  private static @Nullable Object plain(Object value) {
    return value instanceof Optional<?> ofNullable ? ofNullable.orElse(null) : value;
  }

  boolean wrote(byte[] bytes) {
    if (actors == null || !Arrays.equals(PREFIX, Arrays.copyOf(bytes, PREFIX.length))) {
      return false;
    }
    // An application's own list may start with the mark too.
    try (JsonParser in = Cbor.MAPPER.createParser(bytes)) {
      for (JsonToken expected : TOKENS) {
        if (in.nextToken() != expected) {
          return false;
        }
      }
      return true;
    } catch (IOException reportedByDecoder) {
      return false;
    }
  }

  /** Returns null if no serializer is bound to the value. */
  public @Nullable JsonNode tree(Object value) {
    Object plain = plain(value);
    Serialized it = actors == null || plain == null ? null : actors.serialize(plain);
    return it == null
        ? null
        : JsonNodeFactory.instance
            .arrayNode()
            .add(MARK)
            .add(it.serializer())
            .add(it.manifest())
            .add(it.bytes());
  }

  byte @Nullable [] encode(Object value) {
    JsonNode tree = tree(value);
    return tree == null ? null : StateTrees.write(tree);
  }

  /** Returns null unless a serializer {@link #wrote} the bytes. */
  @Nullable Object decode(byte[] bytes) {
    if (actors == null || !wrote(bytes)) {
      return null;
    }
    JsonNode tree = StateTrees.read(bytes);
    Object value;
    try {
      value =
          actors.deserialize(
              new Serialized(
                  tree.get(1).intValue(), tree.get(2).asText(), tree.get(3).binaryValue()));
    } catch (IOException e) {
      throw new WireException("invalid bytes of a serializer: " + e.getMessage(), e);
    }
    boolean isNullable = type.hasRawClass(Optional.class);
    if (!(isNullable ? type.containedTypeOrUnknown(0) : type).getRawClass().isInstance(value)) {
      throw new WireException(
          "a serializer returned a " + value.getClass().getName() + " for " + type.toCanonical(),
          null);
    }
    return isNullable ? Optional.of(value) : value;
  }
}
