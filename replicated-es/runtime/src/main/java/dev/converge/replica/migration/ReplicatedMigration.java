package dev.converge.replica.migration;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.migration.OldEvent;
import dev.converge.replica.migration.Migration.Report;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Migrates the entities of Pekko Replicated Event Sourcing from the journals of all their replicas,
 * which are only read. Stop the old application first.
 *
 * <p>The persistence ids {@code Cart|17|dc-a} and {@code Cart|17|dc-b} become one entity. Each
 * event is imported once, with the context that its version vector describes, so that concurrent
 * events stay concurrent. Its request id names its origin and its sequence number there. Like a
 * {@link Migration}, it can therefore be repeated after an interruption.
 *
 * <p>Single-threaded.
 *
 * @param <E> the replicated entity's event type
 */
public final class ReplicatedMigration<E> {
  private static final int PAGE = 500;
  private static final int IDS = 1_000;

  private final List<JdbcOldEvents> journals;
  private final Migration.Mapping<E> mapping;
  private final Function<String, JournalTarget<E, ?>> targets;
  private final Duration patience;

  /** The parts of a persistence id; {@code entity} is the type and the id. */
  private record Id(String entity, String replica) {
    static Optional<Id> of(String persistenceId) {
      String[] parts = persistenceId.split("\\|", -1);
      return parts.length == 3
          ? Optional.of(new Id(parts[0] + "|" + parts[1], parts[2]))
          : Optional.empty();
    }
  }

  private interface IdAction {
    void accept(Id id) throws InterruptedException;
  }

  /**
   * Creates a migration.
   *
   * @param journals the tables of all replicas; a table may hold several replicas
   * @param mapping gets persistence ids without the replica for {@link Migration.Mapping#id}, and
   *     with the origin in each {@link OldEvent}
   * @param targets returns the target for an entity id
   * @param patience the timeout for writing one page to a target
   */
  public ReplicatedMigration(
      List<JdbcOldEvents> journals,
      Migration.Mapping<E> mapping,
      Function<String, JournalTarget<E, ?>> targets,
      Duration patience) {
    this.journals = List.copyOf(journals);
    this.mapping = mapping;
    this.targets = targets;
    this.patience = patience;
  }

  /** Returns whether the first entity with this prefix has the id and the metadata of a replica. */
  public static boolean isReplicated(JdbcOldEvents journal, String prefix) {
    try {
      return journal.persistenceIds(prefix, "", 1).stream()
          .anyMatch(id -> Id.of(id).isPresent() && !journal.replicated(id, "", 0, 1).isEmpty());
    } catch (MigrationException e) {
      return false;
    }
  }

  /**
   * Migrates all entities whose persistence ids start with {@code prefix}. The report counts each
   * entity and each event once, however many replicas have it.
   *
   * @param progress is called after each page of events
   * @throws MigrationException if the migration fails; run it again
   * @throws InterruptedException if the thread is interrupted; run the migration again
   */
  public Report all(String prefix, Consumer<Report> progress) throws InterruptedException {
    SortedMap<String, JdbcOldEvents> replicas = replicas(prefix);
    Report[] report = {Report.NOTHING};
    for (JdbcOldEvents journal : journals) {
      // Each database sorts ids in its own way, so an entity is migrated at its first replica.
      eachId(
          journal,
          prefix,
          id -> {
            if (replicas.headMap(id.replica()).entrySet().stream()
                .allMatch(it -> rows(it.getValue(), id.entity(), it.getKey(), 0, 1).isEmpty())) {
              report[0] = migrate(id.entity(), replicas, report[0].plusEntity(), progress);
            }
          });
    }
    return report[0];
  }

  /** Returns the journal of each replica. */
  private SortedMap<String, JdbcOldEvents> replicas(String prefix) throws InterruptedException {
    SortedMap<String, JdbcOldEvents> replicas = new TreeMap<>();
    for (JdbcOldEvents journal : journals) {
      eachId(
          journal,
          prefix,
          id -> {
            if (replicas.computeIfAbsent(id.replica(), _ -> journal) != journal) {
              throw new MigrationException(
                  "two of the journals have rows of replica '"
                      + id.replica()
                      + "'; pass each journal once",
                  null);
            }
          });
    }
    return replicas;
  }

  private static void eachId(JdbcOldEvents journal, String prefix, IdAction action)
      throws InterruptedException {
    List<String> page = journal.persistenceIds(prefix, "", IDS);
    while (!page.isEmpty()) {
      for (String text : page) {
        action.accept(
            Id.of(text)
                .orElseThrow(() ->
                    new MigrationException(
                        "the persistence id '"
                            + text
                            + "' is not TYPE|ID|REPLICA; migrate it as an ordinary entity, or exclude it by the prefix",
                        null)));
      }
      page = journal.persistenceIds(prefix, page.getLast(), IDS);
    }
  }

  private static List<ReplicatedRow> rows(
      JdbcOldEvents journal, String entity, String replica, long after, int limit) {
    return journal.replicated(entity + "|" + replica, replica, after, limit);
  }

  private Report migrate(
      String entity, Map<String, JdbcOldEvents> replicas, Report before, Consumer<Report> progress)
      throws InterruptedException {
    String id = mapping.id(entity).orElse(null);
    if (id == null) {
      return before;
    }
    Map<String, LongFunction<List<ReplicatedRow>>> pages = new TreeMap<>();
    replicas.forEach((replica, journal) ->
        pages.put(replica, after -> rows(journal, entity, replica, after, PAGE)));
    ReplicaMerge merge = new ReplicaMerge(entity, pages);
    JournalTarget<E, ?> target = targets.apply(id);
    Report report = before;
    int read = PAGE;
    while (read == PAGE) {
      int skipped = 0;
      for (read = 0; read < PAGE; read++) {
        ReplicaMerge.Next next = merge.next();
        if (next == null) {
          break;
        }
        OldEvent old = next.event;
        Optional<E> event = Migration.map(mapping, old);
        if (event.isPresent()) {
          OriginId name = MigratedEvent.nameOf(old.persistenceId(), old.sequence());
          next.placed(
              target.add(id, new MigratedEvent<>(name, next.millis, event.get()), next.context));
        } else {
          skipped++;
        }
      }
      report =
          report.plus(
              read,
              Migration.await(target.save(id, merge.coming()), patience, entity, id),
              skipped);
      progress.accept(report);
    }
    return report;
  }
}
