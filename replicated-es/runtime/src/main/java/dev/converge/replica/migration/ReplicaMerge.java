package dev.converge.replica.migration;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.migration.OldEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges the journals that the replicas of Pekko Replicated Event Sourcing have of one entity, and
 * translates their version vectors into contexts. Pure; not thread-safe.
 *
 * <p>Each event is taken from its origin's journal, because only that row tells what its author had
 * seen. Events follow all that their authors had seen, and otherwise the order of their times.
 */
final class ReplicaMerge {
  private final String entity;
  private final Map<String, Replica> replicas = new TreeMap<>();

  /** For each replica, the latest of its events that any row names. */
  private final Map<String, Long> named = new TreeMap<>();

  private long latestMillis;

  /** An event's sequence number at its origin, and its new dot. */
  private record Placed(long sequence, Dot dot) {}

  /** The next event. Call {@link #placed} unless it is skipped. */
  static final class Next {
    final OldEvent event;

    /** The dots of the events that its author had seen. */
    final CausalContext context;

    /** Its time, raised to that of the previous event if the replicas' clocks disagreed. */
    final long millis;

    private final Replica origin;

    private Next(OldEvent event, long millis, Replica origin) {
      this.event = event;
      this.context = origin.context;
      this.millis = millis;
      this.origin = origin;
    }

    /** Records the event's dot, for the contexts of later events. */
    void placed(Dot dot) {
      origin.placed.add(new Placed(event.sequence(), dot));
    }
  }

  private final class Replica {
    private final String name;
    private final LongFunction<List<ReplicatedRow>> journal;
    private final Deque<ReplicatedRow> waiting = new ArrayDeque<>();
    private final List<Placed> placed = new ArrayList<>();

    /** For each replica, how many of its placed events the context has. */
    private final Map<String, Integer> seen = new HashMap<>();

    private CausalContext context = CausalContext.empty();
    private long read;
    private long taken;
    private boolean isExhausted;

    Replica(String name, LongFunction<List<ReplicatedRow>> journal) {
      this.name = name;
      this.journal = journal;
    }

    /** Returns the row of its next own event; null after the last. */
    @Nullable ReplicatedRow head() {
      while (waiting.isEmpty() && !isExhausted) {
        List<ReplicatedRow> page = journal.apply(read);
        isExhausted = page.isEmpty();
        for (ReplicatedRow row : page) {
          if (row.sequence() != ++read) {
            throw new MigrationException(
                "event %s of %s|%s was deleted, so the entity's state cannot be rebuilt; restore the old journal, or skip the entity in an adapter"
                    .formatted(read, entity, name),
                null);
          }
          row.version().forEach((origin, sequence) -> named.merge(origin, sequence, Math::max));
          if (row.own() != null) {
            waiting.add(row);
          }
        }
      }
      return waiting.peek();
    }

    boolean isReady(ReplicatedRow row) {
      return row.version().entrySet().stream()
          .allMatch(it -> it.getKey().equals(name) || isTaken(it.getKey(), it.getValue()));
    }

    /** Extends the context, which never shrinks, to a version. */
    void see(Map<String, Long> version) {
      for (Replica other : replicas.values()) {
        long upTo = other == this ? Long.MAX_VALUE : version.getOrDefault(other.name, 0L);
        int count = seen.getOrDefault(other.name, 0);
        while (count < other.placed.size() && other.placed.get(count).sequence() <= upTo) {
          context = context.with(other.placed.get(count++).dot());
        }
        seen.put(other.name, count);
      }
    }
  }

  /**
   * Prepares a merge.
   *
   * @param entity the persistence id without a replica
   * @param journals for each replica, returns a page of its rows after a sequence number
   */
  ReplicaMerge(String entity, Map<String, LongFunction<List<ReplicatedRow>>> journals) {
    this.entity = entity;
    journals.forEach((name, journal) -> replicas.put(name, new Replica(name, journal)));
  }

  /**
   * Returns the next event; null after the last.
   *
   * @throws MigrationException if a row names an event that its origin's journal lacks
   */
  @Nullable Next next() {
    Replica origin = null;
    long earliest = Long.MAX_VALUE;
    for (Replica replica : replicas.values()) {
      ReplicatedRow head = replica.head();
      if (head != null && replica.isReady(head) && eventOf(head).writtenMillis() < earliest) {
        origin = replica;
        earliest = eventOf(head).writtenMillis();
      }
    }
    if (origin == null) {
      requireAllTaken();
      return null;
    }
    ReplicatedRow row = origin.waiting.remove();
    origin.see(row.version());
    origin.taken = row.sequence();
    latestMillis = Math.max(latestMillis, earliest);
    return new Next(eventOf(row), latestMillis, origin);
  }

  /** Returns, for each replica that has further events, what all of these have seen. */
  List<CausalContext> coming() {
    return replicas.values().stream()
        .filter(it -> it.head() != null)
        .map(it -> it.context)
        .toList();
  }

  private static OldEvent eventOf(ReplicatedRow row) {
    return Objects.requireNonNull(row.own());
  }

  private boolean isTaken(String origin, long sequence) {
    Replica replica = replicas.get(origin);
    return sequence <= (replica == null ? 0 : replica.taken);
  }

  private void requireAllTaken() {
    named.forEach((origin, sequence) -> {
      Replica replica = replicas.get(origin);
      if (!isTaken(origin, sequence) && (replica == null || replica.head() == null)) {
        throw new MigrationException(
            "no journal has event %s of %s|%s, which other replicas have seen; stop the old application, and pass the complete journal of every replica"
                .formatted(sequence, entity, origin),
            null);
      }
    });
    if (!coming().isEmpty()) {
      throw new MigrationException(
          "events of %s each claim to follow the other, as after one replica's journal was restored from a backup; skip the entity in an adapter"
              .formatted(entity),
          null);
    }
  }
}
