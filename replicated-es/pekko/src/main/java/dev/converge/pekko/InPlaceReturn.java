package dev.converge.pekko;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.entity.hooks.HookMarks;
import dev.converge.pekko.journal.JournalConnections;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.TailRows;
import dev.converge.pekko.membership.Handover;
import dev.converge.pekko.membership.Tail;
import dev.converge.pekko.snapshot.SnapshotHeader;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(InPlaceReturn.class);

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
        if (journal.self().equals(former)) {
          LOG.warn("{} needs a copy of a member's journal: {}", former, e.getMessage());
          place.dropAttic(former);
          handover.askForCopy(journal).toCompletableFuture().join();
        }
      } catch (CompletionException failure) {
        throw new JournalException(
            "cannot continue " + former + ": " + failure.getMessage(), failure);
      }
    }
  }

  /** The next opening tries again, which is far cheaper than a copy. */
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
