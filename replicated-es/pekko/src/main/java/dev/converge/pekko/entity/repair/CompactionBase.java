package dev.converge.pekko.entity.repair;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldOptions;
import dev.converge.engine.fold.IndexedFold;
import dev.converge.engine.fold.RivalNeeds;
import dev.converge.pekko.entity.EntityEnvironment;
import dev.converge.pekko.entity.memory.EntityKind;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.entity.memory.FoldLimits;
import dev.converge.pekko.entity.memory.RefoldNeed;
import dev.converge.pekko.entity.memory.UnreadableException;
import dev.converge.pekko.entity.storage.EntityStorage;
import dev.converge.pekko.entity.storage.HistoryFold.Place;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.journal.history.StoredCheckpoint;
import dev.converge.pekko.snapshot.CheckpointStore;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import dev.converge.pekko.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a checkpoint to be the oldest start of an entity's fold. An offline write that was
 * stored after the checkpoint may be concurrent with events that the checkpoint has dropped. Such a
 * checkpoint is folded again, keeping those events as rivals, while the journal still has them.
 * Blocks on the database.
 */
final class CompactionBase<S, E> {
  /** The most events that a checkpoint keeps as rivals. */
  private static final int MAX_RIVALS = 20_000;

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final ReplicaLog log;
  private final CheckpointStore checkpoints;
  private final EntityStorage<S, E> storage;

  CompactionBase(String key, EntityKind<?, E, S> kind, EntityEnvironment parts) {
    this.key = key;
    this.kind = kind;
    this.log = parts.log();
    this.checkpoints = parts.checkpoints();
    this.storage = new EntityStorage<>(key, kind, log, checkpoints);
  }

  /**
   * Returns whether the deployed code can fold every stored event from a checkpoint, which is
   * replaced first if that takes more rivals.
   */
  boolean prepare(StoredCheckpoint stored) {
    EntityCheckpoint<S, E> base = storage.usable(stored);
    if (base == null) {
      return false;
    }
    VersionVector mayDrop = seenByLaterEvents(base);
    if (mayDrop == null || mayDrop.covers(base.fold().dropped())) {
      return mayDrop != null;
    }
    EntityCheckpoint<S, E> wider = widened(base, mayDrop);
    if (wider == null) {
      return false;
    }
    byte[] bytes = Objects.requireNonNull(kind.form()).encode(wider);
    checkpoints.save(key, stored.position(), bytes).toCompletableFuture().join();
    return true;
  }

  /**
   * Returns the dropped events that every later event has seen, if it can have rivals; null if one
   * of them cannot be read.
   */
  private @Nullable VersionVector seenByLaterEvents(EntityCheckpoint<S, E> base) {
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

  /** Folds the checkpoint's events again; returns null if no start is old enough for that. */
  private @Nullable EntityCheckpoint<S, E> widened(
      EntityCheckpoint<S, E> base, VersionVector mayDrop) {
    if (base.fold().size() - Place.of(mayDrop).events() > MAX_RIVALS) {
      return null; // a later checkpoint will cover the events that need them
    }
    RivalNeeds rivals = new RivalNeeds();
    base.fold()
        .vector()
        .forEach(
            (replica, last) ->
                rivals.addAllAfter(replica, mayDrop.get(replica), FoldLimits.END_OF_TIME));
    for (EntityCheckpoint<S, E> start : startsBefore(base)) {
      if (!mayDrop.covers(start.fold().dropped())) {
        continue;
      }
      EntityMemory<S, E> memory;
      try {
        memory = storage.load(start, base.fold().vector(), List.of(RefoldNeed.of(rivals, false)));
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
        return memory.mayStoreCheckpoint()
            ? new EntityCheckpoint<>(
                fold.checkpoint(), base.covered(), base.position(), base.offsets())
            : null;
      }
    }
    return null;
  }

  /** Returns the starts of a fold that ends at a checkpoint, nearest first. */
  private List<EntityCheckpoint<S, E>> startsBefore(EntityCheckpoint<S, E> base) {
    List<EntityCheckpoint<S, E>> starts = new ArrayList<>();
    List<StoredCheckpoint> all = checkpoints.checkpoints(key);
    for (StoredCheckpoint stored : all) {
      EntityCheckpoint<S, E> start =
          stored.position() < base.position() ? storage.usable(stored) : null;
      if (start != null && base.fold().vector().covers(start.fold().vector())) {
        starts.add(start);
      }
    }
    if (all.get(all.size() - 1).position() < base.position()
        && storage.usable(all.get(all.size() - 1)) == null) {
      // After a deploy the oldest checkpoint may need a migration.
      starts.add(storage.earliest());
    }
    starts.add(storage.nothing());
    return starts;
  }
}
