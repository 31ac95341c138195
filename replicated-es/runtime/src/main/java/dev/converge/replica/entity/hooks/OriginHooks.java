package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.hooks.HookQueue.Entry;
import dev.converge.replica.entity.hooks.RetrySchedule.Retry;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls the hooks of one group for the events of one origin's log, and stores the progress: the
 * shell around a {@link HookQueue}. Thread-safe.
 */
final class OriginHooks {
  /** Retries have slots of their own, so that calls that keep timing out cannot delay new ones. */
  static final int MAX_RETRIES = 8;

  static final int MAX_CALLS = EntityResources.HOOK_CALLS - MAX_RETRIES;

  private static final Logger LOG = Loggers.of(OriginHooks.class);

  private final EntityRuntime runtime;
  private final ReplicaId origin;
  private final HookRows rows;
  private final HookCalls calls;
  private final HookLedger ledger;
  private final TurnNotices notices;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /** Null if the group waits for finality instead. */
  private final @Nullable MajorityMark majority;

  // Guarded by this:
  private final HookQueue queue;
  private HookProgress written;
  private CompletionStage<Void> saved = CompletableFuture.completedFuture(null);
  private int running;
  private int retrying;
  private boolean scanning;
  private boolean stopped;

  private volatile long savedMark;
  private final long reopenedIn;

  /** Resumes from the ledger's progress. Blocks on the database. */
  OriginHooks(
      EntityRuntime runtime,
      ReplicaId origin,
      HookCalls calls,
      HookLedger ledger,
      TurnNotices notices) {
    this.notices = notices;
    this.reopenedIn = runtime.parts().replicas().reopenedIn();
    this.runtime = runtime;
    this.origin = origin;
    this.calls = calls;
    this.ledger = ledger;
    this.majority = calls.group().awaitsFinality() ? null : new MajorityMark(runtime, origin);
    this.rows = new HookRows(runtime.log(), origin, ledger, calls.group().receivesErasures());
    HookProgress progress = ledger.progress(origin);
    this.queue = new HookQueue(progress, rows.at(progress.pending()), runtime.nanoTime());
    progress.failing().stream()
        .map(HookProgress.Failing::key)
        .filter(key -> !calls.group().receivesErasures() && runtime.isErased(key))
        .forEach(queue::forget);
    // Differs from any real progress, so that the first save writes.
    this.written = new HookProgress(progress.sequence(), -1, List.of(), List.of());
    this.savedMark = queue.mark();
  }

  /** Returns whether another node has run this node's own log since this runner began. */
  boolean isOutdated() {
    return origin.equals(runtime.self()) && reopenedIn != runtime.parts().replicas().reopenedIn();
  }

  /** Returns the stored {@linkplain HookQueue#mark mark}. */
  long savedMark() {
    return savedMark;
  }

  /** Reads or changes the queue under its lock. */
  synchronized <T> T with(Function<HookQueue, T> action) {
    return action.apply(queue);
  }

  synchronized void forget(String key) {
    queue.forget(key);
  }

  /** Handles a committed row of the origin; rows arrive in log order. */
  synchronized void committed(LogRow row) {
    if (row.lsn() == queue.scanned() + 1 && queue.hasRoom()) {
      scan(row);
    }
  }

  private void scan(LogRow row) {
    Entry entry = rows.entry(row);
    if (entry != null) {
      queue.add(entry);
    }
    queue.pass(row.lsn());
  }

  /** Starts the calls that are due, and continues the scan of the log. */
  void turn() {
    List<Entry> due;
    List<Retry> retries;
    List<Retry> deferred;
    synchronized (this) {
      // After a pause, another process may own the journal and call the same hooks.
      // While data is missing, every call would fail and be delayed.
      if (stopped
          || isOutdated()
          || !runtime.log().isConfirmed()
          || runtime.log().missingData() != null) {
        return;
      }
      long held = runtime.log().held().get(origin);
      if (!scanning && queue.hasRoom() && queue.scanned() < held) {
        scanning = true;
        long after = queue.scanned();
        int room = queue.room();
        CompletableFuture.supplyAsync(() -> rows.after(after, room), runtime.blocking())
            .whenComplete((page, _) -> scanned(page, held));
      }
      due = begin(held, calls.shareOf(MAX_CALLS) - running);
      running += due.size();
      retries = queue.failing().begin(runtime.nanoTime(), calls.shareOf(MAX_RETRIES) - retrying);
      retrying += retries.size();
      // Deferred calls are no retries, so they may also use the slots that new calls leave free.
      deferred =
          queue.failing().beginDeferred(runtime.nanoTime(), calls.shareOf(MAX_CALLS) - running);
      running += deferred.size();
    }
    for (Entry entry : due) {
      calls.call(entry, runtime.nanoTime()).whenComplete((_, error) -> called(entry, error));
    }
    retries.forEach(retry -> retry(retry, () -> retrying--));
    deferred.forEach(retry -> retry(retry, () -> running--));
  }

  private List<Entry> begin(long held, int most) {
    if (majority == null) {
      return queue.begin(runtime.frontier().finalTime(), most);
    }
    long lsn = majority.lsn();
    if (!queue.isEmpty()) {
      // After a restore to an earlier time, the progress can lie beyond the end of the log.
      majority.await(queue.firstAfter(lsn), Math.min(held, queue.scanned()), this::turn);
    }
    return queue.beginUpTo(lsn, most);
  }

