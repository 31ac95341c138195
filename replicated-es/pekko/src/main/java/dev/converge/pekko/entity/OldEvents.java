package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.replica.EntityFrontier;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.engine.replica.TailNeededException;
import dev.converge.pekko.entity.Stretch.Place;
import dev.converge.pekko.entity.Stretch.Wanted;
import dev.converge.pekko.journal.HistoryMark;
import dev.converge.pekko.journal.StoredCheckpoint;
import dev.converge.pekko.snapshot.CheckpointStore;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import dev.converge.pekko.wire.LoggedEvent;
import dev.converge.pekko.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads events of an entity that have left memory, with what became of them, and not its whole
 * journal for that.
 *
 * <p>What has left memory is final. So a fold that begins at a checkpoint among those events, and
 * takes in the next ones, says of each what a fold of all says; where an event had not seen enough
 * of what the checkpoint covers, an older one is taken. Such checkpoints are stored as marks while
 * a long stretch is read for the first time.
 *
 * <p>Blocks on the database; errors of it come through as they are.
 */
final class OldEvents<S, E> {
  private static final Logger LOG = LoggerFactory.getLogger(OldEvents.class);

  /** The least number of events between two marks. */
  static final int SPACING = 1_000;

  /** Larger marks are farther apart, in proportion. */
  private static final int MARK_BYTES = 32_000;

  private static final HybridTimestamp END_OF_TIME =
      new HybridTimestamp(HybridTimestamp.MAX_MILLIS, HybridTimestamp.MAX_COUNTER);

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final EntityStorage<S, E> archive;
  private final CheckpointStore store;
  private final int least;

  /**
   * @param kind of a type that stores checkpoints
   * @param spacing at least so many events lie between two marks
   */
  OldEvents(
      String key,
      EntityKind<?, E, S> kind,
      EntityStorage<S, E> archive,
      CheckpointStore store,
      int spacing) {
    this.key = key;
    this.kind = kind;
    this.archive = archive;
    this.store = store;
    this.least = spacing;
  }

  /**
   * Reloads a stretch with all wanted events that the journal still has.
   *
   * @param gone the end of what has left memory
   * @return null if they can only be had by a fold of everything
   */
  @Nullable Stretch<S, E> read(Wanted wanted, Place gone) {
    List<HistoryMark> marks = store.marks(key);
    List<Place> places =
        marks.stream()
            .map(mark -> new Place(mark.events(), PeerForms.vector(mark.dots())))
            .toList();
    for (int i = marks.size() - 1; i >= 0; i--) {
      if (wanted.isAfter(places.get(i))) {
        EntityCheckpoint<S, E> start =
            store
                .checkpoint(key, marks.get(i))
                .map(bytes -> archive.usable(new StoredCheckpoint(bytes, 0)))
                .orElse(null);
        Stretch<S, E> found = start == null ? null : read(start, wanted, places, gone);
        if (found != null) {
          return found;
        }
      }
    }
    Stretch<S, E> first = read(archive.nothing(), wanted, places, gone);
    if (first != null) {
      return first;
    }
    EntityCheckpoint<S, E> earliest = archive.earliest().start();
    return earliest.fold().size() == 0 ? null : read(earliest, wanted, places, gone);
  }

  private @Nullable Stretch<S, E> read(
      EntityCheckpoint<S, E> start, Wanted wanted, List<Place> places, Place gone) {
    Place begin = new Place(start.fold().size(), start.fold().vector());
    Place end =
        places.stream()
            .filter(place -> place.events() > begin.events() && wanted.isBefore(place, begin))
            .findFirst()
            .orElse(gone);
    try {
      List<LoggedEvent> rows = archive.between(start, end);
      EntityMemory<S, E> memory = rows == null ? null : archive.load(start, rows);
      if (memory == null || !memory.parked().isEmpty()) {
        return null;
      }
      memory.replica().advance(new EntityFrontier(END_OF_TIME, VersionVector.empty()));
      return new Stretch<>(memory, end);
    } catch (TailNeededException | UnreadableException | WireException e) {
      LOG.debug("an older mark of {} is used: {}", key, e.getMessage());
      return null;
    }
  }

  /** Returns whether a stretch may need marks. */
  boolean isLong(Stretch<S, E> stretch) {
    return stretch.memory().replica().fold().size() / 2 >= least;
  }

  /** Stores marks in a stretch that is long, and keeps what is behind the last of them. */
  void mark(Stretch<S, E> stretch) {
    if (!isLong(stretch)) {
      return;
    }
    EntityReplica<S, E> replica = stretch.memory().replica();
    List<CompletableFuture<Void>> stored = new ArrayList<>();
    int spacing =
        Math.max(
            spacing(Objects.requireNonNull(kind.type().states()).encode(replica.state())),
            spacing(encoded(stretch.memory().checkpoint())));
    while (replica.fold().size() / 2 >= spacing) {
      VersionVector dots = replica.fold().releasedVector();
      int from = Math.toIntExact(replica.fold().released());
      for (Folded<E> event : replica.history(from, spacing).events()) {
        Dot dot = event.dot();
        dots = dots.with(dot.replica(), dot.sequence());
      }
      replica.advance(new EntityFrontier(END_OF_TIME, dots));
      stretch.memory().places().release(replica.fold().releasedVector());
      if (!stretch.memory().mayStoreCheckpoint()) {
        break;
      }
      EntityCheckpoint<S, E> checkpoint = stretch.memory().checkpoint();
      byte[] bytes = encoded(checkpoint);
      stored.add(store.saveMark(key, markOf(checkpoint), bytes).toCompletableFuture());
      spacing = spacing(bytes);
    }
    try {
      CompletableFuture.allOf(stored.toArray(new CompletableFuture<?>[0])).join();
    } catch (CompletionException e) {
      LOG.info("marks in the history of {} are not stored: {}", key, e.getMessage());
    }
  }

  private byte[] encoded(EntityCheckpoint<S, E> checkpoint) {
    return Objects.requireNonNull(kind.form()).encode(checkpoint);
  }

  /** Returns the place of a checkpoint. */
  static HistoryMark markOf(EntityCheckpoint<?, ?> checkpoint) {
    return new HistoryMark(
        checkpoint.fold().size(),
        checkpoint.position(),
        PeerForms.vector(checkpoint.fold().vector()));
  }

  private int spacing(byte[] mark) {
    return spacing(mark, least);
  }

  /** Returns the number of events to leave between this mark and its neighbours. */
  static int spacing(byte[] mark, int least) {
    return (int) Math.max(least, (long) least * mark.length / MARK_BYTES);
  }
}
