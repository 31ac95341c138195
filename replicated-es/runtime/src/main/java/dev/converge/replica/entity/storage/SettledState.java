package dev.converge.replica.entity.storage;

import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state after an entity's final events, from which reads start until a snapshot is due. It is a
 * history mark, because an earlier snapshot would let compaction delete short histories. Only
 * built-in entities have one, as others follow changed code until their first snapshot.
 */
public final class SettledState {
  /** The number of events after which it is written again. */
  public static final int SPACING = 16;

  /** A larger state takes longer to write than the events take to fold. */
  private static final long MAX_HEAP_BYTES = 64 << 10;

  private static final HistoryMark KEY = new HistoryMark(HistoryMark.SETTLED_STATE, 0, "");

  private SettledState() {}

  /** Returns the stored one, or null. Blocks on the database. */
  static <S, E> @Nullable EntitySnapshot<S, E> read(EntityStorage<S, E> storage) {
    if (!storage.kind().isBuiltIn() || !storage.log().mayHave(storage.key())) {
      return null;
    }
    byte[] bytes = storage.snapshotStore().checkpoint(storage.key(), KEY).orElse(null);
    return bytes == null ? null : storage.usable(new StoredSnapshot(bytes, 0));
  }

  /** Passes the state after a memory's released events to {@code save}, if it is worth storing. */
  public static <S, E> void write(
      EntityStorage<S, E> storage,
      EntityMemory<S, E> memory,
      BiConsumer<HistoryMark, byte[]> save) {
    EntityKind<?, E, S> kind = storage.kind();
    SnapshotCodec<S, E> codec = kind.snapshotCodec();
    if (!kind.isBuiltIn()
        || codec == null
        || memory.isTentative()
        || !memory.mayStoreSnapshot()
        || memory.stateSize().bytes() > MAX_HEAP_BYTES) {
      return;
    }
    storage
        .steps()
        .run(
            FastPath.SETTLED_STATE,
            storage.key(),
            () -> {
              EntitySnapshot<S, E> snapshot = memory.snapshot();
              String dots = HistoryFold.markOf(snapshot).dots();
              save.accept(
                  new HistoryMark(KEY.events(), snapshot.position(), dots), codec.encode(snapshot));
            });
  }
}
