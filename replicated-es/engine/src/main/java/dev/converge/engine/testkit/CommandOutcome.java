package dev.converge.engine.testkit;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command.
 *
 * @param events to persist, all or none; empty if there is nothing to do
 * @param answer what the sender is answered, if that is more than the state
 * @param refusal why the command is refused, if it is
 * @param <E> the type of payloads
 */
public record CommandOutcome<E>(List<E> events, @Nullable Object answer, @Nullable String refusal) {
  /**
   * Checks that a refused command has no events.
   *
   * @throws IllegalArgumentException if a refusal has events
   */
  public CommandOutcome {
    events = List.copyOf(events);
    if (refusal != null && !events.isEmpty()) {
      throw new IllegalArgumentException("a command that is refused persists nothing: " + events);
    }
  }

  /** Returns an outcome that persists one event. */
  public static <E> CommandOutcome<E> persist(E event) {
    return new CommandOutcome<>(List.of(event), null, null);
  }

  /** Returns an outcome that persists several events, all or none. */
  public static <E> CommandOutcome<E> persist(List<E> events) {
    return new CommandOutcome<>(events, null, null);
  }

  /** Returns an outcome without events. */
  public static <E> CommandOutcome<E> none() {
    return new CommandOutcome<>(List.of(), null, null);
  }

  /** Refuses a command that breaks a rule of the entity. */
  public static <E> CommandOutcome<E> refuse(String reason) {
    return new CommandOutcome<>(List.of(), null, Objects.requireNonNull(reason, "reason"));
  }

  /** Returns a copy with a reply. */
  public CommandOutcome<E> thenReply(Object reply) {
    return new CommandOutcome<>(events, reply, refusal);
  }

  /** Returns the reply to the sender. */
  public Optional<Object> reply() {
    return Optional.ofNullable(answer);
  }
}
