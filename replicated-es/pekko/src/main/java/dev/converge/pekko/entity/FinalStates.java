package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCode;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.entity.memory.UnreadableException;
import dev.converge.pekko.entity.storage.EntityErrors;
import dev.converge.pekko.entity.storage.EntityStorage;
import dev.converge.pekko.entity.storage.FoldStart;
import dev.converge.pekko.entity.storage.JournalFold;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.history.StoredSnapshot;
import dev.converge.pekko.snapshot.CheckpointStore;
import dev.converge.pekko.snapshot.SnapshotHeader;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.Keys;
import dev.converge.pekko.wire.LoggedEvent;
import dev.converge.pekko.wire.WireException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Folds the state that an entity had at a final time. It reads the journal directly, so a pass over
 * all entities evicts none from memory. Thread-safe; blocks on the database.
 */
public final class FinalStates {
  private final EntityRuntime runtime;

  public FinalStates(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** What this node can tell about an entity at that time. */
  public sealed interface Result {}

  /** The entity had no event yet, or is erased. */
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

  /** The events up to a time, and the snapshots from which they can be folded. */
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

  private Result read(@Nullable EntityType<?, ?, ?> type, String key, HybridTimestamp time) {
    Prefix prefix = prefix(key, time);
    if (prefix.dots().isEmpty()) {
      return new Absent();
    }
    return type == null ? new UnknownType() : fold(type, key, prefix);
  }

  private Prefix prefix(String key, HybridTimestamp time) {
    CheckpointStore store = runtime.checkpoints();
    List<StoredSnapshot> before = store.checkpoints(key);
    while (true) {
      StoredSnapshot start = newestUpTo(before, time);
      VersionVector dots = dotsUpTo(key, start, time);
      // Compaction removes older snapshots before it removes rows, so this proves that the scan has
      // missed no row.
      List<StoredSnapshot> after = store.checkpoints(key);
      if (start == null ? isIntact(key, after) : reachesBackTo(after, start.position())) {
        return new Prefix(dots, after);
      }
      if (start == null && newestUpTo(after, time) == null) {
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
      List<StoredSnapshot> newestFirst, HybridTimestamp time) {
    for (StoredSnapshot snapshot : newestFirst) {
      if (FoldStart.dotsOf(snapshot) != null
          && SnapshotHeader.timeOf(snapshot.bytes()).compareTo(time) <= 0) {
        return snapshot;
      }
    }
    return null;
  }

  private VersionVector dotsUpTo(String key, @Nullable StoredSnapshot start, HybridTimestamp time) {
    VersionVector dots =
        start == null ? VersionVector.empty() : SnapshotHeader.dotsOf(start.bytes());
    long position = start == null ? 0 : SnapshotHeader.read(start.bytes()).position();
    for (LoggedEvent row : EntityStorage.rows(runtime.log(), key, position)) {
      EventRecord event = decoded(row);
      Dot dot = event.dot();
      if (event.time().compareTo(time) <= 0 && !dots.contains(dot)) {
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

  private <C, E, S> Result fold(EntityType<C, E, S> type, String key, Prefix prefix) {
    EntityMemory<S, E> memory;
    try {
      memory =
          EntityStorage.of(type, key, runtime.log(), runtime.checkpoints())
              .loadUpTo(prefix.dots(), prefix.snapshots());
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
      return new NeedsUpgrade();
    }
    VersionVector version = memory.replica().vector();
    if (!prefix.dots().covers(version)) {
      throw compacted(key);
    }
    if (!version.equals(prefix.dots())) {
      throw new EntityUnavailableException(
          Keys.shown(key) + " was compacted while it was read; retry the request", null);
    }
    return new Present(
        memory.replica().state(), version, memory.replica().latestTime(), memory.bytes());
  }

  private static FeedGoneException compacted(String key) {
    return new FeedGoneException(
        "compaction has removed events of "
            + Keys.shown(key)
            + " after this cursor (converge.entities.retention); read from 'states' again");
  }
}
