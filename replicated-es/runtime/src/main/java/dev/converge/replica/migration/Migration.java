package dev.converge.replica.migration;

import dev.converge.pekko.migration.OldEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Migrates the events of ordinary persistent entities into replicated entities, one entity and one
 * page at a time. The old journal is only read. Stop the old application first, or run the
 * migration again after stopping it.
 *
 * <p>Each event gets a request id derived from its persistence id and sequence number. The
 * migration is therefore idempotent: it can be repeated from the beginning or resumed where it
 * stopped. It also tolerates being run on two nodes, by mistake or after the first node failed. The
 * earlier copy of each event is kept, and the original order is preserved because each node assigns
 * increasing timestamps. However, copies from two nodes are concurrent events, which an entity's
 * resolver may treat as conflicts, so migrate on one node only.
 *
 * <p>Single-threaded.
 *
 * @param <E> the replicated entity's event type
 */
public final class Migration<E> {
  private static final int PAGE = 500;
  private static final int ENTITIES = 1_000;

  private final OldEvents from;
  private final Mapping<E> mapping;
  private final MigrationTarget<E> to;
  private final Duration patience;

  /**
   * A mapping from old events to new ones.
   *
   * @param <E> the replicated entity's events
   */
  public interface Mapping<E> {
    /**
     * Maps an old persistence id to an entity id, such as {@code Cart|17} to {@code 17}; empty
     * skips the entity.
     */
    Optional<String> id(String persistenceId);

    /** Converts an old event; empty skips it. Must be deterministic. */
    Optional<E> event(OldEvent old);
  }

  /**
   * The progress of a migration.
   *
   * @param entities the number of old entities examined
   * @param read the number of old events read
   * @param appended the number of events written, excluding those that were already migrated
   * @param leftOut the number of old events that the mapping skipped
   */
  public record Report(long entities, long read, long appended, long leftOut) {
    static final Report NOTHING = new Report(0, 0, 0, 0);

    Report plus(long moreRead, long moreAppended, long moreLeftOut) {
      return new Report(entities, read + moreRead, appended + moreAppended, leftOut + moreLeftOut);
    }

    Report plusEntity() {
      return new Report(entities + 1, read, appended, leftOut);
    }
  }

  /**
   * Creates a migration.
   *
   * @param patience the timeout for writing one page to the target
   */
  public Migration(OldEvents from, Mapping<E> mapping, MigrationTarget<E> to, Duration patience) {
    this.from = from;
    this.mapping = mapping;
    this.to = to;
    this.patience = patience;
  }

  /**
   * Migrates all entities whose persistence ids start with {@code prefix}, resuming from {@code
   * progress}.
   *
   * @throws MigrationException if the migration fails; run it again
   * @throws InterruptedException if the thread is interrupted; run the migration again
   */
  public Report all(String prefix, MigrationProgress progress) throws InterruptedException {
    Report report = Report.NOTHING;
    String last = progress.doneUpTo();
    while (true) {
      List<String> ids = from.persistenceIds(prefix, last, ENTITIES);
      if (ids.isEmpty()) {
        return report;
      }
      for (String id : ids) {
        report = entity(id, report, progress);
        progress.done(id);
      }
      last = ids.getLast();
    }
  }

  /**
   * Migrates one entity.
   *
   * @throws MigrationException if the migration fails; run it again
   * @throws InterruptedException if the thread is interrupted; run the migration again
   */
  public Report one(String persistenceId) throws InterruptedException {
    return entity(persistenceId, Report.NOTHING, MigrationProgress.none());
  }

  private Report entity(String persistenceId, Report before, MigrationProgress progress)
      throws InterruptedException {
    Report report = before.plusEntity();
    Optional<String> id = mapping.id(persistenceId);
    if (id.isEmpty()) {
      return report;
    }
    long last = 0;
    while (true) {
      List<OldEvent> page = from.events(persistenceId, last, PAGE);
      if (page.isEmpty()) {
        return report;
      }
      List<MigratedEvent<E>> events = new ArrayList<>(page.size());
      for (OldEvent old : page) {
        map(mapping, old)
            .ifPresent(event ->
                events.add(
                    new MigratedEvent<>(
                        MigratedEvent.nameOf(old.persistenceId(), old.sequence()),
                        old.writtenMillis(),
                        event)));
        last = old.sequence();
      }
      int appended =
          events.isEmpty()
              ? 0
              : await(
                  to.append(id.get(), events),
                  patience,
                  persistenceId + " up to " + last,
                  id.get());
      report = report.plus(page.size(), appended, page.size() - events.size());
      progress.report(report);
    }
  }

  static <E> Optional<E> map(Mapping<E> mapping, OldEvent old) {
    try {
      return mapping.event(old);
    } catch (RuntimeException e) {
      throw new MigrationException(
          "the mapping failed for event "
              + old.sequence()
              + " of "
              + old.persistenceId()
              + ": "
              + e,
          e);
    }
  }

  /** Waits until the described events are stored, and returns the number of new ones. */
  static int await(CompletionStage<Integer> write, Duration patience, String events, String id)
      throws InterruptedException {
    try {
      return write.toCompletableFuture().get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new MigrationException(
          "events of %s could not be stored for entity '%s': %s; run the migration again"
              .formatted(events, id, e.getCause() == null ? e : e.getCause()),
          e);
    }
  }
}
