package dev.converge.edge.client;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A live query, which reads only the entities that have changed while it has enough rows. */
final class QueryWatch {
  /** The rows that are kept beyond the limit, to replace those that leave the result. */
  private static final int SPARE = 32;

  private final Query query;
  private final Rows rows;
  private final LongFunction<Selection> select;

  /** Guarded by this object; the other mutable fields belong to the callback thread. */
  private final Set<String> changed = new HashSet<>();

  private @Nullable Selection selection;

  /** Creates a watch; {@code select} runs the whole query for a number of rows. */
  QueryWatch(Query query, Rows rows, LongFunction<Selection> select) {
    this.query = query;
    this.rows = rows;
    this.select = select;
  }

  Query query() {
    return query;
  }

  synchronized void markChanged(String id) {
    changed.add(id);
  }

  /** Returns the changed ids. Call it under the lock of the loop, so that a step is not split. */
  synchronized List<String> takeChanged() {
    List<String> ids = new ArrayList<>(changed);
    changed.clear();
    return ids;
  }

  /** Applies changes, and returns the result. */
  List<Query.Row> refresh(List<String> ids) {
    Selection next = selection;
    selection = null; // so that a failure below makes the next refresh run the whole query
    if (next != null) {
      apply(ids, next);
    }
    if (next == null || !next.covers(query.maxRows())) {
      next = select.apply((long) query.maxRows() + SPARE);
    }
    selection = next;
    return next.first(query.maxRows());
  }

  /** Makes the next refresh run the whole query. */
  void forgetRows() {
    selection = null;
  }

  private void apply(List<String> ids, Selection to) {
    for (String id : ids) {
      to.remove(id);
      Query.Row row = rows.matching(query, id);
      if (row != null) {
        to.offer(row);
      }
    }
  }
}
