package dev.converge.replica.entity.hooks;

import dev.converge.replica.threads.Backoff;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one log whose hook has failed or was deferred, with their retry schedule. Their
 * events stay in the journal, so an entity costs the same memory however many wait. An entity
 * leaves the list when its last event is done. Pure; not thread-safe. Times are monotonic
 * nanoseconds.
 */
final class RetrySchedule {
  private static final long SECOND = 1_000_000_000L;

  /** The pause after an event's first deferral. */
  static final long FIRST_DEFERRAL_NANOS = SECOND / 200;

  private static final Backoff PAUSE_NANOS = new Backoff(SECOND, 64 * SECOND);
  private static final Backoff DEFERRAL_NANOS = new Backoff(FIRST_DEFERRAL_NANOS, 2 * SECOND);
  private static final int MAX_ERROR_CHARS = 200;

  private final Map<String, Entity> byKey = new TreeMap<>();

  /** The entities without a running retry. */
  private final TreeSet<Entity> idle =
      new TreeSet<>(
          Comparator.<Entity>comparingLong(one -> one.notBefore).thenComparing(one -> one.key));

  /** See {@link HookProgress.Failing}. */
  static final class Entity {
    private final String key;
    private final long since;
    private long after;
    private long last;
    private long waiting;
    private @Nullable String event;
    private @Nullable String error;
    private int attempts;
    private long notBefore;

    /** A journal position before the next event, so that the search does not start from 0. */
    private long position;

    private final long listedAt;

    /** What the next event waits for, if it was deferred; see {@link ReactionOrder}. */
    private @Nullable String waitsFor;

    private long deferredAt;

    /** Whether a call was deferred, and none has failed since. */
    private boolean isHealthy;

    private Entity(HookProgress.Failing stored, long now) {
      this.listedAt = now;
      this.key = stored.key();
      this.since = stored.since();
      this.after = stored.after();
      this.last = stored.last();
      this.waiting = stored.waiting();
      this.event = stored.event();
      this.error = stored.error();
    }
  }

  /**
   * A running retry of the first event of {@code key} with an LSN in {@code (after, last]}. It ends
   * by exactly one of {@link #done}, {@link #failed}, {@link #deferred} and {@link #postpone}.
   */
  record Retry(Entity entity, String key, long after, long last, long position) {
    /** Returns when the entity came onto the list in this process. */
    long listedAt() {
      return entity.listedAt;
    }
  }

  /** Adds an entity from stored progress; it is retried at once. */
  void restore(HookProgress.Failing stored, long now) {
    Entity entity = new Entity(stored, now);
    byKey.put(entity.key, entity);
    schedule(entity, now);
  }

  /** Adds an entity after the first failure of its hook. */
  void add(HookQueue.Entry failed, String error, long now, long wallMillis) {
    failed(add(failed, now, wallMillis), failed, error, now);
  }

  /** Adds an entity whose next event has to wait for other reactions. */
  void addDeferred(HookQueue.Entry entry, String reason, long now, long wallMillis) {
    defer(add(entry, now, wallMillis), reason, now);
  }

  private Entity add(HookQueue.Entry first, long now, long wallMillis) {
    long lsn = first.lsn();
    Entity entity =
        new Entity(
            new HookProgress.Failing(first.key(), lsn - 1, lsn, 1, null, null, wallMillis), now);
    byKey.put(entity.key, entity);
    return entity;
  }

  /**
   * Ends a retry whose event has to wait for other reactions; returns the pause before {@link
   * #resume} if no notice comes.
   */
  long deferred(Retry retry, String reason, long now) {
    return defer(retry.entity(), reason, now);
  }

  private long defer(Entity entity, String reason, long now) {
    if (entity.waitsFor == null) {
      entity.deferredAt = now;
    }
    // It no longer counts as failing, or skipping the call that it waits for would skip it too.
    entity.event = null;
    entity.error = null;
    entity.waitsFor = reason;
    entity.isHealthy = true;
    // Doubling would be too coarse: each pause adds to the wait of all later calls of the entity.
    long pause = DEFERRAL_NANOS.bounded((now - entity.deferredAt) / 16);
    schedule(entity, now + TurnNotices.WAIT.toNanos() + pause);
    return pause;
  }

  /** Makes a deferred call due now; returns false if the entity has none. */
  boolean resume(String key, long now) {
    Entity entity = byKey.get(key);
    return entity != null && entity.waitsFor != null && retry(key, now);
  }

  /** Returns {key → reason} of the entities whose next event has been deferred since a time. */
  Map<String, String> deferredSince(long time) {
    Map<String, String> reasons = new TreeMap<>();
    for (Entity one : byKey.values()) {
      if (one.waitsFor != null && one.deferredAt - time <= 0) {
        reasons.put(one.key, one.waitsFor);
      }
    }
    return reasons;
  }

