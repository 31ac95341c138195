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
   * @param code the kind of refusal, for programs
   * @param reason the explanation, for people
   */
  record Refuse<E>(String code, String reason) implements Effect<E> {
    /** Checks the format of the code. */
    public Refuse {
      code = RefusalCodes.checked(code);
    }

    /** Creates a refusal with the code {@link RefusalCodes#REFUSED}. */
    public Refuse(String reason) {
      this(RefusalCodes.REFUSED, reason);
    }
  }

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

  /**
   * Works like {@link #refuse(String)}, with a code that callers can test in Java, over HTTP and on
   * devices.
   *
   * @param code 1 to 64 letters, digits, dots, underscores or hyphens, such as {@code seat-taken}
   * @throws IllegalArgumentException if the code has another format
   */
  static <E> Effect<E> refuse(String code, String reason) {
    return new Refuse<>(code, reason);
  }
}
