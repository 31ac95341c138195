package dev.converge.replica.entity.repair;

import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.snapshot.SnapshotHeader;
import org.jspecify.annotations.Nullable;

/** Folds the one snapshot that can replace all events of an idle entity. Changes nothing. */
final class IdleSnapshot {
  private IdleSnapshot() {}

  /**
   * Returns the snapshot, or null if any event has to stay. Blocks on the database.
   *
   * @param frontier read before this call, so that the journal has every event that is concurrent
   *     with one below its floor
   * @param isShort whether every member reads {@linkplain SnapshotHeader#shortened short} snapshots
   */
  static <S, E> @Nullable StoredSnapshot of(
      String key,
      EntityKind<?, E, S> kind,
      EntityEnvironment parts,
      OptionalSteps steps,
      Frontier frontier,
      boolean isShort) {
    SnapshotCodec<S, E> codec = kind.snapshotCodec();
    if (codec == null) {
      return null;
    }
    EntityStorage<S, E> storage =
        new EntityStorage<>(key, kind, parts.log(), parts.checkpoints(), steps);
    EntityMemory<S, E> memory = storage.load();
    if (!memory.isComplete() || memory.hasDeferred() || memory.isOpaque()) {
      return null;
    }
    memory.advance(frontier, Long.MAX_VALUE, null);
    if (memory.isTentative() || !memory.mayStoreSnapshot()) {
      return null;
    }
    EntitySnapshot<S, E> snapshot = memory.snapshot();
    FoldCheckpoint<S, E> fold = snapshot.fold();
    // Whoever decides an open conflict may want to see its history.
    if (!fold.dropped().covers(memory.replica().vector())
        || !frontier.floor().covers(snapshot.covered())
        || !fold.conflicts().isEmpty()) {
      return null;
    }
    byte[] bytes = codec.encode(snapshot);
    StoredSnapshot stored =
        new StoredSnapshot(isShort ? SnapshotHeader.shortened(bytes) : bytes, snapshot.position());
    // It becomes the only copy of the events, and a custom codec is not verified as it writes.
    return storage.usable(stored) == null ? null : stored;
  }
}
