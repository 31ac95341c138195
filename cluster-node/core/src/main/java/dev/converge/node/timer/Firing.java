package dev.converge.node.timer;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.replica.TimerRepeats;
import dev.converge.node.index.IndexDefinition;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityTimer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One timer of one type: its index, and the attempt to fire it for an entity. Thread-safe. */
record Firing<C, E, S>(EntityType<C, E, S> type, EntityTimer<C, S> timer, IndexDefinition index) {
  /** The index key of a timer whose due time cannot be computed. */
  static final Instant UNKNOWN_TIME = Instant.EPOCH;

  /**
   * The end of an attempt.
   *
   * @param due the due time in the state, or that of the index entry if the state has none
   * @param cause why the command was rejected, waits or failed
   */
  record Result(Outcome outcome, Instant due, @Nullable Throwable cause) {}

  static <C, E, S> List<Firing<?, ?, ?>> of(EntityType<C, E, S> type) {
    List<Firing<?, ?, ?>> all = new ArrayList<>();
    for (EntityTimer<C, S> timer : type.timers()) {
      // Not "timer/NAME": that index of release 3 lacks the entries of timers that are due again.
      String name = "timers/" + timer.name();
      IndexDefinition index = IndexDefinition.byTime(type, name, state -> key(timer, state));
      all.add(new Firing<>(type, timer, index));
    }
    return all;
  }

  /** Makes a timer whose function throws due at once, so that its attempt reports the error. */
  private static <S> Optional<Instant> key(EntityTimer<?, S> timer, S state) {
    try {
      return Objects.requireNonNull(timer.due().apply(state));
    } catch (RuntimeException e) {
      return Optional.of(UNKNOWN_TIME);
    }
  }

  /** Checks the entity's state, and runs the command if the timer is due. Never fails. */
  CompletionStage<Result> attempt(Partition partition, DueTimer entry, Instant now) {
    try {
      EntityRef<C, E, S> ref = partition.entities().get(type, entry.id());
      long finalMillis = partition.entities().finalTime().millis();
      ReplicaId self = partition.entities().self();
      // A plain local read may lag behind the journal. The state must include the final events,
      // and those from which the entry was made, or a timer could be taken for cancelled.
      ReadLevel stored = ReadLevel.session(SessionToken.of(partition.database().held()));
      return ref.get(stored, null)
          .thenCompose(read -> check(ref, read, entry, now, finalMillis, self))
          .exceptionally(error -> failed(error, entry.time()));
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(failed(e, entry.time()));
    }
  }

  private CompletionStage<Result> check(
      EntityRef<C, E, S> ref,
      EntityAnswer<S> read,
      DueTimer entry,
      Instant now,
      long finalMillis,
      ReplicaId self) {
    Instant due = timer.due().apply(read.state()).orElse(null);
    if (due == null) {
      return ended(Outcome.CANCELLED, entry.time(), null);
    }
    if (due.isAfter(now)) {
      return ended(Outcome.MOVED, due, null);
    }
    if (read.parked() > 0) {
      String why = "it has events that this node's code cannot read; upgrade this node";
      return ended(Outcome.WAITING, due, new IllegalStateException(why));
    }
    ReplicatedEntity<C, E, S> entity = type.factory().apply(entry.id());
    long deadline = TimerRules.deadline(due, finalMillis, entity.rememberRequestsMillis());
    HybridTimestamp time = read.time().max(new HybridTimestamp(Math.max(0, now.toEpochMilli()), 0));
    Predicate<EntityAnswer<S>> endsDueTime =
        at -> repeats(entity).endsDueTime(timer.name(), at.state(), self, at.version(), time, now);
    return run(ref, due, 1, deadline, present -> true)
        .thenCompose(
            first ->
                first.outcome() == Outcome.DUPLICATE
                    ? repeat(ref, read, first, deadline, endsDueTime)
                    : CompletableFuture.completedFuture(first))
        .exceptionally(error -> failed(error, due));
  }

