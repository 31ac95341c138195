package dev.converge.entity.internal.value;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One attempt to copy a value, and what it found. An object is opaque unless a rule covers it. */
final class Copy<T> {
  /** The copy of each mutable object, so that aliases and cycles are kept. */
  private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>(8);

  /** The objects that occur more than once. */
  private final Set<Object> aliased = Collections.newSetFromMap(new IdentityHashMap<>(2));

  /** The read-only views that were taken for immutable. */
  private final List<Object> frozen = new ArrayList<>();

  /** The copied sets and maps whose keys may have other hash codes than when they were inserted. */
  private final List<Object> rehashed = new ArrayList<>();

  /** The constants that the copy shares. */
  final List<Object> constants = new ArrayList<>();

  private final T original;
  private final Immutability immutability;
  private final boolean sharesConstants;
  private T value;

  // The place of the object that is being copied.
  private @Nullable Field field;
  private boolean isExempt;
  private int level;
  private int collections;

  private boolean isOpaque;
  private boolean hasObjects;

  /** Whether an object that was not copied may refer to the originals of others. */
  private boolean isDetached;

  private @Nullable String obstacle;

  /** The place of a constant that has been modified. */
  @Nullable String template;

  /** Whether such a constant is still modified, which its copy does not show. */
  boolean hasLostChanges;

  /** The place of an opaque constant, whose modification would go unnoticed. */
  @Nullable String unchecked;

  static <T> Copy<T> of(T value) {
    return of(value, true);
  }

