package dev.converge.node.history;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.Choice;
import dev.converge.pekko.OpenConflict;

/** The external names of conflicts, and the format of decisions on them. */
public interface ConflictFormat {
  /** Returns the name of the conflict about an event of an entity. */
  String name(String type, String id, Dot event);

  /**
   * Returns the event of a {@link #name}.
   *
   * @throws IllegalArgumentException if that is none
   */
  Dot event(String name);

  /**
   * Parses a decision.
   *
   * @param choose as {@code POST /v1/conflicts/{id}} takes it
   * @throws IllegalArgumentException if it is none for this conflict
   */
  <C, E> Choice<C> choice(HostedType<C, E, ?> type, JsonNode choose, OpenConflict<E> conflict);
}
