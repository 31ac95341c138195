package dev.converge.pekko.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares two values field by field, because {@code equals} may be missing or cover only some
 * fields. A result names a class and a field, but no values: it ends up in logs, which an erasure
 * does not reach.
 */
public final class Differences {
  /** What the second value is. */
  public enum Mode {
    /** The result of the same computation. */
    REPEATED,
    /** A decoded state, from which the handler must continue as it would from the original. */
    STATE,
    /** A decoded event. Handlers never see the original, so only its information must survive. */
    EVENT
  }

  private final Mode mode;
  private @Nullable IdentityHashMap<Object, Object> partners;

  /** The innermost field that contains the difference. */
  private @Nullable Field field;

  /**
   * Whether the present part is known to have been written, so that its own encoding can be
   * trusted.
   */
  private boolean wasWritten;

  private Differences(Mode mode) {
    this.wasWritten = mode != Mode.REPEATED;
    this.mode = mode;
  }

  /** Returns where two values differ, as in "the field shop.Cart.items"; null if nowhere. */
  public static @Nullable String find(Mode mode, Object one, Object other) {
    Differences search = new Differences(mode);
    try {
      if (search.same(one, other)) {
        return null;
      }
    } catch (IllegalArgumentException e) {
      return one.getClass().getName() + ", in which " + e.getMessage() + ",";
    } catch (StackOverflowError e) {
      return "a part of " + one.getClass().getName() + " that is nested too deeply to be compared";
    }
    return search.field == null
        ? "the value of class " + one.getClass().getName()
        : "the field " + search.field.getDeclaringClass().getName() + "." + search.field.getName();
  }

  private boolean same(@Nullable Object one, @Nullable Object other) {
    if (one == other || ((one instanceof String || one instanceof Number) && one.equals(other))) {
      return true;
    } else if (one == null || other == null) {
      return isLikeNull(Objects.requireNonNull(one == null ? other : one));
    }
    Shape shape = Shape.of(one.getClass());
    if (shape.kind == Shape.Kind.JSON) {
      return wasWritten
          || (other instanceof JsonNode tree
              && ((JsonNode) one).equals(Differences::compareLeaves, tree));
    } else if (shape.kind == Shape.Kind.ARRAY) {
      return sameArray(one, other);
    } else if (shape.kind == Shape.Kind.CONTAINER
        || one instanceof Collection
        || one instanceof Map) {
      return sameContents(one, other)
          && (shape.kind != Shape.Kind.CONTAINER || sameFields(one, other));
    }
    return shape.kind == Shape.Kind.OBJECT
        ? sameObject(one, other, shape)
        : sameOpaque(one, other, shape);
  }

  /** A logger may be created on first use, and Jackson reads null as an empty value. */
  private boolean isLikeNull(Object value) {
    Shape shape = Shape.of(value.getClass());
    Collection<?> contents = Shape.contents(value);
    return value instanceof NullNode
        || value.equals(Optional.empty())
        || (!shape.hasEquals
            && (shape.kind == Shape.Kind.VALUE || shape.kind == Shape.Kind.FOREIGN))
        || (mode == Mode.EVENT && (value.equals("") || (contents != null && contents.isEmpty())));
  }

  private boolean sameOpaque(Object one, Object other, Shape shape) {
    if (one.equals(other)
        || isReadAsString(one, other)
        || (wasWritten
            && shape.type == other.getClass()
            && shape.type.getName().startsWith("dev.converge."))) {
      return true;
    } else if (one instanceof Number a && other instanceof Number b) {
      // Under Object, CBOR keeps the value of a number, but not its class.
      return (mode == Mode.EVENT || shape.type == other.getClass()) && sameNumber(a, b);
    } else if (one instanceof CharSequence || shape.type.getName().endsWith("SummaryStatistics")) {
      return one.toString().equals(other.toString());
    } else if (mode == Mode.EVENT && one instanceof Calendar a && other instanceof Calendar b) {
      return a.compareTo(b) == 0;
    } else if (one instanceof Date && other.getClass() == Date.class) {
      return other.equals(one); // a java.sql.Timestamp, with the precision that its field declares
    }
    return !shape.hasEquals
        && (shape.kind != Shape.Kind.CELL
            || Arrays.equals(JdkCopies.serialized(one), JdkCopies.serialized(other)));
  }

  /** Under Object, an enum, a character or a date keeps its value, but not its class. */
  private boolean isReadAsString(Object one, Object decoded) {
    return mode == Mode.EVENT
        && decoded instanceof String
        && (one instanceof Enum<?> || one.toString().equals(decoded));
  }

  private static int compareLeaves(JsonNode one, JsonNode other) {
    boolean areNumbers = one.isNumber() && other.isNumber();
    return one.equals(other) || (areNumbers && sameNumber(one.numberValue(), other.numberValue()))
        ? 0
        : 1;
  }

