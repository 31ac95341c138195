package dev.converge.pekko;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.remote.Wire;

/** What tells one {@link EntityAnswer} about an entity from another, without the state. */
record EntityVersion(VersionVector events, long parked, boolean isFinal) {
  static final Wire<EntityVersion> WIRE =
      new Wire<>(
          (out, it) ->
              Wire.VECTOR.write(out, it.events).writeVarint(it.parked).writeBoolean(it.isFinal),
          in -> new EntityVersion(Wire.VECTOR.read(in), in.readNatural(), in.readBoolean()));

  static EntityVersion of(EntityAnswer<?> answer) {
    return new EntityVersion(answer.version(), answer.parked(), answer.isFinal());
  }

  /** Returns whether this is news to a subscriber, who must never go back to an earlier state. */
  boolean follows(EntityVersion known) {
    return events.equals(known.events)
        ? parked != known.parked || (isFinal && !known.isFinal)
        : events.covers(known.events);
  }
}
