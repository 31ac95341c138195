package dev.converge.node.timer;

import dev.converge.node.config.internal.TimerSettings;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.metrics.AlarmKind;
import dev.converge.node.metrics.StuckWork;
import dev.converge.node.metrics.TimerMetrics;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The timers of a node, for all its types and partitions. One thread, which never blocks, reads the
 * due entries of the indexes into a {@link TimerQueue} and starts the attempts that it returns.
 *
 * <p>Every attempt moves or removes its index entry, until the entity has new events. Rejected and
 * failing timers therefore never stay ahead of the others.
 */
public final class Timers implements AutoCloseable {
  private static final Duration START_PAUSE = Duration.ofMillis(50);
  private static final Duration READ_PAUSE = Duration.ofMillis(200);
  private static final Duration INDEX_TIMEOUT = Duration.ofSeconds(30);

  /** The due timers that a node considers at a time, including those of other nodes. */
  private static final int WINDOW = 2_048;

  private static final int MIN_PARTITION_WINDOW = 128;

  private final TimerIndexes timers;
  private final IndexService indexes;
  private final TimerPlacement placement;
  private final TimerSettings settings;
  private final TimerMetrics metrics;
  private final LongSupplier wallMillis;
  private final ThreadScheduler thread;
  private final TimerQueue queue;
  private final TimerLog log = new TimerLog();
  private final FailingTimers failing = new FailingTimers();
  private final IdleTimers idle = new IdleTimers();
  private final Map<Integer, PartitionTimers> open = new HashMap<>();

  /**
   * Creates the timers of a node.
   *
   * @param indexes maintains the {@linkplain TimerIndexes#definitions indexes} of {@code timers}
   * @param ended gets an {@link Error} on the timer thread
   */
  public Timers(
      TimerIndexes timers,
      IndexService indexes,
      TimerPlacement placement,
      TimerSettings settings,
      TimerMetrics metrics,
      LongSupplier wallMillis,
      CompletableFuture<Throwable> ended) {
    this.timers = timers;
    this.indexes = indexes;
    this.placement = placement;
    this.settings = settings;
    this.metrics = metrics;
    this.wallMillis = wallMillis;
    this.thread = new ThreadScheduler("converge-entity-timers", 1, ended);
    this.queue =
        new TimerQueue(settings.maxRate(), settings.takeoverDelay().toMillis(), thread.millis());
  }

  /** Starts to fire the timers of every partition that is open or opens later. */
  public void start(Partitions partitions) {
    for (DueWork firing : timers.all()) {
      for (Outcome outcome : Outcome.values()) {
        metrics.declare(firing.type().name(), firing.name(), outcome.label());
      }
    }
    partitions.onOpen(partition -> {
      WriteWatch writes = timers.deletes() ? WriteWatch.start(partition) : null;
      run(() -> opened(partition, writes));
      partition.onClose(() -> run(() -> closed(partition)));
    });
    int count = partitions.layout().count();
    thread.repeat(Duration.ZERO, READ_PAUSE, () -> readAll(count));
    thread.repeat(START_PAUSE, START_PAUSE, () -> queue.start(thread.millis()).forEach(this::fire));
  }

