package dev.converge.entity.internal.value;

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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds collections that are decoded with all their elements, but react differently to a later
 * change.
 */
final class DecodedCollections {
  /** The collections that find and add an element like the plain one that replaces them. */
  private static final Pattern SAFE =
      Pattern.compile(
          "java\\..*|kotlin\\.collections\\.(Array(Deque|AsCollection)|builders\\.\\w+Builder)");

  /** Groups of immutable classes that differ only in their cost, or in the order of hashing. */
  private static final Pattern[] FAMILIES = {
    Pattern.compile("scala\\.collection\\.immutable\\.(HashSet|Set\\$(Set\\d|EmptySet\\$))"),
    Pattern.compile("scala\\.collection\\.immutable\\.(HashMap|Map\\$(Map\\d|EmptyMap\\$))"),
    Pattern.compile(
        "scala\\.collection\\.immutable\\.(\\$colon\\$colon|Nil\\$|Vector\\d\\$?|ArraySeq\\$\\w+|Range\\$\\w+)"),
    Pattern.compile("io\\.vavr\\.collection\\.(List\\$\\w+|Vector|Array)")
  };

  private DecodedCollections() {}

  /** Returns whether two immutable collections of a library treat further elements alike. */
  static boolean areRelated(Object one, Object decoded) {
    return one.getClass() == decoded.getClass()
        ? sameOrder(Libraries.order(one), Libraries.order(decoded))
        : Stream.of(FAMILIES)
            .anyMatch(it ->
                it.matcher(one.getClass().getName()).matches()
                    && it.matcher(decoded.getClass().getName()).matches());
  }

  /** Returns whether a module has sorted an event's collection in another way. */
  static boolean isResorted(Object one, Object decoded) {
    return Shape.of(decoded.getClass()).isOfLibrary
        && !sameOrder(comparator(one), comparator(decoded));
  }

  /** Returns whether a map of an event had a function for absent keys, as Kotlin's can. */
  static boolean lostDefault(Object one, Object decoded) {
    return one instanceof Map
        && one.getClass() != decoded.getClass()
        && Libraries.hasFunction(Shape.of(one.getClass()).fields);
  }

  private static boolean sameOrder(@Nullable Object order, @Nullable Object decoded) {
    return (isNatural(order) || isNatural(decoded))
        ? isNatural(order) && isNatural(decoded)
        : Differences.find(
                Differences.Mode.STATE, Optional.ofNullable(order), Optional.ofNullable(decoded))
            == null;
  }

  /** A class without methods or without fields cannot add in a way of its own. */
  private static boolean isSafe(Class<?> type) {
    Shape shape = Shape.of(type);
    return SAFE.matcher(type.getName()).matches()
        || shape.kind == Shape.Kind.PERSISTENT
        || (shape.kind == Shape.Kind.OBJECT && shape.fields.isEmpty())
        || (type.getDeclaredMethods().length == 0 && isSafe(type.getSuperclass()));
  }

  /** Compares what is behind any views; {@code mayChange} is false if nothing is added later. */
  static boolean behaveAlike(Object container, Object decodedContainer, boolean mayChange) {
    Object one = Objects.requireNonNullElse(SerialForm.backing(container), container);
    Object decoded = Objects.requireNonNullElse(SerialForm.backing(decodedContainer), one);
    boolean areOfLibrary =
        Shape.of(one.getClass()).kind == Shape.Kind.PERSISTENT
            && Shape.of(decoded.getClass()).kind == Shape.Kind.PERSISTENT;
    return (container instanceof Set) == (decodedContainer instanceof Set)
        && (one instanceof PriorityQueue) == (decoded instanceof PriorityQueue)
        && !(one instanceof IdentityHashMap)
        && hasAccessOrder(one) == hasAccessOrder(decoded)
        && sameOrder(comparator(one), comparator(decoded))
        && (!areOfLibrary || one.getClass() == decoded.getClass())
        && findAlike(one, decoded)
        && (!mayChange
            || Shape.of(container.getClass()).isReadOnly
            || addAlike(container, one, decoded));
  }

  /** A map or set of an unknown class may have a default, or an equality of its own. */
  private static boolean findAlike(Object backing, Object decoded) {
    return !(backing instanceof Map || backing instanceof Set)
        || backing.getClass() == decoded.getClass()
        || Shape.of(backing.getClass()).isReadOnly
        || isSafe(backing.getClass());
  }

  /** Compares only the containers themselves, for {@link Tolerance}. */
  static boolean lookAlike(Object one, Object decoded) {
    return (one instanceof Set) == (decoded instanceof Set)
        && (one instanceof PriorityQueue) == (decoded instanceof PriorityQueue)
        && looksNatural(comparator(one)) == looksNatural(comparator(decoded))
        && hasAccessOrder(one) == hasAccessOrder(decoded);
  }

  private static boolean looksNatural(@Nullable Object order) {
    return order == null || order.getClass().getName().contains("NaturalOrder");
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
        && (backing.getClass() == decoded.getClass()
            || backing instanceof Object[]
            || isSafe(backing.getClass()))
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

  private static boolean isNatural(@Nullable Object order) {
    return order == null
        || (order instanceof Comparator<?> comparator && onlyCallsCompareTo(comparator));
  }

  /** Probes only likely orders, such as a module's lambda: others may treat some classes apart. */
  @SuppressWarnings("unchecked") // one for a certain class throws
  private static boolean onlyCallsCompareTo(Comparator<?> order) {
    Shape shape = Shape.of(order.getClass());
    boolean isLambda = shape.isOfLibrary && shape.type.isSynthetic() && shape.fields.isEmpty();
    if (!isLambda && !shape.type.getName().matches(".*Natural(Order|Comparator).*")) {
      return false;
    }
    int answer = 0x5eed;
    Comparable<Object> first = other -> answer;
    Comparable<Object> second = other -> -answer;
    try {
      return ((Comparator<Object>) order).compare(first, second) == answer;
    } catch (RuntimeException isForOtherClasses) {
      return false;
    }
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
                .anyMatch(it ->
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
