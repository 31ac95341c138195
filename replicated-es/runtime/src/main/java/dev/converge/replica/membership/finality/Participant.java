package dev.converge.replica.membership.finality;

import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.membership.state.Epochs;

/** A member of a replica set, as the reads and requests that depend on finality see it. */
public interface Participant {
  /** Returns whether others may rely on this replica's rows. */
  boolean takesPart();

  ReplicaSet set();

  Epochs epochs();

  LogProgress progress();
}
