package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.wire.CborRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the newest snapshot from which an entity can be folded, by trying them. Snapshots are not
 * ordered by what they serve, so every failure adds to the needs that the next one must meet.
 * Single-threaded; blocks on the database.
 */
final class FoldSearch<S, E> {
  private static final Logger LOG = Loggers.of(FoldSearch.class);

  /** A fold from one snapshot. */
  interface Attempt<S, E> {
    /** Runs the fold, which the caller has made by {@link #create}, as far as it is needed. */
    void run(JournalFold<S, E> fold, EntitySnapshot<S, E> start);

    /** Makes the fold. */
    JournalFold<S, E> create(EntitySnapshot<S, E> start, Collection<RefoldNeed> needs);
  }

  /**
   * A stored snapshot that has not been decoded.
   *
   * @param bytes gives null if it is gone
   * @param isCache whether it is only a cache, which the journal does not depend on
   */
  private record Candidate(Position position, Supplier<byte @Nullable []> bytes, boolean isCache) {}

  private final EntityStorage<S, E> storage;
  private final List<StoredSnapshot> snapshots;
  private final List<Candidate> candidates = new ArrayList<>();
  private final Set<RefoldNeed> needs;

  /** The decoded size of the snapshot that is being tried. */
  private int startBytes;

  private boolean hasMetUnreadable;

  /**
   * Prepares a search.
   *
   * @param snapshots the entity's final ones, newest first
   * @param marks the marks and tentative snapshots to consider
   */
  FoldSearch(
      EntityStorage<S, E> storage,
      List<StoredSnapshot> snapshots,
      List<HistoryMark> marks,
      Collection<RefoldNeed> needs) {
    this.storage = storage;
    this.snapshots = snapshots;
    this.needs = new LinkedHashSet<>(needs);
    for (StoredSnapshot stored : snapshots) {
      VersionVector dots = FoldStart.dotsOf(stored);
      if (dots != null) {
        candidates.add(new Candidate(Position.of(dots), stored::bytes, false));
      }
    }
    for (HistoryMark mark : marks) {
      candidates.add(
          new Candidate(
              Position.of(CborRecords.vector(mark.dots())),
              () -> storage.snapshotStore().checkpoint(storage.key(), mark).orElse(null),
              true));
    }
    candidates.sort(Comparator.comparingLong(candidate -> -candidate.position().events()));
  }

  /**
   * Returns a fold that is correct up to where the attempt stopped.
   *
   * @param mayStartAt selects the positions to consider; the earliest start is always considered
   * @throws IncompatibleDataException if the deployed code cannot rebuild the entity
   */
  JournalFold<S, E> find(Predicate<Position> mayStartAt, Attempt<S, E> attempt) {
    for (Candidate candidate : candidates) {
      if (!mayStartAt.test(candidate.position())) {
        continue;
      }
      byte[] bytes = candidate.bytes().get();
      EntitySnapshot<S, E> start =
          bytes == null ? null : storage.usable(new StoredSnapshot(bytes, 0));
      if (bytes == null || start == null) {
        hasMetUnreadable = true;
        continue;
      }
      // A tentative snapshot may have been replaced since it was listed.
      if (!mayStartAt.test(Position.of(start.fold().vector())) || !meets(start, needs)) {
        continue;
      }
      try {
        startBytes = DecodedSize.of(bytes);
        JournalFold<S, E> fold = from(start, attempt, false);
        if (fold != null) {
          return fold;
        }
      } catch (UnreadableException | IllegalArgumentException | FoldException e) {
        if (!candidate.isCache()) {
          throw e;
        }
        LOG.debug("skipping a history mark of {}: {}", storage.key(), e.getMessage());
      }
    }
    startBytes = 0;
    return fromEarliest(storage.earliest(snapshots), attempt);
  }

  /** Folds from a start before which there is no other, even if it does not serve every event. */
  JournalFold<S, E> fromEarliest(EntitySnapshot<S, E> earliest, Attempt<S, E> attempt) {
    JournalFold<S, E> fold = from(earliest, attempt, false);
    if (fold == null) {
      LOG.error(
          "no snapshot of {} is old enough for all its events, and the journal no"
              + " longer starts at the first event; using the oldest snapshot, so replicas"
              + " may diverge",
          storage.key());
      fold = from(earliest, attempt, true);
    }
    if (fold == null) {
      throw new IllegalStateException("no fold of " + storage.key() + " satisfies " + needs);
    }
    fold.memory().startedAtEarliest(earliest);
    return fold;
  }

  /** Folds from one start, again for as long as retaining more conflicting events helps. */
  @Nullable JournalFold<S, E> from(
      EntitySnapshot<S, E> start, Attempt<S, E> attempt, boolean withoutTail) {
    while (true) {
      JournalFold<S, E> fold = attempt.create(start, needs);
      fold.memory().acceptWithoutTail(withoutTail);
      fold.memory().stateSize().loadedFrom(startBytes);
      attempt.run(fold, start);
      List<RefoldNeed> wants = fold.wants();
      if (wants.isEmpty()) {
        fold.memory().acceptWithoutTail(false);
        return fold;
      }
      if (!needs.addAll(wants) || !meets(start, wants)) {
        return null;
      }
    }
  }

  /** Returns whether a snapshot that was to be tried could not be read. */
  boolean hasMetUnreadable() {
    return hasMetUnreadable;
  }

  /** Returns the given needs, and those that the attempts have found. */
  Set<RefoldNeed> needs() {
    return needs;
  }

  private static boolean meets(EntitySnapshot<?, ?> start, Collection<RefoldNeed> needs) {
    return needs.stream().allMatch(need -> need.isMetBy(start));
  }
}
