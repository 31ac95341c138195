package dev.converge.projection;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.Erasure;

/**
 * An envelope of a {@link ConvergeSource}. A projection first receives the state of every existing
 * entity, and then everything that happened after those states, in the order of the feed.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public sealed interface Change<E, S> {
  /** Returns the position after this change: an opaque string of at most 255 characters. */
  String offset();

  /** The state that an entity had when the projection began. */
  record FirstState<E, S>(String offset, String id, S state) implements Change<E, S> {}

  /**
   * A final event that has an effect. Discarded events and duplicates are not delivered.
   *
   * @param event the event, or its replacement if the resolver replaced it
   * @param state the entity's state immediately after the event
   * @param dot identifies the event within its entity
   */
  record Event<E, S>(String offset, String id, E event, S state, Dot dot, HybridTimestamp time)
      implements Change<E, S> {}

  /** The erasure of an entity. Delete all data about it; there may be none. */
  record Erased<E, S>(String offset, String id, Erasure erasure) implements Change<E, S> {}

  /**
   * A new offset without a change. Storing it keeps the projection of a rarely written type ahead
   * of the compaction of other types. {@link JdbcProjections} does not pass it to the handler.
   */
  record Progress<E, S>(String offset) implements Change<E, S> {}
}
