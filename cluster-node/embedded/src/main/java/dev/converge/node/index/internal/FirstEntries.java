package dev.converge.node.index.internal;

import dev.converge.node.index.internal.KeyRange.Position;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the first matches of a query after a cursor. Single-threaded. */
final class FirstEntries {
  /** The entries that a scan reads before it considers skipping. */
  static final int BATCH = 128;

  private final IndexDefinition index;
  private final IndexSelection selection;
  private final @Nullable Position cursor;
  private final int limit;
  private final NavigableSet<Position> first;
  private long read;

  /** The entries of an index. */
  interface Source<E extends Exception> {
    /** Returns the first entries of a range in the query's direction; fewer only at its end. */
    List<Position> scan(KeyRange range, int limit) throws E;
  }

  FirstEntries(
      IndexDefinition index, IndexSelection selection, @Nullable Position cursor, int limit) {
    this.index = index;
    this.selection = selection;
    this.cursor = cursor;
    this.limit = limit;
    this.first = new TreeSet<>(selection.order());
  }

  /** Adds entries in any order. */
  void add(List<Position> entries) {
    for (Position entry : entries) {
      if (!isBeyondPage(entry) && !isBeforeCursor(entry) && selection.matches(entry.key())) {
        first.add(entry);
        if (first.size() > limit) {
          first.pollLast();
        }
      }
    }
  }

  /**
   * Adds the entries of a range. It skips those that cannot match, and the rest of each run once
   * that is beyond the page, so its cost follows the number of runs rather than their lengths.
   */
  <E extends Exception> void addAll(KeyRange range, Source<E> source) throws E {
    int size = selection.isPlain() ? limit : BATCH;
    KeyRange rest =
        cursor != null && selection.isOneRun()
            ? range.following(cursor, selection.isDescending())
            : range;
    while (!rest.isEmpty()) {
      List<Position> batch = source.scan(rest, size);
      add(batch);
      read += batch.size();
      selection.checkRead(read, index);
      if (batch.size() < size) {
        return;
      }
      Position last = batch.getLast();
      rest = selection.following(rest, last);
      if (isBeyondPage(last)) {
        rest = selection.afterRun(rest, last);
      } else if (cursor != null && isBeforeCursor(last)) {
        rest = selection.resumed(rest, last, cursor);
      }
    }
  }

  private boolean isBeforeCursor(Position entry) {
    return cursor != null && selection.order().compare(entry, cursor) <= 0;
  }

  private boolean isBeyondPage(Position entry) {
    return first.size() == limit && selection.order().compare(entry, first.last()) >= 0;
  }

  List<Position> inOrder() {
    return List.copyOf(first);
  }
}
