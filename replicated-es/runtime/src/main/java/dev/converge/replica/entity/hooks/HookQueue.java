package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.replica.wire.EventOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The events of one origin's log that wait for their hook. The log is the outbox, and this is a
 * window onto it. When a call fails, its entity moves from the window to the {@link RetrySchedule},
 * so that the window can advance. Pure; not thread-safe.
 *
 * <p>Invariant: of the rows up to {@link #scanned}, exactly those in the window and those of
 * failing entities wait. No entity is in both.
 */
final class HookQueue {
  /** The most entries in the window; later ones stay in the log. */
  static final int CAPACITY = 1_000;

  /** With so many failing entities the receiver is probably down, and the scan pauses. */
  static final int MAX_FAILING = 5_000;

  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  /** The same entries, in log order for each entity. No list is empty. */
  private final Map<String, Deque<Entry>> byEntity = new HashMap<>();

  /** Each entity's first entry, unless it is running, so that a turn skips an entity's backlog. */
  private final TreeMap<Long, Entry> ready = new TreeMap<>();

  private final RetrySchedule failing = new RetrySchedule();
  private long scanned;

  /** An event or an erasure that waits for its hook. */
  record Entry(long lsn, String key, Dot dot, HybridTimestamp time, boolean isErasure) {
    /** Returns whether this event comes first in the total order. */
    boolean precedes(Entry other) {
      return EventOrder.compare(time, dot, other.time, other.dot) < 0;
    }
  }

  /**
   * Resumes from stored progress.
   *
   * @param pending the events at its pending LSNs, in log order
   */
  HookQueue(HookProgress progress, List<Entry> pending, long now) {
    scanned = progress.scanned();
    pending.forEach(this::enqueue);
    progress.failing().forEach(entity -> failing.restore(entity, now));
  }

  boolean hasRoom() {
    return room() > 0;
  }

  /** Returns the number of entries that the window accepts now. */
  int room() {
    return failing.size() < MAX_FAILING ? Math.max(0, CAPACITY - entries.size()) : 0;
  }

  /** Returns the LSN up to which the log was scanned. */
  long scanned() {
    return scanned;
  }

  /** Skips the rows up to {@code lsn}, which need no hook. */
  void pass(long lsn) {
    scanned = Math.max(scanned, lsn);
  }

  /** Queues a later row for its hook. */
  void add(Entry entry) {
    if (entry.lsn() > scanned) {
      scanned = entry.lsn();
      if (!failing.append(entry)) {
        enqueue(entry);
      }
    }
  }

  private void enqueue(Entry entry) {
    entries.put(entry.lsn(), entry);
    Deque<Entry> ofEntity = byEntity.computeIfAbsent(entry.key(), _ -> new ArrayDeque<>(1));
    if (ofEntity.isEmpty()) {
      ready.put(entry.lsn(), entry);
    }
    ofEntity.add(entry);
  }

  /** Starts at most so many entries: those that are final and the first of their entity. */
  List<Entry> begin(HybridTimestamp finalTime, int most) {
    return beginIf(entry -> entry.time().compareTo(finalTime) <= 0, most);
  }

  /** Works like {@link #begin} for the entries up to an LSN, final or not. */
  List<Entry> beginUpTo(long lsn, int most) {
    return beginIf(entry -> entry.lsn() <= lsn, most);
  }

  private List<Entry> beginIf(Predicate<Entry> isDue, int most) {
    List<Entry> due = new ArrayList<>();
    for (Iterator<Entry> all = ready.values().iterator(); due.size() < most && all.hasNext(); ) {
      Entry entry = all.next();
      if (isDue.test(entry)) {
        all.remove();
        due.add(entry);
      }
    }
    return due;
  }

  /** Returns the first LSN in the window after {@code lsn}; {@link #scanned} if there is none. */
  long firstAfter(long lsn) {
    Long first = entries.higherKey(lsn);
    return first == null ? scanned : first;
  }

  /** Returns whether no event waits among the scanned rows. */
  boolean isEmpty() {
    return entries.isEmpty() && failing.size() == 0;
  }

  /** Removes a completed entry, which {@link #begin} has returned. */
  void done(long lsn) {
    Entry entry = entries.remove(lsn);
    if (entry == null) {
      return; // erased meanwhile
    }
    Deque<Entry> ofEntity = Objects.requireNonNull(byEntity.get(entry.key()));
    ofEntity.remove(entry);
    Entry next = ofEntity.peek();
    if (next == null) {
      byEntity.remove(entry.key());
    } else {
      ready.put(next.lsn(), next);
    }
  }

  /** Moves the entity of a failed entry, with its later entries, to the failing entities. */
  void failed(Entry entry, String error, long now, long wallMillis) {
    if (!entries.containsKey(entry.lsn())) {
      return; // erased meanwhile
    }
    failing.add(entry, error, now, wallMillis);
    removeEntity(entry.key()).forEach(failing::append);
  }

  /** Works like {@link #failed} for an entry that was not called, because others come first. */
  void deferred(Entry entry, String reason, long now, long wallMillis) {
    if (entries.containsKey(entry.lsn())) {
      failing.addDeferred(entry, reason, now, wallMillis);
      removeEntity(entry.key()).forEach(failing::append);
    }
  }

  /** Removes an entity's entries from the window, and returns them in log order. */
  private Collection<Entry> removeEntity(String key) {
    Collection<Entry> removed = Objects.requireNonNullElse(byEntity.remove(key), List.of());
    for (Entry entry : removed) {
      entries.remove(entry.lsn());
      ready.remove(entry.lsn());
    }
    return removed;
  }

  /** Drops the events of an erased entity. */
  void forget(String key) {
    removeEntity(key);
    failing.remove(key);
  }

  RetrySchedule failing() {
    return failing;
  }

  /** Returns the LSN up to which only events of failing entities wait. */
  long mark() {
    return entries.isEmpty() ? scanned : entries.firstKey() - 1;
  }

  /** Returns the number of waiting events among the scanned rows. */
  long waiting() {
    return entries.size() + failing.waiting();
  }

  /** Returns a progress that is exact for one entity, and omits the others. */
  HookProgress progressOf(String key) {
    Deque<Entry> ofEntity = byEntity.get(key);
    List<Long> pending = ofEntity == null ? List.of() : ofEntity.stream().map(Entry::lsn).toList();
    return new HookProgress(0, scanned, pending, failing.listOf(key));
  }

  HookProgress progress(long sequence) {
    return new HookProgress(sequence, scanned, List.copyOf(entries.keySet()), failing.list());
  }
}
