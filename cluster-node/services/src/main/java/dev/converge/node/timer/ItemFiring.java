package dev.converge.node.timer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.engine.internal.replica.TimerRepeats;
import dev.converge.entity.internal.EntityTimer;
import dev.converge.entity.internal.value.Copies;
import dev.converge.node.timer.Firing.Result;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Fires the due items of one timer of one entity.
 *
 * @param read the entity as it was when the attempt began
 * @param finalMillis the final time before that read
 */
record ItemFiring<C, E, S>(
    EntityType<C, E, S> type,
    ReplicatedEntity<C, E, S> entity,
    EntityTimer<C, S> timer,
    EntityRef<C, E, S> ref,
    EntityAnswer<S> read,
    Instant now,
    long finalMillis,
    ReplicaId self) {

  /** Runs an item's command, unless it has fired or is no longer due. Never fails. */
  CompletionStage<Result> fire(TimerItem<Instant> item) {
    if (read.parked() > 0) {
      String why = "it has events that this node's code cannot read; upgrade this node";
      return completedFuture(Result.of(Outcome.WAITING, item, new IllegalStateException(why)));
    }
    return completedFuture(item)
        .thenCompose(_ -> run(item, 1, _ -> true))
        .thenCompose(first ->
            first.outcome() == Outcome.DUPLICATE ? repeat(item, first) : completedFuture(first))
        .exceptionally(error -> Result.failed(error, item.key(), item.due()));
  }

  /** Fires a due time that has fired before, if {@link TimerRepeats} allows it. */
  private CompletionStage<Result> repeat(TimerItem<Instant> item, Result duplicate) {
    HybridTimestamp time = read.time().max(new HybridTimestamp(Math.max(0, now.toEpochMilli()), 0));
    TimerRepeats<S, E, Instant> repeats = repeats();
    Predicate<EntityAnswer<S>> endsDueTime =
        at -> repeats.endsDueTime(item, at.state(), self, at.version(), time, now);
    long events = CausalContext.of(read.version()).size();
    return ref.history(Math.clamp(events - 1, 0, Integer.MAX_VALUE), 1)
        .thenCompose(last -> {
          boolean sawAll =
              last.events().stream()
                  .anyMatch(it -> TimerRepeats.sawAll(it.event(), item, read.version()));
          if (sawAll || !endsDueTime.test(read)) {
            return completedFuture(duplicate);
          }
          return TimerRules.nextRound(round -> hasFired(item, round))
              .thenCompose(round -> run(item, round, endsDueTime));
        });
  }

  private TimerRepeats<S, E, Instant> repeats() {
    List<TimerRepeats.Timer<S, E, Instant>> all = new ArrayList<>();
    for (EntityTimer<C, S> one : type.options().timers()) {
      all.add(
          new TimerRepeats.Timer<>(
              one.name(), one.due(), (state, item) -> events(state, one.commandOf(item))));
    }
    return new TimerRepeats<>(entity.model(), all);
  }

  private List<E> events(S state, C command) {
    try {
      S own = Copies.of(state);
      return entity.onCommand(own, command, () -> own) instanceof Effect.Persist<E> persist
          ? persist.events()
          : List.of();
    } catch (IllegalArgumentException e) {
      return List.of(); // a rejection, as for any command
    }
  }

  /** Asks without an effect: the entity tests a condition only for a request that it lacks. */
  private CompletionStage<Boolean> hasFired(TimerItem<Instant> item, long round) {
    RunOptions options = RunOptions.LOCAL.withRequest(item.request(round));
    return ref.runIf(_ -> false, timer.commandOf(item), options)
        .thenApply(_ -> true)
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof PreconditionFailedException
                ? completedFuture(false)
                : CompletableFuture.failedFuture(error));
  }

  private CompletionStage<Result> run(
      TimerItem<Instant> item, long round, Predicate<EntityAnswer<S>> condition) {
    // The entity does not test the condition for a request that it already has.
    AtomicBoolean isNew = new AtomicBoolean();
    Predicate<EntityAnswer<S>> isStillDue =
        present -> {
          isNew.set(true);
          return item.due().equals(timer.due().apply(present.state()).get(item.key()))
              && condition.test(present);
        };
    long deadline = TimerRules.deadline(item.due(), finalMillis, entity.rememberRequestsMillis());
    RunOptions options = RunOptions.LOCAL.withRequest(item.request(round)).notAfter(deadline);
    return ref.runIf(isStillDue, timer.commandOf(item), options)
        .thenApply(answer -> Result.of(outcome(answer, isNew.get()), item, null));
  }

  private static Outcome outcome(EntityAnswer<?> answer, boolean isNew) {
    if (!isNew) {
      return Outcome.DUPLICATE;
    }
    return answer.written().isEmpty() ? Outcome.REJECTED : Outcome.FIRED;
  }
}
