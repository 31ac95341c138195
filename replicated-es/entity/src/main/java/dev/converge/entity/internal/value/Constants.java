package dev.converge.entity.internal.value;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The objects in states that handlers can also reach otherwise, as through a static field. A copy
 * must share them, because a handler may compare them by identity. They are found by computing a
 * state twice: whatever both results hold was not created by the computation.
 *
 * <p>A constant that is modified becomes a template: states then get copies of its first content.
 * An instance checks some constants for that.
 */
final class Constants {
  private static final WeakIdentityMap<Constant> KNOWN = new WeakIdentityMap<>();

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
  private final List<Object> modified = new ArrayList<>();

  /** Whether the modification of a checked object would go unnoticed. */
  boolean hasOpaque;

  static final class Constant {
    /** Its first {@link Parts}, or a copy of a cell; null if they cannot be read. */
    Object @Nullable [] parts;

    /** The indexes of the parts that are data, as opposed to a cache or a service. */
    private final List<Integer> data = new ArrayList<>();

    private final List<Object> children = new ArrayList<>();
    private volatile boolean isTemplate;
  }

  static @Nullable Constant of(Object value) {
    return KNOWN.get(value);
  }

  static boolean isTemplate(Object value) {
    Constant constant = of(value);
    return constant != null && constant.isTemplate;
  }

  /** Records the objects that two evaluations share; returns whether there are new ones. */
  static boolean learn(Set<Object> shared) {
    boolean hasNew = false;
    for (Object value : shared) {
      if (of(value) == null) {
        KNOWN.putIfAbsent(value, describe(value, shared));
        hasNew = true;
      }
    }
    return hasNew;
  }

  private static Constant describe(Object value, Set<Object> mutable) {
    Constant constant = new Constant();
    Shape shape = Shape.of(value.getClass());
    try {
      boolean isCell = shape.kind == Shape.Kind.CELL;
      Object[] parts = isCell ? new Object[] {Parts.cell(value)} : Parts.of(value, shape);
      for (int i = 0; i < parts.length; i++) {
        if (!DataFields.isExempt(shape, i)) {
          constant.data.add(i);
          if (mutable.contains(parts[i])) {
            constant.children.add(parts[i]);
          }
        }
      }
      constant.parts = parts;
    } catch (ReflectiveOperationException | IOException | RuntimeException opaque) {
      constant.parts = null;
    }
    return constant;
  }

  boolean areIntact(Collection<Object> values) {
    boolean areIntact = true;
    for (Object value : values) {
      Constant constant = of(value);
      if (constant != null && seen.add(value)) {
        hasOpaque |= constant.parts == null;
        boolean isSame = constant.parts == null || hasParts(value, constant, constant.parts);
        if (!isSame) {
          modified.add(value);
        }
        if (!areIntact(constant.children) || !isSame) {
          constant.isTemplate = true;
        }
      }
      areIntact &= constant == null || !constant.isTemplate;
    }
    return areIntact;
  }

  private static boolean hasParts(Object value, Constant constant, Object[] first) {
    Shape shape = Shape.of(value.getClass());
    if (shape.kind == Shape.Kind.CELL) {
      return Differences.find(Differences.Mode.REPEATED, value, first[0]) == null;
    }
    try {
      Object[] now = shape.isFixed || shape.isView ? first : Parts.of(value, shape);
      // Reflection boxes primitive fields anew each time.
      return now.length == first.length
          && constant.data.stream()
              .allMatch(i ->
                  now[i] == first[i]
                      || (now[i] instanceof Comparable
                          && Immutability.isProved(now[i])
                          && now[i].equals(first[i])));
    } catch (RuntimeException isBeingModified) {
      return false;
    }
  }

  boolean foundModifications() {
    return !modified.isEmpty();
  }

  void restoreIfModified(Collection<Object> values) {
    if (!areIntact(values)) {
      restore();
    }
  }

  /** Undoes the modifications that were found, because the application may still read the field. */
  void restore() {
    for (Object value : modified) {
      Constant constant = of(value);
      Shape shape = Shape.of(value.getClass());
      try {
        if (constant != null && constant.parts != null && shape.kind != Shape.Kind.CELL) {
          Parts.fill(value, shape, constant.parts);
        }
      } catch (IllegalAccessException | RuntimeException e) {
        // States get their copies from the recorded parts in any case.
      }
    }
  }
}
