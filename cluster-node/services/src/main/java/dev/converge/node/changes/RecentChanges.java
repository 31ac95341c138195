package dev.converge.node.changes;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.RowListener;
import dev.converge.replica.sql.IdOrder;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of the most recently changed entities, which also feeds a {@link
 * ChangeRouter}. A device that syncs often causes no database query. Thread-safe; a commit costs
 * O(rows · log capacity).
 */
public final class RecentChanges implements RowListener {
  /**
   * The changes between two positions, for a worker that follows the partition.
   *
   * @param newest the positions of each changed entity's newest events; null if they are unknown
   * @param batched those of the entities that a batch may have changed; null for none
   */
  public record Delta(
      VersionVector upTo,
      @Nullable Map<String, VersionVector> newest,
      @Nullable Set<String> batched) {}

  private final int capacity;
  private final Executor executor;

  /** {origin → LSN} of the newest events by entity, the one that changed last at the end. */
  private final LinkedHashMap<String, VersionVector> newest = new LinkedHashMap<>();

  /** The keys of {@link #newest}, sorted. */
  private final NavigableSet<String> keys = new TreeSet<>(IdOrder.BY_CODE_POINT);

  /** The same keys by the positions of their newest events. */
  private final Map<ReplicaId, NavigableMap<Long, String>> byPosition = new HashMap<>();

  /** The positions of the newest batches, for the keys of {@link #newest} that have any. */
  private final Map<String, VersionVector> batched = new HashMap<>();

  private final RecentBatches batches;
  private final ChangeRouter router;

  /** One for each worker that follows the partition. */
  private final List<CompletableFuture<Void>> waitingForRow = new ArrayList<>();

  /** All changes that this does not cover are in {@link #newest}. */
  private VersionVector since;

  /** The positions up to which commits have been applied. */
  private VersionVector upTo;

  /** Covers the rows of batches, and the rows that this instance has not seen. */
  private VersionVector batchesUpTo;

  /**
   * Starts without changes.
   *
   * @param held what is in the journal already
   * @param executor wakes those who wait, so that the thread of a commit does not
   */
  public RecentChanges(int capacity, VersionVector held, Executor executor) {
    this.capacity = capacity;
    this.executor = executor;
    this.since = held;
    this.upTo = held;
    this.batches = new RecentBatches(capacity);
    this.batchesUpTo = upTo;
    this.router = new ChangeRouter(1 + capacity / 4, held);
  }

  /** Returns the router of the journal's changes, which is never behind {@link #upTo}. */
  public ChangeRouter router() {
    return router;
  }

  /** Returns {origin → LSN} up to which commits have been taken in. */
  public synchronized VersionVector upTo() {
    return upTo;
  }

  /** Returns positions that cover every batch among these rows. */
  public synchronized VersionVector batchesWithin(VersionVector rows) {
    if (!upTo.covers(rows)) {
      return rows;
    }
    return batchesUpTo.meet(rows);
  }

  /** Returns false only if no batch up to {@link #upTo} has changed an entity after a position. */
  public synchronized boolean mayHaveBatch(String key, VersionVector position) {
    return !(position.covers(since) && position.covers(batched.getOrDefault(key, position)));
  }

  /**
   * Returns the keys of each remembered batch after a position. A worker cannot distinguish the
   * batches of one {@link Delta}.
   */
  public synchronized List<Set<String>> batchesAfter(VersionVector position) {
    return batches.after(position);
  }

