package dev.converge.replica.remote;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityAnswer;

/**
 * What tells one {@link EntityAnswer} about an entity from another, without the state. Its
 * components define a message format.
 */
public record EntityVersion(VersionVector events, long parked, boolean isFinal) {
  public static final Wire<EntityVersion> WIRE =
      Wire.of(EntityVersion.class, Wire.NATURAL.at("parked"));

  public static EntityVersion of(EntityAnswer<?> answer) {
    return new EntityVersion(answer.version(), answer.parked(), answer.isFinal());
  }

  /** Returns whether this is news to a subscriber, who must never go back to an earlier state. */
  public boolean follows(EntityVersion known) {
    return events.equals(known.events)
        ? parked != known.parked || (isFinal && !known.isFinal)
        : events.covers(known.events);
  }
}
