package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the events of one partition by their position in the feed, without reading their payloads.
 * It caches timestamps, so it may still report an event that compaction has since removed. Not
 * thread-safe; blocks on the database.
 */
public final class EventIndex {
  private static final int BLOCK = StretchTimes.STRETCH;

  /** For each log, at 4 KB each: enough for a reader at the end and one that is catching up. */
  private static final int CACHED_BLOCKS = 4;

  private static final int MARKS_PAGE = 1_000;

  /** The log reads that the index needs; see {@link ReplicaLog}. */
  interface Logs {
    VersionVector held();

    List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes);

    List<LogRow> marks(long afterPosition, int maxRows);
  }

  private final Logs logs;
  private final FinalRows.Holes holes;
  private final StretchTimes times;

  /** The packed timestamps of rows by block, least recently used first; 0 if it is no event. */
  private final Map<ReplicaId, Map<Long, long[]>> blocks = new HashMap<>();

  /** The sorted LSNs of the rows that are not events. Compaction never removes them. */
  private final Map<ReplicaId, List<Long>> marks = new HashMap<>();

  private long lastMarkPosition;
  private VersionVector indexed = VersionVector.empty();

  EventIndex(Logs logs, FinalRows.Holes holes) {
    this.logs = logs;
    this.holes = holes;
    this.times = new StretchTimes(holes::spans);
  }

  /** Returns an index of a journal. It reads nothing until it is used. */
  public static EventIndex of(ReplicaLog journal, FinalRows.Holes holes) {
    return new EventIndex(
        new Logs() {
          @Override
          public VersionVector held() {
            return journal.held();
          }

          @Override
          public List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes) {
            return journal.log(origin, after, maxRows, maxBytes);
          }

          @Override
          public List<LogRow> marks(long afterPosition, int maxRows) {
            return journal.marks(afterPosition, maxRows);
          }
        },
        holes);
  }

  /** Returns the partition's logs as far as they are held now. */
  List<Log> logs() {
    VersionVector held = logs.held();
    if (!held.equals(indexed)) {
      readMarks();
      indexed = held;
    }
    List<Log> all = new ArrayList<>();
    held.forEach((origin, end) -> all.add(new Log(origin, end)));
    return all;
  }

  /** Drops the cached timestamps, so that no event is reported that is compacted by now. */
  void refresh() {
    blocks.clear();
  }

  private void readMarks() {
    List<LogRow> page = logs.marks(lastMarkPosition, MARKS_PAGE);
    while (!page.isEmpty()) {
      for (LogRow row : page) {
        List<Long> known = marks.computeIfAbsent(row.origin(), _ -> new ArrayList<>());
        int at = Collections.binarySearch(known, row.lsn());
        if (at < 0) {
          known.add(-at - 1, row.lsn());
        }
        lastMarkPosition = row.position();
      }
      page = logs.marks(lastMarkPosition, MARKS_PAGE);
    }
  }

  /** One log up to a fixed end. */
  final class Log {
    private final ReplicaId origin;
    private final long end;

    private Log(ReplicaId origin, long end) {
      this.origin = origin;
      this.end = end;
    }

    ReplicaId origin() {
      return origin;
    }

    /** Returns an LSN up to which no event follows the position: a block boundary, or the end. */
    long seek(FeedPlace position) {
      long before = Math.max(0, position.time().packed() - 1);
      return times.noneLaterUpTo(origin, HybridTimestamp.ofPacked(before), end);
    }

    /** Returns a lower bound on the times of the events after an LSN; null if there are none. */
    @Nullable HybridTimestamp earliest(long after) {
      return after < end ? times.earliest(origin, after, end) : null;
    }

    /**
     * Visits those events of the next block that follow a position and are not later than a time.
     *
     * @param after a block boundary
     * @return the LSN at which the block ends
     */
    long scan(long after, FeedPlace position, long latestPacked, Consumer<FeedPlace> visitor) {
      long[] block = block(after);
      long earliestPacked = Math.max(1, position.time().packed());
      for (int i = 0; i < block.length; i++) {
        if (block[i] >= earliestPacked && block[i] <= latestPacked) {
          FeedPlace place =
              new FeedPlace(HybridTimestamp.ofPacked(block[i]), origin, after + i + 1);
          if (MergedCursor.follows(place, position)) {
            visitor.accept(place);
          }
        }
      }
      return after + block.length;
    }

    private long[] block(long after) {
      Map<Long, long[]> cached = blocks.computeIfAbsent(origin, _ -> new LinkedHashMap<>());
      long[] known = cached.remove(after);
      int filled = known == null ? 0 : known.length;
      int length = (int) Math.min(BLOCK, end - after);
      long[] block = known == null ? new long[length] : Arrays.copyOf(known, length);
      if (filled < length) {
        holes
            .spans(origin, after + filled + 1, after + length, 1)
            .forEach((row, span) -> block[(int) (row - after)] = span.earliest().packed());
      }
      cached.put(after, block);
      if (cached.size() > CACHED_BLOCKS) {
        cached.remove(cached.keySet().iterator().next());
      }
      return block;
    }

    /** Counts the events up to a position, and the compacted ones wherever they were. */
    long countUpTo(FeedPlace position) {
      long read = seek(position);
      long[] later = {0};
      HybridTimestamp earliest = earliest(read);
      while (earliest != null && earliest.compareTo(position.time()) <= 0) {
        read = scan(read, position, Long.MAX_VALUE, _ -> later[0]++);
        earliest = earliest(read);
      }
      return read - later[0] - marksUpTo(read) + holesAfter(read);
    }

    private int marksUpTo(long lsn) {
      int at = Collections.binarySearch(marks.getOrDefault(origin, List.of()), lsn);
      return at < 0 ? -at - 1 : at + 1;
    }

    private long holesAfter(long lsn) {
      long last = lsn < end ? Math.min(end, holes.firstFullLsn(origin) - 1) : 0;
      return last > lsn ? last - lsn - holes.count(origin, lsn, last + 1) : 0;
    }

    boolean isCompacted() {
      return holes.firstFullLsn(origin) > 1;
    }

    List<LogRow> rows(long after, int maxRows, long maxBytes) {
      return logs.log(origin, after, maxRows, maxBytes);
    }
  }
}
