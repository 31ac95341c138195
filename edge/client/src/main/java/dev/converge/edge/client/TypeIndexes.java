package dev.converge.edge.client;

import dev.converge.edge.client.IndexPlan.Range;
import dev.converge.edge.client.internal.query.Index;
import dev.converge.edge.client.internal.query.JsonOrder;
import dev.converge.edge.client.internal.store.KeyTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one type, over the views of its entities. A change only marks its entity, and the
 * keys follow in the background or before the next query. To be used under the lock of the loop.
 */
final class TypeIndexes {
  /** The most entities that are indexed in one transaction. */
  private static final int BATCH = 200;

  private static final int FIRST_PAGE = 64;
  private static final int LARGEST_PAGE = 2_048;

  private final String type;
  private final List<Index> indexes;
  private final KeyTable table;
  private final Rows rows;
  private final Set<String> changed = new LinkedHashSet<>();

  TypeIndexes(String type, List<Index> indexes, KeyTable table, Rows rows) {
    this.type = type;
    this.indexes = indexes;
    this.table = table;
    this.rows = rows;
  }

  void markChanged(String id) {
    changed.add(id);
  }

  /** Updates the keys of some changed entities, and returns whether more may be left. */
  boolean updateSome() {
    Set<String> ids = new HashSet<>(table.stale(BATCH));
    for (String id : changed) {
      if (ids.size() == BATCH) {
        break;
      }
      ids.add(id);
    }
    Map<String, List<String>> keys = new HashMap<>();
    for (String id : ids) {
      Query.Row row = rows.row(type, id);
      List<String> own = new ArrayList<>();
      if (row != null) {
        indexes.forEach(index -> own.addAll(index.keys(id, row.view().value())));
      }
      keys.put(id, own);
    }
    if (!keys.isEmpty()) {
      table.replace(keys);
      ids.forEach(changed::remove);
    }
    return ids.size() == BATCH;
  }

  private void updateAll() {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = updateSome();
    }
  }

  /** Returns the best plan for a query, or null if it needs a scan. */
  @Nullable IndexPlan plan(Query query, boolean isCount) {
    IndexPlan best = null;
    for (Index index : indexes) {
      IndexPlan plan = new IndexPlan(index, query);
      if (plan.isUsable() && isCount && plan.isExact()) {
        return plan;
      }
      if (plan.isUsable() && plan.score() > (best == null ? 0 : best.score())) {
        best = plan;
      }
    }
    return best;
  }

  /**
   * Proposes, once each, all entities that may be among the first {@code wanted} matches.
   *
   * @param inRange takes an id from the plan's ranges, and returns whether it matches
   * @param unordered takes the id of an entity whose values are too long for a key
   */
  void propose(
      IndexPlan plan, long wanted, Predicate<String> inRange, Predicate<String> unordered) {
    updateAll();
    for (List<Range> run : plan.runs()) {
      read(plan, run, wanted, inRange);
    }
    scan(
        Range.under(plan.index.overflow()),
        false,
        entry -> {
          var unused = unordered.test(entry.id()); // no number of these ends the search
          return true;
        });
  }

  private void read(IndexPlan plan, List<Range> run, long wanted, Predicate<String> matches) {
    long[] found = {0};
    String[] lastPart = {""};
    for (Range range : run) {
      scan(
          range,
          plan.isDescending(),
          entry -> {
            String part = plan.orderedPart(entry.key());
            if (found[0] >= wanted && !part.equals(lastPart[0])) {
              return false;
            }
            lastPart[0] = part;
            found[0] += matches.test(entry.id()) ? 1 : 0;
            return true;
          });
    }
  }

  /** Visits the keys of a range until {@code visitor} returns false. */
  private void scan(Range range, boolean isDescending, Predicate<KeyTable.Entry> visitor) {
    Range rest = range;
    for (int size = FIRST_PAGE; !rest.isEmpty(); size = Math.min(LARGEST_PAGE, size * 2)) {
      List<KeyTable.Entry> page = table.scan(rest.from(), rest.to(), isDescending, size);
      for (KeyTable.Entry entry : page) {
        if (!visitor.test(entry)) {
          return;
        }
      }
      if (page.size() < size) {
        return;
      }
      String last = page.get(size - 1).key();
      rest = isDescending ? rest.below(last) : rest.atLeast(last + JsonOrder.END);
    }
  }
}
