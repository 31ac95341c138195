package dev.converge.entity.internal.types;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import dev.converge.crdt.internal.BeyondApi26;
import dev.converge.entity.internal.value.DataFields;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the subtypes of a user's abstract class without scanning the class path. */
final class Subtypes {
  private Subtypes() {}

  /**
   * Returns the last classes of a hierarchy.
   *
   * @param advice knows the sealed classes of another language
   * @param guesses whether an open type has the subtypes within its top-level class, where Pekko
   *     programs have them
   */
  static List<Class<?>> of(BeanDescription bean, AnnotationIntrospector advice, boolean guesses) {
    Class<?> type = bean.getBeanClass();
    if (!declared(type, advice).isEmpty()) {
      return listOf(leaves(type, advice));
    } else if (!guesses || DataFields.isOfLibrary(type)) {
      return List.of();
    }
    return listOf(
        Stream.concat(members(top(type)), ofScala(type))
            .filter(it -> type.isAssignableFrom(it) && isConcrete(implementation(it)))
            .distinct()
            .sorted(Comparator.comparing(Class::getName)));
  }

  /** Returns the direct subtypes that a type permits or lists. */
  static List<Class<?>> declared(Class<?> type, AnnotationIntrospector advice) {
    JsonSubTypes listed = type.getAnnotation(JsonSubTypes.class);
    if (!permitted(type).isEmpty()) {
      return permitted(type);
    } else if (listed != null && !type.isAnnotationPresent(JsonTypeInfo.class)) {
      return listOf(Stream.of(listed.value()).<Class<?>>map(JsonSubTypes.Type::value));
    }
    List<NamedType> known =
        advice.findSubtypes(
            AnnotatedClassResolver.resolveWithoutSuperTypes(
                FoundModules.PLAIN.getDeserializationConfig(), type));
    return known == null ? List.of() : listOf(known.stream().<Class<?>>map(NamedType::getType));
  }

  /** Returns the class that a generator such as Immutables has written for one, or else itself. */
  static Class<?> implementation(Class<?> type) {
    JsonDeserialize read = type.getDeclaredAnnotation(JsonDeserialize.class);
    return read == null || read.as() == Void.class || isConcrete(type) ? type : read.as();
  }

  private static Stream<Class<?>> leaves(Class<?> type, AnnotationIntrospector advice) {
    List<Class<?>> below = isConcrete(implementation(type)) ? List.of() : declared(type, advice);
    return below.isEmpty()
        ? Stream.of(type)
        : below.stream().flatMap(it -> leaves(it, advice)).distinct();
  }

  private static Stream<Class<?>> ofScala(Class<?> type) {
    return ScalaSignature.children(top(type)).stream()
        .filter(it -> it != type && type.isAssignableFrom(it))
        .flatMap(it -> Stream.concat(Stream.of(it), ofScala(it)));
  }

  private static Class<?> top(Class<?> type) {
    return type.getEnclosingClass() == null ? type : top(type.getEnclosingClass());
  }

  private static Stream<Class<?>> members(Class<?> type) {
    return Stream.concat(
        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(Subtypes::members));
  }

  private static boolean isConcrete(Class<?> type) {
    return type.isEnum() || !Modifier.isAbstract(type.getModifiers());
  }

  @BeyondApi26("on Android no class counts as sealed")
  private static List<Class<?>> permitted(Class<?> type) {
    try {
      return type.isSealed() ? List.of(type.getPermittedSubclasses()) : List.of();
    } catch (NoSuchMethodError onAndroid) {
      return List.of();
    }
  }
}
