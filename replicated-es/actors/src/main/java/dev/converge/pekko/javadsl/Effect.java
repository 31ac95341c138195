package dev.converge.pekko.javadsl;

/**
 * The result of a command handler, from {@link ReplicatedEventSourcedBehavior#Effect()}. Immutable.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public sealed interface Effect<E, S> permits EffectBuilder, ReplyEffect {}
