package dev.converge.entity.internal.types;

import com.fasterxml.jackson.databind.Module;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The serialization that an application has configured for Pekko. Thread-safe. */
public interface ActorSerializers {
  /** What one of Pekko's serializers has written. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Serialized(int serializer, String manifest, byte[] bytes) {}

  /** Returns the application's Jackson modules: the same list, until the configuration changes. */
  List<Module> modules();

  /** Returns the name of a serializer that is bound to a class or a subclass; null if none is. */
  @Nullable String binding(Class<?> type);

  /** Returns the name of the serializer for the instances of a class; null if there is none. */
  @Nullable String serializerOf(Class<?> type);

  /** Returns null if no serializer is bound to the value; throws a {@link WireException}. */
  @Nullable Serialized serialize(Object value);

  /** Reads the output of {@link #serialize}, or throws a {@link WireException}. */
  Object deserialize(Serialized serialized);
}
