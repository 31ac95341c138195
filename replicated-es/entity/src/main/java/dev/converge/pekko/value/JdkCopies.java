package dev.converge.pekko.value;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies the JDK's classes through their methods, because their fields are not accessible. */
final class JdkCopies {
  private static final Pattern LIVE_VIEW =
      Pattern.compile("java\\.util\\.\\w+Map\\$\\w*(KeySet|Values|EntrySet|SubMap)");

  private static final Map<Class<?>, Method> CLONES = new ConcurrentHashMap<>();
  private static volatile Map.@Nullable Entry<Method, Object> allocator;

  private JdkCopies() {}

  /** Creates an object without running a constructor, in the way that Android supports too. */
  static Object allocate(Class<?> type) throws ReflectiveOperationException {
    Map.Entry<Method, Object> known = allocator;
    if (known == null) {
      Class<?> unsafe = Class.forName("sun.misc.Unsafe");
      Field instance = unsafe.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      known = Map.entry(unsafe.getMethod("allocateInstance", Class.class), instance.get(null));
      allocator = known;
    }
    return known.getKey().invoke(known.getValue(), type);
  }

  static Object array(Object array, Copies copies) {
    int length = Array.getLength(array);
    Object copy =
        copies.register(array, Array.newInstance(array.getClass().getComponentType(), length));
    System.arraycopy(array, 0, copy, 0, length);
    if (copy instanceof Object[] elements) {
      Arrays.asList(elements).replaceAll(copies::whole);
    }
    return copy;
  }

  static Object cell(Object cell) throws ReflectiveOperationException, IOException {
    if (cell instanceof Cloneable) {
      return cloned(cell);
    } else if (cell instanceof AtomicInteger number) {
      return new AtomicInteger(number.get());
    } else if (cell instanceof AtomicLong number) {
      return new AtomicLong(number.get());
    }
    return new ObjectInputStream(new ByteArrayInputStream(serialized(cell))).readObject();
  }

  static byte[] serialized(Object cell) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(cell);
    } catch (IOException e) {
      throw new IllegalArgumentException(cell.getClass().getName() + " is not serializable", e);
    }
    return bytes.toByteArray();
  }

  private static Object cloned(Object value) throws ReflectiveOperationException {
    Method clone = CLONES.get(value.getClass());
    if (clone == null) {
      clone = (value instanceof EnumSet ? EnumSet.class : value.getClass()).getMethod("clone");
      CLONES.put(value.getClass(), clone);
    }
    return clone.invoke(value);
  }

  @SuppressWarnings("unchecked") // a copy has the class of its original
  static Object container(Object value, Shape shape, Copies copies)
      throws ReflectiveOperationException {
    if (value instanceof Optional<?> optional) {
      return optional.map(copies::whole);
    } else if (value instanceof AtomicReference<?> reference) {
      return new AtomicReference<>(copies.copy(reference.get()));
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return new AbstractMap.SimpleEntry<>(
          copies.copy(entry.getKey()), copies.copy(entry.getValue()));
    }
    Object copy = empty(value, copies);
    Object result = copies.register(value, shape.isReadOnly ? readOnly(copy) : copy);
    if (value instanceof Map<?, ?> map) {
      Map<Object, Object> target = (Map<Object, Object>) copy;
      target.clear();
      map.forEach((key, element) -> target.put(copies.whole(key), copies.whole(element)));
    } else {
      List<Object> elements = Arrays.asList(((Collection<?>) value).toArray());
      elements.replaceAll(copies::whole);
      ((Collection<Object>) copy).clear();
      ((Collection<Object>) copy).addAll(elements);
    }
    return result;
  }

  /** Returns a collection or map that behaves like this one, once it has been cleared. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // comparators are passed on unchanged
  private static Object empty(Object value, Copies copies) throws ReflectiveOperationException {
    Class<?> type = value.getClass();
    boolean isPublic = Modifier.isPublic(type.getModifiers()) && type.getName().indexOf('$') < 0;
    boolean isWrapper =
        !isPublic && type.getName().startsWith("java.") && !(value instanceof EnumSet);
    if (type == HashMap.class || type == HashSet.class) {
      // The capacity decides the order of iteration, and a clone would get the smallest one.
      int capacity =
          Math.max(16, (Objects.requireNonNull(Shape.contents(value)).size() * 4 + 2) / 3);
      return value instanceof Map ? new HashMap<>(capacity) : new HashSet<>(capacity);
    } else if (value instanceof SortedMap map && (isWrapper || type == TreeMap.class)) {
      return new TreeMap((Comparator) copies.copy(map.comparator()));
    } else if (value instanceof SortedSet set && (isWrapper || type == TreeSet.class)) {
      return new TreeSet((Comparator) copies.copy(set.comparator()));
    } else if (type == PriorityQueue.class) {
      return new PriorityQueue((Comparator) copies.copy(((PriorityQueue) value).comparator()));
    } else if (type == ArrayList.class || (isWrapper && !(value instanceof Queue))) {
      return value instanceof Map
          ? new LinkedHashMap<>()
          : value instanceof Set ? new LinkedHashSet<>() : new ArrayList<>();
    } else if (value instanceof Cloneable) {
      return cloned(value);
    } else if (value instanceof BlockingQueue) {
      throw new InstantiationException("a copy would lack its capacity or comparator");
    }
    return type.getConstructor().newInstance();
  }

  static Object readOnly(Object container) {
    if (container instanceof NavigableMap<?, ?> map) {
      return Collections.unmodifiableNavigableMap(map);
    } else if (container instanceof Map<?, ?> map) {
      return Collections.unmodifiableMap(map);
    } else if (container instanceof NavigableSet<?> set) {
      return Collections.unmodifiableNavigableSet(set);
    } else if (container instanceof Set<?> set) {
      return Collections.unmodifiableSet(set);
    }
    return container instanceof List<?> list
        ? Collections.unmodifiableList(list)
        : Collections.unmodifiableCollection((Collection<?>) container);
  }

  /**
   * Returns the collection or map behind an unmodifiable view; null for other objects.
   *
   * @throws IllegalArgumentException for a view of a part of a map, which hides that map
   */
  static @Nullable Object viewedBy(Object view) {
    String name = view.getClass().getName();
    if (name.contains("Map$") && LIVE_VIEW.matcher(name).matches()) {
      throw new IllegalArgumentException("a field holds the view " + name);
    } else if (!name.startsWith("java.util.Collections$Unmodifiable")) {
      return null;
    }
    // Serialization is the only supported way to it. The target itself is not written.
    AtomicReference<@Nullable Object> target = new AtomicReference<>();
    try (ObjectOutputStream out =
        new ObjectOutputStream(new ByteArrayOutputStream()) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected @Nullable Object replaceObject(Object part) {
            if (part.getClass().getName().startsWith("java.util.Collections$Unmodifiable")) {
              return part;
            }
            viewedBy(part); // refuses an unmodifiable view of a view
            target.set(part);
            return null;
          }
        }) {
      out.writeObject(view);
    } catch (IOException e) {
      throw new IllegalArgumentException(name + " is not serializable", e);
    }
    return target.get();
  }
}
