package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.WriteName;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.RowListener;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an entity has concurrent events that involve a device, without which none of its
 * writes can be lost. An entity's rows are read once, and then followed, so the usual answer costs
 * neither a query nor a fold. Thread-safe.
 */
final class UnseenWrites implements RowListener {
  private static final int PAGE_ROWS = 1_000;
  private static final long PAGE_BYTES = 1 << 20;
  private static final int MOST_ARRIVALS = 32;

  private final ReplicaLog log;
  private final Executor worker;
  private final int capacity;

  /** The least recently used first. */
  private final Map<String, Summary> entities = new LinkedHashMap<>(16, 0.75f, true);

  private long weight;

  /**
   * The arrival of an event whose author had not seen all that were here.
   *
   * @param rows the positions of the entity's events up to this one
   * @param seen the events that its author had seen
   */
  private record Arrival(VersionVector rows, VersionVector seen) {}

  private static final class Summary {
    final CompletableFuture<Void> loaded = new CompletableFuture<>();
    final Map<String, VersionVector> byDevice = new HashMap<>();
    final List<Arrival> arrivals = new ArrayList<>();
    VersionVector events = VersionVector.empty();
    VersionVector rows = VersionVector.empty();
    long position;

    /** The rows that were committed during the load; null afterwards. */
    @Nullable List<LogRow> meanwhile = new ArrayList<>();

    int weight() {
      return 1 + byDevice.size() + arrivals.size();
    }

    void add(LogRow row, EventRecord event) {
      if (row.position() <= position) {
        return;
      }
      position = row.position();
      rows = rows.with(row.origin(), row.lsn());
      if (!event.context().covers(CausalContext.of(events))) {
        arrivals.add(new Arrival(rows, event.context().vector()));
        thinOut();
      }
      VersionVector own = VersionVector.ofLastDots(List.of(event.dot()));
      events = events.merge(own);
      String device = deviceOf(event);
      if (device != null) {
        byDevice.merge(device, own, VersionVector::merge);
      }
    }

    /** Joins the older arrivals in pairs, which only makes an old cursor read more history. */
    private void thinOut() {
      if (arrivals.size() > MOST_ARRIVALS) {
        for (int i = 0; i < MOST_ARRIVALS / 4; i++) {
          Arrival later = arrivals.remove(i + 1);
          arrivals.set(i, new Arrival(later.rows(), later.seen().meet(arrivals.get(i).seen())));
        }
      }
    }
  }

  /**
   * A device's part in an entity.
   *
   * @param seenByAll the events that all concurrent arrivals since a position had seen; empty if
   *     those include the device's
   */
  record Part(boolean hasWritten, Optional<VersionVector> seenByAll) {}

  /** Creates the cache, for about {@code capacity} entities, devices and arrivals. */
  UnseenWrites(ReplicaLog log, Executor worker, int capacity) {
    this.log = log;
    this.worker = worker;
    this.capacity = capacity;
  }

  static @Nullable String deviceOf(EventRecord event) {
    return event.originId() == null ? null : WriteName.device(event.originId());
  }

  /** Visits the stored events of an entity in the order of their arrival. Blocks. */
  static void read(ReplicaLog log, String key, BiConsumer<LogRow, EventRecord> visitor) {
    List<LogRow> page = log.entityRows(key, 0, PAGE_ROWS, PAGE_BYTES);
    while (!page.isEmpty()) {
      for (LogRow row : page) {
        if (row.entry() instanceof LogEntry.Event event) {
          visitor.accept(row, event.record());
        }
      }
      page = log.entityRows(key, page.getLast().position(), PAGE_ROWS, PAGE_BYTES);
    }
  }

  CompletionStage<Part> of(String key, String device, VersionVector since) {
    Summary summary = new Summary();
    Summary known;
    synchronized (this) {
      known = entities.putIfAbsent(key, summary);
      if (known == null) {
        grow(summary.weight());
      }
    }
    if (known == null) {
      var _ =
          CompletableFuture.allOf()
              .thenRunAsync(() -> load(key, summary), worker)
              .whenComplete((_, error) -> {
                if (error == null) {
                  summary.loaded.complete(null);
                } else {
                  forget(key);
                  summary.loaded.completeExceptionally(error);
                }
              });
    }
    Summary used = known == null ? summary : known;
    return used.loaded.thenApply(_ -> part(used, device, since));
  }

  private synchronized Part part(Summary summary, String device, VersionVector since) {
    VersionVector own = summary.byDevice.get(device);
    return own == null
        ? new Part(false, Optional.empty())
        : new Part(
            true,
            summary.arrivals.stream()
                .filter(arrival -> !since.covers(arrival.rows()))
                .map(Arrival::seen)
                .reduce(VersionVector::meet)
                .filter(seen -> !seen.covers(own)));
  }

  private void load(String key, Summary summary) {
    read(log, key, (row, event) -> add(key, summary, row, event));
    synchronized (this) {
      List<LogRow> late = summary.meanwhile;
      summary.meanwhile = null;
      if (late != null) {
        late.forEach(row -> add(key, summary, row, ((LogEntry.Event) row.entry()).record()));
      }
    }
  }

  @Override
  public synchronized void committed(List<LogRow> rows) {
    for (LogRow row : rows) {
      if (!(row.entry() instanceof LogEntry.Event event)) {
        continue;
      }
      Summary summary = entities.get(event.key());
      if (summary != null && summary.meanwhile != null) {
        summary.meanwhile.add(row);
      } else if (summary != null) {
        try {
          add(event.key(), summary, row, event.record());
        } catch (WireException e) {
          forget(event.key()); // the entity is erased or damaged
        }
      }
    }
  }

  private synchronized void add(String key, Summary summary, LogRow row, EventRecord event) {
    int before = summary.weight();
    summary.add(row, event);
    if (summary.equals(entities.get(key))) {
      grow(summary.weight() - before);
    }
  }

  private void grow(int by) {
    weight += by;
    Iterator<Summary> oldest = entities.values().iterator();
    while (weight > capacity && entities.size() > 1) {
      weight -= oldest.next().weight();
      oldest.remove();
    }
  }

  private synchronized void forget(String key) {
    Summary summary = entities.remove(key);
    weight -= summary == null ? 0 : summary.weight();
  }

  /** Forgets all, after rows of which no listener was notified. */
  synchronized void clear() {
    entities.clear();
    weight = 0;
  }
}
