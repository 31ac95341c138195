package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.entity.hooks.HookMarks;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalConnections;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.TailRows;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.Tail;
import dev.converge.replica.snapshot.SnapshotHeader;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Gives a suspended member's journal to its successor, without its {@link Tail}. Blocks.
 *
 * <ol>
 *   <li>The tail is saved in the next database.
 *   <li>That database moves to the attic.
 *   <li>One transaction removes the tail, changes the journal's owner, and ends the {@link
 *       Handover}.
 * </ol>
 *
 * <p>Until the last step the journal has every row, so after a crash the next opening discards the
 * saved tail, and begins again.
 */
final class InPlaceReturn {
  private static final Logger LOG = Loggers.of(InPlaceReturn.class);

  private InPlaceReturn() {}

  /** Deletes what an interrupted attempt has put into the attic. */
  static void discardAttempt(JournalDatabase journal, DatabaseLocation place) {
    if (Handover.removesTailOf(journal)) {
      place.dropAttic(journal.self());
    }
  }

  /**
   * Takes the steps, or records that the member needs a copy. Closes {@code old}.
   *
   * @param present opens the journal again
   * @param next creates the next database, with the id of {@code old}
   * @throws JournalException if a step fails for a reason that a copy would not remove
   */
  static void run(
      Handover handover,
      JournalDatabase old,
      DatabaseLocation place,
      Supplier<JournalDatabase> present,
      Supplier<JournalDatabase> next) {
    ReplicaId former = old.self();
    try (old) {
      Tail tail = Tail.of(old, (key, kept) -> hasSnapshotsWithin(old, key, kept));
      TailRows rows = new TailRows(old, tail.cutOffs());
      var states = Tail.savedStates(old.states());
      place.dropNext();
      rows.saveIn(next.get(), states);
      place.moveNextUp(former);
      rows.handOverWithout(
          tail.erasures(),
          handover.successor(),
          tail.states(handover),
          HookMarks.renamedAfter(former));
      LOG.info(
          "{} returns as {}, with the same journal; its unreplicated writes are in the attic",
          former,
          handover.successor());
    } catch (RuntimeException e) {
      if (isOutage(e)) {
        throw e;
      }
      // Only the journal can tell whether a failed commit has taken place.
      try (JournalDatabase journal = present.get()) {
        if (!journal.self().equals(former)) {
          LOG.warn("{} returns as {}, despite this failure", former, journal.self(), e);
        } else if (needsCopy(e)) {
          LOG.warn("{} needs a copy of a member's journal: {}", former, e.getMessage());
          place.dropAttic(former);
          handover.askForCopy(journal).toCompletableFuture().join();
        } else {
          LOG.error("{} cannot move its unreplicated writes to the attic", former, e);
          throw new JournalException(
              "%s cannot return after its suspension: %s. Its journal is intact; remove the cause, such as a full disk, and start the node again"
                  .formatted(former, e.getMessage()),
              e);
        }
      } catch (CompletionException failure) {
        throw new JournalException(
            "cannot continue " + former + ": " + failure.getMessage(), failure);
      }
    }
  }

  /** A copy helps only if the tail cannot be proved removable, or if the journal is damaged. */
  private static boolean needsCopy(RuntimeException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof MembershipException
          || cause instanceof DamagedRowException
          || cause instanceof WireException
          || (cause instanceof SQLiteException sqlite
              && (sqlite.getErrorCode() & 0xFF) == SQLiteErrorCode.SQLITE_CORRUPT.code)) {
        return true;
      }
    }
    return false;
  }

  /** The journal cannot be opened now, and the next opening tries again. */
  private static boolean isOutage(RuntimeException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException sql && JournalConnections.isOfServer(sql)) {
        return true;
      }
    }
    return false;
  }

  /** Each snapshot covers all that the older ones do. */
  private static boolean hasSnapshotsWithin(
      JournalDatabase journal, String key, VersionVector kept) {
    return journal.checkpointsWithDamaged(key, 1).stream()
        .allMatch(newest -> kept.covers(SnapshotHeader.read(newest.bytes()).covered()));
  }
}
