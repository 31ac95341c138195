package dev.converge.pekko.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.Judged;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Deep copies of states and events. Immutable parts are shared, so a value that is immutable
 * throughout is its own copy. A codec cannot do this job: a type need not have one for its states,
 * and it would cost immutable states their speed.
 */
public final class Copies {
  /** Keeps the recursion within a thread's stack. */
  private static final int MAX_DEPTH = 500;

  private static final int MIN_REMEMBERED_OBJECTS = 16;

  /** Large values that were found immutable, by identity, so that they are not walked again. */
  private static final AtomicReferenceArray<@Nullable WeakReference<Object>> IMMUTABLE =
      new AtomicReferenceArray<>(1 << 15);

  /** The copy of each mutable object, so that aliases and cycles are kept. */
  private @Nullable IdentityHashMap<Object, Object> copies;

  /** The mutable constants that the copies share, because handlers may compare them with ==. */
  final List<Object> constants = new ArrayList<>();

  private @Nullable Shape root;
  private boolean mustCopyRoot;
  private int depth;
  private int visited;
  private int foreign;

  Copies() {}

  /** Returns a value that shares nothing mutable with this one, or else the value itself. */
  public static <T> T of(T value) {
    return new Copies().ifPossible(value);
  }

  /** Copies one of the {@link #constants}. */
  static Object ofConstant(Object constant) {
    Copies copies = new Copies();
    copies.mustCopyRoot = true;
    return copies.ifPossible(constant);
  }

  private <T> T ifPossible(T value) {
    try {
      return whole(value);
    } catch (RuntimeException | LinkageError | StackOverflowError cannotBeCopied) {
      return value; // correct unless it is modified, which HandlerChecks reports
    }
  }

  /** Copies the application's objects in the outcome of an event. */
  public static <E> Folded<E> ofOutcome(Folded<E> it) {
    return new Folded<>(
        ofEvent(it.event()),
        ofDecision(it.decision()),
        it.concurrentWith(),
        it.duplicateOf(),
        it.isFinal());
  }

  /** Copies the application's objects in a side of a conflict. */
  public static <E> Judged<E> ofSide(Judged<E> it) {
    return new Judged<>(ofEvent(it.event()), ofDecision(it.decision()), it.duplicateOf());
  }

  static <E> ReplicatedEvent<E> ofEvent(ReplicatedEvent<E> it) {
    E payload = of(it.payload());
    return payload == it.payload()
        ? it
        : new ReplicatedEvent<>(
            it.dot(),
            it.time(),
            it.context(),
            it.schemaVersion(),
            it.originId(),
            it.fields(),
            it.hash(),
            payload);
  }

  static <E> Decision<E> ofDecision(Decision<E> decision) {
    return decision instanceof Decision.Replace<E> it
        ? new Decision.Replace<>(of(it.event()), it.reason())
        : decision;
  }

  /** Works like {@link #of}, but throws if the value cannot be copied. */
  @SuppressWarnings({"unchecked", "NullAway"}) // only the copy of null is null
  <T> T whole(T value) {
    return (T) copy(value);
  }

  /** Returns whether the copies share an object with their originals that may be mutable. */
  boolean sharesForeignObjects() {
    return foreign > 0;
  }

  private boolean isShared(@Nullable Object value, int level) {
    visited++;
    if (value == null
        || value instanceof String
        || value instanceof Long
        || value instanceof Integer) {
      return true;
    }
    Shape shape = Shape.of(value.getClass());
    if (shape.kind == Shape.Kind.FOREIGN) {
      foreign++;
      return true;
    } else if (shape.kind == Shape.Kind.VALUE || value instanceof ValueNode) {
      return true;
    } else if (!shape.isFixed || level > MAX_DEPTH) {
      return false;
    } else if (!shape.isReadOnly && (level == 0 || shape.references.length == 0)) {
      // Such an object is usually new, and its first identity hash costs more than its fields.
      return holdsOnlyShared(value, shape, level + 1);
    }
    int slot = System.identityHashCode(value) & (IMMUTABLE.length() - 1);
    WeakReference<Object> known = IMMUTABLE.get(slot);
    if (known != null && known.get() == value) {
      return true;
    }
    int visitedBefore = visited;
    int foreignBefore = foreign;
    boolean isShared = holdsOnlyShared(value, shape, level + 1);
    if (isShared && foreign == foreignBefore && visited - visitedBefore >= MIN_REMEMBERED_OBJECTS) {
      IMMUTABLE.set(slot, new WeakReference<>(value));
    }
    return isShared;
  }

