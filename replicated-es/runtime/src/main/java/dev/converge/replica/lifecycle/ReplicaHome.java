package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.entity.hooks.HookMarks;
import dev.converge.replica.journal.ActorDataTransfer;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.membership.join.StoredFormatVersion;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The databases of a replica: that of its current incarnation, and those of former incarnations
 * whose writes have not been fully recovered. Former databases are kept in the <em>attic</em>,
 * which is a directory next to the database file, or additional schemas in PostgreSQL.
 *
 * <p>If the database's incarnation has ended, opening moves it to the attic and creates an empty
 * one. A database with a successor incarnation stays in place under the new id. A suspended member
 * moves only its tail to the attic ({@link InPlaceReturn}), or prepares a copy as the <em>next</em>
 * database beside its own, which then takes the place of the empty one. After a crash at any point,
 * the next open resumes the operation. Not thread-safe.
 */
public final class ReplicaHome implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ReplicaHome.class);

  private final DatabaseLocation place;
  private final JournalDatabase database;
  private final List<JournalDatabase> attics;
  private final LongSupplier newIncarnation;
  private final @Nullable JournalGroup ownGroup;

  /** The journal of a suspended member's successor; guarded by this, like {@link #isClosed}. */
  private @Nullable JournalDatabase next;

  private boolean isClosed;

  private ReplicaHome(
      DatabaseLocation place,
      JournalDatabase database,
      List<JournalDatabase> attics,
      LongSupplier newIncarnation,
      @Nullable JournalGroup ownGroup) {
    this.newIncarnation = newIncarnation;
    this.ownGroup = ownGroup;
    this.place = place;
    this.database = database;
    this.attics = new ArrayList<>(attics);
  }

  /**
   * Opens the databases on a server, and creates the current one if necessary.
   *
   * @param name the replica's configured name
   * @param newIncarnation as for {@link JournalDatabase#open}
   * @throws JournalException if a database cannot be opened or moved
   */
  public static ReplicaHome at(DatabaseAddress address, String name, LongSupplier newIncarnation) {
    return openAlone(group -> new DatabaseLocation.Server(address, group), name, newIncarnation);
  }

  /** Opens the databases on a server in a group, which the caller closes later. Internal. */
  public static ReplicaHome at(
      DatabaseAddress address, String name, LongSupplier newIncarnation, JournalGroup group) {
    return open(new DatabaseLocation.Server(address, group), name, newIncarnation, group, false);
  }

  /**
   * Opens the SQLite databases in {@code folder}, and creates the current one if necessary. H2
   * files written by earlier releases are migrated, which takes minutes for a large file.
   *
   * @param name the replica's configured name
   * @param flushed see {@link DatabaseAddress#flushed}
   * @param newIncarnation as for {@link JournalDatabase#open}
   * @throws JournalException if a database cannot be opened or moved
   */
  public static ReplicaHome open(
      Path folder, String name, boolean flushed, LongSupplier newIncarnation) {
    DatabaseLocation place = new DatabaseLocation.Folder(folder, flushed);
    return openAlone(_ -> place, name, newIncarnation);
  }

  /** Opens a replica's directory in a group, which the caller closes later. Internal. */
  public static ReplicaHome open(
      Path folder, String name, boolean flushed, LongSupplier newIncarnation, JournalGroup group) {
    DatabaseLocation place = new DatabaseLocation.Folder(folder, flushed);
    return open(place, name, newIncarnation, group, false);
  }

  private static ReplicaHome openAlone(
      Function<JournalGroup, DatabaseLocation> place, String name, LongSupplier newIncarnation) {
    JournalGroup own = new JournalGroup(PartitionLayout.SINGLE);
    try {
      return open(place.apply(own), name, newIncarnation, own, true);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  private static ReplicaHome open(
      DatabaseLocation place,
      String name,
      LongSupplier newIncarnation,
      JournalGroup group,
      boolean ownsGroup) {
    Supplier<JournalDatabase> present =
        () -> JournalDatabase.open(place.present(), place.shown(), name, newIncarnation, group);
    place.finishPromotion();
    JournalDatabase database = present.get();
    List<JournalDatabase> attics = new ArrayList<>();
    try {
      StoredFormatVersion.raise(database);
      InPlaceReturn.discardAttempt(database, place);
      if (Replicas.isOver(database)) {
        ReplicaId former = database.self();
        database.close();
        place.moveUp(former);
        database = present.get();
        StoredFormatVersion.raise(database);
        LOG.info(
            "incarnation {} has ended; starting with an empty database as {}",
            former,
            database.self());
      }
      ReplicaId successor = Replicas.successor(database).orElse(null);
      if (successor != null) {
        ReplicaId former = database.self();
        database.handOver(
            successor, Replicas.statesOf(successor, database), HookMarks.renamedAfter(former));
        database = present.get();
        LOG.info("{} continues as {}, with the same data", former, successor);
      }
      Handover handover = Handover.dueIn(database).orElse(null);
      if (handover != null) {
        handOver(handover, database, place, present);
        database = present.get();
      }
      place.dropNext();
      for (DatabaseAddress former : place.attics()) {
        attics.add(
            JournalDatabase.open(former, "the database at " + former, name, newIncarnation, group));
      }
      ActorDataTransfer.run(attics, database);
      return new ReplicaHome(place, database, attics, newIncarnation, ownsGroup ? group : null);
    } catch (RuntimeException e) {
      attics.forEach(JournalDatabase::close);
      database.close();
      throw e;
    }
  }

  /**
   * Gives a suspended member's place to its successor, unless the copy is gone. Closes {@code old}.
   */
  private static void handOver(
      Handover handover,
      JournalDatabase old,
      DatabaseLocation place,
      Supplier<JournalDatabase> present) {
    if (handover.way() == Handover.Way.WITHOUT_TAIL) {
      InPlaceReturn.run(
          handover, old, place, present, () -> openNext(place, old, old.self().incarnation()));
      return;
    }
    ReplicaId successor = handover.successor();
    Map<String, String> renamed = HookMarks.renamedAfter(old.self());
    if (handover.way() == Handover.Way.SAME_JOURNAL) {
      old.handOver(successor, handover.states(old), renamed);
      LOG.info("{} returns as {}, with the same journal", old.self(), successor);
      return;
    }
    try (old;
        JournalDatabase copy = openNext(place, old, 0)) {
      if (!copy.self().equals(successor)) {
        return;
      }
      // The progress of hooks and the other named values belong to the node, not to its rows.
      Map<String, byte[]> states = old.states();
      states.putAll(handover.states(old));
      CompletableFuture.allOf(
              states.entrySet().stream()
                  .map(it ->
                      copy.putState(renamed.getOrDefault(it.getKey(), it.getKey()), it.getValue())
                          .toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          .join();
      copy.prepareToReplace(old);
    } catch (CompletionException e) {
      throw new JournalException(
          "cannot continue " + old.self() + " as " + successor + ": " + e.getMessage(), e);
    }
    place.promoteNext(old.self());
    LOG.info("{} returns as {}, with a copy of a member's journal", old.self(), successor);
  }

  private static JournalDatabase openNext(
      DatabaseLocation place, JournalDatabase present, long incarnation) {
    DatabaseAddress address = place.next();
    return JournalDatabase.open(
        address,
        "the database at " + address,
        present.self().name(),
        () -> incarnation,
        present.group());
  }

  /** Creates the next database, in place of an earlier one. Blocks. */
  synchronized ReplicaLog newJournal(ReplicaId successor) {
    if (isClosed) {
      throw new JournalException(place.shown() + " is closed", null);
    }
    closeNext();
    place.dropNext();
    next = openNext(place, database, successor.incarnation());
    return next;
  }

  private void closeNext() {
    if (next != null) {
      next.close();
      next = null;
    }
  }

  /** Returns the database of the current incarnation. */
  public JournalDatabase database() {
    return database;
  }

  long newIncarnation() {
    return newIncarnation.getAsLong();
  }

  /** Returns the open logs of former incarnations, oldest first. */
  public synchronized List<ReplicaLog> attics() {
    return List.copyOf(attics);
  }

  /**
   * Marks a former incarnation as fully recovered. Its database is closed and renamed, and an
   * operator may then delete it. Those that were recovered earlier are deleted.
   */
  public synchronized void done(ReplicaId former) {
    for (JournalDatabase old : List.copyOf(attics)) {
      if (old.self().equals(former)) {
        old.close();
        attics.remove(old);
        try {
          LOG.info("all data of {} is recovered; {} can be deleted", former, place.done(former));
        } catch (JournalException e) {
          LOG.warn("{}; no data is lost", e.getMessage());
        }
      }
    }
  }

  /** Closes all databases. */
  @Override
  public synchronized void close() {
    isClosed = true;
    closeNext();
    attics.forEach(JournalDatabase::close);
    database.close();
    if (ownGroup != null) {
      ownGroup.close();
    }
  }
}