  private boolean isDue(Entry entry) {
    return majority == null
        ? entry.time().compareTo(runtime.frontier().finalTime()) <= 0
        : entry.lsn() <= majority.lsn();
  }

  private void scanned(@Nullable List<LogRow> page, long held) {
    synchronized (this) {
      scanning = false;
      if (page == null) {
        return; // the next turn tries again
      }
      for (LogRow row : page) {
        if (queue.hasRoom() && row.lsn() > queue.scanned()) {
          scan(row);
        }
      }
      if (page.isEmpty()) {
        queue.pass(held);
      }
    }
    runtime.executor().execute(this::turn);
  }

  private void called(Entry entry, @Nullable Throwable error) {
    synchronized (this) {
      running--;
      if (error == null || (!entry.isErasure() && runtime.isErased(entry.key()))) {
        queue.done(entry.lsn());
      } else if (Failures.cause(error) instanceof ReactionOrder.Deferred deferred) {
        queue.deferred(
            entry, deferred.reason(), runtime.nanoTime(), runtime.clock().wallMillis().getAsLong());
        resume(entry.key(), deferred, RetrySchedule.FIRST_DEFERRAL_NANOS);
      } else {
        queue.failed(
            entry, describe(error), runtime.nanoTime(), runtime.clock().wallMillis().getAsLong());
        warn(entry.key(), entry, error);
      }
    }
    announce(entry, error);
    next();
  }

  /** Runs a retry; {@code free} gives back its slot, and is called under the lock. */
  private void retry(Retry retry, Runnable free) {
    CompletableFuture.supplyAsync(() -> rows.first(retry), runtime.blocking())
        .whenComplete((found, error) -> {
          if (error != null || found.isEmpty()) {
            retried(retry, free, null, 0, error);
          } else if (!isDue(found.get().entry())) {
            postpone(retry, free);
          } else {
            Entry entry = found.get().entry();
            calls
                .call(entry, retry.listedAt())
                .whenComplete((_, why) -> retried(retry, free, entry, found.get().position(), why));
          }
        });
  }

  private void postpone(Retry retry, Runnable free) {
    synchronized (this) {
      free.run();
      queue.failing().postpone(retry, runtime.nanoTime());
    }
    next();
  }

  private void retried(
      Retry retry, Runnable free, @Nullable Entry entry, long position, @Nullable Throwable error) {
    synchronized (this) {
      free.run();
      long now = runtime.nanoTime();
      if (error == null) {
        queue.failing().done(retry, entry == null ? retry.last() : entry.lsn(), position, now);
      } else if (Failures.cause(error) instanceof ReactionOrder.Deferred deferred) {
        resume(retry.key(), deferred, queue.failing().deferred(retry, deferred.reason(), now));
      } else if (queue.failing().failed(retry, entry, describe(error), now)) {
        warn(retry.key(), entry, error);
      }
    }
    announce(entry, error);
    next();
  }

  private void announce(@Nullable Entry entry, @Nullable Throwable error) {
    if (entry != null && error == null) {
      notices.done(new TurnNotices.Call(origin.toString(), entry.lsn()));
    }
  }

  /** Repeats a deferred call at the notice of its turn; without one, after a pause. */
  private void resume(String key, ReactionOrder.Deferred deferred, long pauseNanos) {
    Runnable again =
        () -> {
          if (with(it -> it.failing().resume(key, runtime.nanoTime()))) {
            turn();
          }
        };
    // Not under this lock, because it takes that of another group.
    CompletableFuture.completedFuture(deferred)
        .thenComposeAsync(ReactionOrder.Deferred::notice, runtime.executor())
        .thenAccept(isDone -> {
          if (isDone) {
            runtime.executor().execute(again);
          } else {
            Scheduler.on(runtime.executor()).later(Duration.ofNanos(pauseNanos), again);
          }
        });
  }

  private static String describe(Throwable error) {
    return Failures.cause(error).toString();
  }

  private void warn(String key, @Nullable Entry entry, Throwable error) {
    LOG.warn(
        "{} of event {} {} failed and will be retried; see 'converge hooks': {}",
        calls.group().shown(),
        Keys.shown(key),
        entry == null ? "" : entry.dot(),
        describe(error));
  }

  private void next() {
    if (isDrained()) {
      drained.complete(null);
    } else {
      runtime.executor().execute(this::turn);
    }
  }

  private synchronized boolean isDrained() {
    return stopped && running + retrying == 0;
  }

  /** Starts no more calls; completes when the running ones have ended. */
  CompletionStage<Void> stop() {
    synchronized (this) {
      stopped = true;
    }
    if (isDrained()) {
      drained.complete(null);
    }
    return drained;
  }

  /** Works like {@link #save}, unless an earlier write is in flight. */
  synchronized void saveIfIdle() {
    if (saved.toCompletableFuture().isDone()) {
      var unused = save();
    }
  }

  /** Completes when the present progress is stored. */
  synchronized CompletionStage<Void> save() {
    HookProgress present = queue.progress(written.sequence());
    if (present.equals(written) && !saved.toCompletableFuture().isCompletedExceptionally()) {
      return saved;
    }
    HookProgress progress = present.numbered(written.sequence() + 1);
    long mark = queue.mark();
    written = progress;
    saved =
        HookMarks.save(runtime.log(), calls.group(), origin, progress)
            .thenRun(() -> {
              savedMark = mark;
              ledger.put(origin, progress);
            });
    return saved;
  }
}
