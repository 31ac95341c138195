package dev.converge.client;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the subtypes of an interface without annotations in {@code @type}, as nodes do. */
final class SubtypeTags extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  /** The mapper without this class, which tells whether a module reads an interface. */
  private final ObjectMapper plain;

  SubtypeTags(ObjectMapper plain) {
    this.plain = plain;
  }

  @Override
  public @Nullable TypeResolverBuilder<?> findTypeResolver(
      MapperConfig<?> config, AnnotatedClass annotated, JavaType base) {
    return subtypes(annotated).isEmpty()
        ? null
        : new StdTypeResolverBuilder()
            .init(JsonTypeInfo.Id.NAME, null)
            .inclusion(JsonTypeInfo.As.PROPERTY)
            .typeProperty("@type");
  }

  @Override
  public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
    if (!(annotated instanceof AnnotatedClass type)) {
      return null;
    }
    boolean isNamed = !type.hasAnnotation(JsonTypeInfo.class);
    return subtypes(type).stream()
        .map(it -> new NamedType(it, isNamed ? JsonMapping.nameOf(it) : null))
        .toList();
  }

  @Override
  public @Nullable String findTypeName(AnnotatedClass annotated) {
    Class<?> type = annotated.getRawType();
    return annotated.hasAnnotation(JsonTypeInfo.class) || !isListed(annotated)
        ? null
        : JsonMapping.nameOf(type);
  }

  /** A node supplies the reference to which an actor replies. */
  @Override
  public @Nullable Boolean isIgnorableType(AnnotatedClass annotated) {
    return annotated.getName().equals("org.apache.pekko.actor.typed.ActorRef") ? true : null;
  }

  private static boolean isListed(AnnotatedClass annotated) {
    return annotated.hasAnnotation(JsonSubTypes.class);
  }

  private List<Class<?>> subtypes(AnnotatedClass annotated) {
    Class<?> type = annotated.getRawType();
    if (isConcrete(type)
        || type.isArray()
        || type.isPrimitive()
        || type.getName().startsWith("java.")
        || hasReader(type)) {
      return List.of();
    }
    JsonSubTypes listed = type.getAnnotation(JsonSubTypes.class);
    Stream<Class<?>> found =
        type.isSealed()
            ? leaves(type)
            : listed != null
                ? Stream.of(listed.value()).map(JsonSubTypes.Type::value)
                : members(top(type));
    return found.filter(it -> type.isAssignableFrom(it) && isConcrete(it)).distinct().toList();
  }

  private boolean hasReader(Class<?> type) {
    try {
      return !(((DefaultDeserializationContext) plain.getDeserializationContext())
              .createDummyInstance(plain.getDeserializationConfig())
              .findNonContextualValueDeserializer(plain.constructType(type))
          instanceof AbstractDeserializer);
    } catch (JsonMappingException _) {
      return false;
    }
  }

  private static Stream<Class<?>> leaves(Class<?> type) {
    return type.isSealed() && !isConcrete(type)
        ? Stream.of(type.getPermittedSubclasses()).flatMap(SubtypeTags::leaves)
        : Stream.of(type);
  }

  private static Class<?> top(Class<?> type) {
    return type.getEnclosingClass() == null ? type : top(type.getEnclosingClass());
  }

  private static Stream<Class<?>> members(Class<?> type) {
    return Stream.concat(
        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(SubtypeTags::members));
  }

  private static boolean isConcrete(Class<?> type) {
    return type.isEnum() || !Modifier.isAbstract(type.getModifiers());
  }
}
