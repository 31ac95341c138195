package dev.converge.replica.migration;

import dev.converge.pekko.migration.OldEvent;
import java.util.List;

/** A source of old events. Every method may block; called by one thread at a time. */
public interface OldEvents {
  /**
   * Returns the persistence ids that have at least one event, sorted by code unit.
   *
   * @param prefix return only ids with this prefix; empty for all
   * @param after return only ids after this one; empty to start at the beginning
   * @param limit the maximum number of ids, at least 1
   * @throws MigrationException if the ids cannot be read
   */
  List<String> persistenceIds(String prefix, String after, int limit);

  /**
   * Returns a page of an entity's events, in order.
   *
   * @param after return only events with a higher sequence number
   * @param limit the maximum number of events, at least 1
   * @throws MigrationException if the events cannot be read; the message names the event
   */
  List<OldEvent> events(String persistenceId, long after, int limit);
}
