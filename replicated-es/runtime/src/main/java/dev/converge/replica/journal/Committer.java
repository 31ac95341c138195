package dev.converge.replica.journal;

import dev.converge.replica.journal.CommitQueue.Part;
import dev.converge.replica.journal.database.WriteLock;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.CommitPace;
import dev.converge.replica.threads.Daemon;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A thread that writes to the logs of several journals. What has queued up behind a round of
 * commits goes into the next one: group commit, after DeWitt et al., <em>Implementation Techniques
 * for Main Memory Database Systems</em> (1984). The partitions on a server share one transaction;
 * any other journal gets its own.
 *
 * <p>Each job has an outcome of its own. A transaction that fails before its commit is divided,
 * first by journal and then, if one row may be the cause, by job. Otherwise it is repeated without
 * its caches. A transaction whose outcome is unknown is never repeated. A locked partition is
 * postponed, so that it delays no other. Thread-safe.
 */
final class Committer implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Committer.class);

  private static final long IDLE = Long.MIN_VALUE;

  private final @Nullable SharedTransaction shared;
  private final List<CommitQueue> queues = new CopyOnWriteArrayList<>();
  private final Semaphore signal = new Semaphore(0);
  private final CommitPace pace = new CommitPace();

  /** The {@link System#nanoTime} at which the running transaction began. */
  private volatile long busySince = IDLE;

  private volatile @Nullable Thread thread;

  /** Guarded by this. */
  private boolean isRunning;

  Committer(@Nullable SharedTransaction shared) {
    this.shared = shared;
  }

  int journals() {
    return queues.size();
  }

  synchronized void add(CommitQueue queue) {
    queues.add(queue);
    Thread last = thread;
    if (!isRunning || last == null || !last.isAlive()) {
      isRunning = true;
      Thread next = Daemon.thread("converge-log", this::run);
      thread = next;
      next.start();
    }
    wake();
  }

  void remove(CommitQueue queue) {
    queues.remove(queue);
    wake();
  }

  /** Signals that a job has been queued. */
  void submitted(Job job) {
    if (job instanceof Job.Store) {
      pace.peerArrived();
    } else if (job instanceof Job.RaiseWatermark) {
      pace.hurry();
    }
    pace.arrived();
    wake();
  }

  /** See {@link ReplicaLog#confirmed}. */
  void confirmed(int writers) {
    pace.confirmed(System.nanoTime(), writers);
  }

  /** Signals that a queue has changed. */
  void wake() {
    if (signal.availablePermits() == 0) {
      signal.release();
    }
  }

  boolean isCurrentThread() {
    return Thread.currentThread() == thread;
  }

  /** Returns how long the running transaction has taken so far; 0 if there is none. */
  long busyNanos() {
    long since = busySince;
    return since == IDLE ? 0 : System.nanoTime() - since;
  }

  private synchronized boolean continues() {
    isRunning = !queues.isEmpty();
    return isRunning;
  }

  private void run() {
    while (continues()) {
      try {
        if (awaitWork()) {
          round();
        }
      } catch (InterruptedException e) {
        LOG.debug("ignoring an interrupt; the journal thread ends with its last journal", e);
      } catch (RuntimeException e) {
        LOG.error("unexpected error in the journal thread; continuing", e);
        queues.forEach(queue -> queue.abort(e));
      } catch (Error e) {
        stop(e);
      }
    }
  }

  /** Returns true if a round is due, and otherwise waits until one may be. */
  private boolean awaitWork() throws InterruptedException {
    signal.drainPermits();
    if (queues.isEmpty()) {
      return false;
    }
    long now = System.nanoTime();
    long wait = Long.MAX_VALUE;
    for (CommitQueue queue : queues) {
      wait = Math.min(wait, queue.dueIn(now));
    }
    if (wait > 0) {
      boolean unused = signal.tryAcquire(wait, TimeUnit.NANOSECONDS);
    }
    return wait <= 0;
  }

  private void round() {
    pace.await(() -> queues.stream().anyMatch(CommitQueue::hasFullBatch));
    long began = System.nanoTime();
    boolean isCheck = false;
    for (CommitQueue queue : queues) {
      isCheck |= queue.checkIn(began) <= 0;
    }
    List<Part> together = new ArrayList<>();
    long bytes = 0;
    int jobs = 0;
    int journals = 0;
    for (CommitQueue queue : queues) {
      Part part = queue.take(began, isCheck);
      if (part == null) {
        continue;
      }
      jobs += part.jobs().size();
      journals += part.jobs().isEmpty() ? 0 : 1;
      if (shared == null || queue.isIsolated()) {
        finish(List.of(part));
        continue;
      }
      together.add(part);
      bytes += part.bytes();
      if (bytes >= CommitQueue.MAX_BYTES) {
        finish(together);
        together.clear();
        bytes = 0;
      }
    }
    if (!together.isEmpty()) {
      finish(together);
    }
    pace.began(began, jobs, journals);
  }

  private void finish(List<Part> parts) {
    commit(parts);
    parts.forEach(part -> part.queue().release());
  }

  private void commit(List<Part> parts) {
    Map<LogTransaction, LogTransaction.Outcome> outcomes;
    try {
      outcomes = transaction(parts);
    } catch (SQLException e) {
      failed(parts, e);
      return;
    }
    for (Part part : parts) {
      LogTransaction.Outcome outcome = outcomes.get(part.queue().sql());
      if (outcome == null) {
        part.queue().postpone(part.jobs(), SharedTransaction.locked());
      } else {
        part.queue().committed(outcome);
      }
    }
  }

  private Map<LogTransaction, LogTransaction.Outcome> transaction(List<Part> parts)
      throws SQLException {
    busySince = System.nanoTime();
    try {
      if (shared == null) {
        LogTransaction sql = parts.get(0).queue().sql();
        return Map.of(sql, sql.commit(parts.get(0).jobs()));
      }
      Map<LogTransaction, List<Job>> work = new LinkedHashMap<>();
      parts.forEach(part -> work.put(part.queue().sql(), part.jobs()));
      return shared.commit(work);
    } finally {
      busySince = IDLE;
    }
  }

  private void failed(List<Part> parts, SQLException error) {
    if (parts.size() > 1) {
      for (Part part : parts) {
        if (JournalConnections.isOfServer(error)) {
          part.queue().fail(part.jobs(), error);
        } else {
          commit(List.of(part));
        }
      }
      return;
    }
    CommitQueue queue = parts.get(0).queue();
    List<Job> jobs = parts.get(0).jobs();
    if (queue.isPartition() && WriteLock.LOCKED.equals(error.getSQLState())) {
      queue.isolate();
      queue.postpone(jobs, error);
    } else if (jobs.size() > 1 && LogTransaction.mayBeOfOneRow(error)) {
      oneByOne(queue, jobs);
    } else if (queue.mayBeOfCache(jobs, error)) {
      List<Job> required = queue.dropOptional(jobs, error);
      if (!required.isEmpty()) {
        commit(List.of(new Part(queue, required, parts.get(0).bytes())));
      }
    } else {
      queue.fail(jobs, error);
    }
  }

  private void oneByOne(CommitQueue queue, List<Job> jobs) {
    queue.unlocked();
    for (Job job : jobs) {
      if (queue.isLocked()) {
        queue.postpone(List.of(job), SharedTransaction.locked()); // it must not overtake
      } else {
        commit(List.of(new Part(queue, List.of(job), job.bytes())));
      }
    }
  }

  /** Ends the journals that an error has left in an unknown state; all, if none was in flight. */
  private void stop(Error error) {
    boolean isAnyInFlight = false;
    for (CommitQueue queue : queues) {
      isAnyInFlight |= queue.isInFlight();
    }
    for (CommitQueue queue : queues) {
      if (!isAnyInFlight || queue.isInFlight()) {
        queue.stop(error);
      }
    }
    LOG.error("the journal thread has stopped; no further writes are possible", error);
  }

  /** Closes the queues that are still open, which ends the thread. */
  @Override
  public void close() {
    queues.forEach(CommitQueue::close);
    Thread last = thread;
    try {
      if (last != null && !isCurrentThread()) {
        last.interrupt(); // it may be waiting for a connection to a server that is down
        last.join(1_000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
