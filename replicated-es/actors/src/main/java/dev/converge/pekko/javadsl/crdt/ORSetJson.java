package dev.converge.pekko.javadsl.crdt;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.entity.internal.codec.PrivateFields;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.DataFields;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of an {@link ORSet}: a list of {@code {"element": …, "tags": […]}}. */
final class ORSetJson {
  private static final ObjectMapper JSON =
      PrivateFields.addedTo(
          JsonMapper.builder()
              .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
              .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .build(),
          DataFields.Catalog.with(List.of()));

  private static final ClassValue<ObjectMapper> MAPPERS =
      new ClassValue<>() {
        @Override
        protected ObjectMapper computeValue(Class<?> type) {
          return TypeGraph.of(
                  JSON, JSON.constructType(type), TypeGraph.Use.DATA, CodecSettings.NONE)
              .requireReadable("The elements of an ORSet")
              .mapper();
        }
      };

  record Entry<A>(A element, List<String> tags) {}

  private ORSetJson() {}

  static <A> String encode(Class<A> type, A element) {
    try {
      return MAPPERS.get(type).writeValueAsString(element);
    } catch (IOException e) {
      throw new WireException(
          "cannot encode an element of an ORSet<" + type.getName() + ">: " + e.getMessage(), e);
    }
  }

  static <A> A decode(Class<A> type, String json) {
    try {
      return MAPPERS.get(type).readValue(json, type);
    } catch (IOException e) {
      throw new WireException(
          "cannot decode an element of an ORSet<" + type.getName() + ">: " + e.getMessage(), e);
    }
  }

  private static JavaType entriesOf(Class<?> type) {
    TypeFactory types = JSON.getTypeFactory();
    return types.constructCollectionType(
        List.class, types.constructParametricType(Entry.class, type));
  }

  static final class Writer extends JsonSerializer<ORSet<Object>> {
    @Override
    public void serialize(ORSet<Object> set, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      MAPPERS
          .get(set.type)
          .writerFor(entriesOf(set.type))
          .writeValue(
              out, set.getElements().stream().map(it -> new Entry<>(it, set.tagsOf(it))).toList());
    }
  }

  static final class Reader extends JsonDeserializer<ORSet<Object>>
      implements ContextualDeserializer {
    private Class<Object> type = Object.class;

    @Override
    @SuppressWarnings("unchecked") // the elements are read as that class
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      Reader typed = new Reader();
      typed.type =
          (Class<Object>) context.getContextualType().containedTypeOrUnknown(0).getRawClass();
      return typed;
    }

    @Override
    public ORSet<Object> deserialize(JsonParser in, DeserializationContext context)
        throws IOException {
      List<Entry<Object>> entries = MAPPERS.get(type).readValue(in, entriesOf(type));
      PersistentMap.Builder<Object, List<String>> tags = PersistentMap.builder();
      entries.forEach(entry -> tags.put(entry.element(), List.copyOf(entry.tags())));
      return new ORSet<>(type, tags.build());
    }
  }
}
