package dev.converge.pekko.value;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds collections that are decoded with all their elements, but react differently to a later
 * change.
 */
final class DecodedCollections {
  private DecodedCollections() {}

  static boolean behaveAlike(Object one, Object decoded) {
    return (one instanceof Set) == (decoded instanceof Set)
        && (one instanceof PriorityQueue) == (decoded instanceof PriorityQueue)
        && hasComparator(one) == hasComparator(decoded)
        && hasAccessOrder(one) == hasAccessOrder(decoded);
  }

  private static boolean hasComparator(Object it) {
    Comparator<?> order =
        it instanceof SortedMap<?, ?> map
            ? map.comparator()
            : it instanceof SortedSet<?> set
                ? set.comparator()
                : it instanceof PriorityQueue<?> queue ? queue.comparator() : null;
    return order != null && !order.getClass().getName().contains("NaturalOrder");
  }

  @SuppressWarnings("unchecked") // the probe is discarded
  private static boolean hasAccessOrder(Object it) {
    if (it.getClass() != LinkedHashMap.class) {
      return it instanceof LinkedHashMap; // a subclass usually evicts its eldest entry
    }
    Map<Object, Object> probe = (Map<Object, Object>) ((LinkedHashMap<?, ?>) it).clone();
    probe.clear();
    List.of(1, 2, 1).forEach(key -> probe.put(key, key));
    return probe.keySet().iterator().next().equals(2);
  }

  /**
   * Returns a field, even a transient one, whose collection is no longer sorted or a view of
   * another; else null.
   */
  static @Nullable Field changedField(Object one, Object decoded, boolean mayChange) {
    Shape shape = Shape.of(one.getClass());
    if (shape.constructor != null || shape.type != decoded.getClass()) {
      return null;
    }
    IdentityHashMap<Object, Object> earlier = new IdentityHashMap<>(4);
    for (Field field : shape.fields) {
      Object before = Shape.read(field, one);
      Object after = Shape.read(field, decoded);
      if (after != null && before != null && Shape.isContainer(before.getClass())) {
        Object target = earlier.isEmpty() ? null : earlier.get(JdkCopies.viewedBy(before));
        boolean isDetached = target != null && target != JdkCopies.viewedBy(after);
        if ((isDetached && (mayChange || Modifier.isTransient(field.getModifiers())))
            || (mayChange && isSorted(before) && !isSorted(after) && isBean(shape))) {
          return field;
        }
        earlier.put(before, after);
      }
    }
    return null;
  }

  private static boolean isSorted(Object it) {
    return it instanceof TreeMap
        || it instanceof TreeSet
        || it instanceof EnumMap
        || it instanceof EnumSet;
  }

  /**
   * The handler of a bean adds to its collections, whereas one that builds a new state also sorts
   * anew.
   */
  private static boolean isBean(Shape shape) {
    return Stream.of(shape.type.getDeclaredConstructors())
        .anyMatch(it -> it.getParameterTypes().length == 0);
  }
}
