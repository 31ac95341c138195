package dev.converge.node.store.internal.disk;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the live part of the store's log, which begins at the oldest row that its bucket's saved
 * state does not include. Once the buckets with the oldest rows are rewritten, the start of the log
 * can be deleted. Not thread-safe; O(1) for each row.
 */
public final class LogWindow {
  /** The position of a bucket's first row: its number, and how many bytes were logged before it. */
  private record Start(long number, long bytesBefore) {}

  /** The first rows by bucket, oldest first, since rows are only appended. */
  private final LinkedHashMap<Integer, Start> starts = new LinkedHashMap<>();

  private long logged;
  private long dropped;

  /** Records an appended row. */
  public void added(int bucket, long number, int bytes) {
    starts.computeIfAbsent(bucket, _ -> new Start(number, logged));
    logged += bytes;
  }

  /** Marks a bucket's rows as obsolete after its state was saved. */
  public void saved(int bucket) {
    starts.remove(bucket);
  }

  /** Returns whether a saved state of its bucket has replaced a row. */
  public boolean isObsolete(int bucket, long number) {
    Start start = starts.get(bucket);
    return start == null || number < start.number();
  }

  /** Returns the bytes from the oldest live row to the end. */
  public long bytes() {
    return logged - bytesBefore();
  }

  private long bytesBefore() {
    Map.Entry<Integer, Start> oldest = oldest();
    return oldest == null ? logged : oldest.getValue().bytesBefore();
  }

  /** Returns the bytes before the oldest live row. */
  public long unusedBytes() {
    return bytesBefore() - dropped;
  }

  /**
   * Returns the number of the oldest live row.
   *
   * @param next the number of the next row, which is returned if none is live
   */
  public long start(long next) {
    Map.Entry<Integer, Start> oldest = oldest();
    return oldest == null ? next : oldest.getValue().number();
  }

  /** Records that the rows before the oldest live one are deleted. */
  public void dropped() {
    dropped = bytesBefore();
  }

  /** Returns the buckets with the oldest rows, at most {@code limit}. */
  public List<Integer> oldest(int limit) {
    return starts.keySet().stream().limit(limit).toList();
  }

  private Map.@Nullable Entry<Integer, Start> oldest() {
    var entries = starts.entrySet().iterator();
    return entries.hasNext() ? entries.next() : null;
  }
}
