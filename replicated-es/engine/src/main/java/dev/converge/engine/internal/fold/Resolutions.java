package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.Judged;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The conflicts escalated to people, and their decisions. They are kept with the fold's entries, so
 * a fold that resumes from an intermediate state finds the earlier ones unchanged. Those whose
 * events have left memory are kept separately until they are settled.
 */
final class Resolutions<S, E> {
  private final ConflictIndex<S, E> conflicts;
  private final Function<Dot, @Nullable Entry<S, E>> byDot;

  /** Escalated events that have left memory, in the order of the fold. */
  private final Map<Dot, HeldConflict<E>> held = new LinkedHashMap<>();

  private final TreeSet<Entry<S, E>> escalated = new TreeSet<>();

  /** All events that are persons' decisions, whether or not they stand. */
  private final TreeSet<Entry<S, E>> decisions = new TreeSet<>();

  /** The decisions by each side that they name. */
  private final Map<Dot, TreeSet<Entry<S, E>>> bySide = new HashMap<>();

  Resolutions(ConflictIndex<S, E> conflicts, Function<Dot, @Nullable Entry<S, E>> byDot) {
    this.conflicts = conflicts;
    this.byDot = byDot;
  }

  /** Takes in an event that is a decision. */
  void add(Entry<S, E> entry, Resolution resolution) {
    entry.resolution = resolution;
    decisions.add(entry);
    resolution
        .sides()
        .forEach(side -> bySide.computeIfAbsent(side, s -> new TreeSet<>()).add(entry));
  }

  /** Notes whether an entry, just judged, is handed to a person. */
  void judged(Entry<S, E> entry) {
    // A command that is set aside is one conflict, which has the name of its first event.
    if (entry.missedFiring != null
        || (entry.decision() instanceof Decision.Escalate<E>
            && !(entry.isSetAside() && entry.event.fields().eventsBefore() > 0))) {
      escalated.add(entry);
    } else if (!escalated.isEmpty()) {
      escalated.remove(entry);
    }
  }

  /** Returns the next decision after {@code place}, or null. */
  @Nullable Entry<S, E> nextDecision(Entry<S, E> place) {
    return decisions.isEmpty() ? null : decisions.higher(place);
  }

  /** Judges a human decision, once all earlier events are judged. Costs O(sides · log n). */
  Decision<E> judge(Entry<S, E> entry, Resolution resolution) {
    if (!resolution.equals(entry.resolution)) {
      remove(entry);
      add(entry, resolution);
    }
    Resolution about =
        DuplicateEvents.about(
            resolution,
            entry.event,
            entry.seeing(),
            dot -> {
              Escalation escalation = before(dot, entry);
              return escalation != null && escalation.isOpen();
            });
    return Escalation.judge(entry.seeing(), about, before(about.conflict(), entry));
  }

  /** Returns the conflict with this id as it stands before a decision, or null. */
  private @Nullable Escalation before(Dot id, Entry<S, E> decision) {
    Entry<S, E> conflict = byDot.apply(id);
    boolean exists = conflict == null || conflict.compareTo(decision) < 0;
    return exists ? escalation(id, decision) : null;
  }

  private void remove(Entry<S, E> entry) {
    decisions.remove(entry);
    if (entry.resolution != null) {
      for (Dot side : entry.resolution.sides()) {
        TreeSet<Entry<S, E>> naming = bySide.get(side);
        if (naming != null && naming.remove(entry) && naming.isEmpty()) {
          bySide.remove(side);
        }
      }
    }
  }

  /** Returns the conflicts that are open, in the order of the fold. */
  List<Escalation> open() {
    if (held.isEmpty() && escalated.isEmpty()) {
      return List.of();
    }
    List<Escalation> open = new ArrayList<>();
    for (Dot id : ids()) {
      find(id).filter(Escalation::isOpen).ifPresent(open::add);
    }
    return open;
  }

  /** Returns the sides of all conflicts that are open. */
  Set<Dot> openSides() {
    Set<Dot> sides = new HashSet<>();
    open().forEach(conflict -> sides.addAll(conflict.sides()));
    return sides;
  }

  /** Returns the names of all conflicts, also settled ones, in the order of the fold. */
  private List<Dot> ids() {
    List<Dot> ids = new ArrayList<>(held.keySet());
    escalated.forEach(entry -> ids.add(entry.event.dot()));
    return ids;
  }

