package dev.converge.engine.conflict;

import dev.converge.crdt.clock.Dot;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A manual resolution of an escalated conflict.
 *
 * @param conflict the conflict's id, which is the dot of the escalated event
 * @param sides the sides that the user chose between; {@code conflict} is always added. Sides that
 *     the resolving event had not observed are ignored
 */
public record Resolution(Dot conflict, SortedSet<Dot> sides) {
  /** Copies the sides and adds the conflict's own event to them. */
  public Resolution {
    TreeSet<Dot> copy = new TreeSet<>(sides);
    copy.add(conflict);
    sides = Collections.unmodifiableSortedSet(copy);
  }

  /** Returns a resolution of the given sides of a conflict. */
  public static Resolution of(Dot conflict, Iterable<Dot> sides) {
    TreeSet<Dot> sorted = new TreeSet<>();
    sides.forEach(sorted::add);
    return new Resolution(conflict, sorted);
  }
}
