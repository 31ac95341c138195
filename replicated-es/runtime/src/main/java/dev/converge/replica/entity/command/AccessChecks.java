package dev.converge.replica.entity.command;

import dev.converge.engine.internal.fold.IndexedFold;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a request's {@link CommandGuard}, each of which rejects by throwing. */
final class AccessChecks {
  private AccessChecks() {}

  /** Checks the caller, and returns the remaining checks; null if the request has no guard. */
  @SuppressWarnings("unchecked") // the typed reference that sent the request supplied the guard
  static <S> CommandGuard.@Nullable Check<S> admit(
      LiveEntity<?, ?, S> live, CommandRequest request) {
    CommandGuard<S> guard = (CommandGuard<S>) request.guard();
    if (guard == null) {
      return null;
    }
    // The check compares this state with the next one, so the command's events must not modify it.
    IndexedFold<S, ?> fold = live.replica().fold();
    S state = fold.isOpaque() ? fold.trial().finish() : live.state();
    return guard.admit(state, live.memory().exists() || !live.memory().parked().isEmpty());
  }

  /**
   * Checks the effect of a command before its events exist, because the replica cannot take an
   * event back.
   *
   * @param events null if the command has none
   */
  static <S, E> void checkEffect(
      LiveEntity<?, E, S> live, CommandGuard.Check<S> check, @Nullable PreparedEvents<E> events) {
    if (events == null) {
      check.unchanged();
    } else {
      check.persisting(() -> events.preview(live));
    }
  }

  /** Checks the state after conflicts are resolved. A rejection spoils the entity. */
  static <S> void checkResolved(LiveEntity<?, ?, S> live, CommandGuard.Check<S> check, S state) {
    live.setSpoiled(true);
    check.resolved(state);
    live.setSpoiled(false);
  }
}
