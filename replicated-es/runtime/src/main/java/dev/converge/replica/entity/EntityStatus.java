package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.replica.entity.memory.Unsettled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an entity's actor reports about it. Any thread may read it; only the actor changes it. */
interface EntityStatus {
  /** Returns the frontier progress that the entity waits for, or null. */
  @Nullable Unsettled unsettled();

  /** Returns whether the entity has changed since it last checked the frontier. */
  boolean hasChanged();

  /** Returns whether new rows matter at once: to a waiter, a subscriber, or the conflict list. */
  boolean isWatched();

  /** Returns whether a caller waits for a condition or subscribes to changes. */
  boolean isAwaited();

  /** Returns the estimated heap of the entity, including the events that it keeps. */
  long bytes();

  /** Returns the number of parked events. */
  long parked();

  /** Returns the events that arrived although they are ordered before final ones. */
  List<Dot> cameTooLate();
}
