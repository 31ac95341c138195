package dev.converge.pekko;

import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.fold.Judged;
import java.util.List;

/**
 * A conflict that awaits manual resolution.
 *
 * @param type the entity's type
 * @param id the entity's id
 * @param escalation the conflict's id, reason and sides, and which sides are still open
 * @param sides the conflicting events in dot order, each with its outcome
 * @param token the session token that covers this view of the conflict; pass it with the decision
 * @param <E> the event type
 */
public record OpenConflict<E>(
    String type, String id, Escalation escalation, List<Judged<E>> sides, SessionToken token) {
  public OpenConflict {
    sides = List.copyOf(sides);
  }
}
