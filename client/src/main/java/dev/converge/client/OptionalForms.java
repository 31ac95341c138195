package dev.converge.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleSerializers;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An {@code Optional} as its value, and an empty one as null or an absent field. */
final class OptionalForms {
  private static final Map<Class<?>, Form> FORMS =
      Map.of(
          Optional.class,
          new Form(Object.class, Optional.empty(), Optional::of, it -> ((Optional<?>) it).get()),
          OptionalInt.class,
          new Form(
              Integer.class,
              OptionalInt.empty(),
              it -> OptionalInt.of((Integer) it),
              it -> ((OptionalInt) it).getAsInt()),
          OptionalLong.class,
          new Form(
              Long.class,
              OptionalLong.empty(),
              it -> OptionalLong.of((Long) it),
              it -> ((OptionalLong) it).getAsLong()),
          OptionalDouble.class,
          new Form(
              Double.class,
              OptionalDouble.empty(),
              it -> OptionalDouble.of((Double) it),
              it -> ((OptionalDouble) it).getAsDouble()));

  private record Form(
      Class<?> content,
      Object empty,
      Function<Object, Object> wrap,
      Function<Object, Object> unwrap) {
    JavaType contentOf(JavaType type) {
      return type.hasGenericTypes()
          ? type.containedType(0)
          : TypeFactory.defaultInstance().constructType(content);
    }
  }

  private OptionalForms() {}

  static Module module() {
    SimpleModule module = new SimpleModule("converge-optionals");
    module.setSerializers(
        new SimpleSerializers() {
          @Override
          public @Nullable JsonSerializer<?> findSerializer(
              SerializationConfig config, JavaType type, BeanDescription bean) {
            Form form = FORMS.get(type.getRawClass());
            return form == null ? null : new Writer(form, form.contentOf(type), null);
          }
        });
    module.setDeserializers(
        new SimpleDeserializers() {
          @Override
          public @Nullable JsonDeserializer<?> findBeanDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription bean) {
            Form form = FORMS.get(type.getRawClass());
            return form == null ? null : new Reader(form, form.contentOf(type), null);
          }
        });
    return module;
  }

  private static final class Writer extends JsonSerializer<Object> implements ContextualSerializer {
    private final Form form;
    private final JavaType content;
    private final @Nullable BeanProperty property;

    Writer(Form form, JavaType content, @Nullable BeanProperty property) {
      this.form = form;
      this.content = content;
      this.property = property;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty owner) {
      return new Writer(form, content, owner);
    }

    @Override
    public void serialize(Object optional, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (optional.equals(form.empty())) {
        out.writeNull();
        return;
      }
      Object value = form.unwrap().apply(optional);
      JsonSerializer<Object> writer =
          provider.findContentValueSerializer(
              provider.constructSpecializedType(content, value.getClass()), property);
      TypeSerializer tag = provider.findTypeSerializer(content);
      if (tag == null) {
        writer.serialize(value, out, provider);
      } else {
        writer.serializeWithType(value, out, provider, tag);
      }
    }
  }

  private static final class Reader extends JsonDeserializer<Object>
      implements ContextualDeserializer {
    private final Form form;
    private final JavaType content;
    private final @Nullable BeanProperty property;

    Reader(Form form, JavaType content, @Nullable BeanProperty property) {
      this.form = form;
      this.content = content;
      this.property = property;
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty owner) {
      return new Reader(form, content, owner);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      JsonDeserializer<Object> reader = context.findContextualValueDeserializer(content, property);
      TypeDeserializer tag = context.getConfig().findTypeDeserializer(content);
      return form.wrap()
          .apply(
              tag == null
                  ? reader.deserialize(parser, context)
                  : reader.deserializeWithType(parser, context, tag));
    }

    @Override
    public Object getNullValue(DeserializationContext context) {
      return form.empty();
    }
  }
}
