package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;

/**
 * The known progress of all replicas for one entity. {@code FinalFrontier} and {@code
 * StableFrontier} track this progress as log positions. For an entity, each position becomes a dot:
 * the entity's last event from that origin at or before the position.
 *
 * @param finalTime the time at or before which events are final
 * @param stable the events that every replica has stored
 * @param floor the events that every future event, on any replica, is considered to have observed
 */
public record EntityFrontier(HybridTimestamp finalTime, VersionVector stable, VersionVector floor) {
  /** Creates a frontier without a floor: future events may have any context. */
  public EntityFrontier(HybridTimestamp finalTime, VersionVector stable) {
    this(finalTime, stable, VersionVector.empty());
  }
}
