package dev.converge.pekko.wire;

import static dev.converge.crdt.platform.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.crdt.platform.BeyondApi26;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the subtypes of a user's abstract class without scanning the class path. */
final class Subtypes {
  private Subtypes() {}

  /** Returns the direct subtypes that a type permits or lists. */
  static List<Class<?>> declared(Class<?> type) {
    JsonSubTypes listed = type.getAnnotation(JsonSubTypes.class);
    return listed == null
            || type.isAnnotationPresent(JsonTypeInfo.class)
            || !permitted(type).isEmpty()
        ? permitted(type)
        : listOf(Stream.of(listed.value()).<Class<?>>map(JsonSubTypes.Type::value));
  }

  /** Returns the last classes of the declared hierarchy. */
  static List<Class<?>> leaves(Class<?> type) {
    return !declared(type).isEmpty() && !isConcrete(type)
        ? listOf(declared(type).stream().flatMap(it -> leaves(it).stream()).distinct())
        : List.of(type);
  }

  /**
   * Returns the concrete subtypes within the type's top-level class, where Pekko programs have
   * them.
   */
  static List<Class<?>> nested(Class<?> type) {
    Class<?> top = type;
    while (top.getEnclosingClass() != null) {
      top = top.getEnclosingClass();
    }
    return listOf(
        members(top)
            .filter(it -> type.isAssignableFrom(it) && isConcrete(it))
            .sorted(Comparator.comparing(Class::getName)));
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
