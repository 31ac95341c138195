package dev.converge.pekko.javadsl.crdt;

import dev.converge.pekko.javadsl.ReplicaId;

/** The time of a write, for letting the last writer win. The replica's name breaks ties. */
public record LwwTime(long timestamp, ReplicaId originReplica) {
  /** Returns a time that is after this one, also if the replica's clock is behind. */
  public LwwTime increase(long millis, ReplicaId replica) {
    return new LwwTime(Math.max(timestamp + 1, millis), replica);
  }

  /** Returns whether this time wins over another. */
  public boolean isAfter(LwwTime other) {
    return timestamp == other.timestamp
        ? originReplica.id().compareTo(other.originReplica.id()) < 0
        : timestamp > other.timestamp;
  }
}
