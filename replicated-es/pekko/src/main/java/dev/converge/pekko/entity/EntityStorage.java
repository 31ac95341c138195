package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.replica.EntityFrontier;
import dev.converge.engine.replica.TailNeededException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.entity.Stretch.Place;
import dev.converge.pekko.entity.WholeEntities.Whole;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.journal.StoredCheckpoint;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.snapshot.CheckpointStore;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.LoggedEvent;
import dev.converge.pekko.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Access to one entity's stored checkpoints and rows. Blocks on the database and propagates its
 * errors unchanged.
 */
final class EntityStorage<S, E> {
  private static final Logger LOG = LoggerFactory.getLogger(EntityStorage.class);
  private static final int PAGE = 1_000;

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final ReplicaLog log;
  private final CheckpointStore checkpoints;

  /** A checkpoint and all rows behind it. */
  record Tail<S, E>(EntityCheckpoint<S, E> start, List<LoggedEvent> rows) {}

  EntityStorage(String key, EntityKind<?, E, S> kind, ReplicaLog log, CheckpointStore checkpoints) {
    this.key = key;
    this.kind = kind;
    this.log = log;
    this.checkpoints = checkpoints;
  }

  /** Returns the storage of an entity that need not be in memory. */
  static <C, E, S> EntityStorage<S, E> of(
      EntityType<C, E, S> type, String key, EntityEnvironment parts) {
    EntityKind<C, E, S> kind = EntityKind.of(type, type.factory().apply(Keys.idOf(key)));
    return new EntityStorage<>(key, kind, parts.log(), parts.checkpoints());
  }

  /**
   * Loads the entity, from the newest checkpoint of the deployed code that serves all rows behind
   * it, or else from the {@linkplain #earliest earliest start}.
   *
   * @throws IncompatibleDataException if the deployed code cannot rebuild it
   */
  EntityMemory<S, E> load(ReplicaId self) {
    List<StoredCheckpoint> all = checkpoints.checkpoints(key);
    for (StoredCheckpoint stored : all) {
      EntityCheckpoint<S, E> start = usable(stored);
      if (start != null) {
        try {
          return load(self, start, rows(start.position()), false);
        } catch (TailNeededException e) {
          LOG.info("an older checkpoint of {} is used: {}", key, e.getMessage());
        }
      }
    }
    return load(self, earliest(all));
  }

  /** Loads the entity from its {@linkplain #earliest earliest start}. */
  EntityMemory<S, E> load(Tail<S, E> earliest) {
    return load(log.self(), earliest);
  }

  private EntityMemory<S, E> load(ReplicaId self, Tail<S, E> earliest) {
    try {
      return load(self, earliest.start(), earliest.rows(), false);
    } catch (TailNeededException e) {
      LOG.error(
          "no checkpoint of {} is old enough for all its events, and the journal no longer goes"
              + " back to the first; the oldest is used, and replicas may differ",
          key);
      return load(self, earliest.start(), earliest.rows(), true);
    }
  }

  /**
   * Returns the earliest start of a fold that misses no event: the empty state if the journal has
   * the whole history, and otherwise the oldest checkpoint that can be read or converted.
   *
   * @throws IncompatibleDataException if there is none
   */
  Tail<S, E> earliest() {
    return earliest(checkpoints.checkpoints(key));
  }

  private Tail<S, E> earliest(List<StoredCheckpoint> all) {
    List<LoggedEvent> rows = rows(0);
    if (FoldStart.isWhole(all, rows, checkpoints::compactedLogs)) {
      return new Tail<>(nothing(), rows);
    }
    EntityCheckpoint<S, E> start = FoldStart.oldest(key, kind, all);
    return new Tail<>(
        start, rows.stream().filter(row -> row.position() > start.position()).toList());
  }

  private EntityMemory<S, E> load(
      ReplicaId self, EntityCheckpoint<S, E> start, List<LoggedEvent> rows, boolean withoutTail) {
    return EntityMemory.load(key, self, kind.model(), kind.schema(), start, rows, withoutTail);
  }

  /**
   * Loads an entity for inspection, with finality, as far back as journal and checkpoints go.
   *
   * @param known what an earlier call gave, to go on from; it is changed
   * @param frontier the newest one, all rows of which are in the journal
   */
  Whole<S, E> everything(@Nullable Whole<S, E> known, Supplier<Frontier> frontier) {
    // SUBTLE: first what is final, then the rows. What came between them may stand in front of what
    // came to be final with it.
    HybridTimestamp finalTime = frontier.get().finalTime();
    Whole<S, E> whole = known == null ? null : continued(known);
    if (whole == null) {
      whole = everything();
    }
    EntityMemory<S, E> memory = whole.memory();
    memory
        .replica()
        .advance(new EntityFrontier(memory.parked().heldBack(finalTime), VersionVector.empty()));
    return whole;
  }

