package dev.converge.node.timer;

import static dev.converge.node.timer.ScheduleEntity.TYPE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.entity.internal.NamedReaction;
import dev.converge.entity.internal.ReactionCall;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.timer.ScheduleEntity.Finish;
import dev.converge.node.timer.ScheduleEntity.Page;
import dev.converge.node.timer.ScheduleEntity.Runs;
import dev.converge.node.timer.ScheduleEntity.Start;
import dev.converge.node.timer.ScheduleEntity.Work;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Calls the job of one schedule, as the reaction to its entity's events. Thread-safe. */
final class ScheduledJob {
  private static final Logger LOG = Loggers.of(ScheduledJob.class);
  private static final int THREADS = 16;

  private final Schedule schedule;

  /** Runs the calls for entities, which may block as any reaction may. Idle threads end. */
  private final Executor threads = Daemon.pool("converge-schedule-job", THREADS);

  /** The latest attempt of a page. The queued calls of one that has timed out are dropped. */
  private final AtomicReference<@Nullable ReactionCall<Runs>> attempt = new AtomicReference<>();

  /** The keys of the calls that have ended in a page that has not, which a retry omits. */
  private final Set<String> done = ConcurrentHashMap.newKeySet();

  ScheduledJob(Schedule schedule) {
    this.schedule = schedule;
  }

  Schedule schedule() {
    return schedule;
  }

  CompletionStage<?> call(Work work, ReactionCall<Runs> at) {
    return switch (work) {
      case Start start -> at.state().hasStarted() ? start(start, at) : completedFuture(true);
      case Page page -> {
        if (schedule.job() instanceof Schedule.ForEach<?> job
            && job.type().name().equals(page.entityType())) {
          yield page(job, page, at);
        }
        throw new IllegalStateException(
            "schedule '%s' no longer covers the type '%s', but a run has not finished; deploy it as before, or give the run up with 'converge hooks skip %s %1$s --all'"
                .formatted(schedule.name(), page.entityType(), TYPE.name()));
      }
    };
  }

  private CompletionStage<?> start(Start start, ReactionCall<Runs> at) {
    Instant run = start.run();
    return switch (schedule.job()) {
      case Schedule.Single job ->
          at.nested(TYPE.key(at.id()), start.previous(), key(TYPE, at.id(), run), false)
              .complete(schedule.name(), job.reaction(), run)
              .thenCompose(_ -> finish(run, at));
      case Schedule.ForEach<?> job -> storePage(job, run, null, at);
    };
  }

  private String key(EntityType<?, ?, ?> type, String id, Instant run) {
    return NamedReaction.scheduleKey(schedule.name(), type.name(), id, run);
  }

  private static CompletionStage<?> finish(Instant run, ReactionCall<Runs> at) {
    return at.run("finish", TYPE, at.id(), new Finish(run));
  }

  private CompletionStage<?> storePage(
      Schedule.ForEach<?> job, Instant run, @Nullable String cursor, ReactionCall<Runs> at) {
    IndexQuery query = job.query().apply(run);
    return at.find(job.type(), cursor == null ? query : query.cursor(cursor))
        .thenCompose(found -> {
          if (cursor == null && found.unreadable() > 0) {
            LOG.warn(
                "schedule '{}' misses up to {} entities that its index omits; search the log for 'is omitted from'",
                schedule.name(),
                found.unreadable());
          }
          List<String> ids = found.hits().stream().map(IndexPage.Hit::id).distinct().toList();
          return at.run(
              "page",
              TYPE,
              at.id(),
              new Page(run, job.type().name(), ids, found.next().orElse(null)));
        });
  }

  /**
   * Stores the next page whatever becomes of this one, so that a skip gives up only its failures.
   */
  private CompletionStage<?> page(Schedule.ForEach<?> job, Page page, ReactionCall<Runs> at) {
    attempt.set(at);
    Instant run = page.run();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    if (page.next() != null) {
      calls.add(storePage(job, run, page.next(), at).toCompletableFuture());
    }
    page.ids().forEach(id -> calls.add(item(job, run, id, at).toCompletableFuture()));
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            _ -> page.next() == null ? finish(run, at).thenApply(_ -> true) : completedFuture(true))
        .thenRun(done::clear);
  }

  private <S> CompletionStage<?> item(
      Schedule.ForEach<S> job, Instant run, String id, ReactionCall<Runs> at) {
    String key = key(job.type(), id, run);
    if (done.contains(key)) {
      return completedFuture(true);
    }
    return at.get(job.type(), id)
        .thenComposeAsync(
            state -> {
              if (!at.equals(attempt.get())) {
                throw new IllegalStateException("its page is being retried");
              }
              ReactionCall<S> call = at.nested(job.type().key(id), state, key, true);
              return Failures.attempt(() ->
                      call.complete(schedule.name(), job.reaction(), run).thenApply(_ -> true))
                  .exceptionallyCompose(
                      error -> call.commandsDone().thenCompose(_ -> failedFuture(error)));
            },
            threads)
        .exceptionallyCompose(error -> failed(job, id, Failures.cause(error)))
        .thenRun(() -> done.add(key));
  }

  private CompletionStage<Boolean> failed(Schedule.ForEach<?> job, String id, Throwable cause) {
    String entity = job.type().name() + "/" + id;
    if (cause instanceof CommandRefusedException || cause instanceof EntityErasedException) {
      LOG.info(
          "schedule '{}' continues without {}: {}", schedule.name(), entity, cause.getMessage());
      return completedFuture(true);
    }
    return failedFuture(
        new IllegalStateException("the job has failed for " + entity + ": " + cause, cause));
  }
}