  @Override
  public void committed(List<LogRow> rows) {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      VersionVector known = upTo;
      Map<String, Set<String>> changed = new LinkedHashMap<>();
      boolean hasGap = false;
      for (LogRow row : rows) {
        hasGap |= take(row, changed);
      }
      if (hasGap) {
        router.skipTo(upTo, woken);
      } else if (!known.equals(upTo)) {
        router.advance(upTo, changed, Set.of(), woken);
      }
      takeRowWaiters(woken);
    }
    wake(woken);
  }

  /**
   * Accounts for rows of which no listener was notified, as when a joining replica imports a
   * journal.
   */
  public void skipTo(VersionVector held) {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      if (!upTo.covers(held)) {
        skip(held);
        router.skipTo(upTo, woken);
        takeRowWaiters(woken);
      }
    }
    wake(woken);
  }

  private void skip(VersionVector to) {
    upTo = upTo.merge(to);
    since = since.merge(to);
    batchesUpTo = batchesUpTo.merge(to);
  }

  private void takeRowWaiters(List<Runnable> woken) {
    if (!waitingForRow.isEmpty()) {
      waitingForRow.forEach(waiter -> woken.add(() -> waiter.complete(null)));
      waitingForRow.clear();
    }
  }

  /** Completes when there are rows after {@code position}. The caller may complete it earlier. */
  public synchronized CompletableFuture<Void> nextRow(VersionVector position) {
    if (!position.covers(upTo)) {
      return CompletableFuture.allOf();
    }
    CompletableFuture<Void> next = new CompletableFuture<>();
    waitingForRow.removeIf(CompletableFuture::isDone);
    waitingForRow.add(next);
    return next;
  }

  /**
   * Returns the changes after {@code position}, unless they are too old or more than {@code most}.
   */
  public synchronized Delta after(VersionVector position, int most) {
    if (!position.covers(since)) {
      return new Delta(upTo, null, null);
    }
    Map<String, VersionVector> changed = new LinkedHashMap<>();
    for (Map.Entry<ReplicaId, NavigableMap<Long, String>> log : byPosition.entrySet()) {
      for (String key : log.getValue().tailMap(position.get(log.getKey()), false).values()) {
        changed.put(key, Objects.requireNonNull(newest.get(key)));
        if (changed.size() > most) {
          return new Delta(upTo, null, null);
        }
      }
    }
    return delta(position, upTo, changed);
  }

  /** Returns the delta with these changes between two positions. */
  public Delta delta(VersionVector from, VersionVector to, Map<String, VersionVector> changed) {
    return new Delta(
        to,
        changed,
        changed.keySet().stream()
            .filter(key -> mayHaveBatch(key, from))
            .collect(Collectors.toSet()));
  }

  /** Takes in what another instance has returned {@link #after} this one's {@link #upTo}. */
  public void apply(Delta delta) {
    Map<String, VersionVector> changed = delta.newest();
    if (changed == null) {
      skipTo(delta.upTo());
      return;
    }
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      Set<String> byBatches = Objects.requireNonNullElse(delta.batched(), Set.of());
      byBatches.forEach(key -> batches.add(delta.upTo(), key));
      changed.forEach(
          (key, rows) -> rows.forEach((log, lsn) -> note(key, log, lsn, byBatches.contains(key))));
      upTo = upTo.merge(delta.upTo());
      Map<String, Set<String>> routed = new LinkedHashMap<>();
      changed.keySet().forEach(key -> routed.put(key, Interest.NO_RULES));
      router.advance(upTo, routed, Set.of(), woken);
    }
    wake(woken);
  }

  private void wake(List<Runnable> woken) {
    if (!woken.isEmpty()) {
      executor.execute(() -> woken.forEach(Runnable::run));
    }
  }

  /** Returns whether rows are missing before this one. */
  private boolean take(LogRow row, Map<String, Set<String>> changed) {
    long before = upTo.get(row.origin());
    if (row.lsn() > before + 1) {
      skip(upTo.with(row.origin(), row.lsn() - 1));
    }
    if (row.lsn() > before) {
      upTo = upTo.with(row.origin(), row.lsn());
    }
    if (row.entry() instanceof LogEntry.Event event) {
      BatchMark mark = BatchMark.of(row);
      if (mark != null) {
        batches.add(
            VersionVector.empty().with(row.origin(), row.lsn() + mark.following()), event.key());
      }
      note(event.key(), row.origin(), row.lsn(), mark != null);
      changed.put(event.key(), Interest.NO_RULES);
    }
    return row.lsn() > before + 1;
  }

  private void note(String key, ReplicaId origin, long lsn, boolean isInBatch) {
    if (isInBatch) {
      VersionVector position = VersionVector.empty().with(origin, lsn);
      batched.merge(key, position, VersionVector::merge);
      batchesUpTo = batchesUpTo.merge(position);
    }
    VersionVector known = Objects.requireNonNullElse(newest.remove(key), VersionVector.empty());
    newest.put(key, known.with(origin, lsn));
    if (known.isEmpty()) {
      keys.add(key);
    }
    positions(origin).remove(known.get(origin));
    positions(origin).put(lsn, key);
    if (newest.size() > capacity) {
      dropEldest();
    }
  }

  private NavigableMap<Long, String> positions(ReplicaId origin) {
    return byPosition.computeIfAbsent(origin, _ -> new TreeMap<>());
  }

  private void dropEldest() {
    Map.Entry<String, VersionVector> eldest = newest.entrySet().iterator().next();
    since = since.merge(eldest.getValue());
    eldest.getValue().entries().forEach((origin, lsn) -> positions(origin).remove(lsn));
    keys.remove(eldest.getKey());
    batched.remove(eldest.getKey());
    newest.remove(eldest.getKey());
  }

  /**
   * Lists the first {@code limit} wanted keys after {@code after} that changed since {@code
   * position}; empty if that is too long ago. Walks the wanted keys or the changed ones, whichever
   * are fewer.
   */
  public synchronized Optional<KeyPage> since(
      VersionVector position, KeySelection want, String after, int limit) {
    if (!position.covers(since)) {
      return Optional.empty();
    }
    List<String> changed = new ArrayList<>();
    if (!walkWanted(position, want, after, limit, changed)) {
      byPosition.forEach((origin, rows) ->
          rows.tailMap(position.get(origin), false).values().stream()
              .filter(want::has)
              .forEach(changed::add));
    }
    return Optional.of(KeyPage.first(changed, after, limit));
  }

  /** Gives up, returning false, after as many steps as there are rows after {@code position}. */
  private boolean walkWanted(
      VersionVector position, KeySelection want, String after, int limit, List<String> changed) {
    long steps = LogPositions.rowsBetween(position, upTo) - want.keys().size();
    if (steps < 0) {
      return false;
    }
    want.keys().stream().filter(key -> hasChanged(key, position)).forEach(changed::add);
    for (String prefix : want.prefixes()) {
      int full = changed.size() + limit;
      boolean isAhead = IdOrder.BY_CODE_POINT.compare(prefix, after) > 0;
      for (String key : keys.tailSet(isAhead ? prefix : after, isAhead)) {
        if (!key.startsWith(prefix) || changed.size() == full) {
          break;
        }
        if (steps-- == 0) {
          return false;
        }
        if (hasChanged(key, position)) {
          changed.add(key);
        }
      }
    }
    return true;
  }

  /** Returns whether an entity is known to have an event after a position. Needs the lock. */
  private boolean hasChanged(String key, VersionVector position) {
    VersionVector last = newest.get(key);
    return last != null && !position.covers(last);
  }

  /** Returns true only if an entity is known to have no event after {@code position}. */
  public synchronized boolean isUnchanged(String key, VersionVector position) {
    return position.covers(since) && !hasChanged(key, position);
  }

  /** Returns whether all changes after a position are known. */
  public synchronized boolean reaches(VersionVector position) {
    return position.covers(since);
  }
}
