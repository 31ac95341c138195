package dev.converge.entity.internal.value;

import dev.converge.crdt.internal.BeyondApi26;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes one object apart, and makes another that behaves the same from other parts. Each method
 * throws if it cannot. The JDK's fields are not accessible, so its classes need their methods.
 */
@SuppressWarnings({"unchecked", "rawtypes"}) // a copy has the class of its original
final class Parts {
  private static final Map<Class<?>, Method> CLONES = new ConcurrentHashMap<>();
  private static volatile Map.@Nullable Entry<Method, Object> allocator;

  private Parts() {}

  /** Returns an object's fields, followed by its elements or its keys and values. */
  static Object[] of(Object value, Shape shape) {
    require(shape.kind != Shape.Kind.OPAQUE);
    if (value instanceof Object[] elements) {
      return Arrays.copyOf(elements, elements.length, Object[].class);
    } else if (shape.isRefilled) {
      return Libraries.parts(value);
    } else if (shape.isView) {
      Object[] parts = SerialForm.of(value).parts().toArray();
      // Any other part is the serialized form of an object that is out of reach.
      require(Stream.of(parts).allMatch(Parts::isOriginal));
      return parts;
    }
    List<@Nullable Object> parts = new ArrayList<>();
    shape.fields.forEach(field -> parts.add(Shape.read(field, value)));
    if (shape.kind == Shape.Kind.CONTAINER && value instanceof Map<?, ?> map) {
      map.forEach((key, element) -> {
        parts.add(key);
        parts.add(element);
      });
    } else if (shape.kind == Shape.Kind.CONTAINER) {
      parts.addAll(Objects.requireNonNull(Shape.contents(value)));
    }
    return parts.toArray();
  }

