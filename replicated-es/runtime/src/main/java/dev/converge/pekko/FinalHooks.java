package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Manages the {@linkplain FinalHook hooks} and {@linkplain Reaction reactions} that one node calls:
 * those for its own events, and those that it has taken over from retired replicas. Thread-safe and
 * non-blocking. A call that needs a closed partition fails with {@link
 * PartitionUnavailableException}. On a worker, the hooks are those of the whole region, and the
 * methods that return no stage block on calls to the other workers.
 */
public interface FinalHooks {
  /**
   * An entity whose hook is failing. The call is retried with a backoff from one second to about a
   * minute, and the entity's waiting events are not compacted.
   *
   * @param event the event whose call fails; null if the journal could not be read
   * @param waiting the number of the entity's waiting events, including the failing one
   * @param since the time of the first failure
   * @param error the last error
   */
  record Failure(
      EntityKey entity, @Nullable Dot event, long waiting, Instant since, String error) {}

  /**
   * Returns the sorted names of the reactions, preceded by the empty string if a type has a {@link
   * FinalHook}.
   */
  List<String> names();

  /** Returns a view whose methods concern only one of the {@link #names}. */
  FinalHooks named(String name);

  /**
   * Returns the number of events known to be waiting for finality or for their hook. An event
   * counts once for each reaction of its type.
   */
  long waiting();

  /** Returns the entities whose hook fails, sorted, with an entry for each failing reaction. */
  List<Failure> failures();

  /** Retries an entity's failing call now; returns false if it has none. */
  boolean retry(EntityKey entity);

  /**
   * Permanently skips an entity's failing call, and continues with its next event.
   *
   * @return the number of skipped events, once the skip is stored; 0 if the entity has no failing
   *     call
   */
  CompletionStage<Long> skip(EntityKey entity);

  /** Works like {@link #skip} for all events of the entity that are currently waiting. */
  CompletionStage<Long> skipAll(EntityKey entity);
}