  private static boolean sameNumber(Number one, Number other) {
    return one instanceof Float
        ? one.floatValue() == other.floatValue()
        : one instanceof Double
            ? one.doubleValue() == other.doubleValue()
            : one.toString().equals(other.toString());
  }

  private boolean sameArray(Object one, Object other) {
    if (one instanceof Object[] elements) {
      return other instanceof Object[] others
          ? sameContents(Arrays.asList(elements), Arrays.asList(others))
          : mode == Mode.EVENT && sameContents(Arrays.asList(elements), other);
    }
    return Objects.deepEquals(one, other);
  }

  private boolean sameContents(Object one, Object other) {
    Collection<?> left = Objects.requireNonNull(Shape.contents(one));
    Collection<?> right = Shape.contents(other);
    if (right == null
        || left.size() != right.size()
        || (mode == Mode.STATE && !DecodedCollections.behaveAlike(one, other))) {
      return false;
    }
    Iterator<?> candidates = right.iterator();
    for (Object element : left) {
      if (!attempt(element, candidates.next())) {
        return left instanceof Set && sameInAnyOrder(left, right, other);
      }
    }
    return true;
  }

  /** Pairs elements by their own equality, and searches only for those that have none. */
  private boolean sameInAnyOrder(Collection<?> left, Collection<?> right, Object container) {
    Function<@Nullable Object, @Nullable Object> keyOf =
        it -> container instanceof Map && it instanceof Map.Entry<?, ?> entry ? entry.getKey() : it;
    Map<@Nullable Object, @Nullable Object> unpaired = new LinkedHashMap<>();
    right.forEach(element -> unpaired.put(keyOf.apply(element), element));
    for (Object element : left) {
      Object key = keyOf.apply(element);
      boolean isPaired =
          unpaired.containsKey(key)
              ? attempt(element, unpaired.remove(key))
              : removeSame(element, unpaired.values().iterator());
      if (!isPaired) {
        return false;
      }
    }
    return true;
  }

  private boolean removeSame(@Nullable Object element, Iterator<?> candidates) {
    while (candidates.hasNext()) {
      if (attempt(element, candidates.next())) {
        candidates.remove();
        return true;
      }
    }
    return false;
  }

  private boolean attempt(@Nullable Object one, @Nullable Object other) {
    field = null;
    return (one instanceof Map.Entry<?, ?> a && other instanceof Map.Entry<?, ?> b)
        ? (same(a.getKey(), b.getKey()) || isKeyAsString(a.getKey(), b.getKey()))
            && same(a.getValue(), b.getValue())
        : same(one, other);
  }

  private boolean isKeyAsString(@Nullable Object key, @Nullable Object decoded) {
    return mode == Mode.EVENT && key instanceof Number && key.toString().equals(decoded);
  }

  private boolean sameObject(Object one, Object other, Shape shape) {
    DataFields data = DataFields.of(shape.type);
    if (data.all().isEmpty()
        && shape.hasEquals
        && !shape.fields.isEmpty()
        && shape.constructor == null) {
      return one.equals(other); // Guava's multimaps and tables have only transient fields
    } else if (shape.type != other.getClass()
        && !(shape.type.isAnonymousClass() && shape.type.getSuperclass() == other.getClass())) {
      return false;
    } else if (shape.constructor != null) {
      return sameFields(one, other);
    }
    var known = partners == null ? new IdentityHashMap<Object, Object>() : partners;
    partners = known;
    Object partner = known.put(one, other);
    if (partner == other) {
      return true;
    }
    // An object that occurs twice is decoded as two, and a modification would reach only one.
    boolean isSplit = partner != null && mode == Mode.STATE && !shape.isFixed;
    if (isSplit || !sameFields(one, other)) {
      known.remove(one); // it may yet be paired with another element of a set
      return false;
    }
    return true;
  }

  private boolean sameFields(Object one, Object other) {
    DataFields data = DataFields.of(one.getClass());
    boolean wasHolderWritten = wasWritten;
    for (Field each : data.all()) {
      if (wasHolderWritten && data.formatted().contains(each)) {
        continue;
      }
      field = null;
      wasWritten = wasHolderWritten && !data.unwritten().contains(each);
      boolean isSame =
          each.getDeclaringClass().isInstance(other)
              && same(Shape.read(each, one), Shape.read(each, other));
      wasWritten = wasHolderWritten;
      if (!isSame) {
        field = field == null ? each : field;
        return false;
      }
    }
    field =
        mode == Mode.REPEATED
            ? null
            : DecodedCollections.changedField(one, other, mode == Mode.STATE);
    return field == null;
  }
}
