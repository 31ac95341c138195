package dev.converge.pekko.entity.hooks;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.wire.EventOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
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

  private final TreeMap<Long, Waiting> entries = new TreeMap<>();
  private final RetrySchedule failing = new RetrySchedule();
  private long scanned;

  /** An event or an erasure that waits for its hook. */
  record Entry(long lsn, String key, Dot dot, HybridTimestamp time, boolean isErasure) {
    /** Returns whether this event comes first in the total order. */
    boolean precedes(Entry other) {
      return EventOrder.compare(time, dot, other.time, other.dot) < 0;
    }
  }

  private static final class Waiting {
    final Entry entry;
    boolean running;

    Waiting(Entry entry) {
      this.entry = entry;
    }
  }

  /**
   * Resumes from stored progress.
   *
   * @param pending the events at its pending LSNs
   */
  HookQueue(HookProgress progress, List<Entry> pending, long now) {
    scanned = progress.scanned();
    pending.forEach(entry -> entries.put(entry.lsn(), new Waiting(entry)));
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
        entries.put(entry.lsn(), new Waiting(entry));
      }
    }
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
    Set<String> seen = new HashSet<>();
    for (Waiting waiting : entries.values()) {
      if (due.size() >= most) {
        break;
      }
      if (seen.add(waiting.entry.key()) && !waiting.running && isDue.test(waiting.entry)) {
        waiting.running = true;
        due.add(waiting.entry);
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

  /** Removes a completed entry. */
  void done(long lsn) {
    entries.remove(lsn);
  }

  /** Moves the entity of a failed entry, with its later entries, to the failing entities. */
  void failed(Entry entry, String error, long now, long wallMillis) {
    if (entries.remove(entry.lsn()) == null) {
      return; // erased meanwhile
    }
    failing.add(entry, error, now, wallMillis);
    moveToFailing();
  }

  /** Works like {@link #failed} for an entry that was not called, because others come first. */
  void deferred(Entry entry, String reason, long now, long wallMillis) {
    if (entries.remove(entry.lsn()) != null) {
      failing.addDeferred(entry, reason, now, wallMillis);
      moveToFailing();
    }
  }

  private void moveToFailing() {
    for (Iterator<Waiting> all = entries.values().iterator(); all.hasNext(); ) {
      if (failing.append(all.next().entry)) {
        all.remove();
      }
    }
  }

  /** Drops the events of an erased entity. */
  void forget(String key) {
    entries.values().removeIf(waiting -> waiting.entry.key().equals(key));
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
    List<Long> pending = new ArrayList<>();
    for (Waiting waiting : entries.values()) {
      if (waiting.entry.key().equals(key)) {
        pending.add(waiting.entry.lsn());
      }
    }
    return new HookProgress(0, scanned, pending, failing.listOf(key));
  }

  HookProgress progress(long sequence) {
    return new HookProgress(sequence, scanned, List.copyOf(entries.keySet()), failing.list());
  }
}
