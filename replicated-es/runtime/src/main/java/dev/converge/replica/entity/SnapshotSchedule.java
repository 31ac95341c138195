package dev.converge.replica.entity;

import dev.converge.engine.internal.fold.UserCode;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.FastPath;
import dev.converge.replica.entity.storage.HistoryFold;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.entity.storage.SettledState;
import dev.converge.replica.entity.storage.TentativeSnapshots;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The schedule for writing an entity's snapshots. Confined to the entity's actor. */
final class SnapshotSchedule<S, E> {

  /** Events of so much heap take as long to fold again as the usual number of small ones. */
  private static final long HEAVY_BYTES = 8 << 20;

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final EntityStorage<S, E> storage;
  private final EntityHost host;

  /** The number of events that the last snapshot covers. */
  private long covered;

  /** The number of events before the last history mark; initially those released at load time. */
  private long marked;

  /** The number of events that the settled state covers. */
  private long settled;

  private long written;
  private boolean due;

  /** Null until the entity is loaded. */
  private @Nullable TentativeSnapshots<S, E> tentative;

  /**
   * A tentative snapshot that is stored as a final one once it is. Without it an entity that always
   * evicts ahead of finality would never get one.
   */
  private @Nullable EntitySnapshot<S, E> candidate;

  private long lateBeforeCandidate;

  SnapshotSchedule(EntityStorage<S, E> storage, EntityHost host) {
    this.key = storage.key();
    this.kind = storage.kind();
    this.storage = storage;
    this.host = host;
    this.written = host.nanoTime();
  }

  /**
   * Takes over from a fold of the journal.
   *
   * @param isAgain whether the last snapshot did not serve some events, which makes one due
   */
  void loaded(JournalFold<S, E> fold, boolean isAgain) {
    tentative = fold.tentative();
    candidate = null;
    due |= isAgain;
    if (!isAgain) {
      covered = fold.memory().coveredAtLoad();
      marked = covered;
      settled = fold.settledEvents();
    }
  }

  /** Writes a tentative snapshot if one is due after events were evicted. */
  void trimmed(EntityMemory<S, E> memory) {
    if (tentative == null || !memory.isTentative()) {
      return;
    }
    EntitySnapshot<S, E> snapshot = tentative.offer(memory, () -> Long.MAX_VALUE, 0);
    if (snapshot != null && (candidate == null || lateBeforeCandidate != memory.lateEvents())) {
      candidate = snapshot;
      lateBeforeCandidate = memory.lateEvents();
    }
  }

  /** Writes a final snapshot if one is due; the memory has all rows that the frontier needs. */
  void settled(EntityMemory<S, E> memory, Frontier frontier) {
    if (!memory.isTentative()) {
      candidate = null;
      if (isDue(memory, memory.replica().fold().released())) {
        write(memory);
      }
      writeSettledState(memory);
      return;
    }
    EntitySnapshot<S, E> next = candidate;
    if (next != null
        && next.fold().time().compareTo(memory.heldBack(frontier.finalTime())) <= 0
        && frontier.stable().covers(next.covered())) {
      candidate = null;
      // A late event since then may belong among the events that it covers.
      if (lateBeforeCandidate == memory.lateEvents() && isDue(memory, next.fold().size())) {
        write(memory, next.fold().size(), next::confirmed);
      }
    }
  }

  /** Stops at the number of events from which an entity gets a snapshot as it leaves memory. */
  private void writeSettledState(EntityMemory<S, E> memory) {
    long released = memory.replica().fold().released();
    if (released - Math.max(covered, settled) >= SettledState.SPACING
        && released - covered < host.checkpointEvents() / 10
        && !host.isRefolding(key)) {
      settled = released;
      SettledState.write(
          storage, memory, (mark, bytes) -> host.checkpoints().saveMark(key, mark, bytes));
    }
  }

  /** Returns whether few events are so large that a snapshot is much quicker to load. */
  private static boolean areHeavy(EntityMemory<?, ?> memory, long events) {
    long bytes = events * memory.trimmer().eventBytes();
    return bytes >= Math.max(HEAVY_BYTES, 4 * memory.stateSize().bytes());
  }

  private boolean isDue(EntityMemory<S, E> memory, long size) {
    return (due && size != covered)
        || ((size - covered >= host.checkpointEvents() || areHeavy(memory, size - covered))
            && host.nanoTime() - written >= host.checkpointInterval().toNanos());
  }

  /** Writes a snapshot as the entity leaves memory, if enough events are new. */
  void leaves(EntityMemory<S, E> memory) {
    long fresh = memory.replica().fold().released() - covered;
    if (tentative != null && memory.isTentative()) {
      tentative.leaves(memory);
    } else if (fresh > 0 && (fresh >= host.checkpointEvents() / 10 || areHeavy(memory, fresh))) {
      write(memory);
    }
  }

  private void write(EntityMemory<S, E> memory) {
    write(memory, memory.replica().fold().released(), memory::snapshot);
  }

  private void write(EntityMemory<S, E> memory, long size, Supplier<EntitySnapshot<S, E>> make) {
    written = host.nanoTime();
    covered = size;
    due = false;
    SnapshotCodec<S, E> snapshotCodec = kind.snapshotCodec();
    if (snapshotCodec == null || !memory.mayStoreSnapshot() || host.isRefolding(key)) {
      return;
    }
    if (!memory.isOpaque() || canEncode(memory)) {
      storage
          .steps()
          .run(FastPath.SNAPSHOT_WRITE, key, () -> store(memory, snapshotCodec, make.get()));
    }
  }

  /**
   * Tries an opaque state, whose snapshot costs a whole fold. A refusal is a warning only if the
   * model has not named the opaque field, which it does not for a transient one.
   */
  private boolean canEncode(EntityMemory<S, E> memory) {
    try {
      Objects.requireNonNull(kind.states()).current().encode(memory.replica().state());
      return true;
    } catch (Throwable e) {
      if (host.handlerChecks(kind.type().name()).warnings().isEmpty()) {
        storage.steps().failed(FastPath.SNAPSHOT_WRITE, key, e);
      } else {
        FastPath.SNAPSHOT_WRITE.failed(key, e);
      }
      return false;
    }
  }

  private void store(
      EntityMemory<S, E> memory, SnapshotCodec<S, E> codec, EntitySnapshot<S, E> snapshot) {
    if (snapshot.position() == 0) {
      return; // it would cover nothing
    }
    byte[] bytes = UserCode.call("the state codec", () -> codec.encode(snapshot));
    memory.stateSize().measured(DecodedSize.of(bytes));
    if (covered - marked >= HistoryFold.spacing(bytes, HistoryFold.SPACING)) {
      marked = covered;
      host.checkpoints().saveMark(key, HistoryFold.markOf(snapshot), bytes);
    }
    host.checkpoints().save(key, snapshot.position(), bytes);
  }
}
