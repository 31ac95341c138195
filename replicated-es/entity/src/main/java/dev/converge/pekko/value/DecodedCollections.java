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
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds collections that are decoded with all their elements, but react differently to a later
 * change.
 */
final class DecodedCollections {
  private DecodedCollections() {}

  /** Compares what is behind any views; {@code mayChange} is false if nothing is added later. */
  static boolean behaveAlike(Object container, Object decodedContainer, boolean mayChange) {
    Object one = Objects.requireNonNullElse(SerialForm.backing(container), container);
    Object decoded = Objects.requireNonNullElse(SerialForm.backing(decodedContainer), one);
    Comparator<?> order = comparator(one);
    Comparator<?> decodedOrder = comparator(decoded);
    return (container instanceof Set) == (decodedContainer instanceof Set)
        && (one instanceof PriorityQueue) == (decoded instanceof PriorityQueue)
        && !(one instanceof IdentityHashMap)
        && hasAccessOrder(one) == hasAccessOrder(decoded)
        && ((isNatural(order) || isNatural(decodedOrder))
            ? isNatural(order) && isNatural(decodedOrder)
            : Differences.find(
                    Differences.Mode.STATE,
                    Optional.ofNullable(order),
                    Optional.ofNullable(decodedOrder))
                == null)
        && (!mayChange
            || Shape.of(container.getClass()).isReadOnly
            || addAlike(container, one, decoded));
  }

  /** Compares only the containers themselves, for {@link Tolerance}. */
  static boolean lookAlike(Object one, Object decoded) {
    return (one instanceof Set) == (decoded instanceof Set)
        && (one instanceof PriorityQueue) == (decoded instanceof PriorityQueue)
        && isNatural(comparator(one)) == isNatural(comparator(decoded))
        && hasAccessOrder(one) == hasAccessOrder(decoded);
  }

  private static boolean addAlike(Object container, Object backing, Object decoded) {
    // A view may be a plain collection over a set, or add at the other end.
    boolean isPlain =
        !Shape.of(container.getClass()).isView
            || container
                .getClass()
                .getName()
                .matches(".*\\$(Synchronized\\w+|Checked\\w+|ArrayList|SetFromMap|KeySetView)");
    return isPlain
        && (!(backing instanceof Set) || decoded instanceof Set)
        && (!isSorted(backing) || isSorted(decoded));
  }

  static @Nullable Comparator<?> comparator(Object it) {
    return it instanceof SortedMap<?, ?> map
        ? map.comparator()
        : it instanceof SortedSet<?> set
            ? set.comparator()
            : it instanceof PriorityQueue<?> queue ? queue.comparator() : null;
  }

  private static boolean isNatural(@Nullable Comparator<?> order) {
    return order == null || order.getClass().getName().contains("NaturalOrder");
  }

  @SuppressWarnings("unchecked") // the probe is discarded
  private static boolean hasAccessOrder(Object it) {
    if (it.getClass() != LinkedHashMap.class) {
      return it instanceof LinkedHashMap; // a subclass usually evicts its eldest entry
    }
    Map<Object, Object> probe;
    try {
      // R8 would bind a direct call to the protected method of a superclass.
      probe = (Map<Object, Object>) Parts.cloned(it);
    } catch (ReflectiveOperationException e) {
      return true;
    }
    probe.clear();
    List.of(1, 2, 1).forEach(key -> probe.put(key, key));
    return probe.keySet().iterator().next().equals(2);
  }

  /** Returns a transient field that referred to another's object, and no longer does; else null. */
  static @Nullable Field detachedView(Object one, Object decoded) {
    List<Field> fields = Shape.of(one.getClass()).fields;
    for (Field view : one.getClass() == decoded.getClass() ? fields : List.<Field>of()) {
      if (Modifier.isTransient(view.getModifiers()) && Shape.read(view, decoded) != null) {
        Set<Object> before = Parts.reachable(Shape.read(view, one), one, it -> false);
        Set<Object> after = Parts.reachable(Shape.read(view, decoded), decoded, it -> false);
        if (before.stream().anyMatch(it -> SerialForm.backing(it) == null)
            || fields.stream()
                .anyMatch(
                    it ->
                        before.contains(Shape.read(it, one))
                            && it != view
                            && !after.contains(Shape.read(it, decoded)))) {
          return view;
        }
      }
    }
    return null;
  }

  static boolean isSorted(Object it) {
    return it instanceof SortedMap
        || it instanceof SortedSet
        || it instanceof EnumMap
        || it instanceof EnumSet;
  }
}
