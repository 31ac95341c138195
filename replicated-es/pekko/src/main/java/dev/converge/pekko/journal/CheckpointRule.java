package dev.converge.pekko.journal;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.frontier.Retention;
import java.util.List;

/**
 * Says of which checkpoint a fold can start, whatever comes. Only what lies before such a one may
 * leave the journal.
 */
public interface CheckpointRule {
  /**
   * Returns whether the fold of this entity can start from this checkpoint for every event to come.
   * It cannot if the checkpoint has dropped one of {@code aboveFloor}: an event to come may not
   * have seen that, and would need it as a rival.
   *
   * @param aboveFloor of each replica, the first event that is not below the floor, if the
   *     checkpoint covers it
   */
  boolean mayStartFrom(String persistenceId, StoredCheckpoint checkpoint, List<Dot> aboveFloor);

  /** Returns whether a checkpoint is worth asking {@link #mayStartFrom} about; a cheap test. */
  default boolean isCandidate(String persistenceId, StoredCheckpoint checkpoint) {
    return true;
  }

  /** Returns the bounds for one entity, given those for all. */
  default Retention retentionOf(String persistenceId, Retention general) {
    return general;
  }
}
