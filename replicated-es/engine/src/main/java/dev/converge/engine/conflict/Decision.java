package dev.converge.engine.conflict;

import dev.converge.crdt.internal.Backports;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one event in the fold. Decisions are compared by value, because equal decisions
 * let a re-fold stop early; the payload of a {@link Replace} should therefore implement {@code
 * equals}.
 *
 * @param <E> the event type
 */
public sealed interface Decision<E> {

  /** Returns a decision to apply the event unchanged, without a reason. */
  static <E> Decision<E> apply() {
    return new Apply<>(null);
  }

  /** Returns a decision to apply the event unchanged, for {@code reason}. */
  static <E> Decision<E> apply(String reason) {
    return new Apply<>(reason);
  }

  /** Returns a decision to discard the event, for {@code reason}. */
  static <E> Decision<E> discard(String reason) {
    return new Discard<>(reason);
  }

  /** Returns a decision to apply {@code event} instead, for {@code reason}. */
  static <E> Decision<E> replace(E event, String reason) {
    return new Replace<>(event, reason);
  }

  /**
   * Returns a decision to escalate the conflict for manual resolution and apply the event
   * meanwhile.
   */
  static <E> Decision<E> escalateAndApply(String reason) {
    return new Escalate<>(reason, true);
  }

  /**
   * Returns a decision to escalate the conflict for manual resolution without applying the event.
   */
  static <E> Decision<E> escalateAndHold(String reason) {
    return new Escalate<>(reason, false);
  }

  /**
   * Returns the reason; only {@link Apply} may have none. The reasons of built-in resolvers are the
   * same in every release, so an event handler may store them. To display one, use {@link
   * #explanation}.
   */
  Optional<String> why();

  /**
   * Returns the reason as the HTTP API and the console display it. Custom reasons are unchanged.
   * The wording of built-in ones can differ between releases, so an event handler or a resolver
   * must not use it.
   */
  default Optional<String> explanation() {
    return why().map(Explanations::of);
  }

  /**
   * Returns the input of the event handler: {@code event}, its replacement, or nothing.
   *
   * @param event the payload to which this decision refers
   */
  Optional<E> effectOf(E event);

  /**
   * The event is applied unchanged.
   *
   * @param reason an optional human-readable reason
   * @param <E> the event type
   */
  record Apply<E>(@Nullable String reason) implements Decision<E> {
    @Override
    public Optional<String> why() {
      return Optional.ofNullable(reason);
    }

    @Override
    public Optional<E> effectOf(E event) {
      return Optional.of(event);
    }
  }

  /**
   * The event has no effect. Events that causally follow it are folded normally.
   *
   * @param reason a human-readable reason
   * @param <E> the event type
   */
  record Discard<E>(String reason) implements Decision<E> {
    public Discard {
      requireReason(reason);
    }

    @Override
    public Optional<String> why() {
      return Optional.of(reason);
    }

    @Override
    public Optional<E> effectOf(E event) {
      return Optional.empty();
    }
  }

  /**
   * Another event is applied instead. The replacement keeps the original's dot and conflict keys,
   * and is not resolved again.
   *
   * @param event the replacement
   * @param reason a human-readable reason
   * @param <E> the event type
   */
  record Replace<E>(E event, String reason) implements Decision<E> {
    public Replace {
      Objects.requireNonNull(event, "event");
      requireReason(reason);
    }

    @Override
    public Optional<String> why() {
      return Optional.of(reason);
    }

    @Override
    public Optional<E> effectOf(E judged) {
      return Optional.of(event);
    }
  }

  /**
   * The conflict is escalated for manual resolution.
   *
   * @param reason a human-readable description of the conflict
   * @param applied whether the event is applied while the conflict is unresolved
   * @param <E> the event type
   */
  record Escalate<E>(String reason, boolean applied) implements Decision<E> {
    public Escalate {
      requireReason(reason);
    }

    @Override
    public Optional<String> why() {
      return Optional.of(reason);
    }

    @Override
    public Optional<E> effectOf(E event) {
      return applied ? Optional.of(event) : Optional.empty();
    }
  }

  private static void requireReason(String reason) {
    if (Backports.isBlank(reason)) {
      throw new IllegalArgumentException(
          "a decision to discard, replace or escalate an event requires a reason");
    }
  }
}
