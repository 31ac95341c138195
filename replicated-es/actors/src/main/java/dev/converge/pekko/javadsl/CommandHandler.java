package dev.converge.pekko.javadsl;

/**
 * The function that turns a command into an effect.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
@FunctionalInterface
public interface CommandHandler<C, E, S> {
  /**
   * Handles a command. It may be called more than once for one command, so side effects belong into
   * {@link EffectBuilder#thenRun(org.apache.pekko.japi.function.Procedure) thenRun}.
   */
  Effect<E, S> apply(S state, C command);
}
