package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.CborRecords;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the snapshots of events that are not final. They are only a cache: a late event can make
 * one useless, which the fold that starts from it finds out.
 *
 * <p>They are stored as marks with the key {@code -1 - slot}. A snapshot replaces the one in the
 * slot of the highest bit that has changed in the number of events. So an entity has O(log n) of
 * them, spaced in proportion to their age, as in the Tower of Hanoi backup scheme. Single-threaded.
 */
public final class TentativeSnapshots<S, E> {

  /** Large snapshots are written so rarely that they cost each event at most this many bytes. */
  private static final int BYTES_AN_EVENT = 100;

  /**
   * Small snapshots are written more often than the spacing, as long as they cost each event at
   * most this many bytes. A restart would otherwise fold a full spacing for each of many entities.
   */
  private static final int CHEAP_BYTES_AN_EVENT = 4;

  /** Beyond the slots that the number of events selects. */
  private static final int READERS_SLOT = Long.SIZE;

  private static final int SUMMARY_SLOT = READERS_SLOT + 1;

  /** The number of slots after that one, for the positions of late authors. */
  private static final int AUTHOR_SLOTS = 31;

  private final EntityStorage<S, E> storage;
  private final FoldLimits limits;
  private long covered;
  private int lastBytes;

  /** The least number of events to the next attempt; it doubles with each failure in a row. */
  private long pause;

  /**
   * Creates the writer.
   *
   * @param covered the number of events that the fold's start covers
   */
  TentativeSnapshots(EntityStorage<S, E> storage, FoldLimits limits, long covered) {
    this.storage = storage;
    this.limits = limits;
    this.covered = covered;
  }

  /** Returns whether a mark is a tentative snapshot. */
  static boolean isTentative(HistoryMark mark) {
    return mark.events() < 0;
  }

  static boolean isSummary(HistoryMark mark) {
    return mark.events() == -1L - SUMMARY_SLOT;
  }

  /**
   * Writes a snapshot if one is due.
   *
   * @param position gives a position before every row that the memory has not taken in
   * @param remaining the number of events about to be folded, which would soon outdate it
   * @return the snapshot, or null if none was written
   */
  public @Nullable EntitySnapshot<S, E> offer(
      EntityMemory<S, E> memory, LongSupplier position, long remaining) {
    long due = Math.max(Math.max(spacing(), pause), remaining / 2);
    return fresh(memory) < due ? null : write(memory, position.getAsLong());
  }

  private int spacing() {
    int bySize =
        Math.max(
            Math.min(limits.spacing(), lastBytes / CHEAP_BYTES_AN_EVENT),
            lastBytes / BYTES_AN_EVENT);
    return Math.max(1, Math.max(limits.fewEvents(), bySize));
  }

  /** Writes a snapshot as the entity leaves memory, if enough events are new. */
  public void leaves(EntityMemory<S, E> memory) {
    if (fresh(memory) >= Math.max(1, limits.fewEvents())) {
      write(memory, Long.MAX_VALUE);
    }
  }

  /** Writes the snapshot from which a reader of the newest history continues. */
  void writeForReaders(EntityMemory<S, E> memory, long position, ResultStore.View results) {
    if (storage.kind().snapshotCodec() != null && memory.mayStoreSnapshot() && !memory.isOpaque()) {
      write(
          memory,
          () -> memory.thinSnapshot(position),
          READERS_SLOT,
          ifSmall(memory, results::saveMark));
    }
  }

  /** Writes the snapshot that serves late writes with these contexts; see {@link LateWrites}. */
  void writeSummary(EntityMemory<S, E> memory, long position, List<CausalContext> contexts) {
    if (mayWrite(memory)) {
      covered = memory.replica().fold().released();
      write(memory, () -> memory.summary(position, contexts), SUMMARY_SLOT, this::save);
    }
  }

  /**
   * Writes a snapshot at an author's position, if it is much quicker to read than to fold again.
   *
   * @param isCostly whether the fold has read far more rows than it has folded
   */
  void writeForAuthors(EntityMemory<S, E> memory, long position, boolean isCostly) {
    if (mayWrite(memory)) {
      long stretch = memory.replica().fold().released() / limits.batch();
      write(
          memory,
          () -> memory.thinSnapshot(position),
          SUMMARY_SLOT + 1 + (int) (stretch % AUTHOR_SLOTS),
          isCostly ? this::save : ifSmall(memory, this::save));
    }
  }

  private BiConsumer<HistoryMark, byte[]> ifSmall(
      EntityMemory<S, E> memory, BiConsumer<HistoryMark, byte[]> save) {
    return (mark, bytes) -> {
      if (bytes.length <= fresh(memory) * BYTES_AN_EVENT) {
        save.accept(mark, bytes);
      }
    };
  }

  private boolean mayWrite(EntityMemory<S, E> memory) {
    // A deferred event is known to make it useless.
    return storage.kind().snapshotCodec() != null
        && !memory.hasDeferred()
        && storage.mayStore(memory);
  }

  private long fresh(EntityMemory<S, E> memory) {
    return memory.replica().fold().released() - covered;
  }

  private @Nullable EntitySnapshot<S, E> write(EntityMemory<S, E> memory, long position) {
    if (!mayWrite(memory)) {
      return null;
    }
    long size = memory.replica().fold().released();
    int slot = Long.SIZE - 1 - Long.numberOfLeadingZeros(size ^ covered);
    covered = size;
    return write(memory, () -> memory.thinSnapshot(position), slot, this::save);
  }

  private void save(HistoryMark mark, byte[] bytes) {
    storage.snapshotStore().saveMark(storage.key(), mark, bytes);
  }

  private @Nullable EntitySnapshot<S, E> write(
      EntityMemory<S, E> memory,
      Supplier<EntitySnapshot<S, E>> make,
      int slot,
      BiConsumer<HistoryMark, byte[]> save) {
    EntitySnapshot<S, E> written =
        storage
            .steps()
            .get(
                FastPath.MARK_WRITE,
                storage.key(),
                () -> write(memory, make.get().tentative(), slot, save));
    pause = written == null ? 2 * Math.max(pause, spacing()) : 0;
    return written;
  }

  private EntitySnapshot<S, E> write(
      EntityMemory<S, E> memory,
      EntitySnapshot<S, E> snapshot,
      int slot,
      BiConsumer<HistoryMark, byte[]> save) {
    SnapshotCodec<S, E> snapshotCodec = Objects.requireNonNull(storage.kind().snapshotCodec());
    byte[] bytes = UserCode.call("the state codec", () -> snapshotCodec.encode(snapshot));
    lastBytes = bytes.length;
    memory.stateSize().measured(DecodedSize.of(bytes));
    String dots = CborRecords.vector(snapshot.fold().vector());
    save.accept(new HistoryMark(-1L - slot, snapshot.position(), dots), bytes);
    return snapshot;
  }
}
