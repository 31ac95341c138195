package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.engine.internal.fold.Reapplication;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.Schema;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One look-up in an entity's stored results, which it joins with the rows. It omits the events for
 * which something is missing. Single-threaded; blocks on the database.
 */
final class ResultReader<S, E> {
  /** The most blocks that are held in memory on the way back to a state. */
  private static final int MAX_BLOCKS = 256;

  private static final int INTERPOLATIONS = 4;

  private final EntityStorage<S, E> storage;
  private final ResultStore.View results;
  private final HybridTimestamp finalTime;
  private final List<PastEvent<S, E>> found = new ArrayList<>();
  private List<LogRow> atHand = List.of();
  private long bytesRead;
  private boolean readsStates = true;

  ResultReader(EntityStorage<S, E> storage, ResultStore.View results, HybridTimestamp finalTime) {
    this.storage = storage;
    this.results = results;
    this.finalTime = finalTime;
  }

  /** Spares reading rows of the entity that the caller has just read. */
  ResultReader<S, E> having(List<LogRow> rows) {
    atHand = rows;
    return this;
  }

  /** Returns the decoded size of the payloads that were read. */
  long bytesRead() {
    return bytesRead;
  }

  /** Returns consecutive events from an index, until {@code end} or beyond {@code maxBytes}. */
  List<PastEvent<S, E>> page(long from, long end, long maxBytes) {
    return tolerantly(() -> {
      for (long next = from; next < end && bytesRead <= maxBytes; next = from + found.size()) {
        ResultBlock block = results.floor(next);
        if (block == null || block.end() <= next) {
          return;
        }
        int to = (int) (Math.min(end, block.end()) - block.first());
        addOutcomes(block, IntStream.range((int) (next - block.first()), to).toArray());
      }
    });
  }

  /**
   * Returns events by their dots.
   *
   * @param previous null if states are not wanted
   */
  List<PastEvent<S, E>> events(Set<Dot> dots, ReaderStates.@Nullable Of<S> previous) {
    return tolerantly(() -> {
      TreeMap<Long, ResultBlock> blocks = new TreeMap<>();
      TreeSet<Dot> left = new TreeSet<>(dots);
      while (!left.isEmpty()) {
        ResultBlock block = blockOf(left.first());
        if (block == null) {
          ReplicaId replica = left.first().replica();
          left.removeIf(dot -> dot.replica().equals(replica)); // one fold finds the later ones too
        } else {
          blocks.put(block.first(), block);
          block.items().forEach(item -> left.remove(item.dot()));
        }
      }
      Set<Dot> open = new HashSet<>(dots); // blocks of different folds can overlap
      for (ResultBlock block : blocks.values()) {
        int[] offsets =
            IntStream.range(0, block.items().size())
                .filter(i -> open.remove(block.items().get(i).dot()))
                .toArray();
        if (previous == null) {
          addOutcomes(block, offsets);
        } else if (offsets.length > 0) {
          addWithStates(block, offsets, previous);
        }
      }
    });
  }

  private List<PastEvent<S, E>> tolerantly(Runnable read) {
    // If the fault is not in the stored results, the fold meets it again and reports it.
    storage.steps().run(FastPath.OUTCOME_READ, storage.key(), read);
    return found;
  }

  /**
   * Searches by index. The first probe finds the event of a single writer, or the only block.
   * Interpolation then suits writers that take turns, and bisection bounds the other cases.
   */
  private @Nullable ResultBlock blockOf(Dot dot) {
    long low = dot.sequence() - 1;
    long high = ResultSql.END;
    long probe = low < ResultWriter.BLOCK ? high : low;
    for (int step = 0; low <= high; step++) {
      ResultBlock block = results.floor(probe);
      long reached = block == null ? 0 : block.after().get(dot.replica());
      if (block == null || reached < dot.sequence()) {
        low = Math.max(probe + 1, block == null ? 0 : block.end());
      } else if (block.before().contains(dot)) {
        high = Math.min(probe, block.first()) - 1;
      } else {
        return block;
      }
      if (block != null && reached > 0 && step < INTERPOLATIONS) {
        probe = Math.max(low, Math.min(high, (dot.sequence() - 1) * block.end() / reached));
      } else {
        probe = high == ResultSql.END ? high : (low + high) >>> 1;
      }
    }
    return null;
  }

  private void addOutcomes(ResultBlock block, int[] offsets) {
    List<Folded<E>> outcomes = outcomes(block, offsets);
    for (int i = 0; i < offsets.length; i++) {
      add(block, offsets[i], outcomes.get(i), null);
    }
  }

  private void add(ResultBlock block, int offset, Folded<E> outcome, @Nullable S state) {
    found.add(
        new PastEvent<>(
            outcome,
            state,
            block.versionAt(offset + 1),
            block.lsnsAt(offset + 1),
            block.stateBytes()));
  }

