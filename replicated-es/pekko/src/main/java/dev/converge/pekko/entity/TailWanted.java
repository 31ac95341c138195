package dev.converge.pekko.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.TailNeeded;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import org.jspecify.annotations.Nullable;

/**
 * A request to load an older checkpoint and the rows after it, because the events in memory do not
 * suffice.
 *
 * @param needed what the engine asks for, or null
 * @param seen {origin → LSN}: events around these places must be in memory again; or null
 */
record TailWanted(@Nullable TailNeeded needed, @Nullable VersionVector seen) {
  /** Returns whether a checkpoint is old enough. */
  boolean isMetBy(EntityCheckpoint<?, ?> checkpoint) {
    return (needed == null || needed.isMetBy(checkpoint.fold()))
        && (seen == null || seen.covers(checkpoint.covered()));
  }
}
