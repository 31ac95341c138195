package dev.converge.entity.internal;

import dev.converge.engine.fold.HistoryPage;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a type's idle entities. A type that has a lifetime is compacted however few
 * events its entities have.
 *
 * @param expiry deletes an entity; null if they do not expire
 * @param purge removes the data of a deleted entity; null if they keep it
 * @param <C> the command type
 * @param <S> the state type
 */
public record EntityLifetime<C, S>(@Nullable Stage<C, S> expiry, @Nullable Stage<C, S> purge) {
  /** The longest time after which a stage can be due. */
  public static final Duration LONGEST = Duration.ofDays(36_500);

  /** Returns the lifetime of entities that are only compacted. */
  public static <C, S> EntityLifetime<C, S> compacted() {
    return new EntityLifetime<>(null, null);
  }

  /** Returns whether entities expire or are purged, and are not only compacted. */
  public boolean removesEntities() {
    return expiry != null || purge != null;
  }

  /** Describes the lifetime. Nodes compare this text, so it must never change. */
  public String description() {
    return "compacted when idle"
        + (expiry == null ? "" : ", expires " + expiry.when())
        + (purge == null ? "" : ", purged " + purge.when());
  }

  /**
   * A command that a node runs when an entity has had no events for a time.
   *
   * @param when describes {@code due}, and changes whenever its settings do
   * @param due returns when the command is due, from a state and the time of its last event
   * @param grace may postpone a stage that was due already at the last event, given its due time
   *     and the end of the history; null for never
   */
  public record Stage<C, S>(
      String when,
      BiFunction<S, Instant, Optional<Instant>> due,
      C command,
      @Nullable BiFunction<Instant, HistoryPage<?>, Instant> grace) {
    /**
     * Returns a stage that is due a fixed time after the last event, in the states that it applies
     * to.
     *
     * @throws IllegalArgumentException if the time is not from a second to 100 years
     */
    public static <C, S> Stage<C, S> after(Duration idle, Predicate<S> applies, C command) {
      Objects.requireNonNull(applies, "the predicate");
      Objects.requireNonNull(command, "command");
      if (idle.compareTo(Duration.ofSeconds(1)) < 0 || idle.compareTo(LONGEST) > 0) {
        throw new IllegalArgumentException(
            "the time until an expiry or a purge must be from 1 second to 100 years, but was "
                + idle);
      }
      return new Stage<>(
          "after " + idle,
          (state, last) -> applies.test(state) ? Optional.of(last.plus(idle)) : Optional.empty(),
          command,
          null);
    }

    /** Returns a copy that is due no sooner than this long after the last event. */
    public Stage<C, S> notBefore(Duration idle) {
      return new Stage<>(
          when + ", at least " + idle,
          (state, last) ->
              due.apply(state, last).map(at -> at.isAfter(last.plus(idle)) ? at : last.plus(idle)),
          command,
          grace);
    }
  }
}
