package dev.converge.pekko;

import java.util.List;

/**
 * The result of {@link ReplicatedEntity#onCommand}: persist events, do nothing, or reject the
 * command.
 *
 * @param <E> the event type
 */
public sealed interface Effect<E> {
  /**
   * Persists the events, then responds with the resulting state.
   *
   * @param events the events; must not be empty
   */
  record Persist<E>(List<E> events) implements Effect<E> {
    /** Requires at least one event. */
    public Persist {
      events = List.copyOf(events);
      if (events.isEmpty()) {
        throw new IllegalArgumentException(
            "persist requires at least one event; use Effect.none() to persist nothing");
      }
    }
  }

  /** Responds with the current state and persists nothing. */
  record None<E>() implements Effect<E> {}

  /**
   * Rejects the command.
   *
   * @param reason the explanation that is returned to the caller
   */
  record Refuse<E>(String reason) implements Effect<E> {}

  /** Returns an effect that persists one event. */
  static <E> Effect<E> persist(E event) {
    return new Persist<>(List.of(event));
  }

  /** Returns an effect that persists several events atomically. */
  static <E> Effect<E> persist(List<E> events) {
    return new Persist<>(events);
  }

  /** Returns an effect that changes nothing. */
  static <E> Effect<E> none() {
    return new None<>();
  }

  /** Returns an effect that rejects a command that violates a rule of the entity. */
  static <E> Effect<E> refuse(String reason) {
    return new Refuse<>(reason);
  }
}
