package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.threads.Listeners;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.internal.CanonicalJson;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries over the entities on a device, once or live. Thread-safe. */
final class Queries {
  private static final Logger LOG = LoggerFactory.getLogger(EdgeClient.class);

  private final Loop loop;
  private final DeviceTypes types;
  private final Rows rows;
  private final Indexes indexes;
  private final Listeners listeners;
  private final List<QueryWatch> watches = new CopyOnWriteArrayList<>();

  Queries(Loop loop, DeviceTypes types, Reads reads, Listeners listeners) {
    this.loop = loop;
    this.types = types;
    this.rows = new Rows(loop, reads);
    this.indexes = new Indexes(loop, types, rows);
    this.listeners = listeners;
  }

  void index(String type, List<List<String>> paths) {
    synchronized (loop) {
      loop.requireOpen();
      indexes.declare(type, paths);
    }
  }

  List<Query.Row> query(Query query) {
    types.get(query.range().type());
    return withWholeBatches(() -> select(query, query.maxRows()).first(query.maxRows()));
  }

  /** A scan lets writes and states pass, so it is repeated under the lock if a batch has passed. */
  private <T> T withWholeBatches(Supplier<T> scan) {
    long before = loop.state().batchesShown();
    T result = scan.get();
    synchronized (loop) {
      return loop.state().batchesShown() == before ? result : scan.get();
    }
  }

  private Selection select(Query query, long wanted) {
    Selection indexed = new Selection(query.ordering(), wanted);
    if (useIndex(query, wanted, id -> offer(query, id, indexed))) {
      return indexed;
    }
    Selection scanned = new Selection(query.ordering(), wanted);
    List<String> ids = rows.ids(query.range().type(), query.range().prefix());
    boolean isById = query.ordering().keys().isEmpty();
    if (isById) {
      Comparator<String> ascending = Comparator.naturalOrder();
      ids.sort(query.ordering().isReversed() ? ascending.reversed() : ascending);
    }
    long found = 0;
    for (String id : ids) {
      found += offer(query, id, scanned) ? 1 : 0;
      if (isById && found == wanted) {
        break;
      }
    }
    return scanned;
  }

  private boolean offer(Query query, String id, Selection selection) {
    Query.Row row = rows.matching(query, id);
    if (row != null) {
      selection.offer(row);
    }
    return row != null;
  }

  int count(Query query) {
    types.get(query.range().type());
    synchronized (loop) {
      int[] count = {0};
      TypeIndexes ofType = indexes.of(query.range().type());
      IndexPlan plan = ofType == null ? null : ofType.plan(query, true);
      if (ofType != null && plan != null) {
        Predicate<String> matches = id -> rows.matching(query, id) != null;
        Predicate<String> inRange =
            plan.isExact() ? id -> id.startsWith(query.range().prefix()) : matches;
        if (propose(
            ofType, plan, Long.MAX_VALUE, counting(inRange, count), counting(matches, count))) {
          return count[0];
        }
      }
    }
    return withWholeBatches(() -> countByScan(query));
  }

  private int countByScan(Query query) {
    int count = 0;
    for (String id : rows.ids(query.range().type(), query.range().prefix())) {
      count += rows.matching(query, id) == null ? 0 : 1;
    }
    return count;
  }

  private static Predicate<String> counting(Predicate<String> matches, int[] count) {
    return id -> {
      boolean isMatch = matches.test(id);
      count[0] += isMatch ? 1 : 0;
      return isMatch;
    };
  }

  /** Passes the candidates of the best index to {@code take}; returns false if a scan is needed. */
  private boolean useIndex(Query query, long wanted, Predicate<String> take) {
    synchronized (loop) {
      TypeIndexes ofType = indexes.of(query.range().type());
      IndexPlan plan = ofType == null ? null : ofType.plan(query, false);
      return ofType != null && plan != null && propose(ofType, plan, wanted, take, take);
    }
  }

  /** Returns false if the keys cannot be updated, as on a full disk, where a scan still works. */
  private static boolean propose(
      TypeIndexes ofType,
      IndexPlan plan,
      long wanted,
      Predicate<String> inRange,
      Predicate<String> unordered) {
    try {
      ofType.propose(plan, wanted, inRange, unordered);
      return true;
    } catch (StoreException e) {
      LOG.debug("a query scans its type because the index is unavailable: {}", e.getMessage());
      return false;
    }
  }

  /** Returns whether a subscription that includes all matches of a query has been loaded. */
  boolean isComplete(Query query) {
    EntityRange asked = query.range();
    types.get(asked.type());
    DeviceState state = loop.state();
    EntityName first = new EntityName(asked.type(), asked.prefix());
    return !state.facts().isGrowing()
        && state
                .ranges()
                .findKey(
                    (range, isLacking) -> !isLacking && range.has(first) && implies(query, range))
            != null;
  }

  private static boolean implies(Query query, EntityRange range) {
    for (Map.Entry<String, List<JsonNode>> wanted : range.filter().where().entrySet()) {
      Set<String> allowed = new HashSet<>();
      wanted.getValue().forEach(value -> allowed.add(CanonicalJson.text(value)));
      if (query.conditions().stream()
          .noneMatch(condition ->
              condition instanceof Condition.OneOf oneOf
                  && oneOf.path().equals(wanted.getKey())
                  && allowed.containsAll(oneOf.texts()))) {
        return false;
      }
    }
    return true;
  }

  Runnable watchQuery(Query query, Consumer<List<Query.Row>> watcher) {
    types.get(query.range().type());
    loop.requireOpen();
    QueryWatch watch = new QueryWatch(query, rows, wanted -> select(query, wanted));
    watches.add(watch);
    Runnable stop =
        listeners.watch(
            news -> news instanceof News.Changed changed && query.range().has(changed.entity()),
            () -> watcher.accept(withWholeBatches(() -> watch.refresh(takeChanged(watch)))));
    return () -> {
      stop.run();
      watches.remove(watch);
    };
  }

  private List<String> takeChanged(QueryWatch watch) {
    synchronized (loop) {
      // Without indexes, a predicate may depend on more than the value, such as the time.
      if (indexes.of(watch.query().range().type()) == null) {
        watch.forgetRows();
      }
      return watch.takeChanged();
    }
  }

  /** Notes that the view of an entity may have changed, under the lock of the loop. */
  void changed(EntityName name) {
    indexes.markChanged(name);
    for (QueryWatch watch : watches) {
      if (watch.query().range().has(name)) {
        watch.markChanged(name.id());
      }
    }
  }

  /** Stops the upkeep of indexes, under the lock of the loop. */
  void close() {
    indexes.close();
  }
}