  /** Returns the mutable objects under a root, without entering known constants or {@code end}. */
  static Set<Object> reachable(
      @Nullable Object root, @Nullable Object end, Predicate<Object> isFrozen) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Immutability immutability = new Immutability(isFrozen);
    List<@Nullable Object> open = new ArrayList<>(Collections.singleton(root));
    while (!open.isEmpty()) {
      Object next = open.remove(open.size() - 1);
      if (next != null
          && next != end
          && !immutability.holds(next, 1)
          && seen.add(next)
          && Constants.of(next) == null) {
        try {
          Collections.addAll(open, of(next, Shape.of(next.getClass())));
        } catch (RuntimeException opaque) {
          // What it holds is out of reach.
        }
      }
    }
    return seen;
  }

  private static boolean isOriginal(Object part) {
    return part instanceof Comparable || part instanceof Object[] || Shape.contents(part) != null;
  }

  /** Returns an object to {@link #fill}; null if it must be {@linkplain #build built}. */
  static @Nullable Object blank(Object value, Shape shape, UnaryOperator<Object> copy)
      throws ReflectiveOperationException {
    Class<?> type = shape.type;
    if (value instanceof Object[] elements) {
      return Array.newInstance(type.getComponentType(), elements.length);
    } else if (shape.isRefilled) {
      Object clone = cloned(value);
      Object order = Libraries.order(value);
      require(clone != value && clone.getClass() == type);
      require(Libraries.order(clone) == order && Immutability.isProved(order));
      return clone;
    } else if (shape.kind != Shape.Kind.CONTAINER) {
      return shape.constructor == null ? allocate(type) : null;
    } else if (shape.isReadOnly || shape.isView || value instanceof Map.Entry) {
      return null;
    } else if (type == ArrayList.class || type == AtomicReference.class) {
      return type == ArrayList.class ? new ArrayList<>() : new AtomicReference<>();
    } else if (type == HashMap.class) {
      return new HashMap<>(capacity(((Map<?, ?>) value).keySet()));
    } else if (type == HashSet.class) {
      return new HashSet<>(capacity((Set<?>) value));
    }
    Comparator order = DecodedCollections.comparator(value);
    Comparator own = order == null ? null : (Comparator) copy.apply(order);
    if (type == TreeMap.class || type == TreeSet.class || type == PriorityQueue.class) {
      return type == TreeMap.class
          ? new TreeMap(own)
          : type == TreeSet.class ? new TreeSet(own) : new PriorityQueue(own);
    }
    Class<?> base = type;
    for (; !base.getName().startsWith("java."); base = base.getSuperclass()) {
      for (Method method : base.getDeclaredMethods()) {
        require(!method.getName().matches("add(All|Last)?|put(All)?|clear|clone"));
      }
    }
    require(own == order && base.getName().matches("java\\.util\\.(concurrent\\.)?\\w+"));
    if (value instanceof Cloneable && !(value instanceof Properties)) {
      return cloned(value);
    }
    require(type == base && type.getSimpleName().matches("(Concurrent|CopyOnWrite).*"));
    return type.getConstructor().newInstance();
  }

  /** The capacity decides the order of iteration. A spliterator halves the table until it ends. */
  private static int capacity(Set<?> keys) {
    int capacity = 1;
    for (Spliterator<?> half = keys.spliterator(); half.trySplit() != null; ) {
      capacity *= 2;
    }
    return capacity == 1 && keys.isEmpty() ? 16 : capacity;
  }

  static void fill(Object target, Shape shape, Object[] parts) throws IllegalAccessException {
    int first = shape.fields.size();
    if (target instanceof Object[] elements) {
      System.arraycopy(parts, 0, elements, 0, parts.length);
    } else if (shape.isRefilled) {
      Libraries.refill(target, parts);
    } else if (shape.kind == Shape.Kind.CONTAINER && target instanceof Map map) {
      map.clear();
      for (int i = first; i < parts.length; i += 2) {
        map.put(parts[i], parts[i + 1]);
      }
      require(2 * map.size() == parts.length - first);
    } else if (shape.kind == Shape.Kind.CONTAINER && target instanceof Collection collection) {
      collection.clear();
      collection.addAll(Arrays.asList(parts).subList(first, parts.length));
      require(collection.size() == parts.length - first);
    } else if (target instanceof AtomicReference reference) {
      reference.set(parts[first]);
    }
    for (int i = 0; i < first; i++) {
      shape.fields.get(i).set(target, parts[i]);
    }
  }

  @BeyondApi26("a list that accepts null; without it, the state is opaque")
  static Object build(Object value, Shape shape, Object[] parts)
      throws ReflectiveOperationException, IOException {
    if (shape.constructor != null) {
      return shape.constructor.newInstance(parts);
    } else if (shape.isView) {
      return SerialForm.of(value).with(parts);
    } else if (value instanceof Optional) {
      return Optional.of(parts[0]);
    } else if (value instanceof Map.Entry) {
      require(shape.isReadOnly || shape.type == AbstractMap.SimpleEntry.class);
      return shape.isReadOnly
          ? new AbstractMap.SimpleImmutableEntry<>(parts[0], parts[1])
          : new AbstractMap.SimpleEntry<>(parts[0], parts[1]);
    } else if (value instanceof Map && parts.length > 2) {
      Map<Object, Object> map = new HashMap<>();
      fill(map, Shape.of(HashMap.class), parts);
      return Map.copyOf(map);
    } else if (value instanceof Map) {
      return Collections.singletonMap(parts[0], parts[1]);
    } else if (value instanceof Set) {
      return parts.length == 1 ? Collections.singleton(parts[0]) : Set.of(parts);
    }
    require(value instanceof List);
    return Stream.of(parts).toList();
  }

  static Object cell(Object cell) throws ReflectiveOperationException, IOException {
    if (cell.getClass().isArray()) {
      Object copy = Array.newInstance(cell.getClass().getComponentType(), Array.getLength(cell));
      System.arraycopy(cell, 0, copy, 0, Array.getLength(cell));
      return copy;
    } else if (cell instanceof AtomicInteger number) {
      return new AtomicInteger(number.get());
    } else if (cell instanceof AtomicLong number) {
      return new AtomicLong(number.get());
    }
    return cell instanceof Cloneable ? cloned(cell) : SerialForm.of(cell).with(new Object[0]);
  }

  static Object cloned(Object value) throws ReflectiveOperationException {
    Method clone = CLONES.get(value.getClass());
    if (clone == null) {
      clone = (value instanceof EnumSet ? EnumSet.class : value.getClass()).getMethod("clone");
      CLONES.put(value.getClass(), clone);
    }
    return clone.invoke(value);
  }

  /** Creates an object without running a constructor, in the way that Android supports too. */
  private static Object allocate(Class<?> type) throws ReflectiveOperationException {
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

  static void require(boolean behavesTheSame) {
    if (!behavesTheSame) {
      throw new IllegalArgumentException("a copy might behave differently");
    }
  }
}
