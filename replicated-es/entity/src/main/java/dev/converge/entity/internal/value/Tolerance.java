package dev.converge.entity.internal.value;

import com.fasterxml.jackson.databind.node.NullNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The differences between a value and its decoded copy that count as small. They have remedies of
 * their own, and stored events and states may have them.
 */
final class Tolerance {
  private static final Pattern LIVE_VIEW =
      Pattern.compile("java\\.util\\.\\w+Map\\$\\w*(KeySet|Values|EntrySet|SubMap)");

  private Tolerance() {}

  static boolean accepts(Differences.Mode mode, @Nullable Object one, @Nullable Object other) {
    if (one == null || other == null) {
      Object present = Objects.requireNonNull(one == null ? other : one);
      Collection<?> contents = Shape.contents(present);
      boolean isEmpty = present.equals("") || (contents != null && contents.isEmpty());
      return present instanceof NullNode
          || present.equals(Optional.empty())
          || isUnread(present)
          || (mode == Differences.Mode.EVENT && isEmpty);
    }
    if (one instanceof CharSequence || one.getClass().getName().endsWith("SummaryStatistics")) {
      return !(one instanceof String) && one.toString().equals(other.toString());
    }
    return isUnread(one) && !(one instanceof Collection || one instanceof Map);
  }

  /** Returns whether a value has neither {@code equals} nor fields that can be compared. */
  private static boolean isUnread(Object value) {
    Shape shape = Shape.of(value.getClass());
    return !shape.hasEquals
        && switch (shape.kind) {
          case VALUE, SERVICE, PERSISTENT, OPAQUE -> true;
          case CONTAINER -> value instanceof Comparator;
          case OBJECT, ARRAY, JSON, CELL -> shape.type == Object.class;
        };
  }

  static boolean ignores(Field field) {
    return field.getType().getName().startsWith("org.apache.pekko.actor.");
  }

  /** Returns a field that is no longer sorted, or no longer a view of an earlier one; else null. */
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
        String name = before.getClass().getName();
        Object viewed =
            name.contains("Collections$Unmodifiable") ? SerialForm.backing(before) : null;
        Object target = earlier.get(viewed);
        boolean isDetached = target != null && target != SerialForm.backing(after);
        boolean isUnsorted =
            DecodedCollections.isSorted(before) && !DecodedCollections.isSorted(after);
        if ((!earlier.isEmpty() && LIVE_VIEW.matcher(name).matches())
            || (isDetached && (mayChange || Modifier.isTransient(field.getModifiers())))
            || (mayChange && shape.isBean && isUnsorted && !Shape.of(before.getClass()).isView)) {
          return field;
        }
        earlier.put(before, after);
      }
    }
    return null;
  }
}
