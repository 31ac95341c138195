package dev.converge.pekko.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import dev.converge.crdt.platform.ByteArrays;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/** Sorts sets as they are written, because their iteration order differs between JVMs. */
final class SortedSets extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  @Override
  public JsonSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType valueType,
      BeanDescription description,
      JsonSerializer<?> serializer) {
    Class<?> raw = valueType.getRawClass();
    return Set.class.isAssignableFrom(raw) && !SortedSet.class.isAssignableFrom(raw)
        ? new SetSerializer()
        : serializer;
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
      for (Object value : (Set<?>) set) {
        elements.add(Map.entry(mapper.writeValueAsBytes(value), value));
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
      return ((Set<?>) set).isEmpty();
    }
  }
}
