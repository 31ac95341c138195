package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One live entity as the node sees it from outside: its inbox, and what it says of itself. Made
 * before its actor begins to read the journal, so no row falls between.
 */
final class EntityHandle {
  /** The estimated heap of a live entity without state or events: actor, inbox and indexes. */
  static final long BASE_BYTES = 6 << 10;

  final String key;
  final Inbox inbox = new Inbox();

  /** The futures of unanswered requests. */
  final Set<CompletableFuture<?>> asked = ConcurrentHashMap.newKeySet();

  /** True while a frontier notification has been sent but not yet processed. */
  final AtomicBoolean frontierTold = new AtomicBoolean();

  private volatile @Nullable Consumer<EntityMsg> actor;

  /** The frontier progress that the entity waits for, or null. */
  volatile @Nullable Unsettled unsettled;

  /** True if the entity changed since it last checked the frontier. */
  volatile boolean changed;

  /** The time of the entity's last activity. */
  private volatile long usedAt;

  /** True if new rows matter at once: to a waiter, a subscriber, or the list of conflicts. */
  volatile boolean isWatched;

  /** True while a caller waits for a condition or subscribes to changes. */
  volatile boolean isAwaited;

  /**
   * The requests since {@link EvictionOrder} last reset the count, up to the number that matters to
   * it. A lost update costs at most a reload.
   */
  volatile int uses;

  /** True while {@link Wakeups} owes it a turn; guarded by that. */
  boolean isAsleep;

  /** The estimated heap of the loaded entity; set by {@link #weighs}. */
  volatile long bytes;

  /** The sum of {@link #bytes} over all live entities. */
  private final AtomicLong totalBytes;

  /** True if the stored data was replaced after this entity was loaded; it is about to leave. */
  volatile boolean isOutdated;

  volatile long parked;
  volatile List<Dot> cameTooLate = List.of();

  // Of the actor, and of the registry once that has stopped:

  /** The work being stored. */
  List<EntityMsg.Work> committing = List.of();

  /** Work taken from the inbox that has to wait. */
  List<EntityMsg.Work> backlog = new ArrayList<>();

  /** Callers waiting for a condition. */
  final List<EntityMsg.Await<?>> waiters = new ArrayList<>();

  final List<Feed<?>> feeds = new ArrayList<>();

  /** True if the actor stopped while stored events were waiting for a fold of the journal. */
  boolean hasUnfoldedRows;

  /** True if the actor stopped normally. */
  boolean clean;

  /** The failure that stops the actor, if any. */
  @Nullable RuntimeException reason;

  /** True if the journal refused a commit as too old. */
  boolean fenced;

  // Of the registry:

  /** Work received since the actor was told to stop; still counted in {@link InFlightCounts}. */
  final List<EntityMsg.Work> waiting = new ArrayList<>();

  volatile boolean leaving;

  /** The {@link #bytes} at the time when the entity was told to leave. */
  long leavingBytes;

  /** Null until the actor is started. */
  @Nullable Mailbox mailbox;

  EntityHandle(String key) {
    this(key, new AtomicLong());
  }

  EntityHandle(String key, AtomicLong totalBytes) {
    this.key = key;
    this.totalBytes = totalBytes;
    this.usedAt = System.nanoTime();
  }

  /**
   * Records the estimated heap of the entity, including {@link #BASE_BYTES} and the events that it
   * keeps. Called by the actor, and by the registry once the actor has stopped.
   */
  void weighs(long estimate) {
    totalBytes.addAndGet(estimate - bytes);
    bytes = estimate;
  }

  /** Returns the idle time in nanoseconds. */
  long idleNanos() {
    return System.nanoTime() - usedAt;
  }

  /** Returns whether the entity can leave memory, as no caller waits for it. */
  boolean isIdle() {
    // A caller can have its answer, and ask for another entity, before the answer is removed here.
    for (CompletableFuture<?> answer : asked) {
      if (!answer.isDone()) {
        return false;
      }
    }
    return inbox.isEmpty();
  }

  /**
   * Gives it work.
   *
   * @return false if it is gone, so that another has to be found or made
   */
  @SuppressWarnings("CollectionUndefinedEquality") // which future it is, is what counts
  boolean give(EntityMsg.Work work) {
    CompletableFuture<?> answer = work.answer();
    asked.add(answer);
    int used = uses;
    if (used < EvictionOrder.USES_TO_KEEP) {
      uses = used + 1;
    }
    switch (inbox.add(work)) {
      case CLOSED -> {
        asked.remove(answer);
        return false;
      }
      case FULL ->
          answer.completeExceptionally(
              new EntityUnavailableException(
                  "too many concurrent requests for this entity; retry later", null));
      case YES -> wake();
    }
    answer.whenComplete((value, error) -> asked.remove(answer));
    return true;
  }

  /**
   * Takes the backlog, or else the next batch of the inbox; for the actor alone. The backlog is not
   * extended, so that it stays bounded while commands keep failing.
   */
  List<EntityMsg.Work> takeWork() {
    if (backlog.isEmpty()) {
      return inbox.take();
    }
    inbox.unattended();
    List<EntityMsg.Work> work = backlog;
    backlog = new ArrayList<>();
    return work;
  }

  void started(Consumer<EntityMsg> mailbox) {
    actor = mailbox;
  }

  /** Tells the actor, if it is there; what is in the inbox it looks at when it starts. */
  void tell(EntityMsg message) {
    Consumer<EntityMsg> mailbox = actor;
    if (mailbox != null) {
      mailbox.accept(message);
    }
  }

  /** Tells the actor that there is something in the inbox, unless it knows. */
  void wake() {
    usedAt = System.nanoTime();
    if (actor != null && inbox.mustTell()) {
      tell(new EntityMsg.WorkCame());
    }
  }

  /** Has the actor take its rows and look at the frontier, in one turn. */
  void catchUp() {
    if (inbox.hasRows()) {
      usedAt = System.nanoTime();
      if (actor != null && frontierTold.compareAndSet(false, true)) {
        tell(new EntityMsg.FrontierMoved());
      }
    }
  }

  /** Tells the actor that the frontier has moved, if that is news to it. */
  void frontierMoved(Frontier frontier) {
    Unsettled waitsFor = unsettled;
    if ((changed || (waitsFor != null && waitsFor.isMovedBy(frontier)))
        && frontierTold.compareAndSet(false, true)) {
      tell(new EntityMsg.FrontierMoved());
    }
  }
}
