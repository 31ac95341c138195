package dev.converge.node.timer;

import dev.converge.node.index.IndexDefinition;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityTimer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One timer of one type: its index, and the attempt to fire it for an entity. Thread-safe. */
record Firing<C, E, S>(EntityType<C, E, S> type, EntityTimer<C, S> timer, IndexDefinition index) {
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
      IndexDefinition index = IndexDefinition.byTime(type, "timer/" + timer.name(), timer.due());
      all.add(new Firing<>(type, timer, index));
    }
    return all;
  }

  /** Checks the entity's state, and runs the command if the timer is due. Never fails. */
  CompletionStage<Result> attempt(Partition partition, DueTimer entry, Instant now) {
    try {
      EntityRef<C, E, S> ref = partition.entities().get(type, entry.id());
      long finalMillis = partition.entities().finalTime().millis();
      // A plain local read may lag behind the journal. The state must include the final events,
      // and those from which the entry was made, or a timer could be taken for cancelled.
      ReadLevel stored = ReadLevel.session(SessionToken.of(partition.database().held()));
      return ref.get(stored, null)
          .thenCompose(read -> check(ref, read, entry, now, finalMillis))
          .exceptionally(error -> failed(error, entry.time()));
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(failed(e, entry.time()));
    }
  }

  private CompletionStage<Result> check(
      EntityRef<C, E, S> ref, EntityAnswer<S> read, DueTimer entry, Instant now, long finalMillis) {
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
    long window = type.factory().apply(entry.id()).rememberRequestsMillis();
    return run(ref, due, TimerRules.deadline(due, finalMillis, window));
  }

  private CompletionStage<Result> run(EntityRef<C, E, S> ref, Instant due, long deadline) {
    // The entity does not test the condition for a request that it already has.
    AtomicBoolean isNew = new AtomicBoolean();
    Predicate<EntityAnswer<S>> isStillDue =
        present -> {
          isNew.set(true);
          return timer.due().apply(present.state()).equals(Optional.of(due));
        };
    RunOptions options = RunOptions.DEFAULT.withRequest(timer.request(due)).notAfter(deadline);
    return ref.runIf(isStillDue, timer.command(), options)
        .thenApply(answer -> new Result(outcome(answer, isNew.get()), due, null))
        .exceptionally(error -> failed(error, due));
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
