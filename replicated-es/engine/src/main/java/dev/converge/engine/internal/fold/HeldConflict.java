package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.fold.Judged;
import java.util.List;

/**
 * An escalated conflict whose event has been released from memory. Its sides can no longer change,
 * and are retained until the conflict is resolved.
 *
 * @param escalation the status of the conflict after all released events
 * @param sides the events of its sides, in dot order; empty if the conflict is settled
 * @param <E> the event type
 */
public record HeldConflict<E>(Escalation escalation, List<Judged<E>> sides) {
  public HeldConflict {
    sides = List.copyOf(sides);
  }

  /** Applies a standing decision that has also left memory. */
  HeldConflict<E> with(Escalation.Standing decision) {
    Escalation after = escalation.with(List.of(decision));
    return new HeldConflict<>(after, after.isOpen() ? sides : List.of());
  }

  /**
   * Returns whether the conflict can be dropped: it is settled and every future decision has seen
   * that, so such a decision is judged as if the conflict had never existed.
   *
   * @param seen what every event to come has seen
   */
  boolean isForgettable(VersionVector seen) {
    return !escalation.isOpen()
        && seen.contains(escalation.id())
        && escalation.decidedBy().stream().allMatch(seen::contains);
  }

  /** Returns the escalated event. */
  Judged<E> escalated() {
    Dot id = escalation.id();
    return sides.stream().filter(side -> side.dot().equals(id)).findFirst().get();
  }
}
