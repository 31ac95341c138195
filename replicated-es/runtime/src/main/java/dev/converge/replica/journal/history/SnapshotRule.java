package dev.converge.replica.journal.history;

import dev.converge.engine.internal.frontier.Retention;
import java.util.Optional;

/**
 * Decides which snapshots can be the start of a fold for every future event. Compaction removes
 * only the rows before such a snapshot.
 */
public interface SnapshotRule {
  /** Returns whether the fold of this entity can start from a snapshot for every event to come. */
  boolean mayStartFrom(String persistenceId, StoredSnapshot snapshot);

  /**
   * Returns whether a snapshot is worth asking {@link #mayStartFrom} about; a cheap test.
   *
   * @param retention the entity's {@linkplain #retentionOf bounds}
   */
  default boolean isCandidate(String persistenceId, StoredSnapshot snapshot, Retention retention) {
    return true;
  }

  /** Returns the bounds for one entity, given those for all. */
  default Retention retentionOf(String persistenceId, Retention general) {
    return general;
  }

  /** Returns whether an entity is compacted once it is idle, however few events it has. */
  default boolean hasLifetime(String persistenceId) {
    return false;
  }

  /** Returns whether all members define the types of such entities alike. */
  default boolean areLifetimesAgreed() {
    return false;
  }

  /** Folds a snapshot that may replace all events of such an entity; empty if any has to stay. */
  default Optional<StoredSnapshot> snapshotOfAll(String persistenceId) {
    return Optional.empty();
  }
}
