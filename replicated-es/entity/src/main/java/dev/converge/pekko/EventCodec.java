package dev.converge.pekko;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.entity.internal.TypeCodecs.CborEventCodec;
import dev.converge.entity.internal.codec.Cbor;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import java.util.function.Consumer;

/**
 * Serializes and deserializes the events of an entity type. Implementations must be thread-safe and
 * deterministic: equal events must produce equal bytes.
 *
 * @param <E> the event type
 */
public interface EventCodec<E> {
  /** Encodes an event. */
  byte[] encode(E event);

  /**
   * Decodes an event.
   *
   * @throws WireException if the bytes are not a valid event
   */
  E decode(byte[] bytes);

  /**
   * Works like {@link #decode(byte[])}, and reports properties that are unknown to the event's
   * class. Newer code wrote them and would include them in the state, so the node writes no
   * snapshot past that event.
   *
   * @param skipped called with the name of each property that was skipped
   */
  default E decode(byte[] bytes, Consumer<String> skipped) {
    return decode(bytes);
  }

  /**
   * Returns the lowest schema version that can read {@code event}. A type that only adds new kinds
   * of events can override this method and leave {@link ReplicatedEntity#schemaVersion} unchanged.
   * Older nodes then park only the new kinds.
   */
  default int versionOf(E event) {
    return 1;
  }

  /** Returns the highest version that {@link #versionOf} can return. */
  default int newestVersion() {
    return 1;
  }

  /**
   * Returns a CBOR codec that uses Jackson. {@code type} may be a record, a class with a default
   * constructor or one that takes its fields, or a type that is sealed or has
   * {@code @JsonSubTypes}. Private fields are stored too. Subtypes are identified by name, so only
   * permitted or listed subtypes can be deserialized.
   *
   * @throws IllegalArgumentException if {@code type} would read class names from the serialized
   *     data
   */
  static <E> EventCodec<E> cbor(Class<E> type) {
    JsonTypeInfo info = type.getAnnotation(JsonTypeInfo.class);
    if (info != null
        && info.use() != JsonTypeInfo.Id.NAME
        && info.use() != JsonTypeInfo.Id.DEDUCTION) {
      throw new IllegalArgumentException(
          type.getName()
              + " identifies its subtypes by "
              + info.use()
              + "; use JsonTypeInfo.Id.NAME");
    }
    return new CborEventCodec<>(
        Cbor.MAPPER.constructType(type), TypeGraph.Use.DATA, false, CodecSettings.NONE);
  }
}
