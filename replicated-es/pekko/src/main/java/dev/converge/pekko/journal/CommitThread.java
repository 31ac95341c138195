package dev.converge.pekko.journal;

import dev.converge.engine.frontier.Promise;
import dev.converge.pekko.journal.database.Standby;
import dev.converge.pekko.threads.Daemon;
import dev.converge.pekko.wire.LogRow;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that writes to a replica's log. What has queued up behind a commit goes into the
 * next one, as one transaction: group commit, after DeWitt et al., <em>Implementation Techniques
 * for Main Memory Database Systems</em> (1984).
 *
 * <p>Each job has an outcome of its own. When a transaction fails by what may be the fault of one
 * row, its jobs are tried again one by one, so that a row that the database refuses harms nobody
 * else. While the database is away, what is queued fails at once, with the reason. Thread-safe.
 */
final class CommitThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitThread.class);

  /** The most jobs that may wait; further ones are refused. */
  private static final int MAX_WAITING = 20_000;

  /** The most that one transaction takes: enough to amortise a commit, short enough to wait for. */
  private static final int MAX_JOBS = 1_000;

  private static final long MAX_BYTES = 4L * 1024 * 1024;

  /** The interval at which an idle writer checks a server, or retries a database that failed. */
  private static final long LOOK_MILLIS = 1_000;

  /** A commit that takes longer counts as failing: the pool and the socket wait much longer. */
  private static final long SERVER_STALL_SECONDS = 3;

  /** The same for a file, where a commit may have to wait for the turn of a long upkeep task. */
  private static final long FILE_STALL_SECONDS = 10;

  private static final long IDLE = Long.MIN_VALUE;

  private final LogTransaction sql;
  private final boolean looks;
  private final Runnable renew;
  private final BlockingQueue<Job> queue = new LinkedBlockingQueue<>(MAX_WAITING);
  private final List<RowListener> listeners = new CopyOnWriteArrayList<>();
  private final Thread thread;

  /** The head that is committed and announced. Only ever grows, unless the database goes back. */
  private volatile LogHead head;

  private final CommitPace pace = new CommitPace();

  private final CompletableFuture<Throwable> ended;
  private final CompletableFuture<Void> wentBack = new CompletableFuture<>();

  /** The last reported reason why the database refuses writes; null while it accepts them. */
  private volatile @Nullable CommitFailure failure;

  /** The {@link System#nanoTime} at which the running commit began. */
  private volatile long committingSince = IDLE;

  private volatile boolean closed;

  /**
   * Creates a thread over transactions.
   *
   * @param looks whether the database is looked at also while there is nothing to write
   * @param renew gets new connections: called when the database did not take something
   * @param ended see {@link JournalDatabase#ended}
   */
  CommitThread(
      LogTransaction sql, boolean looks, Runnable renew, CompletableFuture<Throwable> ended) {
    this.sql = sql;
    this.looks = looks;
    this.renew = renew;
    this.ended = ended;
    this.head = sql.known();
    this.thread = Daemon.thread("converge-log", this::run);
    thread.start();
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
  CompletionStage<Void> wentBack() {
    return wentBack;
  }

  /** See {@link JournalDatabase#failure}. */
  @Nullable CommitFailure failure() {
    CommitFailure known = failure;
    long since = committingSince;
    long limit = looks ? SERVER_STALL_SECONDS : FILE_STALL_SECONDS;
    return known == null
            && since != IDLE
            && System.nanoTime() - since > TimeUnit.SECONDS.toNanos(limit)
        ? new CommitFailure(false, "the database has not responded for " + limit + " s")
        : known;
  }

  /** Queues a job; its future tells the outcome. */
  void submit(Job job) {
    if (closed) {
      job.fail(new JournalException("the journal is closed", null));
    } else if (!queue.offer(job)) {
      job.fail(
          new JournalException(
              "the journal has " + MAX_WAITING + " pending writes; retry later", null));
    } else if (closed) {
      failQueued();
    }
  }

  private void run() {
    List<Job> jobs = new ArrayList<>();
    while (!closed) {
      try {
        fill(jobs);
        committingSince = System.nanoTime();
        commit(jobs);
      } catch (InterruptedException e) {
        break; // by close
      } catch (RuntimeException e) {
        LOG.error("unexpected error in the journal thread; continuing", e);
        jobs.forEach(job -> job.fail(new JournalException("the journal failed: " + e, e)));
        renew.run();
      } catch (Error e) {
        closed = true; // before all that may fail as well, when memory is short
        ended.complete(e);
        jobs.forEach(job -> job.fail(new JournalException("the journal has stopped: " + e, e)));
      }
      committingSince = IDLE;
      jobs.clear();
    }
    failQueued();
    if (ended.getNow(null) instanceof Error error) {
      LOG.error("the journal thread has stopped; no further writes are possible", error);
    }
  }

  /** Takes what is queued, up to the limits; nothing if it is time to look at the database. */
  private void fill(List<Job> jobs) throws InterruptedException {
    boolean isFailing = failure != null;
    Job job = looks || isFailing ? queue.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS) : queue.take();
    if (job == null) {
      if (isFailing) {
        jobs.add(new Job.Probe(new CompletableFuture<>()));
      }
      return;
    }
    pace.await(() -> queue.size() >= MAX_JOBS);
    long bytes = 0;
    while (job != null) {
      jobs.add(job);
      bytes += job.bytes();
      job = jobs.size() < MAX_JOBS && bytes < MAX_BYTES ? queue.poll() : null;
    }
    pace.begin(jobs.size());
  }

  private void commit(List<Job> jobs) {
    try {
      LogTransaction.Outcome outcome = sql.commit(jobs);
      committingSince = IDLE;
      if (failure != null) {
        failure = null;
        LOG.info("the database accepts writes again");
      }
      done(outcome);
    } catch (SQLException e) {
      boolean isOfOneRow = !jobs.isEmpty() && LogTransaction.mayBeOfOneRow(e);
      if (isOfOneRow && jobs.size() > 1) {
        jobs.forEach(job -> commit(List.of(job)));
        return;
      }
      SQLException cause = cause(e);
      if (isOfOneRow) {
        LOG.warn("the database rejected {}", jobs.get(0).what(), cause);
      } else {
        CommitFailure now = CommitFailure.of(cause);
        if (!now.repeats(failure)) {
          LOG.warn("the database does not accept writes; retrying: {}", now.message());
        }
        failure = now;
        renew.run();
      }
      String what =
          sql.isDoubtful()
              ? "it is unknown whether the database committed "
              : "the database did not accept ";
      for (Job job : jobs) {
        job.fail(new JournalException(what + job.what() + ": " + Standby.said(cause), cause));
      }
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

  private void done(LogTransaction.Outcome outcome) {
    head = outcome.head();
    if (sql.isTakenOver()) {
      ended.complete(LogTransaction.takenOver());
    }
    if (sql.hasGoneBack() && !wentBack.isDone()) {
      LOG.error(LogTransaction.WENT_BACK);
      wentBack.complete(null);
    }
    tell(outcome.missed());
    tell(outcome.written());
    outcome.refused().forEach(Job::fail);
    outcome.done().forEach(Runnable::run);
  }

  private void tell(List<LogRow> rows) {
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

  private void failQueued() {
    JournalException why = new JournalException("the journal is closed", null);
    for (Job job = queue.poll(); job != null; job = queue.poll()) {
      job.fail(why);
    }
  }

  /** Ends after the commit under way; what is queued fails. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join(10_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
