package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.command.Attempt;
import dev.converge.pekko.entity.command.WriteProgress;
import dev.converge.pekko.threads.Backoff;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.Scheduler;
import dev.converge.pekko.wire.Forms;
import dev.converge.pekko.wire.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One linearizable command, from its first attempt to its final outcome. Its steps follow each
 * other, on any thread. The argument is rule 15 of replicated-es/PROOFS.md.
 *
 * <table>
 * <caption>What follows an attempt</caption>
 * <tr><th>it has</th><th>waits for</th><th>counts if</th></tr>
 * <tr><td>events</td><td>their finality</td><td>they are applied</td></tr>
 * <tr><td>no events, or a refusal</td><td>one barrier, and the finality of what it saw</td>
 * <td>it saw that final state</td></tr>
 * <tr><td>met an erasure</td><td>its finality</td><td>always</td></tr>
 * </table>
 *
 * <p>Otherwise the command runs again. An attempt with events is awaited even after its caller's
 * timeout, so that its side effects run if it is applied.
 */
final class Turn {
  private static final Backoff PAUSE_MILLIS = new Backoff(4, 1_000);

  /** Runs a command once. */
  interface Execution {
    /** Returns the entity's response. Cancelling it releases the entity. */
    CompletableFuture<EntityAnswer<Object>> start(Attempt attempt);
  }

  private final EntityRuntime runtime;
  private final String key;
  private final Sequencer.Lane lane;
  private final CompletableFuture<?> caller;
  private final CompletableFuture<EntityAnswer<Object>> result;
  private final Execution execution;
  private final Runnable onEnd;
  private boolean hasPassedBarrier;
  private long pauseMillis;
  private volatile @Nullable CompletableFuture<?> running;

  /**
   * An attempt with its tentative outcome.
   *
   * @param rows the lane's count of rows if none but the attempt's own have followed its start
   */
  private record Ran(
      Attempt attempt,
      int rows,
      @Nullable EntityAnswer<Object> answer,
      @Nullable Throwable error) {}

  Turn(
      EntityRuntime runtime,
      String key,
      Sequencer.Lane lane,
      CompletableFuture<?> caller,
      CompletableFuture<EntityAnswer<Object>> result,
      Execution execution,
      Runnable onEnd) {
    this.runtime = runtime;
    this.key = key;
    this.lane = lane;
    this.caller = caller;
    this.result = result;
    this.execution = execution;
    this.onEnd = onEnd;
  }

  void start() {
    if (caller != result) {
      // An actor that stops cancels its command, and must not keep the entity.
      result.whenComplete((answer, error) -> cancelRunning());
    }
    if (runtime.level() >= Forms.LINEARIZABLE || caller.isDone()) {
      attempt();
      return;
    }
    FormatWait.reach(
            runtime, Forms.LINEARIZABLE, "the command to " + Keys.shown(key) + " has not run")
        .whenComplete(
            (done, error) -> {
              if (error == null) {
                attempt();
              } else {
                fail(Failures.cause(error));
              }
            });
  }

  private void cancelRunning() {
    CompletableFuture<?> now = running;
    if (now != null && result.isCancelled()) {
      now.cancel(false);
    }
  }

  private void attempt() {
    String refusal = runtime.parts().replicas().refusesWrites();
    if (caller.isDone() || result.isDone()) {
      result.cancel(false);
      onEnd.run();
      return;
    } else if (refusal != null) {
      fail(new EntityUnavailableException(refusal, null));
      return;
    } else if (!runtime.options().areKnown(Keys.typeOf(key))) {
      pauseMillis = PAUSE_MILLIS.after(pauseMillis);
      Scheduler.on(runtime.executor()).later(Duration.ofMillis(pauseMillis), this::attempt);
      return;
    }
    int rows = lane.rows.get();
    lane.holdBehind = runtime.log().held().get(runtime.self());
    Attempt attempt = new Attempt(caller);
    CompletableFuture<EntityAnswer<Object>> response = execution.start(attempt);
    running = response;
    cancelRunning();
    response.whenComplete(
        (answer, error) -> {
          Throwable cause = error == null ? null : Failures.cause(error);
          if (cause instanceof EntityErasedException erased) {
            confirm(erased);
          } else if (cause == null
              || (attempt.isRefused() && !(cause instanceof EntityUnavailableException))) {
            confirm(new Ran(attempt, rows + attempt.events(), answer, cause));
          } else {
            fail(cause);
          }
        });
  }

