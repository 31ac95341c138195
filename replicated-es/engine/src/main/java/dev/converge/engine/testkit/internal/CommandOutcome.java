package dev.converge.engine.testkit.internal;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command.
 *
 * @param events the events to persist atomically; may be empty
 * @param answer the reply to the caller, or null to respond with the state only
 * @param refusal the reason for rejecting the command, or null if it is accepted
 * @param refusalCode the code of the refusal, or null if the command is accepted
 * @param <E> the event type
 */
public record CommandOutcome<E>(
    List<E> events,
    @Nullable Object answer,
    @Nullable String refusal,
    @Nullable String refusalCode) {
  /**
   * Checks that a rejected command has no events.
   *
   * @throws IllegalArgumentException if there are both events and a refusal
   */
  public CommandOutcome {
    events = List.copyOf(events);
    if (refusal != null && !events.isEmpty()) {
      throw new IllegalArgumentException("a rejected command must not persist events: " + events);
    }
  }

  /** Returns an outcome that persists one event. */
  public static <E> CommandOutcome<E> persist(E event) {
    return new CommandOutcome<>(List.of(event), null, null, null);
  }

  /** Returns an outcome that persists several events atomically. */
  public static <E> CommandOutcome<E> persist(List<E> events) {
    return new CommandOutcome<>(events, null, null, null);
  }

  /** Returns an outcome without events. */
  public static <E> CommandOutcome<E> none() {
    return new CommandOutcome<>(List.of(), null, null, null);
  }

  /** Returns an outcome that rejects the command. */
  public static <E> CommandOutcome<E> refuse(String reason) {
    return refuse("refused", reason);
  }

  /** Returns an outcome that rejects the command with a code. */
  public static <E> CommandOutcome<E> refuse(String code, String reason) {
    return new CommandOutcome<>(List.of(), null, Objects.requireNonNull(reason, "reason"), code);
  }

  /** Returns a copy with a reply. */
  public CommandOutcome<E> thenReply(Object reply) {
    return new CommandOutcome<>(events, reply, refusal, refusalCode);
  }

  /** Returns the reply to the caller. */
  public Optional<Object> reply() {
    return Optional.ofNullable(answer);
  }
}