  static <T> Copy<T> of(T value, boolean sharesConstants) {
    Set<Object> live = Collections.newSetFromMap(new IdentityHashMap<>(2));
    while (true) {
      Copy<T> copy = new Copy<>(value, live, sharesConstants);
      // Only now is it known which views show a collection that a handler can modify.
      copy.frozen.removeIf(view -> {
        Object backing = SerialForm.backing(view);
        return backing != null && copy.copies.getOrDefault(backing, backing) == backing;
      });
      if (!live.addAll(copy.frozen)) {
        return copy;
      }
    }
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // only the copy of null is null
  private Copy(T original, Set<Object> liveViews, boolean sharesConstants) {
    this.original = original;
    this.value = original;
    this.sharesConstants = sharesConstants;
    this.immutability = new Immutability(view -> !liveViews.contains(view) && frozen.add(view));
    try {
      T copy = (T) copy(original);
      for (Object table : rehashed) {
        Set<?> keys = table instanceof Map<?, ?> map ? map.keySet() : (Set<?>) table;
        Parts.require(keys.stream().allMatch(keys::contains));
      }
      value = isDetached ? original : copy;
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      refuse(original);
    }
  }

  /** Returns the copy. It shares opaque objects, and is the original if those refer to others. */
  T value() {
    return value;
  }

  boolean isOpaque() {
    return isOpaque;
  }

  /** Explains what is opaque; null if nothing is, or only exempt fields. */
  @Nullable String obstacle() {
    return obstacle;
  }

  boolean hasOnlyContainers() {
    return !hasObjects && !isOpaque;
  }

  /** Compares this with an independent evaluation; returns whether the copy is now outdated. */
  boolean learnConstants(Object twin) {
    Set<Object> seen = Parts.reachable(twin, null, view -> !copies.containsKey(view));
    seen.retainAll(copies.keySet());
    // Another entity may have found a constant since this copy was made.
    return Constants.learn(seen)
        || seen.stream().anyMatch(it -> copies.get(it) != it && !Constants.isTemplate(it));
  }

  private @Nullable Object copy(@Nullable Object part) {
    if (part == null || immutability.holds(part, level)) {
      return part;
    }
    Object known = copies.get(part);
    if (known != null) {
      aliased.add(part);
      return known;
    }
    Shape shape = Shape.of(part.getClass());
    Constants.Constant constant = sharesConstants ? Constants.of(part) : null;
    Object copy = part;
    if (constant == null || !share(part, shape)) {
      int collection = part instanceof Collection || part instanceof Map ? 1 : 0;
      level++;
      collections += collection;
      try {
        copy = create(part, shape, constant == null ? null : constant.parts);
      } catch (ReflectiveOperationException | IOException | RuntimeException | LinkageError e) {
        refuse(part);
        isDetached |= shape.kind != Shape.Kind.OPAQUE;
      }
      level--;
      collections -= collection;
    }
    copies.put(part, copy);
    return copy;
  }

  private boolean share(Object constant, Shape shape) {
    if (isExempt && shape.kind == Shape.Kind.OBJECT && template == null) {
      return true; // a service, which may change
    }
    Constants check = new Constants();
    if (!check.areIntact(List.of(constant))) {
      template = template == null ? place() : template;
      hasLostChanges |= check.foundModifications();
      return false;
    } else if (check.hasOpaque && !isExempt && unchecked == null) {
      unchecked = place();
    }
    return constants.add(constant);
  }

  private void refuse(Object part) {
    isOpaque = true;
    if (!isExempt && obstacle == null) {
      obstacle =
          (place() + " holds a " + part.getClass().getName() + ", which cannot be copied, so each")
              + " late event rebuilds the state from the journal, and it gets no snapshot. "
              + (isView(part)
                  ? "It is a view of another collection; keep a copy, such as List.copyOf(view)"
                  : "Use records, ordinary classes and the JDK's collections, or mark the field"
                      + " transient if it holds no data");
    }
  }

  private static boolean isView(Object part) {
    Shape shape = Shape.of(part.getClass());
    return shape.isView || shape.type.getName().startsWith("java.util.ReverseOrder");
  }

  private String place() {
    return Differences.place(field, original);
  }

  private Object create(Object part, Shape shape, Object @Nullable [] first)
      throws ReflectiveOperationException, IOException {
    if (shape.kind == Shape.Kind.CELL) {
      return Parts.cell(first == null ? part : first[0]);
    }
    Parts.require(level <= Immutability.MAX_DEPTH && shape.kind != Shape.Kind.OPAQUE);
    // A library's hash table can be checked only through the JDK's interfaces.
    Parts.require(
        shape.kind != Shape.Kind.PERSISTENT || collections > 0 || Libraries.keepsHashes(part));
    Parts.require(!shape.isBuffer || Libraries.keepsHashes(part));
    hasObjects |= shape.kind == Shape.Kind.OBJECT && shape.constructor == null;
    Object blank = Parts.blank(part, shape, it -> Objects.requireNonNull(copy(it)));
    if (blank != null) {
      copies.put(part, blank);
    }
    Object[] originals = first == null ? Parts.of(part, shape) : first;
    Object[] parts = originals.clone();
    boolean hasNewKey = shape.kind != Shape.Kind.CONTAINER;
    for (int i = 0; i < parts.length; i++) {
      parts[i] = i < shape.fields.size() ? copyField(shape, i, parts[i]) : copy(parts[i]);
      hasNewKey |= parts[i] != originals[i] && (part instanceof Set || i % 2 == 0);
    }
    Object copy = copies.get(part); // also if a cycle has led back to it
    if (blank != null) {
      Parts.fill(blank, shape, parts);
      copy = blank;
    } else if (copy == null) {
      copy = Parts.build(part, shape, parts);
      requireComponents(copy, shape, originals, parts);
    }
    if (hasNewKey && (copy instanceof Set || copy instanceof Map)) {
      rehashed.add(copy);
    }
    return copy;
  }

  private @Nullable Object copyField(Shape shape, int index, @Nullable Object part) {
    if (immutability.holdsForField(shape, index, part, level)
        && shape.kind != Shape.Kind.PERSISTENT) {
      return part;
    }
    Field outer = field;
    boolean wasExempt = isExempt;
    field = DataFields.hasData(shape) ? shape.fields.get(index) : outer;
    isExempt |= DataFields.isExempt(shape, index);
    try {
      return copy(part);
    } finally {
      field = outer;
      isExempt = wasExempt;
    }
  }

  /** A record's constructor may copy an argument, but not one that is also held elsewhere. */
  private void requireComponents(Object copy, Shape shape, Object[] originals, Object[] given) {
    for (int i = 0; shape.constructor != null && i < given.length; i++) {
      Object actual = Shape.read(shape.fields.get(i), copy);
      if (actual != given[i]) {
        Parts.require(
            actual != null
                && given[i] != null
                && Differences.find(Differences.Mode.ORDERED, given[i], actual) == null);
        if (given[i] != originals[i]) {
          Parts.require(!aliased.contains(originals[i]));
          copies.put(originals[i], actual);
        }
      }
    }
  }
}
