package dev.converge.pekko.javadsl.crdt;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.pekko.javadsl.ReplicaId;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An observed-remove set, in which an addition wins over a concurrent removal (Shapiro et al.,
 * 2011). The command handler creates a {@link DeltaOp} and persists it, and the event handler
 * applies it, in O(log n) for each element. A removal leaves no metadata. Immutable.
 *
 * @param <A> an immutable class with {@code equals}, which Jackson can store
 */
@JsonSerialize(using = ORSetJson.Writer.class)
@JsonDeserialize(using = ORSetJson.Reader.class)
public final class ORSet<A> {
  /**
   * Only the uniqueness of a tag matters. An event's dot would not do, because a recovery changes
   * it.
   */
  private static final SecureRandom TAGS = new SecureRandom();

  private static final int TAG_BITS = 80;

  final Class<A> type;

  /** The additions that keep each element in the set. */
  final PersistentMap<A, List<String>> tags;

  /**
   * A change of a set.
   *
   * @param observed the tags that its author had seen and removes, by the JSON of their element
   * @param tag the random tag that these elements get; empty for a removal
   */
  public record DeltaOp(Map<String, List<String>> observed, String tag) {}

  ORSet(Class<A> type, PersistentMap<A, List<String>> tags) {
    this.type = type;
    this.tags = tags;
  }

  /**
   * Returns an empty set, which is the same on all replicas.
   *
   * @param inferred omit it; the compiler then supplies the class of the elements
   */
  @SafeVarargs
  @SuppressWarnings({"unchecked", "varargs"})
  public static <A> ORSet<A> empty(ReplicaId unused, A... inferred) {
    if (inferred.length > 0) {
      throw new IllegalArgumentException("an ORSet starts empty; add its elements with an event");
    }
    return new ORSet<>((Class<A>) inferred.getClass().getComponentType(), PersistentMap.empty());
  }

  /** Works like {@link #empty}. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static <A> ORSet<A> create(ReplicaId unused, A... inferred) {
    return empty(unused, inferred);
  }

  /** Returns the elements, in an order that is the same on all replicas. O(n log n). */
  public Set<A> getElements() {
    Map<String, A> sorted = new TreeMap<>();
    tags.forEach((element, _) -> sorted.put(ORSetJson.encode(type, element), element));
    return Collections.unmodifiableSet(new LinkedHashSet<>(sorted.values()));
  }

  /** Returns whether the set has an element. */
  public boolean contains(A element) {
    return tags.containsKey(element);
  }

  /** Returns whether the set has no elements. */
  public boolean isEmpty() {
    return tags.isEmpty();
  }

  /** Returns the number of elements. */
  public int size() {
    return tags.size();
  }

  /** Returns the addition of an element. It is random, so do not call it in the event handler. */
  public DeltaOp add(A element) {
    return addAll(Set.of(element));
  }

  /** Returns the addition of elements. */
  public DeltaOp addAll(Set<A> elements) {
    return change(elements, new BigInteger(TAG_BITS, TAGS).toString(Character.MAX_RADIX));
  }

  /** Returns the removal of an element. */
  public DeltaOp remove(A element) {
    return removeAll(Set.of(element));
  }

  /** Returns the removal of elements. */
  public DeltaOp removeAll(Set<A> elements) {
    return change(elements, "");
  }

  /** Returns the removal of the present elements. */
  public DeltaOp clear() {
    return removeAll(getElements());
  }

  private DeltaOp change(Set<A> elements, String tag) {
    Map<String, List<String>> observed = new TreeMap<>();
    for (A element : elements) {
      String json = ORSetJson.encode(type, element);
      if (!element.equals(ORSetJson.decode(type, json))) {
        throw new IllegalArgumentException(
            "an element of class %s is not equal to itself once it is stored in an ORSet<%s>; make it a record without type parameters"
                .formatted(element.getClass().getName(), type.getName()));
      }
      observed.put(json, tagsOf(element));
    }
    return new DeltaOp(observed, tag);
  }

  List<String> tagsOf(A element) {
    return Objects.requireNonNullElse(tags.get(element), List.of());
  }

  /** Returns the set after a change. */
  public ORSet<A> applyOperation(DeltaOp operation) {
    PersistentMap<A, List<String>> after = tags;
    for (var change : operation.observed().entrySet()) {
      A element = ORSetJson.decode(type, change.getKey());
      Set<String> left = new TreeSet<>(tagsOf(element));
      change.getValue().forEach(left::remove);
      if (!operation.tag().isEmpty()) {
        left.add(operation.tag());
      }
      after = left.isEmpty() ? after.remove(element) : after.put(element, List.copyOf(left));
    }
    return new ORSet<>(type, after);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ORSet<?> it && type == it.type && tags.equals(it.tags);
  }

  @Override
  public int hashCode() {
    return tags.hashCode();
  }

  @Override
  public String toString() {
    return "ORSet" + getElements();
  }
}
