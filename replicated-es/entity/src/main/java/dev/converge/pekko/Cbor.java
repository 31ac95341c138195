package dev.converge.pekko;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.pekko.wire.TypeGraph;
import dev.converge.pekko.wire.WireException;
import java.io.IOException;

/** The one way in which user's events and states become CBOR. */
final class Cbor {
  static final ObjectMapper MAPPER =
      CBORMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private Cbor() {}

  static <E> EventCodec<E> events(JavaType type) {
    TypeGraph graph = new TypeGraph(MAPPER, type);
    ObjectMapper mapper = graph.mapper();
    String name = type.getRawClass().getSimpleName();
    return new EventCodec<>() {
      @Override
      public byte[] encode(E event) {
        try {
          return mapper.writerFor(type).writeValueAsBytes(event);
        } catch (IOException e) {
          throw new WireException(
              "cannot encode a " + name + ": " + e.getMessage() + graph.advice(), e);
        }
      }

      @Override
      public E decode(byte[] bytes) {
        try {
          E event = mapper.readValue(bytes, type);
          if (event == null) {
            throw new WireException("null is no " + name, null);
          }
          return event;
        } catch (IOException e) {
          throw new WireException("not a " + name + ": " + e.getMessage() + graph.advice(), e);
        }
      }
    };
  }
}
