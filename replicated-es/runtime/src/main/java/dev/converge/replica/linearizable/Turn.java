package dev.converge.replica.linearizable;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.FinalReads;
import dev.converge.replica.entity.FinalWrite;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.entity.QueuedCommand;
import dev.converge.replica.entity.command.Attempt;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.linearizable.Round.Run;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The linearizable commands that were waiting for an entity, from their first attempt to their
 * final outcomes. They run in order, as one {@link Round}, and share the wait for finality. The
 * steps follow each other, on any thread. The argument is rule 15 of replicated-es/PROOFS.md.
 *
 * <table>
 * <caption>What follows a round</caption>
 * <tr><th>it has</th><th>waits for</th><th>an attempt counts if</th></tr>
 * <tr><td>events</td><td>their finality</td><td>{@linkplain Round#confirmedBy applied events
 * confirm it}</td></tr>
 * <tr><td>no events</td><td>one barrier, and the finality of what it saw</td>
 * <td>it saw that final state</td></tr>
 * <tr><td>met an erasure</td><td>its finality</td><td>always</td></tr>
 * </table>
 *
 * <p>The other commands run again. An attempt with events is awaited even after its caller's
 * timeout, so that its side effects run if it is applied.
 */
final class Turn {
  private static final Logger LOG = Loggers.of(Turn.class);
  private static final Backoff PAUSE_MILLIS = new Backoff(4, 1_000);

  /**
   * What the next turn needs to know of this one.
   *
   * @param round the duration of the last round
   * @param callers the commands that ran or waited just before the last responses
   */
  record End(Duration round, int callers, Rivals rivals) {}

  private final EntityRuntime runtime;
  private final String key;
  private final Sequencer.Lane lane;
  private final List<QueuedCommand> commands;
  private final Consumer<End> onEnd;
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private boolean hasPassedBarrier;
  private long pauseMillis;
  private long startedAt;
  private Duration lastRound = Duration.ZERO;
  private int callers;
  private Rivals rivals = Rivals.NONE;

  /** Creates a turn, which calls {@code onEnd} once all its commands have ended. */
  Turn(
      EntityRuntime runtime,
      String key,
      Sequencer.Lane lane,
      List<QueuedCommand> commands,
      Consumer<End> onEnd) {
    this.runtime = runtime;
    this.key = key;
    this.lane = lane;
    this.commands = commands;
    this.onEnd = onEnd;
  }

  List<QueuedCommand> commands() {
    return commands;
  }

  private List<QueuedCommand> open() {
    List<QueuedCommand> open = new ArrayList<>(commands);
    open.removeIf(QueuedCommand::endIfAbandoned);
    return open;
  }

  /** Runs the commands that have not ended, or ends the turn. */
  void attempt() {
    step(this::attemptOpen);
  }

  /** Ends the turn if a step throws, because the entity's queue would never move again. */
  private void step(Runnable step) {
    try {
      step.run();
    } catch (Throwable e) {
      LOG.error("the linearizable commands to {} failed unexpectedly", Keys.shown(key), e);
      commands.forEach(it -> it.abort(key, "an internal error; see the node's log"));
      end();
    }
  }

  private void end() {
    if (hasEnded.compareAndSet(false, true)) {
      onEnd.accept(new End(lastRound, callers, rivals));
    }
  }

  private void attemptOpen() {
    List<QueuedCommand> open = open();
    String refusal = open.isEmpty() ? null : runtime.parts().replicas().refusesWrites();
    if (open.isEmpty()) {
      end();
    } else if (refusal != null) {
      fail(new EntityUnavailableException(refusal, null));
    } else if (!runtime.options().areKnown(Keys.typeOf(key))) {
      pauseMillis = PAUSE_MILLIS.after(pauseMillis);
      Scheduler.on(runtime.executor()).later(Duration.ofMillis(pauseMillis), this::attempt);
    } else {
      run(open);
    }
  }

  private void run(List<QueuedCommand> open) {
    startedAt = System.nanoTime();
    rivals = Rivals.NONE;
    int rows = lane.rows.get();
    lane.holdBehind = runtime.log().held().get(runtime.self());
    List<CompletableFuture<Run>> runs = new ArrayList<>(open.size());
    Attempt previous = null;
    // Only the entity's queue keeps the order of commands, and a batch does not enter it at once.
    CompletableFuture<?> before = null;
    for (QueuedCommand command : open) {
      Attempt attempt = new Attempt(command.caller, previous);
      before = command.isBatch() && !runs.isEmpty() ? runs.getLast() : before;
      CompletableFuture<CompletableFuture<EntityAnswer<Object>>> started =
          before == null
              ? CompletableFuture.completedFuture(command.run(attempt))
              : before.thenApply(_ -> command.run(attempt));
      runs.add(
          started
              .thenCompose(it -> it)
              .handle((answer, error) -> ran(command, attempt, answer, error)));
      before = command.isBatch() ? runs.getLast() : started.isDone() ? null : started;
      previous = attempt;
    }
    CompletableFuture.allOf(runs.toArray(CompletableFuture[]::new))
        .whenComplete((_, _) ->
            step(() -> confirm(runs.stream().map(CompletableFuture::join).toList(), rows)));
  }