  /** The events of a block before an offset. */
  private record Prefix(ResultBlock block, int end) {}

  /** Goes back to the nearest state, and applies the events from there. */
  private void addWithStates(ResultBlock last, int[] offsets, ReaderStates.Of<S> previous) {
    ReaderStates.Held<S> held = previous.within(last.versionAt(offsets[0]));
    Deque<Prefix> path = new ArrayDeque<>();
    Prefix prefix = new Prefix(last, offsets[offsets.length - 1] + 1);
    while (prefix != null && prefix.block().isForStates() && path.size() < MAX_BLOCKS) {
      path.addFirst(prefix);
      ResultBlock block = prefix.block();
      long offset = held == null ? -1 : held.events() - block.first();
      boolean continues =
          held != null
              && offset >= 0
              && offset <= prefix.end()
              && block.versionAt((int) offset).equals(held.version());
      S start = held != null && continues ? held.state() : stateBefore(block);
      if (start != null) {
        if (apply(start, continues ? (int) offset : 0, path, offsets)) {
          previous.put(found.getLast(), continues ? held : null);
        }
        return;
      }
      prefix = preceding(block);
    }
  }

  private @Nullable Prefix preceding(ResultBlock next) {
    ResultBlock block = results.floor(next.first() - 1);
    if (block == null || block.end() < next.first()) {
      return null;
    }
    int end = (int) (next.first() - block.first());
    return block.versionAt(end).equals(next.before()) ? new Prefix(block, end) : null;
  }

  private @Nullable S stateBefore(ResultBlock block) {
    EntityKind<?, E, S> kind = storage.kind();
    byte[] stored = block.state();
    if (stored != null && kind.states() != null && readsStates) {
      StateCodec<S> codec = kind.states().current();
      S state =
          storage
              .steps()
              .get(
                  FastPath.OUTCOME_READ,
                  storage.key(),
                  () -> codec.decode(stored, codec.version()));
      readsStates = state != null; // the reader's previous state may still serve
      return state;
    }
    return block.first() == 0 ? kind.model().emptyState() : null;
  }

  /**
   * Applies a path from an offset in its first block, and adds the wanted events of its last.
   *
   * @return false if it has met an opaque state, for which the caller must fold the journal
   */
  private boolean apply(S start, int firstOffset, Deque<Prefix> path, int[] wanted) {
    Lineage<S, E> state = Lineage.of(storage.kind().model(), start);
    for (int offset = firstOffset; !path.isEmpty() && !state.isOpaque(); offset = 0) {
      Prefix prefix = path.removeFirst();
      ResultBlock block = prefix.block();
      Reapplication<S, E> running =
          new Reapplication<>(
              storage.kind().model(),
              new FoldOptions(storage.key(), false),
              state,
              block.duplicates());
      for (Folded<E> outcome : outcomes(block, IntStream.range(offset, prefix.end()).toArray())) {
        running.apply(outcome, block.first() + offset);
        if (path.isEmpty() && Arrays.binarySearch(wanted, offset) >= 0) {
          if (state.isOpaque()) {
            return false;
          }
          add(block, offset, outcome, state.keep());
        }
        offset++;
      }
    }
    return !state.isOpaque();
  }

  private List<LogRow> rowsAt(long[] positions) {
    List<LogRow> known =
        atHand.stream().filter(row -> Arrays.binarySearch(positions, row.position()) >= 0).toList();
    return known.size() == positions.length
        ? known
        : storage.log().entityRowsAt(storage.key(), positions);
  }

  private List<Folded<E>> outcomes(ResultBlock block, int[] offsets) {
    if (offsets.length == 0) {
      return List.of();
    }
    long[] positions =
        Arrays.stream(offsets).mapToLong(i -> block.items().get(i).position()).sorted().toArray();
    Schema<E> schema = storage.kind().schema();
    Map<Dot, Schema.Read<E>> rows = new HashMap<>();
    for (LogRow row : rowsAt(positions)) {
      Schema.Read<E> read =
          schema.read(storage.key(), LoggedEvent.of(row, (LogEntry.Event) row.entry()));
      rows.put(read.record().dot(), read);
    }
    List<Folded<E>> outcomes = new ArrayList<>(offsets.length);
    long bytes = 0;
    for (int offset : offsets) {
      ResultBlock.Item item = block.items().get(offset);
      Schema.Read<E> read = rows.get(item.dot());
      if (read == null || read.event() == null) {
        throw new UnreadableException(
            "event " + item.dot() + " is compacted, erased or too new", null);
      }
      boolean isFinal = block.isFinal() || read.record().time().compareTo(finalTime) <= 0;
      outcomes.add(OutcomeCodec.decode(schema, read.event(), item.outcome(), isFinal));
      bytes += DecodedSize.of(read.record().payload());
    }
    bytesRead += bytes;
    return outcomes;
  }
}