  /** Extends a fold with newer rows; returns null if it does not reach back far enough for them. */
  private @Nullable Whole<S, E> continued(Whole<S, E> known) {
    List<LoggedEvent> rows = rows(known.position());
    return known.memory().take(rows) == null
        ? new Whole<>(known.memory(), last(rows, known.position()))
        : null;
  }

  private Whole<S, E> everything() {
    Tail<S, E> earliest = earliest();
    return whole(earliest.start(), earliest.rows(), earliest.start().fold().size() > 0);
  }

  /** Returns the checkpoint before any event. */
  EntityCheckpoint<S, E> nothing() {
    return EntityMemory.nothing(kind.model());
  }

  /**
   * Returns the rows of the events from a checkpoint to a later place; null if the journal no
   * longer has all of them. Reads no further than to the last of them.
   */
  @Nullable List<LoggedEvent> between(EntityCheckpoint<S, E> start, Place end) {
    List<LoggedEvent> found = new ArrayList<>();
    VersionVector seen = start.fold().vector();
    long position = start.position();
    while (!seen.covers(end.dots())) {
      List<LogRow> page = log.entityRows(key, position, PAGE);
      if (page.isEmpty()) {
        return null;
      }
      for (LogRow row : page) {
        position = row.position();
        if (row.entry() instanceof LogEntry.Event event) {
          Dot dot = event.record().dot();
          long last = seen.get(dot.replica());
          if (dot.sequence() > last && end.dots().contains(dot)) {
            if (dot.sequence() > last + 1) {
              return null; // compaction took the one between
            }
            seen = seen.with(dot.replica(), dot.sequence());
            found.add(LoggedEvent.of(row, event));
          }
        }
      }
    }
    return found;
  }

  /**
   * Loads an entity from a checkpoint and these rows.
   *
   * @throws TailNeededException if the checkpoint is too new for one of them
   */
  EntityMemory<S, E> load(EntityCheckpoint<S, E> start, List<LoggedEvent> rows) {
    return load(log.self(), start, rows, false);
  }

  private Whole<S, E> whole(
      EntityCheckpoint<S, E> start, List<LoggedEvent> rows, boolean withoutTail) {
    return new Whole<>(load(log.self(), start, rows, withoutTail), last(rows, start.position()));
  }

  private static long last(List<LoggedEvent> rows, long before) {
    return rows.isEmpty() ? before : rows.get(rows.size() - 1).position();
  }

  /** Reads the newest checkpoint that meets all of these needs, and the rows behind it. */
  Tail<S, E> tail(List<TailWanted> wanted) {
    List<StoredCheckpoint> all = checkpoints.checkpoints(key);
    for (StoredCheckpoint stored : all) {
      EntityCheckpoint<S, E> start = usable(stored);
      if (start != null && wanted.stream().allMatch(need -> need.isMetBy(start))) {
        return new Tail<>(start, rows(start.position()));
      }
    }
    Tail<S, E> earliest = earliest(all);
    if (earliest.start().fold().size() == 0
        || wanted.stream().allMatch(need -> need.isMetBy(earliest.start()))) {
      return earliest;
    }
    // No start is old enough. Restoring from this fails, which the caller handles.
    return new Tail<>(nothing(), List.of());
  }

  /** Returns a checkpoint, or null if the deployed code would not have written it. */
  @Nullable EntityCheckpoint<S, E> usable(StoredCheckpoint stored) {
    if (kind.form() == null) {
      return null;
    }
    try {
      return kind.form().decode(stored.bytes());
    } catch (WireException e) {
      LOG.debug(
          "a checkpoint of {} at position {} is skipped: {}",
          key,
          stored.position(),
          e.getMessage());
      return null;
    }
  }

  /** Returns all rows after a position. */
  List<LoggedEvent> rows(long after) {
    List<LoggedEvent> rows = new ArrayList<>();
    long position = after;
    while (true) {
      List<LogRow> page = log.entityRows(key, position, PAGE);
      for (LogRow row : page) {
        if (row.entry() instanceof LogEntry.Event event) {
          rows.add(LoggedEvent.of(row, event));
        }
        position = Math.max(position, row.position());
      }
      // A page may be short because of a damaged row behind it, which the next one reports.
      if (page.isEmpty()) {
        return rows;
      }
    }
  }
}
