package dev.converge.engine.testkit;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Optional;

/**
 * The result of a command on the replica that ran it.
 *
 * @param command the command
 * @param persisted the new events, in order
 * @param decisions the decision on each new event, on that replica at that time
 * @param state the replica's state after the events
 * @param reply the reply to the caller, if any
 * @param refusal the reason for rejecting the command, if it was rejected
 * @param refusalCode the code of the refusal, if the command was rejected
 * @param <S> the state type
 * @param <E> the event type
 * @param <C> the command type
 */
public record CommandResult<S, E, C>(
    C command,
    List<ReplicatedEvent<E>> persisted,
    List<Decision<E>> decisions,
    S state,
    Optional<Object> reply,
    Optional<String> refusal,
    Optional<String> refusalCode) {

  /** Returns the payloads of the new events. */
  public List<E> events() {
    return listOf(persisted.stream().map(ReplicatedEvent::payload));
  }

  /**
   * Returns the payload of the only new event.
   *
   * @throws AssertionError if the command did not persist exactly one event
   */
  public E event() {
    return one().payload();
  }

  /**
   * Returns the dot of the only new event, with which to look up its outcome on any replica.
   *
   * @throws AssertionError if the command did not persist exactly one event
   */
  public Dot dot() {
    return one().dot();
  }

  /**
   * Returns the reply, cast to {@code type}.
   *
   * @throws AssertionError if there is no reply, or it has a different type
   */
  public <R> R reply(Class<R> type) {
    Object answer = reply.orElseThrow(() -> new AssertionError(command + " produced no reply"));
    if (!type.isInstance(answer)) {
      throw new AssertionError(command + " replied with " + answer + ", which is not a " + type);
    }
    return type.cast(answer);
  }

  /** Returns whether the command persisted nothing. */
  public boolean hasNoEvents() {
    return persisted.isEmpty();
  }

  private ReplicatedEvent<E> one() {
    if (persisted.size() != 1) {
      throw new AssertionError(
          command
              + " persisted "
              + events()
              + ", but exactly one event was expected"
              + refusal.map(reason -> "; it was rejected: " + reason).orElse(""));
    }
    return persisted.get(0);
  }
}
