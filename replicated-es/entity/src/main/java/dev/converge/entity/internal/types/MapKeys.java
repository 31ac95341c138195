package dev.converge.entity.internal.types;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;

/**
 * Writes map keys of a user's classes so that they are read back equal. Jackson would write their
 * {@code toString()}. A record of one string is written as that string, any other key as its JSON.
 */
final class MapKeys {
  private static final JsonFactory JSON = new JsonFactory();

  private MapKeys() {}

  /** Returns whether Jackson alone would not read a key back: its class defines no text form. */
  static boolean needsForm(BeanDescription key) {
    if (TypeGraph.hasOwnForm(key)
        || key.findJsonKeyAccessor() != null
        || key.getConstructors().stream()
            .anyMatch(one -> one.hasAnnotation(JsonCreator.class) && isParser(one.getMember()))) {
      return false;
    }
    boolean parses =
        key.getConstructors().stream().anyMatch(one -> isParser(one.getMember()))
            || key.getFactoryMethods().stream().anyMatch(one -> isParser(one.getMember()));
    return isOneString(key) || !parses || !overridesToString(key);
  }

  private static boolean isParser(Member creator) {
    Class<?>[] parameters = ((Executable) creator).getParameterTypes();
    return parameters.length == 1 && parameters[0] == String.class;
  }

  private static boolean overridesToString(BeanDescription key) {
    try {
      Method method = key.getBeanClass().getMethod("toString");
      // The compiler makes the implicit method of a record final.
      return method.getDeclaringClass() != Object.class
          && !(key.getType().isRecordType() && Modifier.isFinal(method.getModifiers()));
    } catch (NoSuchMethodException ofAnInterface) {
      return false;
    }
  }

  private static boolean isOneString(BeanDescription key) {
    List<BeanPropertyDefinition> properties = key.findProperties();
    return key.getType().isRecordType()
        && properties.size() == 1
        && properties.get(0).getRawPrimaryType() == String.class;
  }

  /** Adds the form of a key class to a module. */
  @SuppressWarnings("unchecked") // the serializers take any object of that class
  static void addTo(SimpleModule module, BeanDescription key) {
    Class<Object> type = (Class<Object>) key.getBeanClass();
    if (isOneString(key)) {
      OneString form = new OneString(key.getType(), key.findProperties().get(0));
      module.addKeySerializer(type, form.writer()).addKeyDeserializer(type, form);
    } else {
      AsJson form = new AsJson(key.getType());
      module.addKeySerializer(type, form.writer()).addKeyDeserializer(type, form);
    }
  }

  private static final class AsJson extends KeyDeserializer {
    private final JavaType type;

    AsJson(JavaType type) {
      this.type = type;
    }

    JsonSerializer<Object> writer() {
      return new JsonSerializer<>() {
        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
            throws IOException {
          StringWriter text = new StringWriter();
          try (JsonGenerator json = JSON.createGenerator(text).setCodec(out.getCodec())) {
            provider.defaultSerializeValue(key, json);
          }
          out.writeFieldName(text.toString());
        }
      };
    }

    @Override
    public Object deserializeKey(String text, DeserializationContext context) throws IOException {
      try (JsonParser json = JSON.createParser(text)) {
        json.nextToken();
        return context.readValue(json, type);
      }
    }
  }

  /** Also reads {@code Sku[code=tea]}, which earlier releases stored for the key {@code tea}. */
  private static final class OneString extends KeyDeserializer {
    private final JavaType type;
    private final String name;
    private final AnnotatedMember accessor;
    private final String prefix;

    OneString(JavaType type, BeanPropertyDefinition component) {
      this.type = type;
      this.name = component.getName();
      this.accessor = component.getAccessor();
      this.prefix = type.getRawClass().getSimpleName() + "[" + component.getInternalName() + "=";
      accessor.fixAccess(true);
    }

    private boolean isWrapped(String text) {
      return text.startsWith(prefix) && text.endsWith("]");
    }

    JsonSerializer<Object> writer() {
      return new JsonSerializer<>() {
        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
            throws IOException {
          String text = (String) accessor.getValue(key);
          if (text == null) {
            provider.reportMappingProblem("the map key %s has a null component", key);
          } else {
            out.writeFieldName(isWrapped(text) ? prefix + text + "]" : text);
          }
        }
      };
    }

    @Override
    public Object deserializeKey(String text, DeserializationContext context) throws IOException {
      try (TokenBuffer object = new TokenBuffer(null, false)) {
        object.writeStartObject();
        object.writeStringField(
            name, isWrapped(text) ? text.substring(prefix.length(), text.length() - 1) : text);
        object.writeEndObject();
        return context.readValue(object.asParserOnFirstToken(), type);
      }
    }
  }
}
