package dev.converge.pekko.wire;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A resolver that keeps a recovered write from replacing later ones. The unreplicated writes of a
 * retired node come back with new timestamps, so the fold alone would take them for the latest. It
 * is used only while the cluster format is too old for events to keep their original times.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public interface RecoveringResolver<S, E> {
  /** Returns the events whose values are in a state. */
  Set<Dot> writers(S state);

  /** Returns whether an event replaces the values that it writes, instead of building on them. */
  boolean overwrites(E event);

  /**
   * Returns the payload of a recovered event without what later writes have replaced.
   *
   * @param isLater selects the {@link #writers} that have {@linkplain #overwrites overwritten} a
   *     value after the event was first written
   */
  E recovered(S state, ReplicatedEvent<E> event, Predicate<Dot> isLater);
}
