package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Administration of the {@linkplain FinalHook hooks} that one node calls: those for its own events,
 * and for the events of retired replicas that it has taken over. Thread-safe; nothing blocks.
 */
public interface FinalHooks {
  /**
   * An entity whose hook fails. It is retried with pauses from one second to about a minute, and
   * its waiting events are not compacted.
   *
   * @param event the event whose call fails; null if the journal could not be read
   * @param waiting the number of its events that wait, including that one
   * @param since the time of the first failure
   * @param error the last error
   */
  record Failure(
      EntityKey entity, @Nullable Dot event, long waiting, Instant since, String error) {}

  /** Returns the number of events known to wait for finality or for their hook. */
  long waiting();

  /** Returns the entities whose hook fails, sorted. */
  List<Failure> failures();

  /** Retries an entity's failing call now; returns false if it has none. */
  boolean retry(EntityKey entity);

  /**
   * Gives up an entity's failing call permanently, and continues with its next event.
   *
   * @return the number of skipped events, once that is stored; 0 if no call of the entity fails
   */
  CompletionStage<Long> skip(EntityKey entity);

  /** Works like {@link #skip} for all events of the entity that wait now. */
  CompletionStage<Long> skipAll(EntityKey entity);
}
