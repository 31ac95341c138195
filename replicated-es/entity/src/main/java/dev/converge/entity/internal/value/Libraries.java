package dev.converge.entity.internal.value;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks into the collections of libraries that do not implement the JDK's interfaces. */
public final class Libraries {
  private static final Map<List<?>, Optional<Method>> METHODS = new ConcurrentHashMap<>();
  private static final Map<Class<?>, Boolean> UNORDERED = new ConcurrentHashMap<>();

  private static final Pattern FUNCTIONS =
      Pattern.compile("(scala|kotlin\\.jvm\\.functions)\\.Function.*");

  private Libraries() {}

  /** Returns the elements of a collection or an option, or a map's pairs; else null. */
  public static @Nullable List<@Nullable Object> elements(Object value) {
    List<@Nullable Object> all = new ArrayList<>();
    if (value instanceof Iterable<?> iterable) {
      iterable.forEach(all::add);
      return all;
    }
    Object iterator = call(value, "iterator");
    while (iterator != null && Boolean.TRUE.equals(call(iterator, "hasNext"))) {
      all.add(call(iterator, "next"));
    }
    return iterator == null ? null : all;
  }

  /** Returns whether a class is a library's immutable value, which holds no other objects. */
  public static boolean isValue(Class<?> type) {
    return Shape.of(type).isOfLibrary
        && Shape.of(type).kind == Shape.Kind.VALUE
        && !type.getName().startsWith("dev.converge.");
  }

  /** Returns whether a class is a set of any library. */
  public static boolean isSet(Class<?> type) {
    return implementsAny(type, "Set|Multiset");
  }

  static boolean isSetOrMap(Class<?> type) {
    return UNORDERED.computeIfAbsent(type, it -> implementsAny(it, "Set|Map|Multimap"));
  }

  static boolean implementsAny(@Nullable Class<?> type, String names) {
    return type != null
        && ((type.isInterface() && type.getSimpleName().matches(names))
            || implementsAny(type.getSuperclass(), names)
            || Stream.of(type.getInterfaces()).anyMatch(it -> implementsAny(it, names)));
  }

  /** Returns whether a structure is a library's, and a copy of it has keys with the same hashes. */
  static boolean keepsHashes(Object value) {
    Class<?> type = value.getClass();
    if (type.getName().startsWith("dev.converge.")) {
      return false;
    }
    List<@Nullable Object> all = isSetOrMap(type) ? elements(value) : List.of();
    boolean isSet = all != null && !all.isEmpty() && isSet(type);
    return all != null
        && all.stream()
            .allMatch(it -> Immutability.isProved(isSet || it == null ? it : call(it, "_1")));
  }

  /** Returns whether a structure has a function, which is information besides its elements. */
  static boolean hasFunction(List<Field> fields) {
    return fields.stream().anyMatch(it -> FUNCTIONS.matcher(it.getType().getName()).matches());
  }

  /** Returns the elements of a {@linkplain Shape#isRefilled buffer}, or its keys and values. */
  static Object[] parts(Object buffer) {
    Stream<@Nullable Object> all = Objects.requireNonNull(elements(buffer)).stream();
    return (isMap(buffer)
            ? all.map(Objects::requireNonNull)
                .flatMap(it -> Stream.of(call(it, "_1"), call(it, "_2")))
            : all)
        .toArray();
  }

  /** Replaces the {@link #parts} of a buffer, and throws unless it keeps their order. */
  static void refill(Object buffer, Object[] parts) {
    int width = isMap(buffer) ? 2 : 1;
    call(buffer, "clear");
    for (int i = 0; i < parts.length; i += width) {
      call(buffer, width == 2 ? "update" : "addOne", Arrays.copyOfRange(parts, i, i + width));
    }
    Parts.require(Arrays.equals(parts, parts(buffer)));
  }

  private static boolean isMap(Object value) {
    return isSetOrMap(value.getClass()) && !isSet(value.getClass());
  }

  /** Returns what sorts a collection; null if nothing does. */
  static @Nullable Object order(Object value) {
    Object comparator = call(value, "comparator");
    return comparator != null || value instanceof Collection ? comparator : call(value, "ordering");
  }

  private static @Nullable Object call(Object target, String name, Object... arguments) {
    Optional<Method> method =
        METHODS.computeIfAbsent(
            List.of(target.getClass(), name),
            key ->
                Stream.of(target.getClass().getMethods())
                    .filter(it ->
                        it.getName().equals(name) && it.getParameterCount() == arguments.length)
                    .findAny());
    try {
      if (!method.isPresent()) {
        return null;
      }
      method.get().setAccessible(true);
      return method.get().invoke(target, arguments);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IllegalArgumentException(target.getClass().getName() + " cannot be inspected", e);
    }
  }
}
