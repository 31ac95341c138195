package dev.converge.pekko;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.codec.CborStates;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.WireException;

/**
 * Serializes and deserializes the states of an entity type, for entity snapshots (checkpoints) and
 * for comparing replicas. Implementations must be thread-safe and canonical: equal states must
 * produce equal bytes on every node, and a decoded state must equal the original.
 *
 * @param <S> the state type
 */
public interface StateCodec<S> {
  /** Encodes a state. */
  byte[] encode(S state);

  /**
   * Decodes a state.
   *
   * @throws WireException if the bytes are not a valid state
   */
  S decode(byte[] bytes);

  /**
   * Returns the format version that this codec writes, starting at 1. Increase it when the state
   * format changes. It is also the type's {@linkplain EntityType#revision() revision}.
   */
  default int version() {
    return 1;
  }

  /**
   * Decodes a state that was written with an older or newer format version. A node passes a
   * different version only for a compacted entity; all other entities are rebuilt from their
   * events. The default implementation reads only the current version.
   *
   * @param version the {@link #version} that wrote the bytes
   * @throws WireException if the bytes cannot be decoded
   */
  default S decode(byte[] bytes, int version) {
    if (version != version()) {
      throw new WireException(
          "the state has version " + version + ", but this node reads version " + version(), null);
    }
    return decode(bytes);
  }

  /**
   * Returns a CBOR codec that uses Jackson. Properties, map entries and set elements are sorted, so
   * equal states produce equal bytes, unless the type declares a {@code LinkedHashSet} or {@code
   * LinkedHashMap}. Snapshots always preserve the iteration order. Use {@link #cbor(TypeReference)}
   * for a generic type.
   */
  static <S> StateCodec<S> cbor(Class<S> type) {
    return new CborStateCodec<>(CborStates.MAPPER.constructType(type), true, CodecSettings.NONE);
  }

  /**
   * Works like {@link #cbor(Class)} for a generic type: {@code new TypeReference<List<String>>()
   * {}}.
   */
  static <S> StateCodec<S> cbor(TypeReference<S> type) {
    return new CborStateCodec<>(CborStates.MAPPER.constructType(type), true, CodecSettings.NONE);
  }
}
