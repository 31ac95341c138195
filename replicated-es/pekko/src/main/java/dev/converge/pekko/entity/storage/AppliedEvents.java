package dev.converge.pekko.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The LSNs of an entity's next final events that were applied without a conflict. Such an event's
 * row is its whole outcome, so eight bytes replace a fold. Immutable.
 */
final class AppliedEvents {
  private static final int MAX_EVENTS = 100;
  private static final int ORIGIN_BYTES = 64;

  /** Consecutive events of one origin; the LSN is 0 where the outcome needs a fold. */
  private static final class Run {
    final long first;
    final long[] lsns;

    Run(long first, long[] lsns) {
      this.first = first;
      this.lsns = lsns;
    }
  }

  private final Map<ReplicaId, Run> runs;
  private final Dot last;

  private AppliedEvents(Map<ReplicaId, Run> runs, Dot last) {
    this.runs = Map.copyOf(runs);
    this.last = last;
  }

  /** Describes the events of a fold that follow those just read; null if none follow. */
  static <E> @Nullable AppliedEvents after(Set<Dot> read, EntityMemory<?, E> memory) {
    List<ReplicatedEvent<E>> events = memory.replica().fold().eventsInMemory();
    int from = events.size();
    while (from > 0 && !read.contains(events.get(from - 1).dot())) {
      from--;
    }
    int to = Math.min(events.size(), from + MAX_EVENTS);
    if (from == to) {
      return null;
    }
    Map<ReplicaId, List<Dot>> byOrigin = new HashMap<>();
    for (ReplicatedEvent<E> event : events.subList(from, to)) {
      byOrigin.computeIfAbsent(event.dot().replica(), origin -> new ArrayList<>()).add(event.dot());
    }
    Map<ReplicaId, Run> runs = new HashMap<>();
    byOrigin.forEach(
        (origin, dots) -> {
          long[] lsns = dots.stream().mapToLong(dot -> lsnIfApplied(memory, dot)).toArray();
          runs.put(origin, new Run(dots.get(0).sequence(), lsns));
        });
    return new AppliedEvents(runs, events.get(to - 1).dot());
  }

  private static <E> long lsnIfApplied(EntityMemory<?, E> memory, Dot dot) {
    Folded<E> outcome = memory.replica().eventByDot(dot).orElse(null);
    return outcome != null && outcome.equals(applied(outcome.event())) ? memory.lsnOf(dot) : 0;
  }

  private static <E> Folded<E> applied(ReplicatedEvent<E> event) {
    return new Folded<>(event, Decision.apply(), List.of(), null, true);
  }

  /** Reads the outcomes from their rows, and blocks; null if one of them needs a fold. */
  <E> @Nullable Map<Dot, Folded<E>> read(EntityStorage<?, E> storage, Set<Dot> dots) {
    if (dots.stream().anyMatch(dot -> lsnOf(dot) == 0)) {
      return null;
    }
    Map<Dot, Folded<E>> outcomes = new HashMap<>();
    for (Dot dot : dots) {
      ReplicatedEvent<E> event = event(storage, dot.replica(), lsnOf(dot));
      if (event == null || !event.dot().equals(dot)) {
        return null;
      }
      outcomes.put(dot, applied(event));
    }
    return outcomes;
  }

  /** Returns null if the row was compacted or erased meanwhile. */
  private static <E> @Nullable ReplicatedEvent<E> event(
      EntityStorage<?, E> storage, ReplicaId origin, long lsn) {
    LogRow row = storage.log().row(origin, lsn).orElse(null);
    if (row == null
        || !(row.entry() instanceof LogEntry.Event event)
        || storage.log().isErased(storage.key())) {
      return null;
    }
    return storage.kind().schema().read(storage.key(), LoggedEvent.of(row, event)).event();
  }

  private long lsnOf(Dot dot) {
    Run run = runs.get(dot.replica());
    if (run == null) {
      return 0;
    }
    long index = dot.sequence() - run.first;
    return index < 0 || index >= run.lsns.length ? 0 : run.lsns[(int) index];
  }

  /** Returns the last of the events in the total order. */
  Dot last() {
    return last;
  }

  /** Returns the estimated heap. */
  long bytes() {
    return runs.values().stream().mapToLong(run -> ORIGIN_BYTES + 8L * run.lsns.length).sum();
  }
}
