package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.RepeatedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The duplicate events, each with the event that counts in its place. An author that has seen a
 * duplicate has seen the original, possibly under another dot. Usually empty.
 */
final class DuplicateEvents {
  private final boolean matters;
  private final Map<Dot, Dot> counted = new HashMap<>();

  /** The inverse mapping: the duplicates of each counted event. */
  private final TreeMap<Dot, TreeSet<Dot>> repeats = new TreeMap<>();

  private boolean changed;

  /**
   * Creates an empty instance.
   *
   * @param matters whether it makes a difference what authors had seen. If not, it stays empty
   */
  DuplicateEvents(boolean matters) {
    this.matters = matters;
  }

  /**
   * Notes what an event stands for.
   *
   * @param instead null if it counts itself
   */
  void put(Dot event, @Nullable Dot instead) {
    if (!matters) {
      return;
    }
    Dot before = instead == null ? counted.remove(event) : counted.put(event, instead);
    if (Objects.equals(before, instead)) {
      return;
    }
    changed = true;
    if (before != null) {
      TreeSet<Dot> others = repeats.get(before);
      if (others != null && others.remove(event) && others.isEmpty()) {
        repeats.remove(before);
      }
    }
    if (instead != null) {
      repeats.computeIfAbsent(instead, dot -> new TreeSet<>()).add(event);
    }
  }

  boolean isEmpty() {
    return counted.isEmpty();
  }

  /**
   * Returns whether duplicates may affect contexts: some exist, or they changed since the last
   * call.
   */
  boolean mayMatter() {
    return takeChange() || !counted.isEmpty();
  }

  /** Returns whether the duplicates have changed since the last call. */
  boolean takeChange() {
    boolean was = changed;
    changed = false;
    return was;
  }

  /**
   * Returns the event with its context extended by the originals of the duplicates that it has
   * seen. Costs O(replicas · log n), plus the originals that it had not seen.
   */
  <E> ReplicatedEvent<E> seenBy(ReplicatedEvent<E> event) {
    CausalContext context = event.context();
    CausalContext seen = context;
    if (!isEmpty() && FoldRules.seesRepeated(event)) {
      List<RepeatedEvent> alone = new ArrayList<>();
      addSeenAlone(context, alone);
      for (RepeatedEvent one : alone) {
        seen = seen.with(one.counted());
      }
    }
    return seeing(event, seen);
  }

  /** Collects the duplicates in a context whose originals are beyond its vector. */
  void addSeenAlone(CausalContext context, Collection<RepeatedEvent> to) {
    Map.Entry<Dot, TreeSet<Dot>> next = repeats.firstEntry();
    while (next != null) {
      Dot dot = next.getKey();
      long covered = context.vector().get(dot.replica());
      if (covered >= dot.sequence()) {
        dot = new Dot(dot.replica(), covered);
      } else {
        for (Dot duplicate : next.getValue()) {
          if (context.contains(duplicate)) {
            to.add(new RepeatedEvent(duplicate, dot));
          }
        }
      }
      next = repeats.higherEntry(dot);
    }
  }

  /**
   * Rewrites a decision to name the counted events instead of the duplicates that its author saw.
   */
  Resolution said(Resolution resolution, ReplicatedEvent<?> event) {
    return counted.isEmpty() || !FoldRules.seesRepeated(event)
        ? resolution
        : renamed(resolution, event.context(), counted::get);
  }

  /** Returns the function that resolves dots in this event's payload to counted events. */
  UnaryOperator<Dot> countedBy(ReplicatedEvent<?> event) {
    return counted.isEmpty() || !FoldRules.tellsCounted(event)
        ? UnaryOperator.identity()
        : named -> counted(named, event.context(), counted::get);
  }

  /**
   * Forgets repetitions of what everybody has seen.
   *
   * @param seen what every event in memory, and to come, has seen
   */
  void forget(VersionVector seen) {
    counted.values().removeIf(seen::contains);
    repeats.keySet().removeIf(seen::contains);
  }

  /** Returns the duplicates that have left memory, for storage. */
  List<RepeatedEvent> of(VersionVector released) {
    List<RepeatedEvent> all = new ArrayList<>();
    repeats.forEach((dot, others) ->
        others.stream()
            .filter(released::contains)
            .forEach(event -> all.add(new RepeatedEvent(event, dot))));
    return all;
  }

  /** Returns the event with another context. */
  static <E> ReplicatedEvent<E> seeing(ReplicatedEvent<E> event, CausalContext seen) {
    return seen.equals(event.context())
        ? event
        : new ReplicatedEvent<>(
            event.dot(),
            event.time(),
            seen,
            event.schemaVersion(),
            event.originId(),
            event.fields(),
            event.hash(),
            event.payload());
  }

  /**
   * Returns the event that counts for one that an author speaks of, if they knew only its
   * repetition.
   *
   * @param seen what the author had seen under its name
   */
  static Dot counted(Dot named, CausalContext seen, Function<Dot, @Nullable Dot> counted) {
    Dot counts = counted.apply(named);
    return counts != null && seen.contains(named) && !seen.contains(counts) ? counts : named;
  }

  /**
   * Rewrites a decision to name the counted events instead of the duplicates that its author saw.
   */
  static Resolution renamed(
      Resolution resolution, CausalContext seen, Function<Dot, @Nullable Dot> counted) {
    Function<Dot, Dot> name = side -> counted(side, seen, counted);
    return Resolution.of(
        name.apply(resolution.conflict()), listOf(resolution.sides().stream().map(name)));
  }

  /**
   * Returns a {@link #renamed} decision, named after that of its sides whose conflict is open: what
   * counts has another place than its repetition, so the conflict may bear the name of another
   * side.
   *
   * @param written the event as it came
   * @param seen the same with all that its author had seen
   */
  static Resolution about(
      Resolution resolution,
      ReplicatedEvent<?> written,
      ReplicatedEvent<?> seen,
      Predicate<Dot> isOpen) {
    Dot id = resolution.conflict();
    if (written.context().contains(id) || !seen.context().contains(id) || isOpen.test(id)) {
      return resolution;
    }
    return resolution.sides().stream()
        .filter(side -> seen.context().contains(side) && isOpen.test(side))
        .findFirst()
        .map(side -> new Resolution(side, resolution.sides()))
        .orElse(resolution);
  }
}
