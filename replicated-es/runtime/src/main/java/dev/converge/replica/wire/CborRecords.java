package dev.converge.replica.wire;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.SessionToken;
import java.io.IOException;

/**
 * Records about entities and hooks as CBOR, for peers and for the journal. Unknown fields are
 * ignored, so that newer nodes may say more; anything else unexpected is a {@link WireException}.
 */
public final class CborRecords {
  private static final ObjectMapper MAPPER =
      CBORMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private CborRecords() {}

  public static byte[] write(Object form) {
    try {
      return MAPPER.writeValueAsBytes(form);
    } catch (IOException e) {
      throw new WireException("cannot encode " + form + ": " + e.getMessage(), e);
    }
  }

  /** Works like {@link #read}, but accepts missing fields, which earlier releases did not write. */
  public static <T> T readPartial(byte[] bytes, Class<T> form) {
    return read(
        bytes,
        form,
        MAPPER.readerFor(form).without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES));
  }

  public static <T> T read(byte[] bytes, Class<T> form) {
    return read(bytes, form, MAPPER.readerFor(form));
  }

  private static <T> T read(byte[] bytes, Class<T> form, ObjectReader reader) {
    try {
      T read = reader.readValue(bytes);
      if (read == null) {
        throw new WireException("null is not a valid " + form.getSimpleName(), null);
      }
      return read;
    } catch (IOException e) {
      throw new WireException("cannot decode " + form.getSimpleName() + ": " + e.getMessage(), e);
    }
  }

  /** Returns a vector as text; equal vectors have equal texts. */
  public static String vector(VersionVector vector) {
    return SessionToken.of(vector).text();
  }

  public static VersionVector vector(String text) {
    try {
      return SessionToken.parse(text).positions();
    } catch (IllegalArgumentException e) {
      throw new WireException("invalid version vector: " + e.getMessage(), e);
    }
  }
}
