package dev.converge.pekko;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.pekko.wire.WireException;
import java.util.function.Consumer;

/**
 * Turns an entity type's events into bytes and back. Must be deterministic (equal events, equal
 * bytes) and thread-safe.
 *
 * @param <E> the events
 */
public interface EventCodec<E> {
  /** Returns the bytes of {@code event}. */
  byte[] encode(E event);

  /**
   * Returns the event that {@code bytes} stand for.
   *
   * @throws WireException if they stand for none
   */
  E decode(byte[] bytes);

  /**
   * Works like {@link #decode(byte[])}, and reports data that the event's class has no component
   * for. Newer code wrote it and would fold it, so the node writes no checkpoint past that event.
   *
   * @param skipped called with the name of each property that was skipped
   */
  default E decode(byte[] bytes, Consumer<String> skipped) {
    return decode(bytes);
  }

  /**
   * Returns the lowest schema version that can read {@code event}. A type that only gains kinds of
   * events can say so here and leave {@link ReplicatedEntity#schemaVersion} as it is: older nodes
   * then park just the new kinds.
   */
  default int versionOf(E event) {
    return 1;
  }

  /** Returns the highest version that {@link #versionOf} gives. */
  default int newestVersion() {
    return 1;
  }

  /**
   * CBOR by Jackson. {@code type} is a record, a sealed interface of records, or a class with
   * Jackson's annotations. Subtypes are told apart by name, so only permitted or listed ones can
   * ever be read.
   *
   * @throws IllegalArgumentException if {@code type} would have class names read from bytes
   */
  static <E> EventCodec<E> cbor(Class<E> type) {
    JsonTypeInfo info = type.getAnnotation(JsonTypeInfo.class);
    if (info != null
        && info.use() != JsonTypeInfo.Id.NAME
        && info.use() != JsonTypeInfo.Id.DEDUCTION) {
      throw new IllegalArgumentException(
          type.getName() + " is told apart by " + info.use() + "; use JsonTypeInfo.Id.NAME");
    }
    return Cbor.events(Cbor.MAPPER.constructType(type));
  }
}
