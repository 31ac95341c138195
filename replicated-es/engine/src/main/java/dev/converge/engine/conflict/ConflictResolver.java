package dev.converge.engine.conflict;

import java.util.Optional;
import java.util.Set;

/**
 * Resolves conflicts between concurrent events that share a conflict key.
 *
 * <p>All methods must be deterministic: they must return the same result for the same input on
 * every replica and at any time, without using clocks, randomness or external state. Events are
 * resolved in the total order. The resolver is called only for an event that has a <em>rival</em>,
 * an earlier concurrent event with a shared key; all other events are applied. A resolver cannot
 * undo earlier events. When an event arrives late, the events after it are resolved again.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public interface ConflictResolver<S, E> {
  /**
   * Returns the keys of what the event changes, such as a field, an item or a seat. Events conflict
   * only if they share a key, so an event without keys never conflicts.
   */
  Set<String> conflictKeys(E event);

  /** Decides the outcome of the event. */
  Decision<E> decide(Conflict<S, E> conflict);

  /**
   * Returns whether discarded events count as rivals of later events. The default is false. Events
   * discarded as duplicates of an earlier request are never rivals.
   */
  default boolean seesDiscarded() {
    return false;
  }

  /**
   * Returns the kinds of the event, such as "delete" or "create"; usually at most one. {@link
   * Rivals#ofKind} selects the rivals of one kind without visiting the others.
   */
  default Set<String> kinds(E event) {
    return Set.of();
  }

  /**
   * Returns whether {@link #decide} reads {@link Conflict#state}. The default is true. If false, an
   * event is resolved again only when its rivals change, not whenever the preceding state changes,
   * and reading the state throws an exception.
   */
  default boolean readsState() {
    return true;
  }

  /**
   * If the event is a manual resolution of an escalated conflict, returns that conflict and the
   * sides that the user saw. Such an event is not passed to {@link #decide}. The fold applies or
   * discards it by the rules of {@link Escalation}, and the event handler implements the user's
   * choice.
   */
  default Optional<Resolution> resolution(E event) {
    return Optional.empty();
  }
}