  /** Fires a due time that has fired before, if {@link TimerRepeats} allows it. */
  private CompletionStage<Result> repeat(
      EntityRef<C, E, S> ref,
      EntityAnswer<S> read,
      Result duplicate,
      long deadline,
      Predicate<EntityAnswer<S>> endsDueTime) {
    Instant due = duplicate.due();
    long events = CausalContext.of(read.version()).size();
    return ref.history((int) Math.min(Integer.MAX_VALUE, Math.max(0, events - 1)), 1)
        .thenCompose(
            last -> {
              boolean sawAll =
                  last.events().stream()
                      .anyMatch(
                          it -> TimerRepeats.sawAll(it.event(), timer.name(), due, read.version()));
              if (sawAll || !endsDueTime.test(read)) {
                return CompletableFuture.completedFuture(duplicate);
              }
              return TimerRules.nextRound(round -> hasFired(ref, due, round))
                  .thenCompose(round -> run(ref, due, round, deadline, endsDueTime));
            });
  }

  private TimerRepeats<S, E, Instant> repeats(ReplicatedEntity<C, E, S> entity) {
    List<TimerRepeats.Timer<S, E, Instant>> all = new ArrayList<>();
    for (EntityTimer<C, S> one : type.timers()) {
      all.add(
          new TimerRepeats.Timer<>(
              one.name(), one.due(), state -> events(entity, state, one.command())));
    }
    return new TimerRepeats<>(entity.model(), all);
  }

  private List<E> events(ReplicatedEntity<C, E, S> entity, S state, C command) {
    try {
      return entity.onCommand(state, command, () -> state) instanceof Effect.Persist<E> persist
          ? persist.events()
          : List.of();
    } catch (IllegalArgumentException e) {
      return List.of(); // a rejection, as for any command
    }
  }

  /** Asks without an effect: the entity tests a condition only for a request that it lacks. */
  private CompletionStage<Boolean> hasFired(EntityRef<C, E, S> ref, Instant due, long round) {
    RunOptions options =
        RunOptions.DEFAULT.withRequest(TimerRepeats.request(timer.name(), due, round));
    return ref.runIf(present -> false, timer.command(), options)
        .thenApply(known -> true)
        .exceptionallyCompose(
            error ->
                Failures.cause(error) instanceof PreconditionFailedException
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(error));
  }

  private CompletionStage<Result> run(
      EntityRef<C, E, S> ref,
      Instant due,
      long round,
      long deadline,
      Predicate<EntityAnswer<S>> condition) {
    // The entity does not test the condition for a request that it already has.
    AtomicBoolean isNew = new AtomicBoolean();
    Predicate<EntityAnswer<S>> isStillDue =
        present -> {
          isNew.set(true);
          return timer.due().apply(present.state()).equals(Optional.of(due))
              && condition.test(present);
        };
    OriginId request = TimerRepeats.request(timer.name(), due, round);
    RunOptions options = RunOptions.DEFAULT.withRequest(request).notAfter(deadline);
    return ref.runIf(isStillDue, timer.command(), options)
        .thenApply(answer -> new Result(outcome(answer, isNew.get()), due, null));
  }

  private static Outcome outcome(EntityAnswer<?> answer, boolean isNew) {
    if (!isNew) {
      return Outcome.DUPLICATE;
    }
    return answer.written().isEmpty() ? Outcome.REJECTED : Outcome.FIRED;
  }

  private static CompletionStage<Result> ended(
      Outcome outcome, Instant due, @Nullable Throwable cause) {
    return CompletableFuture.completedFuture(new Result(outcome, due, cause));
  }

  private static Result failed(Throwable error, Instant due) {
    Throwable cause = Failures.cause(error);
    if (cause instanceof PreconditionFailedException) {
      return new Result(Outcome.MOVED, due, null);
    }
    if (cause instanceof EntityErasedException) {
      return new Result(Outcome.CANCELLED, due, null);
    }
    if (cause instanceof CommandTooLateException) {
      String why =
          "it is overdue by more than the deduplication window, so it fires once all members have"
              + " responded; start or retire those that are down";
      return new Result(Outcome.WAITING, due, new IllegalStateException(why));
    }
    boolean isRejected = cause instanceof CommandRefusedException;
    return new Result(isRejected ? Outcome.REJECTED : Outcome.FAILED, due, cause);
  }
}
