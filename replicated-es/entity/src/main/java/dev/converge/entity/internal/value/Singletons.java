package dev.converge.entity.internal.value;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Objects that consist of their identity: those of Scala and Kotlin, and constants without fields.
 * Handlers compare them with {@code ==}, so a second instance is another value.
 */
public final class Singletons {
  private static final Map<Class<?>, List<Field>> HOLDERS = new ConcurrentHashMap<>();

  private Singletons() {}

  /** Returns a deserializer that gives the only constant of a class; null if there is none. */
  public static @Nullable JsonDeserializer<?> reader(Class<?> type) {
    Set<Object> constants = of(type);
    return constants.size() == 1 ? new Reader(constants.iterator().next()) : null;
  }

  static boolean contains(Object value) {
    return !holders(value.getClass()).isEmpty() && of(value.getClass()).contains(value);
  }

  /** Reads the fields each time, because a class may define its entity type before them. */
  private static Set<Object> of(Class<?> type) {
    Set<Object> constants = Collections.newSetFromMap(new IdentityHashMap<>(2));
    for (Field holder : holders(type)) {
      Object value = Shape.read(holder, type);
      if (value != null && value.getClass() == type) {
        constants.add(value);
      }
    }
    return constants;
  }

  private static List<Field> holders(Class<?> type) {
    List<Field> known = HOLDERS.get(type);
    return known != null ? known : HOLDERS.computeIfAbsent(type, Singletons::find);
  }

  private static List<Field> find(Class<?> type) {
    Shape shape = Shape.of(type);
    boolean isKotlin =
        Stream.of(type.getDeclaredAnnotations())
            .anyMatch(it -> it.annotationType().getName().equals("kotlin.Metadata"));
    boolean isEmpty = shape.fields.isEmpty() && !shape.hasEquals;
    List<Class<?>> owners = new ArrayList<>(List.of(type));
    if (isEmpty) {
      Collections.addAll(owners, type.getInterfaces());
      Collections.addAll(owners, type.getSuperclass(), type.getEnclosingClass());
    }
    List<Field> holders = new ArrayList<>();
    for (Class<?> owner : shape.kind == Shape.Kind.OBJECT ? owners : List.<Class<?>>of()) {
      for (Field field : owner == null ? new Field[0] : owner.getDeclaredFields()) {
        String name = field.getName();
        boolean isObject =
            name.equals("MODULE$")
                || (isKotlin
                    && name.equals("INSTANCE")
                    && Stream.of(type.getDeclaredConstructors())
                        .allMatch(it -> it.getParameterCount() == 0));
        if ((isEmpty || isObject)
            && Modifier.isStatic(field.getModifiers())
            && Modifier.isFinal(field.getModifiers())
            && field.getType().isAssignableFrom(type)
            && !field.getType().getName().startsWith("java.")) {
          field.setAccessible(true);
          holders.add(field);
        }
      }
    }
    return holders;
  }

  @SuppressWarnings("serial") // a mapper is never serialized
  private static final class Reader extends StdDeserializer<Object> {
    private final Object constant;

    Reader(Object constant) {
      super(constant.getClass());
      this.constant = constant;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      // After the name of a subtype, the parser is already within the object.
      JsonToken token = in.isExpectedStartObjectToken() ? in.nextToken() : in.currentToken();
      for (; token == JsonToken.FIELD_NAME; token = in.nextToken()) {
        in.nextToken();
        in.skipChildren();
      }
      return token == JsonToken.END_OBJECT
          ? constant
          : context.handleUnexpectedToken(constant.getClass(), in);
    }
  }
}
