package dev.converge.engine.conflict;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A conflict that was escalated for manual resolution. Escalations are derived by the fold, so
 * replicas with the same events have the same escalations.
 *
 * <p>A {@linkplain Resolution manual resolution} settles the sides that it lists and that its
 * author had observed. All other sides are open, so a side that arrives later reopens the conflict
 * for that side only. Of two concurrent resolutions, the first in the total order wins. The other
 * is discarded, and sides that only it had observed stay open. A resolution is also discarded if it
 * settles nothing or its conflict does not exist.
 *
 * @param id the dot of the escalated event
 * @param reason the reason for the escalation
 * @param applied whether the event is applied while the conflict is unresolved
 * @param sides the escalated event and its rivals, or the events of a command that is {@linkplain
 *     #isSetAside set aside}, in dot order
 * @param open the unresolved sides, in dot order; empty if the conflict is settled
 * @param decidedBy the accepted resolutions, in the total order
 */
public record Escalation(
    Dot id,
    String reason,
    boolean applied,
    SortedSet<Dot> sides,
    SortedSet<Dot> open,
    List<Dot> decidedBy) {
  /** The beginning of the reason of a conflict {@linkplain #isWithTimer with a timer}. */
  public static final String TIMER_FIRED = "timer-fired: ";

  /**
   * An accepted manual resolution.
   *
   * @param event the event that contains the resolution
   * @param resolution the resolution
   */
  public record Standing(ReplicatedEvent<?> event, Resolution resolution) {}

  /**
   * Computes the status of a conflict from its sides and its resolutions.
   *
   * @param rivals the rivals of the escalated event
   * @param decisions the accepted resolutions, in the total order
   */
  public static Escalation of(
      Dot id, Decision.Escalate<?> escalate, Collection<Dot> rivals, List<Standing> decisions) {
    TreeSet<Dot> sides = new TreeSet<>(rivals);
    sides.add(id);
    SortedSet<Dot> all = Collections.unmodifiableSortedSet(sides);
    return new Escalation(id, escalate.reason(), escalate.applied(), all, all, List.of())
        .with(decisions);
  }

  /** Returns a copy with further accepted resolutions applied, which must be in the total order. */
  public Escalation with(List<Standing> decisions) {
    if (decisions.isEmpty()) {
      return this;
    }
    TreeSet<Dot> stillOpen = new TreeSet<>(open);
    List<Dot> by = new ArrayList<>(decidedBy);
    for (Standing decision : decisions) {
      CausalContext seen = decision.event().context();
      decision.resolution().sides().stream().filter(seen::contains).forEach(stillOpen::remove);
      if (decision.event().fields().ruling() != null || (isSetAside() && !stillOpen.contains(id))) {
        stillOpen.clear();
      }
      by.add(decision.event().dot());
    }
    return new Escalation(
        id,
        reason,
        applied,
        sides,
        Collections.unmodifiableSortedSet(stillOpen),
        Collections.unmodifiableList(by));
  }

  /** Returns the reason for display; see {@link Decision#explanation}. */
  public String explanation() {
    return Explanations.of(reason);
  }

  /**
   * Returns whether the conflict is about a command whose events do not fit the state, and not
   * about events that a resolver has escalated. Its sides are then the command's events, starting
   * with {@link #id}, and one decision applies or dismisses them all.
   */
  public boolean isSetAside() {
    return !applied && isOneCommand() && !isWithTimer();
  }

  /**
   * Returns whether the conflict is about a recovered command that was written before a timer
   * fired, but is ordered after the firing. Its sides are then the command's events. They keep
   * their outcome, so compensate with further commands, and then choose the state as it is.
   */
  public boolean isWithTimer() {
    return reason.startsWith(TIMER_FIRED) && isOneCommand();
  }

  private boolean isOneCommand() {
    // A resolver is asked only about an event with a rival, which is of another replica or earlier.
    return !sides.isEmpty()
        && sides.first().equals(id)
        && sides.last().replica().equals(id.replica());
  }

  /** Returns whether any side is still unresolved. */
  public boolean isOpen() {
    return !open.isEmpty();
  }

  /**
   * Decides whether to apply or discard a manual resolution.
   *
   * @param resolution the resolution that the event contains
   * @param conflict the status of its conflict after all earlier events in the total order, or null
   *     if there is no such conflict
   */
  public static <E> Decision<E> judge(
      ReplicatedEvent<E> event, Resolution resolution, @Nullable Escalation conflict) {
    CausalContext seen = event.context();
    Dot id = resolution.conflict();
    if (conflict == null) {
      return nothingLeft(id);
    }
    if (!seen.contains(id)) {
      return Decision.discard("decides the conflict " + id + " without having seen it");
    }
    for (Dot other : conflict.decidedBy) {
      if (!seen.contains(other)) {
        return Decision.discard(
            "the conflict " + id + " was decided at the same time by " + other + ", which stands");
      }
    }
    List<Dot> settles =
        listOf(
            resolution.sides().stream()
                .filter(seen::contains)
                .filter(side -> conflict.open.contains(side)));
    if (settles.isEmpty()) {
      return conflict.isOpen()
          ? Decision.discard(
              "what this decides of the conflict "
                  + id
                  + " was decided before by "
                  + conflict.last())
          : nothingLeft(id);
    }
    return Decision.apply("decides the conflict " + id + " for " + settles);
  }

  // One text for both: once a settled conflict has left memory, the two cannot be told apart.
  private static <E> Decision<E> nothingLeft(Dot id) {
    return Decision.discard(
        "nothing is left to decide about " + id + ": it was settled before, or never in conflict");
  }

  private String last() {
    return decidedBy.isEmpty() ? "nobody" : decidedBy.get(decidedBy.size() - 1).toString();
  }
}