  private void run(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      // The timers stop before the partitions do.
    }
  }

  private void opened(Partition partition, @Nullable WriteWatch writes) {
    long connectMillis = settings.takeoverDelay().toMillis();
    queue.pause(partition.id().number());
    PartitionTimers in = new PartitionTimers(partition, connectMillis, thread, thread.millis());
    in.writes = writes;
    open.put(in.number(), in);
  }

  private void closed(Partition partition) {
    PartitionTimers known = open.get(partition.id().number());
    if (known != null && known.partition == partition) {
      open.remove(known.number());
      queue.pause(known.number());
      failing.closed(known.number());
    }
  }

  private void readAll(int partitions) {
    int active = 0;
    String clockProblem = null;
    for (PartitionTimers one : open.values()) {
      boolean isPrepared = one.prepare(thread.millis());
      ClockVote vote = one.vote();
      if (isPrepared && one.writes != null) {
        one.writes.tick(one.reachablePeers(), thread.millis());
      }
      String pause = pause(one, vote);
      if (pause != null && vote.isContested()) {
        clockProblem = pause;
      } else if (pause != null && isPrepared) {
        log.paused(pause, thread.millis());
      }
      if (!isPrepared || pause != null || (one.writes != null && !one.writes.isKnown())) {
        queue.pause(one.number());
        continue;
      }
      active += one.lacksIndex ? 0 : 1;
      if (!one.isReading) {
        read(one, Math.max(MIN_PARTITION_WINDOW, WINDOW / partitions));
      }
    }
    idle.check(thread.millis(), this::stillDue, thread);
    int expected = placement.expected(open.size(), partitions);
    report(expected - active, clockProblem);
  }

  /**
   * Returns why nothing may fire; null if it may. A timer needs only a clock that is not outvoted,
   * so that it fires at an isolated node too.
   */
  private static @Nullable String pause(PartitionTimers in, ClockVote vote) {
    if (in.writes == null) {
      return vote.isOutvoted() ? "timers are paused on this node, because " + in.doubt(vote) : null;
    }
    String paused = "expiries and purges are paused on this node, because ";
    if (!vote.isConfirmed()) {
      return paused + in.doubt(vote);
    }
    List<String> missing = in.missingMembers();
    return missing.isEmpty()
        ? null
        : "%sit cannot reach %s; they resume when every member is reachable or released"
            .formatted(paused, String.join(", ", missing));
  }

  private CompletionStage<Optional<Firing.Result>> stillDue(DueTimer due, Firing.Result result) {
    PartitionTimers in = open.get(due.partition());
    return in == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : bounded(() -> timers.of(due).stillDue(in.partition, due.id(), result, now()));
  }

  private void report(int paused, @Nullable String clockProblem) {
    double overdue =
        Math.max(
            queue.earliest().map(this::secondsSince).orElse(0.0),
            failing.earliest().map(this::secondsSince).orElse(0.0));
    List<StuckWork.Alarm> alarms = new ArrayList<>(failing.alarms());
    idle.alarms().limit(StuckWork.MOST_OF_A_KIND - alarms.size()).forEach(alarms::add);
    if (clockProblem != null) {
      log.paused(clockProblem, thread.millis());
      alarms.add(new StuckWork.Alarm(AlarmKind.TIMERS_PAUSED, null, clockProblem));
    }
    metrics.backlog(overdue, paused, failing.size(), alarms);
  }

  private void read(PartitionTimers from, int limit) {
    int number = from.number();
    from.isReading = true;
    queue.reading(number);
    Instant now = now();
    List<DueTimer> found = new ArrayList<>();
    List<CompletableFuture<Boolean>> reads = new ArrayList<>();
    for (DueWork firing : timers.all()) {
      String type = firing.type().name();
      String timer = firing.name();
      if (!firing.isReady(from.partition)) {
        reads.add(CompletableFuture.completedFuture(false));
        continue;
      }
      reads.add(
          bounded(() -> indexes.due(number, firing.index(), null, now, limit))
              .handleAsync(
                  (entries, error) -> {
                    if (error != null) {
                      log.indexFailed(type, timer, Failures.cause(error), thread.millis());
                      return false;
                    }
                    readMarks(from, firing);
                    for (IndexService.Due it : entries) {
                      found.add(new DueTimer(number, type, timer, it.id(), it.time(), it.stamp()));
                    }
                    return true;
                  },
                  thread));
    }
    CompletableFuture.allOf(reads.toArray(new CompletableFuture<?>[0]))
        .whenCompleteAsync(
            (_, error) -> {
              from.isReading = false;
              from.lacksIndex = error != null || !reads.stream().allMatch(CompletableFuture::join);
              if (open.get(number) == from) {
                // Beyond the limit, the entries of one index could overtake those of another.
                List<DueTimer> first =
                    found.stream().sorted(DueTimer.EARLIEST_FIRST).limit(limit).toList();
                if (!from.lacksIndex) {
                  failing.read(
                      number, first, first.size() < limit ? now : first.get(limit - 1).time());
                }
                queue.read(number, first, from.self(), from.reachablePeers(), thread.millis());
              }
            },
            thread);
  }

  /** Finds the timers that were idle before a partition opened; once, unless that fails. */
  private void readMarks(PartitionTimers from, DueWork firing) {
    if (!from.marksRead.add(firing.index().id())) {
      return;
    }
    IndexService.Due start = new IndexService.Due(IdleTimers.MARK, "", 0);
    int number = from.number();
    String type = firing.type().name();
    String timer = firing.name();
    bounded(() -> indexes.due(number, firing.index(), start, IdleTimers.MARK, WINDOW))
        .whenCompleteAsync(
            (marks, error) -> {
              if (error != null) {
                from.marksRead.remove(firing.index().id());
                return;
              }
              for (IndexService.Due it : marks) {
                idle.marked(new DueTimer(number, type, timer, it.id(), it.time(), it.stamp()));
              }
            },
            thread);
  }

  private void fire(DueTimer due) {
    PartitionTimers in = open.get(due.partition());
    Instant now = now();
    // The clock may have jumped since the last read.
    Optional<Region.Hold> hold =
        in == null || pause(in, in.vote()) != null
            ? Optional.empty()
            : placement.hold(due.partition());
    if (in == null || hold.isEmpty()) {
      queue.finished(due);
      return;
    }
    timers
        .of(due)
        .attempt(in, due, now)
        .thenComposeAsync(attempt -> settle(due, attempt), thread)
        .whenComplete((_, _) -> hold.get().close())
        .whenCompleteAsync(
            (_, error) -> {
              queue.finished(due);
              if (error != null) {
                log.indexFailed(due.type(), due.timer(), Failures.cause(error), thread.millis());
              }
            },
            thread);
  }

  private CompletableFuture<Void> settle(DueTimer due, Firing.Attempt attempt) {
    attempt.results().forEach(result -> record(due, result));
    // A firing's entry is removed too, or an index that lags would offer it again.
    Instant retry = attempt.retry(now()).orElse(null);
    if (open.containsKey(due.partition())) {
      failing.attempted(due, attempt.worst(), retry, now());
    }
    IndexService.Due entry = new IndexService.Due(due.time(), due.id(), due.stamp());
    List<Instant> times = new ArrayList<>(Stream.ofNullable(retry).toList());
    if (attempt.results().stream().anyMatch(Firing.Result::isIdle)) {
      times.add(IdleTimers.MARK);
    }
    return bounded(() -> indexes.postpone(due.partition(), timers.of(due).index(), entry, times));
  }

  private void record(DueTimer due, Firing.Result result) {
    metrics.attempted(due.type(), due.timer(), result.outcome().label());
    log.attempted(due, result, thread.millis());
    idle.attempted(due, result);
    if (result.outcome() == Outcome.FIRED) {
      metrics.fired(secondsSince(result.due()));
    } else if (result.outcome() == Outcome.WAITING) {
      // The final time of an idle cluster does not advance by itself.
      PartitionTimers in = open.get(due.partition());
      if (in != null) {
        in.partition.replicas().requestFinality();
      }
    }
  }

  /** Calls the index so that the result always completes, and no failure is thrown. */
  private static <T> CompletableFuture<T> bounded(Supplier<CompletionStage<T>> call) {
    return CompletableFuture.completedFuture(call)
        .<T>thenCompose(it -> it.get())
        .orTimeout(INDEX_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Instant now() {
    return Instant.ofEpochMilli(wallMillis.getAsLong());
  }

  private double secondsSince(Instant time) {
    double seconds = (double) time.getEpochSecond() + time.getNano() / 1e9;
    return Math.max(0, (double) wallMillis.getAsLong() / 1e3 - seconds);
  }

  /** Starts no more attempts. Those in flight end like any other command. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
