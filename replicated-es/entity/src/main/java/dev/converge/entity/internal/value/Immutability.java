package dev.converge.entity.internal.value;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Proves that a value cannot change, including all that it holds. */
final class Immutability {
  /** Keeps the recursion within a thread's stack. */
  static final int MAX_DEPTH = 500;

  private static final int MIN_REMEMBERED_OBJECTS = 16;

  /** Large immutable values, by identity. The odd slots are for those that hold read-only views. */
  private static final AtomicReferenceArray<@Nullable WeakReference<Object>> PROVED =
      new AtomicReferenceArray<>(1 << 16);

  /** Tells whether a read-only view's content is fixed; null if that holds for all. */
  private final @Nullable Predicate<Object> isFrozen;

  private int visited;
  private int views;

  Immutability(@Nullable Predicate<Object> isFrozen) {
    this.isFrozen = isFrozen;
  }

  /** Judges a whole value. If it has no mutable part, none can be behind a read-only view. */
  static boolean isProved(@Nullable Object value) {
    try {
      return new Immutability(null).holds(value, 0);
    } catch (RuntimeException | StackOverflowError unreadable) {
      return false;
    }
  }

  boolean holds(@Nullable Object value, int level) {
    visited++;
    if (value == null || value instanceof String || value instanceof Long) {
      return true;
    }
    Shape shape = Shape.of(value.getClass());
    if (Shape.isShared(shape.kind)) {
      return true;
    } else if (!shape.isFixed || level > MAX_DEPTH || !isFrozen(value, shape)) {
      return false;
    } else if (!shape.isReadOnly && (level == 0 || shape.hasOnlyValues)) {
      // Such an object is usually new, and its first identity hash costs more than its fields.
      return holdsForParts(value, shape, level + 1);
    }
    int slot = (2 * System.identityHashCode(value)) & (PROVED.length() - 1);
    if (isAt(slot, value)) {
      return true;
    } else if (isFrozen == null && isAt(slot + 1, value)) {
      views++;
      return true;
    }
    int visitedBefore = visited;
    int viewsBefore = views;
    boolean holds = holdsForParts(value, shape, level + 1);
    boolean isCostly =
        visited - visitedBefore >= MIN_REMEMBERED_OBJECTS || value instanceof Comparator;
    if (holds && isCostly) {
      PROVED.set(slot + (views == viewsBefore ? 0 : 1), new WeakReference<>(value));
    }
    return holds;
  }

  private static boolean isAt(int slot, Object value) {
    WeakReference<Object> known = PROVED.get(slot);
    return known != null && known.get() == value;
  }

  private boolean isFrozen(Object value, Shape shape) {
    views += shape.isView ? 1 : 0;
    // Beside mutable parts, even a comparator may refer to one.
    return isFrozen == null
        || ((!shape.isView || isFrozen.test(value))
            && holds(DecodedCollections.comparator(value), 1));
  }

  private boolean holdsForParts(Object value, Shape shape, int level) {
    Collection<?> contents = shape.isReadOnly ? Shape.contents(value) : null;
    if (contents != null) {
      return holdsForAll(value, contents, level);
    }
    for (int i = 0; i < shape.admitted.size(); i++) {
      if (shape.admitted.get(i) != Shape.Admits.VALUES
          && !holdsForField(shape, i, Shape.read(shape.fields.get(i), value), level)) {
        return false;
      }
    }
    return true;
  }

  /** Uses a field's declaration, which saves the walk through a large collection of values. */
  boolean holdsForField(Shape holder, int index, @Nullable Object part, int level) {
    Shape.Admits admitted = holder.admitted.get(index);
    if (part == null || admitted == Shape.Admits.VALUES) {
      return true;
    }
    Shape shape = Shape.of(part.getClass());
    if (admitted == Shape.Admits.CONTAINERS_OF_VALUES
        && !(part instanceof Comparator)
        && (shape.isReadOnly || shape.kind == Shape.Kind.PERSISTENT)) {
      return isFrozen(part, shape);
    }
    return holder.kind == Shape.Kind.PERSISTENT
        ? holdsForStructure(part, holder.fields.get(index).getType(), level)
        : holds(part, level);
  }

  /**
   * A library's arrays of objects, and the collections and builders that it declares, belong to its
   * structure. Only what is declared as any object can be an element.
   */
  private boolean holdsForStructure(@Nullable Object part, Class<?> declared, int level) {
    if (part instanceof Object[] elements
        && (declared.isArray() || part.getClass() == Object[].class)) {
      Class<?> component = declared.isArray() ? declared.getComponentType() : Object.class;
      return Arrays.stream(elements).allMatch(it -> holdsForStructure(it, component, level));
    } else if (part == null || declared == Object.class) {
      return holds(part, level);
    }
    Shape.Kind kind = Shape.of(part.getClass()).kind;
    return kind == Shape.Kind.CONTAINER
        ? holdsForAll(part, Objects.requireNonNull(Shape.contents(part)), level)
        : kind == Shape.Kind.CELL || kind == Shape.Kind.OPAQUE || holds(part, level);
  }

  private boolean holdsForAll(Object container, Collection<?> contents, int level) {
    if (container instanceof Map<?, ?> map) {
      return holdsForAll(contents, map.keySet(), level)
          && holdsForAll(contents, map.values(), level);
    }
    for (Object element : contents) {
      if (!holds(element, level)) {
        return false;
      }
    }
    return true;
  }
}
