package dev.converge.node.timer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.ReactionCall;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.schedule.Times;
import dev.converge.node.timer.ScheduleEntity.Change;
import dev.converge.node.timer.ScheduleEntity.Runs;
import dev.converge.node.timer.ScheduleEntity.Start;
import dev.converge.node.timer.ScheduleEntity.Work;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The schedules of a node: it starts their runs in the partitions that it hosts, and calls their
 * jobs. It keeps no index of due times, because those depend on the deployed code. Thread-safe.
 */
public final class Schedules implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Schedules.class);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Map<String, ScheduledJob> jobs = new TreeMap<>();
  private final EntityType<Change, Change, Runs> type;
  private final LongSupplier wallMillis;
  private final Instant deployed;
  private final ThreadScheduler thread;

  /**
   * Creates the schedules of a node.
   *
   * @param ended gets an {@link Error} on their thread
   * @throws IllegalArgumentException if two have the same name
   */
  public Schedules(
      List<Schedule> schedules, LongSupplier wallMillis, CompletableFuture<Throwable> ended) {
    for (Schedule schedule : schedules) {
      if (jobs.put(schedule.name(), new ScheduledJob(schedule)) != null) {
        throw new IllegalArgumentException(
            "two schedules are named '" + schedule.name() + "'; rename one of them");
      }
    }
    this.type = ScheduleEntity.TYPE.onFinal(ScheduleEntity.TYPE.name(), Work.class, this::call);
    this.wallMillis = wallMillis;
    this.deployed = now();
    this.thread = new ThreadScheduler("converge-schedules", 1, ended);
  }

  /** Returns the type that the node has to host. */
  public EntityType<?, ?, ?> type() {
    return type;
  }

  private CompletionStage<?> call(Work work, ReactionContext<Runs> at) {
    ScheduledJob job = jobs.get(at.id());
    if (job == null) {
      throw new IllegalStateException(
          "schedule '%s' is not declared on this node, but a run has not finished; deploy it, or give the run up with 'converge hooks skip %s %1$s --all'"
              .formatted(at.id(), type.name()));
    }
    return job.call(work, (ReactionCall<Runs>) at);
  }

  /**
   * Begins to start runs.
   *
   * @param connectTime how long to wait for members that are not connected yet
   */
  public void start(Partitions partitions, Duration connectTime) {
    for (ScheduledJob job : jobs.values()) {
      Starter starter = new Starter(job.schedule(), partitions, connectTime);
      thread.repeat(Duration.ZERO, PAUSE, starter::tick);
    }
  }

  /** Starts the runs of one schedule. Confined to the thread. */
  private final class Starter {
    private final Schedule schedule;
    private final Partitions partitions;
    private final Duration connectTime;
    private @Nullable PartitionTimers in;
    private boolean isBusy;
    private boolean hasChecked;
    private boolean hasWarned;

    // Nothing is due while the clock stays between these.
    private Instant checked = Instant.MAX;
    private Instant next = Instant.MAX;

    Starter(Schedule schedule, Partitions partitions, Duration connectTime) {
      this.schedule = schedule;
      this.partitions = partitions;
      this.connectTime = connectTime;
    }

    void tick() {
      Partition partition =
          partitions.find(partitions.layout().partitionOf(schedule.name())).orElse(null);
      if (partition == null) {
        in = null;
        return;
      }
      if (in == null || in.partition != partition) {
        in = new PartitionTimers(partition, connectTime.toMillis(), thread, thread.millis());
      }
      Instant now = now();
      boolean isIdle = !now.isBefore(checked) && now.isBefore(next);
      // A run that a fast clock has started would suppress all those before it.
      if (!in.prepare(thread.millis()) || isBusy || isIdle || !in.vote().isConfirmed()) {
        return;
      }
      isBusy = true;
      boolean mayDefine = !hasChecked;
      Failures.attempt(() -> write(partition.entities().get(type, schedule.name()), now, mayDefine))
          .whenCompleteAsync((_, error) -> ended(now, error), thread);
    }

    private CompletionStage<Boolean> write(
        EntityRef<Change, Change, Runs> ref, Instant now, boolean mayDefine) {
      return ref.get(ReadLevel.local(), null)
          .thenCompose(read ->
              read.state()
                  .due(schedule.times(), deployed, now, mayDefine)
                  .map(change -> ref.run(change, optionsOf(change)).thenApply(_ -> true))
                  .orElse(completedFuture(false)));
    }

    private void ended(Instant now, @Nullable Throwable error) {
      isBusy = false;
      if (error == null) {
        hasChecked = true;
        checked = now;
        next = schedule.times().next(now);
      } else if (!hasWarned) {
        LOG.warn(
            "schedule '{}' cannot be started, and will be retried: {}",
            schedule.name(),
            Failures.cause(error).toString());
      }
      hasWarned = error != null;
    }
  }

  /** With a request id, the other nodes' starts need no call that the run would wait for. */
  private static RunOptions optionsOf(Change change) {
    return change instanceof Start start
        ? RunOptions.LOCAL.withRequest(new OriginId("schedule/" + start.run()))
        : RunOptions.LOCAL;
  }

  /** Returns the status of each schedule, sorted by name. */
  public CompletionStage<List<ScheduleStatus>> status(Entities entities) {
    List<CompletableFuture<ScheduleStatus>> all = new ArrayList<>();
    for (ScheduledJob job : jobs.values()) {
      Schedule schedule = job.schedule();
      all.add(
          Failures.attempt(() -> entities.get(type, schedule.name()).get(ReadLevel.local(), null))
              .thenApply(read -> status(schedule, read.state()))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  private ScheduleStatus status(Schedule schedule, Runs runs) {
    Times times = schedule.times();
    return new ScheduleStatus(
        schedule.name(),
        times.toString(),
        Optional.ofNullable(runs.last()),
        Optional.ofNullable(runs.finished()),
        runs.next(times, deployed, now()));
  }

  private Instant now() {
    return Instant.ofEpochMilli(wallMillis.getAsLong());
  }

  /** Starts no more runs. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
