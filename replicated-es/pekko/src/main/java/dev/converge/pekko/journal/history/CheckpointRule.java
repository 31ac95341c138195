package dev.converge.pekko.journal.history;

import dev.converge.engine.frontier.Retention;

/**
 * Says of which checkpoint a fold can start, whatever comes. Only what lies before such a one may
 * leave the journal.
 */
public interface CheckpointRule {
  /**
   * Returns whether the fold of this entity can start from a checkpoint for every event to come.
   */
  boolean mayStartFrom(String persistenceId, StoredCheckpoint checkpoint);

  /**
   * Returns whether a checkpoint is worth asking {@link #mayStartFrom} about; a cheap test.
   *
   * @param retention the entity's {@linkplain #retentionOf bounds}
   */
  default boolean isCandidate(
      String persistenceId, StoredCheckpoint checkpoint, Retention retention) {
    return true;
  }

  /** Returns the bounds for one entity, given those for all. */
  default Retention retentionOf(String persistenceId, Retention general) {
    return general;
  }
}
