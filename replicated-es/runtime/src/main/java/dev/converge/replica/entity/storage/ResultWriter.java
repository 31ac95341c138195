package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.Reapplication;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.memory.DecodedSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the results of one fold as it advances. A failure only ends the storing. Single-threaded;
 * blocks on the database.
 */
final class ResultWriter<S, E> {
  /** The most events of a block. */
  static final int BLOCK = 64;

  /** The same for a reader of states, who may have to apply all earlier events of the block. */
  private static final int STATES_BLOCK = 16;

  /** About the bytes of a journal row without its payload. */
  private static final int ROW_BYTES = 100;

  private static final int COMMIT_BYTES = 256 << 10;

  private final EntityStorage<S, E> storage;
  private final EntityKind<?, E, S> kind;
  private final EntityMemory<S, E> memory;
  private final ResultStore.View results;
  private final boolean isForStates;

  private final boolean hasSnapshot;
  private final List<ResultRow> pending = new ArrayList<>();
  private long pendingBytes;
  private boolean hasFailed;

  /** Null if no states are stored, or one has failed; the blocks serve readers without them. */
  private @Nullable StateCodec<S> states;

  /** The dots, the LSNs and the state before the next block. */
  private VersionVector version;

  private VersionVector lsns;
  private @Nullable S state;

  /** The bytes of rows since the last stored state, which pay for the next one. */
  private long credit;

  private long lastStateBytes;

  /** Creates a writer for about {@code expected} events, from the first one in memory. */
  ResultWriter(
      EntityStorage<S, E> storage,
      EntityMemory<S, E> memory,
      ResultStore.View results,
      boolean isForStates,
      boolean hasSnapshot,
      long expected) {
    this.credit = expected * ROW_BYTES; // without the first state, the first events stay unserved

    this.storage = storage;
    this.kind = storage.kind();
    this.memory = memory;
    this.results = results;
    this.isForStates = isForStates;
    this.states = isForStates && kind.states() != null ? kind.states().current() : null;
    this.hasSnapshot = hasSnapshot && kind.states() != null;
    this.version = memory.replica().fold().releasedVector();
    this.lsns = memory.positions().covered();
    this.state = states == null || version.isEmpty() ? null : memory.replica().checkpoint().state();
  }

  /** Adds the next events, which are in memory and whose outcomes are exact. */
  void add(List<Folded<E>> events) {
    int most = states == null ? BLOCK : STATES_BLOCK;
    int from = 0;
    for (int to = 1; to <= events.size() && !hasFailed; to++) {
      if (to == events.size()
          || to - from == most
          || events.get(to).isFinal() != events.get(from).isFinal()) {
        List<Folded<E>> block = events.subList(from, to);
        hasFailed =
            !storage.steps().run(FastPath.OUTCOME_WRITE, storage.key(), () -> addBlock(block));
        from = to;
      }
    }
    if (pendingBytes > COMMIT_BYTES) {
      flush();
    }
  }

  private void addBlock(List<Folded<E>> events) {
    IndexedFold<S, E> fold = memory.replica().fold();
    List<ResultBlock.Item> items = new ArrayList<>(events.size());
    for (Folded<E> one : events) {
      long position = memory.positions().positionOf(one.dot());
      items.add(
          new ResultBlock.Item(
              one.dot(), memory.lsnOf(one.dot()), position, OutcomeCodec.encode(kind, one)));
    }
    long payloadBytes = events.size() * memory.trimmer().payloadBytes() / fold.size();
    credit += payloadBytes + (long) ROW_BYTES * events.size();
    byte[] encoded = stateIfDue(payloadBytes);
    ResultBlock block =
        new ResultBlock(
            version,
            lsns,
            events.get(0).isFinal(),
            isForStates,
            encoded,
            memory.stateSize().bytes(),
            isForStates ? Reapplication.duplicatesFor(fold, events) : List.of(),
            items);
    ResultRow row = results.stamped(block, hasSnapshot && memory.isComplete());
    pending.add(row);
    pendingBytes += row.content().length;
    version = block.after();
    lsns = block.lsnsAt(items.size());
    state =
        states == null || memory.isOpaque()
            ? null
            : fold.stateAfter(items.getLast().dot()).orElseThrow();
  }

  /** A state takes at most half as much space as the rows that pay for it. */
  private byte @Nullable [] stateIfDue(long payloadBytes) {
    StateCodec<S> codec = states;
    S due = state;
    if (codec == null || due == null || memory.isOpaque() || credit < 2 * lastStateBytes) {
      return null;
    }
    byte[] bytes =
        storage
            .steps()
            .get(
                FastPath.OUTCOME_WRITE,
                storage.key(),
                () -> UserCode.call("the state codec", () -> codec.encode(due)));
    if (bytes == null) {
      states = null;
      return null;
    }
    lastStateBytes = bytes.length;
    memory.stateSize().measured(Math.toIntExact(DecodedSize.of(bytes) + payloadBytes));
    if (credit < 2 * lastStateBytes) {
      lastStateBytes += lastStateBytes / 2; // or a growing state would be encoded for every block
      return null;
    }
    credit = 0;
    return bytes;
  }

  /** Stores the blocks that were added. */
  void flush() {
    if (!pending.isEmpty()) {
      results.save(List.copyOf(pending), HistoryFold.Position.of(version).events());
      pending.clear();
      pendingBytes = 0;
    }
  }
}
