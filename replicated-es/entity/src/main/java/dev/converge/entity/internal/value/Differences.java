package dev.converge.entity.internal.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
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
    /** The result of another computation, whose sets and maps must also have the same order. */
    ORDERED,
    /** A decoded state, from which the handler must continue as it would from the original. */
    STATE,
    /** A decoded event. Handlers never see the original, so only its information must survive. */
    EVENT
  }

  private final Mode mode;
  private final boolean isTolerant;
  private final DataFields.Catalog catalog;
  private final IdentityHashMap<Object, Object> partners = new IdentityHashMap<>(2);

  /** The containers that were met otherwise than through a read-only view. */
  private final Set<Object> writable = Collections.newSetFromMap(new IdentityHashMap<>(2));

  /** The keys of {@link #partners} in order, so that a failed attempt can take its own back. */
  private final List<Object> paired = new ArrayList<>();

  /** The innermost field that contains the difference. */
  private @Nullable Field field;

  /** The classes around that field, from the inside. */
  private final List<Class<?>> holders = new ArrayList<>(0);

  /**
   * Whether the present part is known to have been written, so that its own encoding can be
   * trusted.
   */
  private boolean wasWritten;

  /** Whether handlers modify states of this class, instead of building new collections. */
  private final boolean isModified;

  /** Whether a handler may modify the present part, so that its decoded form must react alike. */
  private boolean mayChange;

  /** The class of the last value that had no equal. */
  private @Nullable Class<?> lost;

  /** Whether the present part is an element of a library's structure, which may unbox it. */
  private boolean isUnboxed;

  private Differences(
      Mode mode, boolean isModified, boolean isTolerant, DataFields.Catalog catalog) {
    this.catalog = catalog;
    this.isTolerant = isTolerant;
    this.isModified = isModified && mode == Mode.STATE;
    this.mayChange = this.isModified;
    this.wasWritten = mode == Mode.STATE || mode == Mode.EVENT;
    this.mode = mode;
  }

  /** Returns where two values differ, as in "the field shop.Cart.items"; null if nowhere. */
  public static @Nullable String find(Mode mode, Object one, Object other) {
    return find(mode, one, other, false);
  }

  /** Works like {@link #find}, but can ignore the differences that {@link Tolerance} accepts. */
  public static @Nullable String find(Mode mode, Object one, Object other, boolean isTolerant) {
    return find(mode, one, other, isTolerant, DataFields.Catalog.PLAIN);
  }

  /** Compares the fields that are data for a certain mapper. */
  public static @Nullable String find(
      Mode mode, Object one, Object other, boolean isTolerant, DataFields.Catalog catalog) {
    Differences search = new Differences(mode, shapeOfState(one).isModified, isTolerant, catalog);
    try {
      if (search.same(one, other)) {
        return null;
      }
    } catch (IllegalArgumentException e) {
      return one.getClass().getName() + ", in which " + e.getMessage() + ",";
    } catch (StackOverflowError e) {
      return "a part of " + one.getClass().getName() + " that is nested too deeply to be compared";
    }
    String place = place(search.field, one);
    return search.lost == null || mode == Mode.REPEATED
        ? place
        : place + ", which holds a " + search.lost.getName() + ",";
  }

  /** Names the serializer of a module that wrote the part that differs; null if there is none. */
  public static @Nullable String serializerOfLoss(
      Mode mode, Object one, Object decoded, boolean isTolerant, DataFields.Catalog catalog) {
    Differences search = new Differences(mode, shapeOfState(one).isModified, isTolerant, catalog);
    try {
      return search.same(one, decoded) || search.field == null
          ? null
          : search.holders.stream()
              .map(catalog::serializerOfModule)
              .filter(Objects::nonNull)
              .reduce((inner, outer) -> outer)
              .orElse(null);
    } catch (IllegalArgumentException | StackOverflowError reportedByFind) {
      return null;
    }
  }

  static String place(@Nullable Field field, Object root) {
    return field == null
        ? "the value of class " + root.getClass().getName()
        : "the field " + field.getDeclaringClass().getName() + "." + field.getName();
  }

  /** Compares what an event handler was given with its original; null stands for an unknown one. */
  static void noteModification(@Nullable Object before, Object given) {
    Shape shape = shapeOfState(given);
    if (!shape.isModified && (before == null || find(Mode.REPEATED, before, given) != null)) {
      shape.isModified = true;
    }
  }

  private static Shape shapeOfState(Object state) {
    return Shape.of(
        (state instanceof Optional<?> it && it.isPresent() ? it.get() : state).getClass());
  }

  private boolean same(@Nullable Object one, @Nullable Object other) {
    if (one == other || ((one instanceof String || one instanceof Number) && one.equals(other))) {
      return true;
    } else if (isTolerant && Tolerance.accepts(mode, one, other)) {
      return true;
    }
    lost = one == null ? null : one.getClass();
    if (one == null || other == null) {
      // A logger may be created on first use. JSON has only one null.
      Object present = Objects.requireNonNull(one == null ? other : one);
      return Shape.of(present.getClass()).kind == Shape.Kind.SERVICE
          || (mode == Mode.EVENT && present instanceof NullNode);
    }
    Shape shape = Shape.of(one.getClass());
    if (shape.kind == Shape.Kind.OBJECT
        && !shape.isBuffer
        && !(one instanceof Collection || one instanceof Map)) {
      return sameObject(one, other, shape);
    } else if (mayChange && (!shape.isFixed || shape.isView) && isSplit(one, other, shape)) {
      return false;
    } else if (shape.kind == Shape.Kind.JSON) {
      return wasWritten
          || (other instanceof JsonNode tree
              && ((JsonNode) one).equals(Differences::compareLeaves, tree));
    } else if (shape.type.isArray()) {
      return sameArray(one, other);
    } else if (shape.kind == Shape.Kind.CONTAINER
        || one instanceof Collection
        || one instanceof Map) {
      return (!(one instanceof Comparator) || shape.type == other.getClass())
          && sameContents(one, other)
          && (!hasOwnFields(shape, other) || sameFields(one, other));
    } else if (shape.isBuffer
        || (shape.kind == Shape.Kind.PERSISTENT
            && !shape.type.getName().startsWith("dev.converge."))) {
      return sameStructure(one, other, shape);
    }
    return sameOpaque(one, other, shape);
  }

  /** Besides its elements, a collection's class may keep what it does with further ones. */
  private boolean hasOwnFields(Shape shape, Object other) {
    return shape.kind == Shape.Kind.CONTAINER
        || (mayChange
            && !isTolerant
            && !shape.isReadOnly
            && shape.kind == Shape.Kind.OBJECT
            && shape.type == other.getClass());
  }

  /** A library's {@code equals} trusts that of the elements, and Scala's takes 1 for 1L. */
  private boolean sameStructure(Object one, Object other, Shape shape) {
    List<@Nullable Object> left = Libraries.elements(one);
    List<@Nullable Object> right = left == null ? null : Libraries.elements(other);
    boolean wasUnboxed = isUnboxed;
    isUnboxed = true;
    try {
      if (left == null || right == null || hasMoreThan(left, one, right, other)) {
        return shape.type == other.getClass()
            && shape.fields.stream()
                .allMatch(it -> same(Shape.read(it, one), Shape.read(it, other)));
      }
      boolean areRelated = DecodedCollections.areRelated(one, other);
      boolean hasOnlyElements =
          mode != Mode.STATE && one.equals(other) && !Libraries.hasFunction(shape.fields);
      boolean isSame =
          left.size() == right.size()
              && (areRelated || hasOnlyElements)
              && sameElements(left, right, areRelated && Libraries.isSetOrMap(shape.type), other);
      if (!isSame && !areRelated && field == null) {
        lost = shape.type; // its elements are only in another order
      }
      return isSame;
    } finally {
      isUnboxed = wasUnboxed;
    }
  }

  /** Tells a structure with more than its elements, such as a tree or the left of an either. */
  private static boolean hasMoreThan(List<?> elements, Object one, List<?> others, Object other) {
    return !Shape.of(one.getClass()).isBuffer && elements.equals(others) && !one.equals(other);
  }

  /** An object that occurs twice is decoded as two, and a modification would reach only one. */
  private boolean isSplit(Object one, Object decoded, Shape shape) {
    if (isTolerant || Shape.isShared(shape.kind) || Constants.of(one) != null) {
      return false;
    }
    Object content = SerialForm.backing(one);
    Object copy = Objects.requireNonNullElse(SerialForm.backing(decoded), decoded);
    Object partner = content == null ? null : pair(content, copy);
    if (content != null && !shape.isReadOnly) {
      writable.add(content);
    }
    return partner != null && partner != copy && writable.contains(content);
  }

  /** Returns the object's first partner; null if it had none. */
  private @Nullable Object pair(Object one, Object other) {
    Object first = partners.putIfAbsent(one, other);
    if (first == null) {
      paired.add(one);
    }
    return first;
  }

  private boolean sameOpaque(Object one, Object other, Shape shape) {
    boolean isSameClass = shape.type == other.getClass();
    if (one.equals(other)
        || (!isUnboxed && isReadAsString(one, other))
        || (shape.kind == Shape.Kind.SERVICE && Shape.of(other.getClass()).kind == shape.kind)
        || (wasWritten && isSameClass && shape.type.getName().startsWith("dev.converge."))) {
      return true;
    } else if (mode == Mode.EVENT && one instanceof Calendar a && other instanceof Calendar b) {
      return a.compareTo(b) == 0;
    } else if (one instanceof Date && other.getClass() == Date.class) {
      return other.equals(one); // a java.sql.Timestamp, with the precision that its field declares
    } else if (one instanceof Number a && other instanceof Number b) {
      // Under Object, CBOR keeps the value of a number, but not its class.
      return ((mode == Mode.EVENT && !isUnboxed) || isSameClass) && sameNumber(a, b);
    } else if (shape.hasEquals || !isSameClass) {
      // A library compares its elements with equals, which mutable ones often lack.
      return mode == Mode.REPEATED
          && isSameClass
          && shape.kind == Shape.Kind.PERSISTENT
          && !Immutability.isProved(one);
    } else if (shape.kind == Shape.Kind.VALUE || one instanceof CharSequence) {
      return one.toString().equals(other.toString())
          && !(one instanceof Pattern a && a.flags() != ((Pattern) other).flags());
    }
    // What cannot be read is no evidence against a handler, and none for a codec.
    return shape.kind == Shape.Kind.CELL
        ? Arrays.equals(SerialForm.of(one).bytes(), SerialForm.of(other).bytes())
        : mode == Mode.REPEATED;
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
        || (mode == Mode.STATE && !behaveAlike(one, other))
        || (mode == Mode.EVENT
            && (DecodedCollections.isResorted(one, other)
                || DecodedCollections.lostDefault(one, other)))) {
      return false;
    }
    return sameElements(left, right, left instanceof Set, other);
  }

  private boolean sameElements(
      Collection<?> left, Collection<?> right, boolean isUnordered, Object container) {
    Iterator<?> candidates = right.iterator();
    for (Object element : left) {
      if (!attempt(element, candidates.next())) {
        return isUnordered && mode != Mode.ORDERED && sameInAnyOrder(left, right, container);
      }
    }
    return true;
  }

  private boolean behaveAlike(Object one, Object decoded) {
    return isTolerant
        ? DecodedCollections.lookAlike(one, decoded)
        : DecodedCollections.behaveAlike(one, decoded, mayChange);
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
    int before = paired.size();
    boolean isSame =
        (one instanceof Map.Entry<?, ?> a && other instanceof Map.Entry<?, ?> b)
            ? (same(a.getKey(), b.getKey()) || isKeyAsString(a.getKey(), b.getKey()))
                && same(a.getValue(), b.getValue())
            : same(one, other);
    while (!isSame && paired.size() > before) {
      partners.remove(paired.remove(paired.size() - 1));
    }
    return isSame;
  }

  private boolean isKeyAsString(@Nullable Object key, @Nullable Object decoded) {
    return mode == Mode.EVENT && key instanceof Number && key.toString().equals(decoded);
  }

  private boolean sameObject(Object one, Object other, Shape shape) {
    DataFields data = catalog.of(shape.type);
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
    } else if (shape.fields.isEmpty() && shape.hasEquals) {
      return isTolerant || one.equals(other);
    } else if (wasWritten && !isTolerant && Singletons.contains(one)) {
      return false;
    }
    Object partner = pair(one, other);
    boolean isSplit =
        partner != null && mode == Mode.STATE && !shape.isFixed && Constants.of(one) == null;
    return partner == other || (!isSplit && sameFields(one, other));
  }

  private boolean sameFields(Object one, Object other) {
    DataFields data = catalog.of(one.getClass());
    boolean wasHolderWritten = wasWritten;
    boolean mayHolderChange = mayChange;
    // A bean's handler adds to its collections, whereas one that builds a new state sorts again.
    boolean mayFieldsChange = isModified || (mode == Mode.STATE && Shape.of(one.getClass()).isBean);
    for (Field each : data.compared()) {
      if (isTolerant
          && (Tolerance.ignores(each) || (wasHolderWritten && data.formatted().contains(each)))) {
        continue;
      }
      field = null;
      wasWritten = wasHolderWritten && !data.unwritten().contains(each);
      mayChange = mayFieldsChange;
      boolean isSame =
          each.getDeclaringClass().isInstance(other)
              && same(Shape.read(each, one), Shape.read(each, other));
      wasWritten = wasHolderWritten;
      mayChange = mayHolderChange;
      if (!isSame) {
        if (field == null) {
          field = each;
          holders.clear();
        }
        holders.add(one.getClass());
        return false;
      }
    }
    lost = null;
    holders.clear();
    field =
        mode == Mode.REPEATED
            ? null
            : isTolerant
                ? Tolerance.changedField(one, other, mode == Mode.STATE)
                : DecodedCollections.detachedView(one, other);
    return field == null;
  }
}
