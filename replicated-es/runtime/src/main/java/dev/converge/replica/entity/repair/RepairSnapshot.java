package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.FoldStart;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LoggedEvent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Works out the one snapshot from which an entity is folded again, at this node or at a peer.
 * Changes nothing; blocks on the database.
 */
final class RepairSnapshot<S, E> {
  private final String key;
  private final EntityKind<?, E, S> kind;
  private final CheckpointStore store;
  private final EntityStorage<S, E> storage;

  /**
   * A new start for the entity.
   *
   * @param snapshot replaces all others; empty to fold from the first event
   * @param changesState whether it gives another state than the stored snapshots do
   */
  record Plan(Optional<StoredSnapshot> snapshot, boolean changesState) {}

  /** Creates the instance for an entity whose type stores snapshots. */
  RepairSnapshot(
      String key, EntityKind<?, E, S> kind, EntityEnvironment parts, OptionalSteps steps) {
    this.key = key;
    this.kind = kind;
    this.store = parts.checkpoints();
    this.storage = new EntityStorage<>(key, kind, parts.log(), store, steps);
  }

  /** Plans to keep only the snapshot that replaces compacted events, if there is one. */
  Plan fromOwnHistory() {
    EntitySnapshot<S, E> earliest = storage.earliest();
    Optional<StoredSnapshot> base =
        earliest.fold().size() == 0
            ? Optional.empty()
            : Optional.of(
                store.checkpoints(key).stream()
                    .filter(one -> one.position() == earliest.position())
                    .findFirst()
                    .orElseThrow());
    return new Plan(base, changesState(storage.load(earliest, FoldLimits.DEFAULT)));
  }

  /** Returns the events that a peer's snapshot has to cover here; null if that is unknown. */
  @Nullable VersionVector compacted() {
    List<StoredSnapshot> all = store.checkpoints(key);
    if (FoldStart.isComplete(all, storage.rows(), store::compactedLogs)) {
      return VersionVector.empty();
    }
    for (int i = all.size() - 1; i >= 0; i--) {
      VersionVector dots = FoldStart.dotsOf(all.get(i));
      if (dots != null) {
        return dots;
      }
    }
    return null;
  }

  /**
   * Folds a snapshot for a peer, from this node's earliest start. It covers what either node has
   * compacted: both are final, stable prefixes of one order, so the longer one contains the other.
   * It keeps the events above the floor as conflicting events, and so serves every event to come.
   *
   * @param compacted the peer's {@link #compacted}; null for all that is final and stable
   * @param frontier read before this call
   * @return null if both nodes have the whole history
   */
  byte @Nullable [] forPeer(@Nullable VersionVector compacted, Frontier frontier) {
    EntitySnapshot<S, E> earliest = storage.earliest();
    EntityMemory<S, E> memory = storage.load(earliest, FoldLimits.NONE);
    IndexedFold<S, E> fold = memory.replica().fold();
    VersionVector prefix =
        compacted == null
            ? memory.positions().stableUpTo(frontier.stable())
            : compacted.merge(earliest.fold().vector());
    VersionVector floor = memory.positions().dotsUpTo(frontier.floor());
    fold.markFinal(
        memory
            .parked()
            .heldBack(compacted == null ? frontier.finalTime() : FoldLimits.END_OF_TIME));
    fold.release(prefix, List.of(CausalContext.of(floor)), floor);
    memory.positions().release(fold.releasedVector());
    if (!memory.mayStoreSnapshot()
        || (compacted == null ? fold.released() == 0 : !fold.releasedVector().covers(compacted))) {
      throw new EntityUnavailableException(
          "the node does not have all compacted events yet, or its code cannot read them", null);
    }
    return fold.released() == 0
        ? null
        : Objects.requireNonNull(kind.snapshotCodec()).encode(memory.snapshot());
  }

  /**
   * Plans to adopt a peer's snapshot.
   *
   * @throws dev.converge.entity.internal.types.WireException if the deployed code would not have
   *     written it
   * @throws UnreadableException if this journal lacks an event after it, or has one that needs an
   *     older snapshot
   */
  Plan fromPeer(byte[] bytes) {
    EntitySnapshot<S, E> theirs = Objects.requireNonNull(kind.snapshotCodec()).decode(bytes);
    Iterable<LoggedEvent> rows = storage.rows();
    long position = 0;
    for (StoredSnapshot own : store.checkpoints(key)) {
      position = own.position(); // that of the oldest, which may be past all remaining rows
    }
    for (LoggedEvent row : rows) {
      if (!theirs.fold().vector().contains(row.record().dot())) {
        position = row.position() - 1;
        break;
      }
      position = Math.max(position, row.position());
    }
    long start = position;
    EntityMemory<S, E> memory =
        storage.load(new EntitySnapshot<>(theirs.fold(), theirs.covered(), start), null, List.of());
    if (memory == null) {
      throw new UnreadableException(
          "an event of " + Keys.shown(key) + " needs an older snapshot than the peer's", null);
    }
    return new Plan(
        Optional.of(new StoredSnapshot(SnapshotHeader.movedTo(start, bytes), start)),
        changesState(memory));
  }

  /** Also proves that the new start can be folded, before the old snapshots are given up. */
  private boolean changesState(EntityMemory<S, E> refolded) {
    StateCodec<S> codec = Objects.requireNonNull(kind.type().states());
    byte[] after = StoredStates.canonical(codec, refolded.replica().state());
    try {
      EntityMemory<S, E> before = storage.load();
      return before.replica().vector().equals(refolded.replica().vector())
          && !Arrays.equals(after, StoredStates.canonical(codec, before.replica().state()));
    } catch (IncompatibleDataException | UnreadableException | FoldException hadNoState) {
      return true;
    }
  }
}