  /** Returns the events whose conflicts are open, in the order of the fold. */
  List<Folded<E>> openEvents(Function<Entry<S, E>, Folded<E>> folded) {
    List<Folded<E>> open = new ArrayList<>();
    for (HeldConflict<E> conflict : held.values()) {
      Dot id = conflict.escalation().id();
      if (find(id).filter(Escalation::isOpen).isPresent()) {
        Judged<E> event = conflict.escalated();
        List<Dot> rivals =
            conflict.escalation().isSetAside()
                ? List.of()
                : listOf(conflict.escalation().sides().stream().filter(side -> !side.equals(id)));
        open.add(new Folded<>(event.event(), event.decision(), rivals, null, true));
      }
    }
    for (Entry<S, E> entry : escalated) {
      Dot id = entry.event.dot();
      if (!bySide.containsKey(id) || find(id).filter(Escalation::isOpen).isPresent()) {
        open.add(folded.apply(entry));
      }
    }
    return open;
  }

  /** Returns the status of an escalated event's conflict. */
  Optional<Escalation> find(Dot id) {
    return Optional.ofNullable(escalation(id, null));
  }

  /** Returns the events of a conflict's sides, in dot order. */
  List<Judged<E>> sides(Dot id) {
    HeldConflict<E> conflict = held.get(id);
    if (conflict != null) {
      return conflict.sides();
    }
    Entry<S, E> entry = byDot.apply(id);
    return entry == null || !escalated.contains(entry) ? List.of() : sides(entry);
  }

  private List<Judged<E>> sides(Entry<S, E> conflict) {
    List<Entry<S, E>> sides = new ArrayList<>();
    if (conflict.isConflictOfCommand()) {
      otherSides(conflict).forEach(dot -> sides.add(Objects.requireNonNull(byDot.apply(dot))));
    } else {
      sides.addAll(conflicts.rivals(conflict.touched, null, conflict));
    }
    sides.add(conflict);
    return listOf(sides.stream().map(Entry::judged).sorted((a, b) -> a.dot().compareTo(b.dot())));
  }

  private List<Dot> otherSides(Entry<S, E> conflict) {
    return conflict.isConflictOfCommand()
        ? Commands.rest(conflict.event)
        : conflicts.dots(conflict);
  }

  private @Nullable Escalation escalation(Dot id, @Nullable Entry<S, E> before) {
    HeldConflict<E> conflict = held.get(id);
    if (conflict != null) {
      return conflict.escalation().with(standing(id, before));
    }
    Entry<S, E> entry = byDot.apply(id);
    return entry != null && escalated.contains(entry)
        ? Escalation.of(id, entry.escalation(), otherSides(entry), standing(id, before))
        : null;
  }

  /** Returns the decisions in memory that stand and settle something of a conflict. */
  private List<Escalation.Standing> standing(Dot id, @Nullable Entry<S, E> before) {
    List<Escalation.Standing> standing = new ArrayList<>();
    NavigableSet<Entry<S, E>> naming = bySide.getOrDefault(id, new TreeSet<>());
    for (Entry<S, E> one : before == null ? naming : naming.headSet(before, false)) {
      if (one.stands() && one.resolution != null && one.seeing().context().contains(id)) {
        standing.add(new Escalation.Standing(one.seeing(), one.resolution));
      }
    }
    return standing;
  }

  /** Releases the first entry in the total order; its rivals must still be in the index. */
  void release(Entry<S, E> entry) {
    Dot dot = entry.event.dot();
    if (escalated.remove(entry)) {
      Escalation escalation = Escalation.of(dot, entry.escalation(), otherSides(entry), List.of());
      held.put(dot, new HeldConflict<>(escalation, sides(entry)));
    }
    Resolution resolution = entry.resolution;
    if (resolution == null) {
      return;
    }
    remove(entry);
    for (Dot side : resolution.sides()) {
      if (entry.stands() && entry.seeing().context().contains(side)) {
        held.computeIfPresent(
            side, (id, one) -> one.with(new Escalation.Standing(entry.seeing(), resolution)));
      }
    }
  }

  /** Restores a conflict that left memory earlier. */
  void hold(HeldConflict<E> conflict) {
    held.put(conflict.escalation().id(), conflict);
  }

  /**
   * Lets go of what is settled.
   *
   * @param seen what every event to come has seen
   */
  void forget(VersionVector seen) {
    held.values().removeIf(conflict -> conflict.isForgettable(seen));
  }

  /** Returns the conflicts that have left memory, in fold order. */
  Collection<HeldConflict<E>> held() {
    return Collections.unmodifiableCollection(held.values());
  }
}
