package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.type.CollectionLikeType;
import com.fasterxml.jackson.databind.type.CollectionType;
import dev.converge.crdt.internal.ByteArrays;
import dev.converge.entity.internal.value.Libraries;
import java.io.IOException;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Sorts sets as they are written, because their iteration order differs between JVMs. */
final class SortedSets extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  /** Whether to cover the classes of libraries too, in a form that only serves to compare them. */
  private final boolean sortsLibraries;

  SortedSets(boolean sortsLibraries) {
    this.sortsLibraries = sortsLibraries;
  }

  @Override
  public JsonSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType valueType,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    Class<?> raw = valueType.getRawClass();
    if (SortedSet.class.isAssignableFrom(raw)) {
      return new AsDeclared(serializer);
    }
    return Set.class.isAssignableFrom(raw) ? new SetSerializer() : serializer;
  }

  @Override
  public JsonSerializer<?> modifyCollectionLikeSerializer(
      SerializationConfig config,
      CollectionLikeType valueType,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    return modifySerializer(config, description, serializer);
  }

  @Override
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription description, JsonSerializer<?> serializer) {
    Class<?> type = description.getBeanClass();
    if (!sortsLibraries) {
      return serializer;
    } else if (Libraries.isSet(type)) {
      return new SetSerializer();
    }
    // Without a module, the getters of such a value need not show its content.
    return serializer instanceof BeanSerializerBase && Libraries.isValue(type)
        ? ToStringSerializer.instance
        : serializer;
  }

  /**
   * Writes a sorted set that is declared as a {@code Set} like the one that a snapshot restores.
   */
  private static final class AsDeclared extends StdSerializer<Object>
      implements ContextualSerializer {
    private static final long serialVersionUID = 1L;
    private final transient JsonSerializer<?> sorted;

    AsDeclared(JsonSerializer<?> sorted) {
      super(Object.class);
      this.sorted = sorted;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return property != null && isPlainSet(property.getType())
          ? new SetSerializer()
          : provider.handlePrimaryContextualization(sorted, property);
    }

    private static boolean isPlainSet(@Nullable JavaType type) {
      return type != null
          && !type.isTypeOrSubTypeOf(SortedSet.class)
          && (type.hasRawClass(Set.class) || isPlainSet(type.getContentType()));
    }

    @Override
    @SuppressWarnings("unchecked") // Jackson has chosen it for this class
    public void serialize(Object set, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      ((JsonSerializer<Object>) createContextual(provider, null)).serialize(set, out, provider);
    }
  }

  /** Writes the elements in the order of their bytes. */
  private static final class SetSerializer extends StdSerializer<Object> {
    private static final long serialVersionUID = 1L;

    SetSerializer() {
      super(Object.class);
    }

    @Override
    public void serialize(Object set, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      ObjectMapper mapper = out.getCodec() instanceof ObjectMapper own ? own : CborStates.MAPPER;
      List<Map.Entry<byte[], Object>> elements = new ArrayList<>();
      for (Object value : elementsOf(set)) {
        elements.add(new SimpleImmutableEntry<>(mapper.writeValueAsBytes(value), value));
      }
      elements.sort((a, b) -> ByteArrays.compareUnsigned(a.getKey(), b.getKey()));
      out.writeStartArray();
      for (Map.Entry<byte[], Object> element : elements) {
        provider.defaultSerializeValue(element.getValue(), out);
      }
      out.writeEndArray();
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object set) {
      return elementsOf(set).isEmpty();
    }

    private static Collection<?> elementsOf(Object set) {
      return set instanceof Collection<?> it ? it : Objects.requireNonNull(Libraries.elements(set));
    }
  }
}
