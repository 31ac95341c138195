package dev.converge.pekko.javadsl;

import dev.converge.pekko.EntityType;

/** Whether an actor's type stores snapshots, and whether its events may be compacted. Immutable. */
public final class RetentionCriteria {
  private final boolean storesSnapshots;
  private final boolean deletesEvents;

  private RetentionCriteria(boolean storesSnapshots, boolean deletesEvents) {
    this.storesSnapshots = storesSnapshots;
    this.deletesEvents = deletesEvents;
  }

  /** Leaves the type as it is defined. */
  public static RetentionCriteria disabled() {
    return new RetentionCriteria(false, false);
  }

  /**
   * Stores snapshots and keeps all events. The arguments have no effect: a snapshot must wait until
   * its events are final, so the node schedules it.
   */
  public static RetentionCriteria snapshotEvery(int numberOfEvents, int keepNSnapshots) {
    return new RetentionCriteria(true, false);
  }

  /** Allows the compaction of events after {@code converge.entities.retention}. */
  public RetentionCriteria withDeleteEventsOnSnapshot() {
    return new RetentionCriteria(storesSnapshots, true);
  }

  <C, E, S> EntityType<C, E, S> applyTo(EntityType<C, E, S> type) {
    EntityType<C, E, S> stored = storesSnapshots ? type.withStates() : type;
    return deletesEvents ? stored.withDeleteEventsOnSnapshot() : stored;
  }
}
