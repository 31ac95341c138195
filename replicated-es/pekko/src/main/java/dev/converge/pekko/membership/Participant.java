package dev.converge.pekko.membership;

import dev.converge.engine.membership.ReplicaSet;

/** A member of a replica set, as the reads and requests that depend on finality see it. */
interface Participant {
  /** Returns whether others may rely on this replica's rows. */
  boolean takesPart();

  ReplicaSet set();

  Epochs epochs();

  LogProgress progress();
}
