package dev.converge.pekko.javadsl;

/**
 * An effect that has replied, or has declared that it does not. A method with this return type
 * cannot forget its reply.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class ReplyEffect<E, S> implements Effect<E, S> {
  final EffectBuilder<E, S> steps;

  ReplyEffect(EffectBuilder<E, S> steps) {
    this.steps = steps;
  }

  /** Runs the actor's stashed commands next, before any other. */
  public ReplyEffect<E, S> thenUnstashAll() {
    return new ReplyEffect<>(steps.with(EffectBuilder.Action.UNSTASH));
  }
}
