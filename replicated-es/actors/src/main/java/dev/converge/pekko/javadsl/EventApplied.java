package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import org.apache.pekko.actor.typed.Signal;

/**
 * The signal that an event of any replica has been committed and applied on this one. A running
 * actor gets it once for each event, after those that the event's author had seen. The state that
 * comes with it includes the event, and may include later ones.
 *
 * @param event the event, or the resolver's replacement. Discarded events have no signal
 * @param origin the replica that wrote it
 * @param concurrent whether its author had missed an event that this actor already knew
 * @param vectorClock the event and all that its author had seen
 */
public record EventApplied(
    Object event, ReplicaId origin, boolean concurrent, VersionVector vectorClock)
    implements Signal {}