  private void confirm(Ran ran) {
    if (ran.attempt.events() > 0 || hasPassedBarrier) {
      then(runtime.awaitFinal(ran.attempt.time(), null), reached -> judge(ran));
      return;
    }
    then(
        FinalReads.barrier(runtime, caller, obstacle -> {}),
        passed -> {
          hasPassedBarrier = true;
          if (isUndisturbed(ran)) {
            confirm(ran);
          } else {
            attempt();
          }
        });
  }

  private void confirm(EntityErasedException erased) {
    then(FinalReads.awaitFinal(runtime, key, erased, null), reached -> fail(erased));
  }

  /** Returns whether the entity has no event that the attempt has not seen or written. */
  private boolean isUndisturbed(Ran ran) {
    return lane.rows.get() == ran.rows;
  }

  private void judge(Ran ran) {
    if (isUndisturbed(ran)) {
      respond(ran);
    } else {
      then(counts(ran), counts -> proceed(ran, counts));
    }
  }

  private void proceed(Ran ran, boolean counts) {
    if (counts) {
      respond(ran);
    } else {
      attempt();
    }
  }

  private CompletionStage<Boolean> counts(Ran ran) {
    Attempt attempt = ran.attempt;
    Duration limit = runtime.settings().askTimeout();
    if (attempt.events() == 0) {
      return FinalReads.await(
          runtime,
          key,
          live -> live.isFinal(attempt.time()) ? attempt.sawFinalState(live) : null,
          limit);
    }
    Dot first = Objects.requireNonNull(ran.answer).written().get(0);
    return FinalReads.await(
            runtime, key, live -> live.isFinal(attempt.time()) ? live.event(first) : null, limit)
        .thenCompose(
            event ->
                event.isPresent()
                    ? CompletableFuture.completedFuture(event.get().effect().isPresent())
                    : isAppliedInJournal(first));
  }

  /** Looks up an event that has left memory, because its entity was evicted. */
  private CompletionStage<Boolean> isAppliedInJournal(Dot event) {
    EntityType<?, ?, ?> type = Objects.requireNonNull(runtime.types().get(Keys.typeOf(key)));
    return new Outcomes(runtime)
        .of(type, key, List.of(event))
        .thenApply(
            found -> {
              Folded<?> outcome = found.outcomes().get(event);
              if (outcome == null) {
                throw new EntityUnavailableException("its event is no longer stored", null);
              }
              return outcome.effect().isPresent();
            });
  }

  private void respond(Ran ran) {
    if (ran.answer == null) {
      fail(Objects.requireNonNull(ran.error));
      return;
    }
    try {
      ran.attempt.runSideEffects();
    } finally {
      result.complete(FinalWrite.with(ran.answer, true, null));
      onEnd.run();
    }
  }

  /** Continues off the threads of the journal and the replication, which user code must not use. */
  private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
    stage.whenCompleteAsync(
        (value, error) -> {
          if (error == null) {
            next.accept(value);
          } else if (Failures.cause(error) instanceof EntityErasedException erased) {
            confirm(erased);
          } else {
            Throwable cause = Failures.cause(error);
            abort(
                cause instanceof TimeoutException
                    ? "the entity did not respond"
                    : WriteProgress.reason(cause));
            onEnd.run();
          }
        },
        runtime.executor());
  }

  /** Fails a command without a decision. A waiting one then ends when it starts. */
  void abort(String why) {
    result.completeExceptionally(
        new EntityUnavailableException(
            "the command to %s was not decided (%s)".formatted(Keys.shown(key), why), null));
  }

  private void fail(Throwable why) {
    result.completeExceptionally(why);
    onEnd.run();
  }
}