  /** Records an attempt's response, and fails its command if the entity has not decided it. */
  private static Run ran(
      QueuedCommand command,
      Attempt attempt,
      @Nullable EntityAnswer<Object> answer,
      @Nullable Throwable error) {
    Run run = new Run(command, attempt, answer, error == null ? null : Failures.cause(error));
    Throwable cause = run.refusal();
    if (cause != null
        && !isDecided(run)
        && !attempt.isDeferred()
        && !(cause instanceof EntityErasedException)) {
      command.result.completeExceptionally(cause);
    }
    return run;
  }

  private static boolean isDecided(Run run) {
    Throwable cause = run.refusal();
    return cause == null
        || (run.attempt().isRefused()
            && !(cause instanceof EntityUnavailableException)
            && !(cause instanceof EntityErasedException));
  }

  private void confirm(List<Run> runs, int rows) {
    List<Run> decided = runs.stream().filter(Turn::isDecided).toList();
    if (!decided.isEmpty()) {
      confirm(new Round(decided, rows));
      return;
    }
    for (Run run : runs) {
      if (run.refusal() instanceof EntityErasedException erased) {
        confirm(erased);
        return;
      }
    }
    attempt();
  }

  private void confirm(Round round) {
    if (hasPassedBarrier || !round.firstEvents().isEmpty()) {
      then(runtime.awaitFinal(round.time(), null), _ -> judge(round));
      return;
    }
    var allCallers =
        CompletableFuture.allOf(
            commands.stream().map(it -> it.caller).toArray(CompletableFuture[]::new));
    then(
        FinalReads.barrier(runtime, allCallers, _ -> {}),
        _ -> {
          hasPassedBarrier = true;
          if (isUndisturbed(round)) {
            confirm(round);
          } else {
            attempt();
          }
        });
  }

  private void confirm(EntityErasedException erased) {
    then(FinalReads.awaitFinal(runtime, key, erased, null), _ -> fail(erased));
  }

  /** Returns whether the entity has no event that the round has not seen or written. */
  private boolean isUndisturbed(Round round) {
    return lane.rows.get() == round.rowsAfter();
  }

  private void judge(Round round) {
    if (isUndisturbed(round)) {
      respond(round.runs());
    } else {
      then(counting(round), this::respond);
    }
  }

  /** Returns the attempts that count, once the entity knows the round as final. */
  private CompletionStage<List<Run>> counting(Round round) {
    return FinalReads.await(
            runtime,
            key,
            live -> live.isFinal(round.time()) ? counting(round, live) : null,
            runtime.settings().askTimeout())
        .thenCompose(known ->
            known.isPresent()
                ? CompletableFuture.completedFuture(known.get())
                : countingInJournal(round));
  }

  /** Returns empty if an event has left memory, because its entity was evicted. */
  private Optional<List<Run>> counting(Round round, LiveEntity<?, ?, ?> live) {
    if (round.firstEvents().isEmpty()) {
      return Optional.of(
          round.runs().stream().filter(it -> it.attempt().sawFinalState(live)).toList());
    }
    rivals = Rivals.of(live, runtime.self(), round.first().seen());
    return round.confirmedBy(event -> live.event(event).orElse(null));
  }

  private CompletionStage<List<Run>> countingInJournal(Round round) {
    EntityType<?, ?, ?> type = Objects.requireNonNull(runtime.types().get(Keys.typeOf(key)));
    return new Outcomes(runtime)
        .of(type, key, round.firstEvents())
        .thenApply(found ->
            round
                .confirmedBy(found.outcomes()::get)
                .orElseThrow(
                    () -> new EntityUnavailableException("its event is no longer stored", null)));
  }

  private void respond(List<Run> counting) {
    lastRound = Duration.ofNanos(System.nanoTime() - startedAt);
    callers = runtime.sequencer().waiting(key);
    counting.forEach(this::respond);
    attempt();
  }

  private void respond(Run run) {
    EntityAnswer<Object> answer = run.answer();
    if (answer == null) {
      run.command().result.completeExceptionally(Objects.requireNonNull(run.refusal()));
      return;
    }
    try {
      run.attempt().runSideEffects();
    } catch (Throwable e) {
      LOG.warn("a side effect of a command to {} failed", Keys.shown(key), e);
    }
    run.command().result.complete(FinalWrite.with(answer, true, null));
  }

  /** Continues off the threads of the journal and the replication, which user code must not use. */
  private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenCompleteAsync(
        (value, error) ->
            step(
                error == null
                    ? () -> next.accept(value)
                    : () -> afterFailed(Failures.cause(error))),
        runtime.executor());
  }

  private void afterFailed(Throwable cause) {
    if (cause instanceof EntityErasedException erased) {
      confirm(erased);
      return;
    }
    String why =
        cause instanceof TimeoutException
            ? "the entity did not respond"
            : WriteProgress.reason(cause);
    commands.forEach(it -> it.abort(key, why));
    attempt();
  }

  private void fail(Throwable why) {
    commands.forEach(it -> it.result.completeExceptionally(why));
    attempt();
  }
}