  private boolean holdsOnlyShared(Object value, Shape shape, int level) {
    if (shape.isReadOnly && value instanceof Map<?, ?> map) {
      return map.isEmpty() || (areShared(map.keySet(), level) && areShared(map.values(), level));
    }
    Collection<?> contents = shape.isReadOnly ? Shape.contents(value) : null;
    if (contents != null) {
      return areShared(contents, level);
    }
    for (Field field : shape.references) {
      if (!isShared(Shape.read(field, value), level)) {
        return false;
      }
    }
    return true;
  }

  private boolean areShared(Collection<?> values, int level) {
    for (Object value : values) {
      if (!isShared(value, level)) {
        return false;
      }
    }
    return true;
  }

  @Nullable Object copy(@Nullable Object value) {
    if (value == null || isShared(value, depth)) {
      return value;
    }
    Object known = copies == null ? null : copies.get(value);
    if (known != null) {
      return known;
    }
    Shape shape = Shape.of(value.getClass());
    if (depth == 0) {
      root = shape;
      ComparedConstants.findIn(shape.type);
    }
    if (shape.kind == Shape.Kind.OBJECT && keepsIdentity(value, shape)) {
      constants.add(value);
      return register(value, value);
    }
    if (++depth > MAX_DEPTH) {
      throw new IllegalArgumentException("it has more than " + MAX_DEPTH + " levels");
    }
    try {
      return register(value, create(value, shape));
    } catch (ReflectiveOperationException | IOException e) {
      throw new IllegalArgumentException(value.getClass().getName() + " cannot be created", e);
    } finally {
      depth--;
    }
  }

  /** A constant at the root is usually a shared empty state, which many handlers modify. */
  private boolean keepsIdentity(Object value, Shape shape) {
    return depth == 0
        ? !mustCopyRoot && ComparedConstants.contains(value)
        : shape.hasConstant(value)
            || (root != null && root.hasConstant(value))
            || ComparedConstants.contains(value);
  }

  /** Records a copy, which must happen before its parts are copied if they can refer to it. */
  <T> T register(Object original, T copy) {
    if (copies == null) {
      copies = new IdentityHashMap<>(8);
    }
    copies.put(original, copy);
    return copy;
  }

  private Object create(Object value, Shape shape)
      throws ReflectiveOperationException, IOException {
    if (shape.constructor != null) {
      return shape.constructor.newInstance(
          shape.fields.stream().map(field -> copy(Shape.read(field, value))).toArray());
    }
    return switch (shape.kind) {
      case JSON -> ((JsonNode) value).deepCopy();
      case CELL -> JdkCopies.cell(value);
      case ARRAY -> JdkCopies.array(value, this);
      case CONTAINER -> copyFields(value, shape, JdkCopies.container(value, shape, this));
      default -> copyFields(value, shape, register(value, JdkCopies.allocate(shape.type)));
    };
  }

  private Object copyFields(Object from, Shape shape, Object to) throws IllegalAccessException {
    boolean hasCollection = false;
    for (Field field : shape.fields) {
      Object value = Shape.read(field, from);
      // A read-only view of an earlier field must show that field's copy.
      Object viewed = hasCollection && value != null ? JdkCopies.viewedBy(value) : null;
      Object target = viewed == null || copies == null ? null : copies.get(viewed);
      Object copy = target == null ? copy(value) : JdkCopies.readOnly(target);
      hasCollection |= copy != value && (value instanceof Collection || value instanceof Map);
      field.set(to, copy);
    }
    return to;
  }
}
