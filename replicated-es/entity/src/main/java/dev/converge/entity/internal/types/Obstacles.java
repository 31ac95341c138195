package dev.converge.entity.internal.types;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import dev.converge.entity.internal.value.DataFields;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks a mapper whether it can read a class, and words the remedy in the language of the class. */
public final class Obstacles {
  private static final String JACKSON_3 = "tools.jackson.";
  private static final String MIX_IN =
      ". If you cannot change the class, annotate a mix-in, and pass it to withMixIn";

  private Obstacles() {}

  /**
   * Why a class cannot be read.
   *
   * @param isOfDefinition whether Jackson rejects every class that has it as a part, even a null
   */
  record Obstacle(String message, boolean isOfDefinition) {}

  /** Returns a mapper's deserializer, without that for the names of subtypes. */
  public static JsonDeserializer<Object> reader(ObjectMapper mapper, JavaType type)
      throws JsonMappingException {
    return context(mapper).findNonContextualValueDeserializer(type);
  }

  private static DeserializationContext context(ObjectMapper mapper) {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig());
  }

  /**
   * Returns null if Jackson has a way to create the class, though perhaps not all its parts.
   *
   * @param module the remedy for a library's class
   */
  static @Nullable Obstacle of(ObjectMapper mapper, JavaType type, String module) {
    Class<?> raw = type.getRawClass();
    try {
      JsonDeserializer<?> reader = reader(mapper, type);
      if (reader instanceof AbstractDeserializer
          && context(mapper)
                  .getFactory()
                  .findTypeDeserializer(mapper.getDeserializationConfig(), type)
              == null) {
        String remedy = remedy(raw, Language.of(raw).subtypesAdvice + MIX_IN, module);
        return new Obstacle("The subtypes of " + raw.getName() + " are unknown: " + remedy, false);
      }
      ValueInstantiator creator =
          reader instanceof ValueInstantiator.Gettable it ? it.getValueInstantiator() : null;
      if (creator != null && !creator.canInstantiate()) {
        String remedy = remedy(raw, Language.of(raw).constructorAdvice + MIX_IN, module);
        return new Obstacle(raw.getName() + " cannot be constructed: " + remedy, false);
      }
      return null;
    } catch (JsonMappingException | RuntimeException e) {
      String cause = e instanceof JsonMappingException it ? it.getOriginalMessage() : e.toString();
      return new Obstacle(
          "Jackson cannot read "
              + raw.getName()
              + " ("
              + cause
              + "): "
              + remedy(raw, module, module),
          true);
    }
  }

  private static String remedy(Class<?> type, String ofOwnClass, String module) {
    return type.getName().startsWith("scala.")
        ? "add jackson-module-scala to the class path, in the version of jackson-databind"
        : DataFields.isOfLibrary(type) ? module : ofOwnClass;
  }

  /** Names an annotation of Jackson 3 without its twin of Jackson 2; null if there is none. */
  static @Nullable String ofJackson3(AnnotatedClass type) {
    List<Annotated> places = new ArrayList<>(List.of(type));
    type.fields().forEach(places::add);
    type.memberMethods().forEach(places::add);
    for (AnnotatedConstructor constructor : type.getConstructors()) {
      for (int i = 0; i < constructor.getParameterCount(); i++) {
        places.add(constructor.getParameter(i));
      }
    }
    for (Annotated place : places) {
      Annotation[] own =
          place instanceof AnnotatedParameter it
              ? parameterAnnotations(it)
              : place.getAnnotated().getAnnotations();
      for (Annotation annotation : own) {
        String name = annotation.annotationType().getName();
        String twin = name.replace(JACKSON_3, "com.fasterxml.jackson.");
        if (name.startsWith(JACKSON_3) && !has(place, twin)) {
          return (type.getName() + " has the annotation " + name + " of Jackson 3, which Converge")
              + (" would ignore: use " + twin + " of Jackson 2, instead of it or beside it");
        }
      }
    }
    return null;
  }

  private static Annotation[] parameterAnnotations(AnnotatedParameter parameter) {
    Annotation[][] all =
        ((AnnotatedConstructor) parameter.getOwner()).getAnnotated().getParameterAnnotations();
    return parameter.getIndex() < all.length ? all[parameter.getIndex()] : new Annotation[0];
  }

  private static boolean has(Annotated place, String annotation) {
    try {
      return place.hasAnnotation(Class.forName(annotation));
    } catch (ClassNotFoundException onlyInJackson3) {
      return false;
    }
  }
}
