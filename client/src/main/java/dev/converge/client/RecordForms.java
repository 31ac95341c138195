package dev.converge.client;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleKeyDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleSerializers;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records as nodes read them: without computed properties, and as map keys, where a record of one
 * string is that string and any other is its JSON.
 */
final class RecordForms {
  private RecordForms() {}

  static Module module() {
    SimpleModule module = new SimpleModule("converge-records");
    module.setSerializerModifier(
        new BeanSerializerModifier() {
          @Override
          public List<BeanPropertyWriter> changeProperties(
              SerializationConfig config,
              BeanDescription bean,
              List<BeanPropertyWriter> properties) {
            if (isPlainRecord(bean)) {
              List<String> components =
                  Stream.of(bean.getBeanClass().getRecordComponents())
                      .map(RecordComponent::getName)
                      .toList();
              properties.removeIf(it -> !components.contains(it.getMember().getName()));
            }
            return properties;
          }
        });
    module.setKeySerializers(
        new SimpleSerializers() {
          @Override
          public @Nullable JsonSerializer<?> findSerializer(
              SerializationConfig config, JavaType type, BeanDescription bean) {
            return isPlainKey(bean) ? keyWriter(onlyString(bean)) : null;
          }
        });
    module.setKeyDeserializers(
        new SimpleKeyDeserializers() {
          @Override
          public @Nullable KeyDeserializer findKeyDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription annotations) {
            BeanDescription bean = type.isRecordType() ? config.introspect(type) : annotations;
            return isPlainKey(bean) ? keyReader(type, onlyString(bean)) : null;
          }
        });
    return module;
  }

  private static boolean isPlainRecord(BeanDescription bean) {
    return bean.getType().isRecordType()
        && !bean.getClassInfo().hasAnnotation(JsonSerialize.class)
        && !bean.getClassInfo().hasAnnotation(JsonDeserialize.class)
        && bean.findJsonValueAccessor() == null
        && bean.getFactoryMethods().stream().noneMatch(it -> it.hasAnnotation(JsonCreator.class));
  }

  private static boolean isPlainKey(BeanDescription bean) {
    return isPlainRecord(bean)
        && bean.findJsonKeyAccessor() == null
        && (onlyString(bean) != null || !hasTextForm(bean));
  }

  /** The compiler makes the implicit {@code toString} of a record final. */
  private static boolean hasTextForm(BeanDescription bean) {
    boolean parses =
        Stream.concat(bean.getConstructors().stream(), bean.getFactoryMethods().stream())
            .anyMatch(
                it -> it.getParameterCount() == 1 && it.getRawParameterType(0) == String.class);
    return parses && !Modifier.isFinal(bean.findMethod("toString", null).getModifiers());
  }

  private static @Nullable BeanPropertyDefinition onlyString(BeanDescription bean) {
    List<BeanPropertyDefinition> all = bean.findProperties();
    return all.size() == 1 && all.getFirst().getRawPrimaryType() == String.class
        ? all.getFirst()
        : null;
  }

  private static JsonSerializer<Object> keyWriter(@Nullable BeanPropertyDefinition only) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = Json.MAPPER.createGenerator(text)) {
          provider.defaultSerializeValue(key, json);
        }
        out.writeFieldName(
            only == null
                ? text.toString()
                : Json.MAPPER.readTree(text.toString()).path(only.getName()).asText());
      }
    };
  }

  private static KeyDeserializer keyReader(JavaType type, @Nullable BeanPropertyDefinition only) {
    return new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) throws IOException {
        try (JsonParser json =
            only == null
                ? Json.MAPPER.createParser(key)
                : Json.MAPPER.createObjectNode().put(only.getName(), key).traverse()) {
          json.nextToken();
          return context.readValue(json, type);
        }
      }
    };
  }
}
