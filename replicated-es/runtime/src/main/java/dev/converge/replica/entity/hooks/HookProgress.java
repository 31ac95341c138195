package dev.converge.replica.entity.hooks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of hooks in one log, as it is stored and sent to peers. Every row up to {@code
 * scanned} is done, except the pending rows and the waiting events of the failing entities. An
 * outdated value is safe to resume from: it only repeats calls.
 *
 * @param sequence increases with every stored change, so that nodes keep the newest value
 * @param scanned an LSN
 * @param pending the LSNs of events that wait for finality or for their call, ascending
 */
public record HookProgress(long sequence, long scanned, List<Long> pending, List<Failing> failing) {
  static final HookProgress NONE = new HookProgress(0, 0, List.of(), List.of());

  public HookProgress {
    pending = List.copyOf(pending);
    failing = List.copyOf(failing);
  }

  /**
   * An entity whose events with an LSN in {@code (after, last]} wait.
   *
   * @param waiting the number of these events
   * @param event the dot of the first, if its call has failed
   * @param error null if the entity is catching up, or waits for earlier reactions
   * @param since the time of the first failure, in milliseconds since 1970
   */
  public record Failing(
      String key,
      long after,
      long last,
      long waiting,
      @Nullable String event,
      @Nullable String error,
      long since) {}

  /** Returns the LSN up to which no event waits. */
  long doneUpTo() {
    long done = pending.isEmpty() ? scanned : pending.get(0) - 1;
    for (Failing entity : failing) {
      done = Math.min(done, entity.after());
    }
    return done;
  }

  /** Returns this progress with all rows up to {@code lsn} done. */
  HookProgress withDoneUpTo(long lsn) {
    List<Failing> left = new ArrayList<>();
    for (Failing one : failing) {
      if (one.after() >= lsn) {
        left.add(one);
      } else if (one.last() > lsn) {
        left.add(new Failing(one.key(), lsn, one.last(), one.waiting(), null, null, one.since()));
      }
    }
    return new HookProgress(
        sequence, Math.max(scanned, lsn), pending.stream().filter(one -> one > lsn).toList(), left);
  }

  /** Returns an earlier progress that names at most so many failing entities, for a message. */
  HookProgress limitedTo(int entities) {
    if (failing.size() <= entities) {
      return this;
    }
    List<Failing> sorted =
        failing.stream().sorted(Comparator.comparingLong(Failing::after)).toList();
    long end = Math.min(scanned, sorted.get(entities).after());
    return new HookProgress(
        sequence,
        end,
        pending.stream().filter(one -> one <= end).toList(),
        sorted.subList(0, entities));
  }

  /** Returns whether an entity is failing and has a waiting event at or before an LSN. */
  boolean waits(String key, long lsn) {
    return failing.stream().anyMatch(one -> one.after() < lsn && one.key().equals(key));
  }

  /** Returns whether an entity's event at an LSN is not known to be done. */
  boolean isOpen(String key, long lsn) {
    return lsn > scanned
        || pending.contains(lsn)
        || failing.stream()
            .anyMatch(one -> one.key().equals(key) && one.after() < lsn && lsn <= one.last());
  }

  /** Returns the LSN up to which none of an entity's events waits. */
  long doneUpTo(String key) {
    List<Failing> own = failing.stream().filter(one -> one.key().equals(key)).toList();
    return new HookProgress(sequence, scanned, pending, own).doneUpTo();
  }

  HookProgress without(String key) {
    return new HookProgress(
        sequence,
        scanned,
        pending,
        failing.stream().filter(one -> !one.key().equals(key)).toList());
  }

  HookProgress numbered(long next) {
    return new HookProgress(next, scanned, pending, failing);
  }
}
