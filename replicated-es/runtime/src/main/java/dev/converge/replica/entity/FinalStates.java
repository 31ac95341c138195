package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.FoldStart;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Folds the state that an entity had at a final time, or at a position. It reads the journal
 * directly, so a scan of all entities evicts none from memory. Thread-safe; blocks on the database.
 */
public final class FinalStates {
  private final EntityRuntime runtime;

  public FinalStates(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** What this node can tell about an entity at that time. */
  public sealed interface Result {}

  /** The entity did not exist yet, or is erased. */
  public record Absent() implements Result {}

  /** This node lacks the entity's type. */
  public record UnknownType() implements Result {}

  /** The entity has events that only newer code can fold. */
  public record NeedsUpgrade() implements Result {}

  /**
   * The entity's state.
   *
   * @param time the time of the last event in it
   * @param bytes an estimate of its heap
   */
  public record Present(Object state, VersionVector version, HybridTimestamp time, long bytes)
      implements Result {}

  /** Selects an entity's earlier events, and the snapshots that contain no others. */
  private record Bound(Predicate<LoggedEvent> hasRow, Predicate<byte[]> hasSnapshot) {
    static Bound of(HybridTimestamp time) {
      return new Bound(
          row -> decoded(row).time().compareTo(time) <= 0,
          snapshot -> SnapshotHeader.timeOf(snapshot).compareTo(time) <= 0);
    }

    static Bound of(VersionVector rows) {
      return new Bound(
          row -> row.lsn() <= rows.get(decoded(row).dot().replica()),
          snapshot -> rows.covers(SnapshotHeader.read(snapshot).covered()));
    }
  }

  /** The events up to a bound, and the snapshots from which they can be folded. */
  private record Prefix(VersionVector dots, List<StoredSnapshot> snapshots) {}

  /**
   * Returns an entity's state after exactly the events up to a time, which must be final here.
   *
   * @param type null if this node lacks it
   * @throws FeedGoneException if the entity was compacted beyond that time
   */
  public Result at(@Nullable EntityType<?, ?, ?> type, String key, HybridTimestamp time) {
    if (runtime.isErased(key)) {
      return new Absent();
    }
    try {
      Result result = read(type, key, time);
      return runtime.isErased(key) ? new Absent() : result;
    } catch (RuntimeException e) {
      if (runtime.isErased(key)) {
        return new Absent();
      }
      boolean isOfJournal =
          e instanceof JournalException
              || e instanceof UnreadableException
              || e instanceof JournalFold.TooLargeException;
      throw isOfJournal ? EntityErrors.unreadable(e) : e;
    }
  }

  /**
   * Returns an entity as it was when the journal held exactly these rows.
   *
   * @return empty if compaction, an erasure or missing code prevents that
   */
  <S> Optional<EntityAnswer<S>> at(EntityType<?, ?, S> type, String id, VersionVector rows) {
    String key = type.key(id);
    EntityMemory<S, ?> memory;
    try {
      memory = load(type, key, prefix(key, Bound.of(rows)));
    } catch (FeedGoneException e) {
      return Optional.empty();
    }
    if (runtime.isErased(key) || !memory.parked().isEmpty()) {
      return Optional.empty();
    }
    VersionVector version = memory.replica().vector();
    return Optional.of(
        new EntityAnswer<>(
            id,
            Copies.of(memory.replica().state()),
            memory.shown(version),
            false,
            SessionToken.of(memory.positions().lsnsOf(version)),
            List.of(),
            0,
            SessionToken.EMPTY,
            memory.replica().latestTime(),
            null));
  }

  /** See {@link StateReader#atOrigins}. */
  <S> void atOrigins(EntityType<?, ?, S> type, String key, List<LogRow> rows, Consumer<S> visitor) {
    for (ReplicaId origin : rows.stream().map(LogRow::origin).distinct().toList()) {
      EntityMemory<S, ?> memory = null;
      for (LogRow row : rows) {
        if (row.origin().equals(origin)) {
          VersionVector held = runtime.log().heldAt(row);
          if (memory == null || !advance(memory, rows, held)) {
            memory = load(type, key, prefix(key, Bound.of(held)));
          }
          if (!memory.parked().isEmpty()) {
            throw new EntityUnavailableException(
                Keys.shown(key) + " has events of newer code; upgrade this node", null);
          }
          visitor.accept(memory.replica().state());
        }
      }
    }
  }

  /** Adds the rows up to a position. Returns false if that takes another fold. */
  private static boolean advance(EntityMemory<?, ?> memory, List<LogRow> rows, VersionVector upTo) {
    VersionVector folded = memory.positions().lsnsOf(memory.replica().vector());
    List<LoggedEvent> lacking = new ArrayList<>();
    for (LogRow row : rows) {
      if (row.lsn() > folded.get(row.origin())
          && row.lsn() <= upTo.get(row.origin())
          && row.entry() instanceof LogEntry.Event event) {
        lacking.add(LoggedEvent.of(row, event));
      }
    }
    try {
      memory.take(lacking);
    } catch (UnreadableException needsEarlierRows) {
      return false;
    }
    return StateReader.ifExact(memory).isPresent();
  }

  private Result read(@Nullable EntityType<?, ?, ?> type, String key, HybridTimestamp time) {
    Prefix prefix = prefix(key, Bound.of(time));
    if (prefix.dots().isEmpty()) {
      return new Absent();
    }
    return type == null ? new UnknownType() : fold(type, key, prefix);
  }

  private Prefix prefix(String key, Bound bound) {
    CheckpointStore store = runtime.checkpoints();
    List<StoredSnapshot> before = store.checkpoints(key);
    while (true) {
      StoredSnapshot start = newestUpTo(before, bound);
      VersionVector dots = dotsUpTo(key, start, bound);
      // Compaction removes older snapshots before it removes rows, so this proves that the scan has
      // missed no row.
      List<StoredSnapshot> after = store.checkpoints(key);
      if (start == null ? isIntact(key, after) : reachesBackTo(after, start.position())) {
        return new Prefix(dots, after);
      }
      if (start == null && newestUpTo(after, bound) == null) {
        throw compacted(key);
      }
      before = after;
    }
  }

  private boolean isIntact(String key, List<StoredSnapshot> snapshots) {
    return FoldStart.isComplete(
        snapshots, EntityStorage.rows(runtime.log(), key, 0), runtime.checkpoints()::compactedLogs);
  }

  private static boolean reachesBackTo(List<StoredSnapshot> snapshots, long position) {
    return snapshots.stream().anyMatch(snapshot -> snapshot.position() <= position);
  }

  private static @Nullable StoredSnapshot newestUpTo(
      List<StoredSnapshot> newestFirst, Bound bound) {
    for (StoredSnapshot snapshot : newestFirst) {
      if (FoldStart.dotsOf(snapshot) != null && bound.hasSnapshot().test(snapshot.bytes())) {
        return snapshot;
      }
    }
    return null;
  }

  private VersionVector dotsUpTo(String key, @Nullable StoredSnapshot start, Bound bound) {
    VersionVector dots =
        start == null ? VersionVector.empty() : SnapshotHeader.dotsOf(start.bytes());
    long position = start == null ? 0 : SnapshotHeader.read(start.bytes()).position();
    for (LoggedEvent row : EntityStorage.rows(runtime.log(), key, position)) {
      Dot dot = decoded(row).dot();
      if (bound.hasRow().test(row) && !dots.contains(dot)) {
        dots = dots.with(dot.replica(), dot.sequence());
      }
    }
    return dots;
  }

  private static EventRecord decoded(LoggedEvent row) {
    try {
      return row.record();
    } catch (WireException e) {
      throw new UnreadableException(row.where() + " cannot be read: " + e.getMessage(), e);
    }
  }

  private <S> Result fold(EntityType<?, ?, S> type, String key, Prefix prefix) {
    EntityMemory<S, ?> memory = load(type, key, prefix);
    if (!memory.parked().isEmpty()) {
      return new NeedsUpgrade();
    }
    return memory.exists()
        ? new Present(
            Copies.of(memory.replica().state()),
            memory.replica().vector(),
            memory.replica().latestTime(),
            memory.bytes())
        : new Absent();
  }

  private <C, E, S> EntityMemory<S, E> load(EntityType<C, E, S> type, String key, Prefix prefix) {
    EntityMemory<S, E> memory;
    try {
      memory = runtime.storage(type, key).loadUpTo(prefix.dots(), prefix.snapshots());
    } catch (JournalException
        | UnreadableException
        | JournalFold.TooLargeException
        | EntityUnavailableException
        | FoldException e) {
      throw e;
    } catch (Throwable e) {
      throw UserCode.failure("the entity's factory, emptyState, a codec or an upcaster", e);
    }
    if (!memory.parked().isEmpty()) {
      return memory;
    }
    VersionVector version = memory.replica().vector();
    if (!prefix.dots().covers(version)) {
      throw compacted(key);
    }
    if (!version.equals(prefix.dots())) {
      throw new EntityUnavailableException(
          Keys.shown(key) + " was compacted while it was read; retry the request", null);
    }
    return memory;
  }

  private static FeedGoneException compacted(String key) {
    return new FeedGoneException(
        "compaction has removed events of "
            + Keys.shown(key)
            + " after this cursor (converge.entities.retention); read from 'states' again");
  }
}
