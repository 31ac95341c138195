package dev.converge.replica.journal;

import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.journal.database.Standby;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.journal.write.LogHead;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.wire.LogRow;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The jobs that wait to be written to one journal, and their outcomes. They are committed in the
 * order of their submission, by one {@link Committer}. While the database is unavailable, they fail
 * at once with the reason.
 *
 * <p>Thread-safe, except for the methods from {@link #dueIn} to {@link #stop}, which only the
 * committer calls.
 */
final class CommitQueue implements AutoCloseable {
  private static final Logger LOG = Loggers.of(CommitQueue.class);

  /** The most jobs that may wait; further ones are refused. */
  private static final int MAX_WAITING = 20_000;

  /** The most that one transaction takes: enough to amortise a commit, short enough to wait for. */
  private static final int MAX_JOBS = 1_000;

  static final long MAX_BYTES = 4L * 1024 * 1024;

  /** The interval at which an idle journal on a server is checked, and a failing one retried. */
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A commit that takes longer counts as failing: the pool and the socket wait much longer. */
  private static final long SERVER_STALL_SECONDS = 3;

  /** The same for a file, where a commit may have to wait for the turn of a long upkeep task. */
  private static final long FILE_STALL_SECONDS = 10;

  /** The delay after which a locked journal is tried again. */
  private static final Backoff RETRY_NANOS = new Backoff(5_000_000, 500_000_000);

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long UNLOCKED = Long.MIN_VALUE;

  private final LogTransaction sql;
  private final JournalConnections connections;
  private final Committer committer;
  private final boolean isAtServer;
  private final BlockingQueue<Job> queue = new LinkedBlockingQueue<>(MAX_WAITING);

  /** Jobs that found the journal locked. They precede those in the queue. */
  private final Queue<Job> postponed = new ConcurrentLinkedQueue<>();

  private final List<RowListener> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> lostCommits = new CompletableFuture<>();

  /**
   * The head that is committed and announced. Only ever grows, unless the database loses commits.
   */
  private volatile LogHead head;

  /** The last reported reason why the database refuses writes; null while it accepts them. */
  private volatile @Nullable CommitFailure failure;

  /** The jobs between {@link #take} and {@link #release}; null at other times. */
  private volatile @Nullable List<Job> inFlight;

  /** The {@link System#nanoTime} since which every attempt has found the journal locked. */
  private volatile long lockedSince = UNLOCKED;

  private volatile boolean closed;
  private long retryAt;
  private long takenAt = System.nanoTime();
  private boolean isIsolated;

  /**
   * A journal's share of a transaction.
   *
   * @param jobs empty if only the owner and the head are to be checked
   */
  record Part(CommitQueue queue, List<Job> jobs, long bytes) {}

  CommitQueue(LogTransaction sql, JournalConnections connections, Committer committer) {
    this.sql = sql;
    this.connections = connections;
    this.committer = committer;
    this.isAtServer = !connections.backend().isFile();
    this.head = sql.known();
  }

  void addListener(RowListener listener) {
    listeners.add(listener);
  }

  LogHead head() {
    return head;
  }

  Promise promise() {
    return head.asPromise();
  }

  @Nullable String timeline() {
    return sql.timeline();
  }

  /** See {@link JournalDatabase#wentBack}. */
  CompletionStage<Void> lostCommits() {
    return lostCommits;
  }

  /** See {@link LogTransaction#requireAllCommits}. Only a server can lose commits while open. */
  void requireAllCommits() throws SQLException {
    if (isAtServer) {
      sql.requireAllCommits();
    }
  }

  /** See {@link JournalDatabase#failure}. */
  @Nullable CommitFailure failure() {
    CommitFailure known = failure;
    long since = lockedSince;
    long stalled =
        Math.max(committer.busyNanos(), since == UNLOCKED ? 0 : System.nanoTime() - since);
    long limit = isAtServer ? SERVER_STALL_SECONDS : FILE_STALL_SECONDS;
    return known == null && stalled > TimeUnit.SECONDS.toNanos(limit)
        ? new CommitFailure(false, "the database has not responded for " + limit + " s")
        : known;
  }

  /** Queues a job; its future completes with the outcome. */
  void submit(Job job) {
    if (closed) {
      job.fail(new JournalException("the journal is closed", null));
    } else if (!queue.offer(job)) {
      job.fail(
          new JournalException(
              "the journal has " + MAX_WAITING + " pending writes; retry later", null));
    } else if (closed) {
      failQueued();
    } else {
      committer.submitted(job);
    }
  }

  void confirmed(int writers) {
    committer.confirmed(writers);
  }

  /** Returns the nanoseconds until there is something to take; at most 0 if there is now. */
  long dueIn(long now) {
    long due = closed || isIdle() ? checkIn(now) : 0;
    return isLocked() ? Math.max(due, retryAt - now) : due;
  }

  /** Returns the nanoseconds until this journal needs a transaction even without jobs. */
  long checkIn(long now) {
    return !closed && (isAtServer || failure != null)
        ? takenAt + CHECK_NANOS - now
        : Long.MAX_VALUE;
  }

  private boolean isIdle() {
    return queue.isEmpty() && postponed.isEmpty();
  }

  boolean hasFullBatch() {
    return !isLocked() && queue.size() >= MAX_JOBS;
  }

  /**
   * Takes the waiting jobs, up to the limits. Call {@link #release} once they have an outcome.
   *
   * @param isCheck whether the check of any journal is due; those that are due soon join it
   * @return null if there is nothing to do
   */
  synchronized @Nullable Part take(long now, boolean isCheck) {
    boolean needsCheck = isCheck && checkIn(now) <= CHECK_NANOS / 2;
    if (closed || (isIdle() && !needsCheck) || (isLocked() && retryAt - now > 0)) {
      return null;
    }
    takenAt = now;
    List<Job> jobs = new ArrayList<>();
    inFlight = jobs;
    long bytes = 0;
    while (jobs.size() < MAX_JOBS && bytes < MAX_BYTES) {
      Job job = poll();
      if (job == null) {
        break;
      }
      jobs.add(job);
      bytes += job.bytes();
    }
    if (jobs.isEmpty() && failure != null) {
      jobs.add(new Job.Probe(new CompletableFuture<>()));
    }
    return new Part(this, jobs, bytes);
  }

  private @Nullable Job poll() {
    Job job = postponed.poll();
    return job != null ? job : queue.poll();
  }

  void release() {
    synchronized (this) {
      inFlight = null;
      notifyAll();
    }
    if (closed) {
      failQueued();
    }
  }

  boolean isInFlight() {
    return inFlight != null;
  }

  LogTransaction sql() {
    return sql;
  }

  boolean isPartition() {
    return connections.isPartition();
  }

  /** Keeps this journal out of shared transactions until one of its own succeeds. */
  void isolate() {
    isIsolated = true;
  }

  boolean isIsolated() {
    return isIsolated;
  }

  boolean isLocked() {
    return lockedSince != UNLOCKED;
  }

  void unlocked() {
    lockedSince = UNLOCKED;
  }

  /** Keeps jobs for another attempt, or fails them once the lock timeout has passed. */
  void postpone(List<Job> jobs, SQLException why) {
    long now = System.nanoTime();
    if (!isLocked()) {
      lockedSince = now;
    }
    long waited = now - lockedSince;
    retryAt = now + RETRY_NANOS.bounded(waited / 2);
    if (waited < connections.address().patience().toNanos()) {
      postponed.addAll(jobs);
    } else {
      report(why);
      failEach(jobs, why);
    }
  }

  /** Announces the outcome of a transaction. */
  void committed(LogTransaction.Outcome outcome) {
    unlocked();
    isIsolated = false;
    if (failure != null) {
      failure = null;
      LOG.info("the database accepts writes again");
    }
    head = outcome.head();
    if (sql.hasLostCommits() && !lostCommits.isDone()) {
      LOG.error(LogTransaction.WENT_BACK);
      lostCommits.complete(null);
    }
    notifyListeners(outcome.missed());
    notifyListeners(outcome.written());
    outcome.refused().forEach(Job::fail);
    outcome.done().forEach(Runnable::run);
  }

  private void notifyListeners(List<LogRow> rows) {
    if (!rows.isEmpty()) {
      for (RowListener listener : listeners) {
        try {
          listener.committed(rows);
        } catch (RuntimeException e) {
          LOG.error("a journal listener failed; the rows are stored", e);
        }
      }
    }
  }

  /**
   * Returns whether a transaction has certainly failed, and possibly because of an optional job.
   */
  boolean mayBeOfCache(List<Job> jobs, SQLException error) {
    return !sql.isDoubtful()
        && !JournalConnections.isOfServer(error)
        && jobs.stream().anyMatch(Job::isOptional);
  }

  /** Fails the optional jobs, which says nothing about other writes, and returns the others. */
  List<Job> dropOptional(List<Job> jobs, SQLException error) {
    unlocked();
    failEach(jobs.stream().filter(Job::isOptional).toList(), cause(error));
    return jobs.stream().filter(job -> !job.isOptional()).toList();
  }

  /** Fails the jobs of a transaction that is not repeated. */
  void fail(List<Job> jobs, SQLException error) {
    unlocked();
    SQLException cause = cause(error);
    if (!jobs.isEmpty() && LogTransaction.mayBeOfOneRow(error)) {
      LOG.warn("the database rejected {}", jobs.get(0).what(), cause);
    } else {
      report(cause);
      isIsolated = !JournalConnections.isOfServer(cause);
      connections.renew(cause);
    }
    failEach(jobs, cause);
  }

  private void report(SQLException cause) {
    CommitFailure now = CommitFailure.of(cause);
    if (!now.repeats(failure)) {
      LOG.warn("the database does not accept writes; retrying: {}", now.message());
    }
    failure = now;
    takenAt = System.nanoTime(); // the next probe waits, however long this attempt took
  }

  private void failEach(List<Job> jobs, SQLException cause) {
    String what =
        sql.isDoubtful()
            ? "it is unknown whether the database committed "
            : "the database did not accept ";
    for (Job job : jobs) {
      job.fail(new JournalException(what + job.what() + ": " + Standby.describe(cause), cause));
    }
  }

  /**
   * Unwraps the database's own error from a batch failure, whose message quotes the statement with
   * all its bytes.
   */
  private static SQLException cause(SQLException error) {
    SQLException next = error.getNextException();
    return error instanceof BatchUpdateException && next != null ? next : error;
  }

  /** Fails the jobs in flight, if any, after an unexpected exception. */
  void abort(RuntimeException why) {
    if (isInFlight()) {
      connections.renew(why);
      failInFlight(new JournalException("the journal failed: " + why, why));
    }
  }

  /** Ends the journal. */
  void stop(Error why) {
    closed = true; // before all that may fail as well, when memory is short
    connections.ownership().ended().complete(why);
    failInFlight(new JournalException("the journal has stopped: " + why, why));
  }

  private void failInFlight(JournalException why) {
    List<Job> jobs = inFlight;
    if (jobs != null) {
      jobs.forEach(job -> job.fail(why));
      postponed.removeIf(job -> job.done().isDone());
    }
    release();
  }

  private void failQueued() {
    JournalException why = new JournalException("the journal is closed", null);
    for (Job job = poll(); job != null; job = poll()) {
      job.fail(why);
    }
  }

  /** Refuses further jobs, and waits for the commit in flight. */
  void finish() {
    closed = true;
    if (!committer.isCurrentThread()) {
      awaitRelease();
    }
  }

  /**
   * Waits for the commit in flight, fails the waiting jobs, and leaves the committer. It does not
   * wait for a failing server, or each partition would wait in turn; the next claim does.
   */
  @Override
  public void close() {
    closed = true;
    if (!isAtServer || failure() == null) {
      finish();
    }
    committer.remove(this);
    failQueued();
  }

  private synchronized void awaitRelease() {
    long end = System.nanoTime() + CLOSE_NANOS;
    try {
      for (long left = CLOSE_NANOS; isInFlight() && left > 0; left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
