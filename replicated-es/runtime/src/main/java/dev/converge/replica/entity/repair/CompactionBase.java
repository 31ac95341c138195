package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.ConflictingEventNeeds;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a snapshot to be the oldest start of an entity's fold. An offline write that was stored
 * after the snapshot may be concurrent with events that the snapshot has dropped. Such a snapshot
 * is folded again, keeping those events as conflicting events, while the journal still has them.
 * Blocks on the database.
 */
final class CompactionBase<S, E> {
  /** The most events that a snapshot keeps as conflicting events. */
  private static final int MAX_CONFLICTING_EVENTS = 20_000;

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final ReplicaLog log;
  private final CheckpointStore snapshotStore;
  private final EntityStorage<S, E> storage;

  CompactionBase(
      String key, EntityKind<?, E, S> kind, EntityEnvironment parts, OptionalSteps steps) {
    this.key = key;
    this.kind = kind;
    this.log = parts.log();
    this.snapshotStore = parts.checkpoints();
    this.storage = new EntityStorage<>(key, kind, log, snapshotStore, steps);
  }

  /**
   * Returns whether the deployed code can fold every stored event from a snapshot, which is
   * replaced first if that takes more conflicting events.
   */
  boolean prepare(StoredSnapshot stored) {
    EntitySnapshot<S, E> base = storage.usable(stored);
    if (base == null) {
      return false;
    }
    VersionVector mayDrop = seenByLaterEvents(base);
    if (mayDrop == null || mayDrop.covers(base.fold().dropped())) {
      return mayDrop != null;
    }
    EntitySnapshot<S, E> wider = widened(base, mayDrop);
    if (wider == null) {
      return false;
    }
    byte[] bytes = Objects.requireNonNull(kind.snapshotCodec()).encode(wider);
    // It becomes the only copy of the events, and a custom codec is not verified as it writes.
    if (storage.usable(new StoredSnapshot(bytes, stored.position())) == null) {
      return false;
    }
    snapshotStore.save(key, stored.position(), bytes).toCompletableFuture().join();
    return true;
  }

  /**
   * Returns the dropped events that every later event has seen, if it can have conflicting events;
   * null if one of them cannot be read.
   */
  private @Nullable VersionVector seenByLaterEvents(EntitySnapshot<S, E> base) {
    VersionVector seen = base.fold().dropped();
    if (kind.model().commutes()) {
      return seen;
    }
    IndexedFold<S, E> fold =
        new IndexedFold<>(kind.model(), new FoldOptions(key, false), base.fold());
    for (LoggedEvent stored : EntityStorage.rows(log, key, base.position())) {
      LoggedEvent row = stored.decoded();
      if (!base.fold().vector().contains(row.record().dot())
          && !row.record().context().vector().covers(seen)) {
        ReplicatedEvent<E> event = kind.schema().read(key, row).event();
        if (event == null) {
          return null;
        }
        if (fold.needsTail(event, VersionVector.empty())) {
          seen = seen.meet(event.context().vector());
        }
      }
    }
    return seen;
  }

  /** Folds the snapshot's events again; returns null if no start is old enough for that. */
  private @Nullable EntitySnapshot<S, E> widened(EntitySnapshot<S, E> base, VersionVector mayDrop) {
    if (base.fold().size() - Position.of(mayDrop).events() > MAX_CONFLICTING_EVENTS) {
      return null; // a later snapshot will cover the events that need them
    }
    ConflictingEventNeeds conflictingEvents = new ConflictingEventNeeds();
    base.fold()
        .vector()
        .forEach((replica, _) ->
            conflictingEvents.addAllAfter(replica, mayDrop.get(replica), FoldLimits.END_OF_TIME));
    for (EntitySnapshot<S, E> start : startsBefore(base)) {
      if (!mayDrop.covers(start.fold().dropped())) {
        continue;
      }
      EntityMemory<S, E> memory;
      try {
        memory =
            storage.load(
                start, base.fold().vector(), List.of(RefoldNeed.of(conflictingEvents, false)));
      } catch (UnreadableException e) {
        continue; // compaction has removed events between the two
      }
      if (memory != null && memory.replica().vector().equals(base.fold().vector())) {
        IndexedFold<S, E> fold = memory.replica().fold();
        fold.eviction().confirm();
        fold.markFinal(base.fold().time());
        fold.release(
            base.fold().vector(), List.of(CausalContext.of(mayDrop)), base.fold().vector());
        fold.settleRequests(base.fold().time());
        return memory.mayStoreSnapshot()
            ? new EntitySnapshot<>(
                fold.checkpoint(), base.covered(), base.position(), base.offsets())
            : null;
      }
    }
    return null;
  }

  /** Returns the starts of a fold that ends at a snapshot, nearest first. */
  private List<EntitySnapshot<S, E>> startsBefore(EntitySnapshot<S, E> base) {
    List<EntitySnapshot<S, E>> starts = new ArrayList<>();
    List<StoredSnapshot> all = snapshotStore.checkpoints(key);
    for (StoredSnapshot stored : all) {
      EntitySnapshot<S, E> start =
          stored.position() < base.position() ? storage.usable(stored) : null;
      if (start != null && base.fold().vector().covers(start.fold().vector())) {
        starts.add(start);
      }
    }
    if (all.getLast().position() < base.position() && storage.usable(all.getLast()) == null) {
      // After a deploy the oldest snapshot may need a migration.
      starts.add(storage.earliest());
    }
    starts.add(storage.nothing());
    return starts;
  }
}
