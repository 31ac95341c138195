package dev.converge.pekko;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The value, collection and wrapper classes of {@code java.base}, found by reflection. */
@SuppressWarnings({"unchecked", "rawtypes"})
final class JdkClasses {
  private static final List<String> WORDS = List.of("tea", "Tea", "apple", "", "1", "pear", "7");

  /** Leaves out input and output, threads, the JVM's own machinery, and preview classes. */
  private static final String NAMES =
      "java\\.(lang|math|nio|text|time(\\.\\w+)?|util(\\.(concurrent(\\.atomic)?|regex|zip))?)"
          + "\\.(?!Thread|Process|Runtime|System|Module|Class|Security|Timer|Service|Stack[TW]"
          + "|StableValue)\\w+";

  private JdkClasses() {}

  /**
   * A way to make objects.
   *
   * @param fresh gives equal objects for equal numbers
   * @param mutator null for collections, and for classes that have none
   * @param isOrdered whether a collection specifies its order of iteration
   */
  record Maker(
      String name,
      Class<?> type,
      IntFunction<Object> fresh,
      Method mutator,
      boolean isMutable,
      boolean isOrdered) {
    /** Returns the object after an event: the same one if it is mutable. */
    Object step(Object old, int number) {
      if (!isMutable) {
        return fresh.apply(number + 1);
      }
      String word = WORDS.get(number % WORDS.size());
      if (old instanceof Map map) {
        map.put(word, Objects.toString(map.get(word), "") + number);
      } else if (old instanceof Queue queue) {
        var unused = queue.offer(word);
      } else if (old instanceof Collection collection) {
        collection.add(word);
      } else {
        call(mutator, old, number);
      }
      return old;
    }

    Object after(int events) {
      Object value = fresh.apply(0);
      for (int i = 0; i < events; i++) {
        value = step(value, i);
      }
      return value;
    }

    String show(Object value, boolean withOrder) {
      if (value instanceof Map || value instanceof Collection) {
        Collection<?> all = value instanceof Map map ? map.entrySet() : (Collection) value;
        Stream<String> shown = all.stream().map(String::valueOf);
        return (withOrder && isOrdered ? shown : shown.sorted()).toList().toString();
      } else if (value instanceof Calendar calendar) {
        return "" + ((Calendar) calendar.clone()).getTimeInMillis(); // toString shows its caches
      } else if (value == null || !value.toString().matches("[\\w.$]+@\\p{XDigit}+")) {
        return String.valueOf(value);
      }
      return methods(type)
          .filter(it -> it.getParameterCount() == 0 && it.getReturnType().isPrimitive())
          .filter(it -> it.getName().matches("get(Value|Count|\\w*Index)|length|size|position"))
          .map(it -> call(it, value, 0))
          .toList()
          .toString();
    }

    /** Returns whether it gives the same results each time, and different ones for more events. */
    private boolean works() {
      try {
        return show(after(24), true).equals(show(after(24), true))
            && !show(after(1), true).equals(show(after(4), true));
      } catch (RuntimeException | LinkageError e) {
        return false;
      }
    }
  }

  /** Returns each class once, and a collection once for each of its constructors. */
  static List<Maker> makers() throws IOException {
    Path module = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
    try (Stream<Path> files = Files.walk(module)) {
      return files
          .map(file -> module.relativize(file).toString().replace('/', '.').replace(".class", ""))
          .filter(name -> name.matches(NAMES))
          .sorted()
          .<Class<?>>map(name -> Class.forName(Object.class.getModule(), name))
          .filter(type -> type != null && Modifier.isPublic(type.getModifiers()))
          .filter(type ->
              Stream.of(AutoCloseable.class, Executor.class, Throwable.class)
                  .noneMatch(it -> it.isAssignableFrom(type)))
          .flatMap(type -> isCollection(type) ? makersOf(type) : makersOf(type).limit(1))
          .toList();
    }
  }

  static boolean isCollection(Class<?> type) {
    return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
  }

  private static Stream<Maker> makersOf(Class<?> type) {
    Stream<Executable> factories =
        methods(type)
            .filter(it -> Modifier.isStatic(it.getModifiers()) && it.getParameterCount() < 4)
            .filter(it -> it.getName().matches("of\\w*|valueOf|compile|allocate|nameUUID\\w+"))
            .filter(it -> type.isAssignableFrom(it.getReturnType()))
            .map(it -> it);
    List<Method> mutators =
        methods(type)
            .filter(it -> it.getName().matches("add|accept|append|put|set|update|setIndex"))
            .filter(it -> !Modifier.isStatic(it.getModifiers()) && !isCollection(type))
            .toList();
    boolean isOrdered = !type.getSimpleName().matches("(?!Linked)\\w*Hash\\w+|Properties|Set|Map");
    // A date without arguments reads the clock.
    return Stream.concat(Stream.<Executable>of(type.getConstructors()), factories)
        .filter(it -> it.getParameterCount() > 0 || !type.getName().matches(".*(Date|Calendar)"))
        .sorted(Comparator.comparing(Executable::toString))
        .flatMap(creator -> {
          IntFunction<Object> fresh = number -> call(creator, null, number);
          String name = creator.toString();
          List<Maker> tried = new ArrayList<>();
          mutators.forEach(it -> tried.add(new Maker(name, type, fresh, it, true, isOrdered)));
          tried.add(new Maker(name, type, fresh, null, true, isOrdered));
          tried.add(new Maker(name, type, fresh, null, false, isOrdered));
          return tried.stream().filter(Maker::works).limit(1);
        });
  }

  /** Returns the methods of {@link Collections} that wrap a collection or a map. */
  static List<Method> wrappers() {
    return methods(Collections.class)
        .filter(it -> it.getParameterCount() > 0 && isCollection(it.getParameterTypes()[0]))
        .filter(it -> isCollection(it.getReturnType()) && !it.getName().equals("newSetFromMap"))
        .toList();
  }

  static Object wrap(Method wrapper, Object collection) {
    Object[] arguments = Collections.nCopies(wrapper.getParameterCount(), String.class).toArray();
    arguments[0] = collection;
    return invoke(wrapper, null, arguments);
  }

  private static Stream<Method> methods(Class<?> type) {
    return Stream.of(type.getMethods()).sorted(Comparator.comparing(Method::toString));
  }

  private static Object call(Executable code, Object target, int number) {
    Class<?>[] types = code.getParameterTypes();
    return invoke(
        code,
        target,
        IntStream.range(0, types.length).mapToObj(i -> argument(types[i], number + i)).toArray());
  }

  private static Object invoke(Executable code, Object target, Object[] arguments) {
    try {
      return code instanceof Constructor<?> constructor
          ? constructor.newInstance(arguments)
          : ((Method) code).invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object argument(Class<?> type, int number) {
    int small = 1 + (number + 7) % 11;
    return switch (type.getSimpleName()) {
      case "int", "long", "double", "float" -> small;
      case "short", "byte" -> (byte) small;
      case "char" -> (char) ('a' + small);
      case "boolean" -> number % 2 == 0;
      case "String", "CharSequence", "Object" -> WORDS.get(number % WORDS.size());
      case "byte[]" -> new byte[] {(byte) small};
      case "Comparator" -> String.CASE_INSENSITIVE_ORDER;
      default -> throw new IllegalArgumentException("no argument of " + type);
    };
  }
}