  /** Counts a later event as waiting; returns false if its entity is not on the list. */
  boolean append(HookQueue.Entry entry) {
    Entity entity = byKey.get(entry.key());
    if (entity != null && entry.lsn() > entity.last) {
      entity.last = entry.lsn();
      entity.waiting++;
    }
    return entity != null;
  }

  /** Starts the retries that are due, the longest overdue first. */
  List<Retry> begin(long now, int most) {
    return begin(now, most, _ -> true);
  }

  /** Works like {@link #begin} for the entities that are listed only because they had to wait. */
  List<Retry> beginDeferred(long now, int most) {
    return begin(now, most, one -> one.isHealthy);
  }

  private List<Retry> begin(long now, int most, Predicate<Entity> isWanted) {
    List<Retry> due = new ArrayList<>();
    for (Iterator<Entity> all = idle.iterator(); due.size() < most && all.hasNext(); ) {
      Entity one = all.next();
      if (one.notBefore > now) {
        break;
      }
      if (isWanted.test(one)) {
        all.remove();
        due.add(new Retry(one, one.key, one.after, one.last, one.position));
      }
    }
    return due;
  }

  /** Ends a retry after which the entity's events up to {@code lsn} are done. */
  void done(Retry retry, long lsn, long position, long now) {
    retry.entity().position = Math.max(retry.position(), position);
    pass(retry.entity(), lsn);
    schedule(retry.entity(), now);
  }

  /**
   * Ends a retry that failed. The pause doubles from 1 s to about a minute.
   *
   * @param entry null if the event could not be read
   * @return whether it is this event's first failure since the node started
   */
  boolean failed(Retry retry, HookQueue.@Nullable Entry entry, String error, long now) {
    Entity entity = retry.entity();
    if (entity.after != retry.after()) {
      schedule(entity, now); // skipped meanwhile
      return false;
    }
    failed(entity, entry, error, now);
    return entity.attempts == 1;
  }

  private void failed(Entity entity, HookQueue.@Nullable Entry entry, String error, long now) {
    if (entry != null) {
      entity.after = entry.lsn() - 1;
      entity.event = entry.dot().toString();
    }
    entity.waitsFor = null;
    entity.isHealthy = false;
    entity.error = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
    schedule(entity, now + PAUSE_NANOS.pause(entity.attempts++));
  }

  /** Ends a retry whose event is not final yet. */
  void postpone(Retry retry, long now) {
    schedule(retry.entity(), now + SECOND);
  }

  private void pass(Entity entity, long lsn) {
    if (lsn > entity.after) {
      entity.after = lsn;
      entity.waiting = Math.max(1, entity.waiting - 1);
      entity.event = null;
      entity.error = null;
      entity.attempts = 0;
      entity.waitsFor = null;
    }
    if (entity.after >= entity.last && byKey.remove(entity.key, entity)) {
      idle.remove(entity);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a retry can outlast its entity's entry
  private void schedule(Entity entity, long at) {
    if (byKey.get(entity.key) == entity) {
      entity.notBefore = at;
      idle.add(entity);
    }
  }

  /** Makes an entity's retry due now; returns false if it is not on the list. */
  boolean retry(String key, long now) {
    Entity entity = byKey.get(key);
    if (entity != null && idle.remove(entity)) {
      schedule(entity, now);
    }
    return entity != null;
  }

  /** Gives up the event whose call has failed; returns the number of skipped events. */
  long skip(String key, long now) {
    Entity entity = byKey.get(key);
    if (entity == null || entity.event == null) {
      return 0;
    }
    pass(entity, entity.after + 1);
    retry(key, now);
    return 1;
  }

  /** Gives up all waiting events of an entity; returns their number. */
  long remove(String key) {
    Entity entity = byKey.remove(key);
    if (entity == null) {
      return 0;
    }
    idle.remove(entity);
    return entity.waiting;
  }

  /** Returns whether an entity has a waiting event at or before an LSN. */
  boolean waits(String key, long lsn) {
    Entity entity = byKey.get(key);
    return entity != null && entity.after < lsn;
  }

  int size() {
    return byKey.size();
  }

  /** Returns the number of waiting events. */
  long waiting() {
    return byKey.values().stream().mapToLong(one -> one.waiting).sum();
  }

  /** Returns the entities, sorted by key. */
  List<HookProgress.Failing> list() {
    return byKey.values().stream().map(RetrySchedule::stored).toList();
  }

  /** Returns an entity if it is on the list. */
  List<HookProgress.Failing> listOf(String key) {
    Entity entity = byKey.get(key);
    return entity == null ? List.of() : List.of(stored(entity));
  }

  private static HookProgress.Failing stored(Entity one) {
    return new HookProgress.Failing(
        one.key, one.after, one.last, one.waiting, one.event, one.error, one.since);
  }
}
