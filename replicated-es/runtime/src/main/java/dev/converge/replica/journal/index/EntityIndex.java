package dev.converge.replica.journal.index;

import dev.converge.replica.sql.IdOrder;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The positions of each entity's newest rows, kept in memory until enough of them have gathered to
 * be written to the table {@code entity_run} as sorted runs: the idea of the log-structured
 * merge-tree (O'Neil et al., 1996). An index that took each row at once would touch a page of the
 * file for each, and cost more than all the rest of a commit.
 *
 * <pre>
 * fresh     rows of the last commits
 * freezing  rows that are being written as runs, some entities with each commit
 * </pre>
 *
 * <p>What is not in a run yet is found again at a start by the positions after {@code indexed_to}:
 * at most two times {@link #FULL} rows. One thread adds; any may read or remove.
 */
public final class EntityIndex {
  /** The number of rows that are turned into runs together, divided among a node's partitions. */
  public static final int FULL = 16_384;

  private static final int LEAST_FULL = 512;

  /** The least number of entities whose runs are written in one commit. */
  private static final int SLICE = 256;

  private volatile Part fresh = new Part();
  private volatile Part freezing = new Part();

  private final int full;
  private final StoredKeyFilter keys;

  private final AtomicLong version = new AtomicLong();

  private int freshRows;
  private long freshTo;
  private long freezingTo;

  /** The last key of the slices written so far; null if nothing is freezing. */
  private @Nullable String writtenTo;

  /** Creates the index of one of so many partitions. */
  public EntityIndex(int partitions) {
    this.full = Math.max(LEAST_FULL, FULL / partitions);
    this.keys = new StoredKeyFilter(partitions);
  }

  /** The entities of one generation, for look-ups by hash and for listing in order. */
  private static final class Part {
    final Map<String, Positions> byKey = new ConcurrentHashMap<>();
    final ConcurrentNavigableMap<String, Positions> sorted =
        new ConcurrentSkipListMap<>(IdOrder.BY_CODE_POINT);
  }

  /** Ascending positions of one entity. */
  private static final class Positions {
    private static final long INCOMPLETE = -1;

    private long[] positions = new long[1];
    private int size;

    /** The {@link EntityIndex#version} during which these are all rows that the entity has had. */
    private long completeIn;

    Positions(long completeIn) {
      this.completeIn = completeIn;
    }

    synchronized int before(long position, long version) {
      return completeIn == version
          ? Math.max(-1, Arrays.binarySearch(positions, 0, size, position))
          : -1;
    }

    synchronized void add(long position) {
      if (size > 0 && positions[size - 1] >= position) {
        insert(position);
        return;
      }
      grow();
      positions[size++] = position;
    }

    private void grow() {
      if (size == positions.length) {
        positions = Arrays.copyOf(positions, size * 2);
      }
    }

    private void insert(long position) {
      int at = Arrays.binarySearch(positions, 0, size, position);
      if (at < 0) {
        grow();
        System.arraycopy(positions, -at - 1, positions, -at, size + at + 1);
        positions[-at - 1] = position;
        size++;
      }
    }

    synchronized long[] all() {
      return Arrays.copyOf(positions, size);
    }

    synchronized long last() {
      return size == 0 ? 0 : positions[size - 1];
    }

    synchronized void remove(Set<Long> gone) {
      completeIn = INCOMPLETE;
      int kept = 0;
      for (int i = 0; i < size; i++) {
        if (!gone.contains(positions[i])) {
          positions[kept++] = positions[i];
        }
      }
      size = kept;
    }
  }

  /**
   * The runs to write with the next commit.
   *
   * @param runs ascending positions of each entity
   * @param end null if more slices follow; else all up to this position is in runs with this one
   */
  public record Slice(Map<String, long[]> runs, @Nullable Long end) {}

  /** Indexes a committed row. */
  public void add(String key, long position) {
    Positions positions = fresh.byKey.get(key);
    if (positions == null) {
      positions = new Positions(keys.isNew(key) ? version() : Positions.INCOMPLETE);
      keys.add(key);
      fresh.byKey.put(key, positions);
      fresh.sorted.put(key, positions);
    }
    positions.add(position);
    freshRows++;
    freshTo = Math.max(freshTo, position);
  }

  /** See {@code ReplicaLog.rowsBefore}. */
  public int rowsBefore(String key, long position) {
    Positions newest = fresh.byKey.get(key);
    return newest == null ? -1 : newest.before(position, version());
  }

  /** Resets the state after all rows were dropped. */
  public void clear() {
    runsChanged();
    fresh = new Part();
    freezing = new Part();
    freshRows = 0;
    freshTo = 0;
    writtenTo = null;
  }

  /**
   * Returns the slice to write with the next commit, if any; call {@link #written} afterwards.
   *
   * @param rows the number of rows in that commit
   */
  public @Nullable Slice next(int rows) {
    if (writtenTo == null) {
      if (freshRows < full) {
        return null;
      }
      // Readers look at 'fresh' first: for a moment both are the same, and none is missed.
      freezing = fresh;
      fresh = new Part();
      freshRows = 0;
      freezingTo = freshTo;
      writtenTo = "";
    }
    // Faster than entities come, or the index would grow for as long as a bulk load lasts.
    int size = Math.max(SLICE, 2 * rows);
    Map<String, long[]> runs = new LinkedHashMap<>();
    boolean first = writtenTo.isEmpty();
    Iterator<Map.Entry<String, Positions>> rest =
        freezing.sorted.tailMap(writtenTo, first).entrySet().iterator();
    while (rest.hasNext() && runs.size() < size) {
      Map.Entry<String, Positions> entity = rest.next();
      runs.put(entity.getKey(), entity.getValue().all());
    }
    return new Slice(runs, rest.hasNext() ? null : freezingTo);
  }

  /** Returns a number that changes whenever runs get positions that this index does not have. */
  long version() {
    return version.get();
  }

  /** Changes the {@link #version}, after the commit of such runs. */
  public void runsChanged() {
    version.incrementAndGet();
  }

  /** Records that a slice is committed. */
  public void written(Slice slice) {
    if (slice.end() != null) {
      runsChanged(); // first: a reader that no longer finds the rows here must see the new version
      freezing = new Part();
      writtenTo = null;
    } else {
      for (String key : slice.runs().keySet()) {
        writtenTo = key;
      }
    }
  }

  /**
   * Returns the positions of an entity that may be in no run yet, ascending. To be asked before the
   * runs are read.
   */
  public long[] positions(String key) {
    Positions newest = fresh.byKey.get(key);
    Positions older = freezing.byKey.get(key);
    long[] last = newest == null ? new long[0] : newest.all();
    long[] first = older == null || older == newest ? new long[0] : older.all();
    return merged(first, last);
  }

  /** Returns the union of two ascending lists. */
  public static long[] merged(long[] a, long[] b) {
    if (a.length == 0 || b.length == 0) {
      return a.length == 0 ? b : a;
    }
    long[] all = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, all, a.length, b.length);
    if (a[a.length - 1] < b[0]) {
      return all;
    }
    return Arrays.stream(all).sorted().distinct().toArray();
  }

  /** Returns the highest position of an entity that may be in no run yet; 0 if there is none. */
  long highest(String key) {
    Positions newest = fresh.byKey.get(key);
    Positions older = freezing.byKey.get(key);
    return Math.max(newest == null ? 0 : newest.last(), older == null ? 0 : older.last());
  }

  /** Returns the first keys with a prefix, from one on, that have such rows, sorted. */
  List<String> keysFrom(String prefix, String from, int limit) {
    TreeSet<String> keys = new TreeSet<>(IdOrder.BY_CODE_POINT);
    for (Part part : List.of(fresh, freezing)) {
      int found = 0;
      for (Map.Entry<String, Positions> entity : part.sorted.tailMap(from, true).entrySet()) {
        if (!entity.getKey().startsWith(prefix)) {
          break;
        }
        if (entity.getValue().last() > 0) {
          keys.add(entity.getKey());
          if (++found == limit) {
            break;
          }
        }
      }
    }
    return keys.stream().limit(limit).toList();
  }

  /** Returns the filter of all stored keys; {@link #add} keeps it up to date for rows. */
  public StoredKeyFilter keys() {
    return keys;
  }

  /** Forgets rows that were removed from the journal. */
  public void remove(String key, Set<Long> gone) {
    Positions newest = fresh.byKey.get(key);
    Positions older = freezing.byKey.get(key);
    if (newest != null) {
      newest.remove(gone);
    }
    if (older != null) {
      older.remove(gone);
    }
  }
}
