package dev.converge.node.timer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.entity.internal.EntityTimer;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One timer of one type: its index, and the attempt to fire it for an entity. Thread-safe. */
record Firing<C, E, S>(EntityType<C, E, S> type, EntityTimer<C, S> timer, IndexDefinition index)
    implements DueWork {
  /** The index key of a timer whose due time cannot be computed. */
  static final Instant UNKNOWN_TIME = Instant.EPOCH;

  /** The most items that one attempt fires, so that an entity with many leaves room for others. */
  private static final int MAX_FIRED = 100;

  /**
   * The end of an attempt for one item.
   *
   * @param key the item's key; empty if the timer has one due time, or none could be read
   * @param due the due time in the state, or that of the index entry if the state has none
   * @param cause why the command was rejected, waits or failed
   */
  record Result(Outcome outcome, String key, Instant due, @Nullable Throwable cause) {
    static Result of(Outcome outcome, TimerItem<Instant> item, @Nullable Throwable cause) {
      return new Result(outcome, item.key(), item.due(), cause);
    }

    static Result failed(Throwable error, String key, Instant due) {
      Throwable cause = Failures.cause(error);
      switch (cause) {
        case PreconditionFailedException _ -> {
          return new Result(Outcome.MOVED, key, due, null);
        }
        case EntityErasedException _ -> {
          return new Result(Outcome.CANCELLED, key, due, null);
        }
        case CommandTooLateException _ -> {
          String why =
              "it is overdue by more than the deduplication window, so it fires once all members have"
                  + " responded or are released; start those that are down, or set"
                  + " converge.replicas.suspend-after and release-after";
          return new Result(Outcome.WAITING, key, due, new IllegalStateException(why));
        }
        default -> {}
      }
      boolean isRejected = cause instanceof CommandRefusedException;
      return new Result(isRejected ? Outcome.REJECTED : Outcome.FAILED, key, due, cause);
    }

    boolean isStuck() {
      return outcome == Outcome.FAILED || outcome == Outcome.WAITING;
    }

    /** Returns whether the item may remain due without another attempt. */
    boolean isIdle() {
      return outcome == Outcome.REJECTED || outcome == Outcome.DUPLICATE;
    }

    /** Returns the subject for messages. */
    String shown(String timer) {
      return "timer '" + timer + "'" + (key.isEmpty() ? "" : " for item '" + key + "'");
    }
  }

  /**
   * The end of an attempt for an entity.
   *
   * @param results at least one
   * @param next the due time of the first item that was not attempted
   */
  record Attempt(List<Result> results, @Nullable Instant next) {
    static Attempt of(Result only) {
      return new Attempt(List.of(only), null);
    }

    /** Returns when to try again if the entity gets no new events; empty for never. */
    Optional<Instant> retry(Instant now) {
      return Stream.concat(
              Stream.ofNullable(next),
              results.stream()
                  .flatMap(it -> TimerRules.retry(it.outcome(), it.due(), now).stream()))
          .min(Instant::compareTo);
    }

    /** Returns the result for the alarm: the earliest item that is stuck, if there is one. */
    Result worst() {
      return results.stream().filter(Result::isStuck).findFirst().orElse(results.get(0));
    }
  }

  static <C, E, S> List<Firing<?, ?, ?>> of(EntityType<C, E, S> type) {
    List<Firing<?, ?, ?>> all = new ArrayList<>();
    for (EntityTimer<C, S> timer : type.options().timers()) {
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
      return timer.due().apply(state).values().stream()
          .filter(Objects::nonNull)
          .min(Instant::compareTo);
    } catch (RuntimeException e) {
      return Optional.of(UNKNOWN_TIME);
    }
  }

  @Override
  public String name() {
    return timer.name();
  }

  @Override
  public CompletionStage<Attempt> attempt(PartitionTimers in, DueTimer entry, Instant now) {
    Partition partition = in.partition;
    try {
      EntityRef<C, E, S> ref = partition.entities().get(type, entry.id());
      long finalMillis = partition.completeMillis();
      ReplicaId self = partition.entities().self();
      ReplicatedEntity<C, E, S> entity = type.factory().apply(entry.id());
      // A plain local read may lag behind the journal. The state must include the final events,
      // and those from which the entry was made, or a timer could be taken for cancelled.
      ReadLevel stored = ReadLevel.session(SessionToken.of(partition.database().held()));
      return ref.get(stored, null)
          .thenCompose(read ->
              check(
                  new ItemFiring<>(type, entity, timer, ref, read, now, finalMillis, self), entry))
          .exceptionally(error -> Attempt.of(Result.failed(error, "", entry.time())));
    } catch (RuntimeException e) {
      return completedFuture(Attempt.of(Result.failed(e, "", entry.time())));
    }
  }

  @Override
  public CompletionStage<Optional<Result>> stillDue(
      Partition partition, String id, Result attempted, Instant now) {
    return partition
        .entities()
        .get(type, id)
        .get(ReadLevel.local(), null)
        .thenApply(read -> stillDue(read.state(), attempted, now));
  }

  private Optional<Result> stillDue(S state, Result attempted, Instant now) {
    if (!attempted.due().equals(IdleTimers.MARK)) {
      return Optional.of(attempted)
          .filter(it -> it.due().equals(timer.due().apply(state).get(it.key())));
    }
    return timer.items(state).stream()
        .findFirst()
        .filter(item -> !item.due().isAfter(now))
        .map(item -> Result.of(attempted.outcome(), item, null));
  }

  private CompletionStage<Attempt> check(ItemFiring<C, E, S> firing, DueTimer entry) {
    List<TimerItem<Instant>> items = timer.items(firing.read().state());
    if (items.isEmpty()) {
      return completedFuture(Attempt.of(new Result(Outcome.CANCELLED, "", entry.time(), null)));
    }
    TimerItem<Instant> first = items.get(0);
    if (first.due().isAfter(firing.now())) {
      return completedFuture(Attempt.of(Result.of(Outcome.MOVED, first, null)));
    }
    // A chain of stages, because a recursion over thousands of items could overflow the stack.
    List<Result> results = new ArrayList<>();
    CompletionStage<Integer> fired = completedFuture(0);
    for (TimerItem<Instant> item : items) {
      if (item.due().isAfter(firing.now())) {
        break;
      }
      fired =
          fired.thenCompose(count ->
              count == MAX_FIRED
                  ? completedFuture(count)
                  : firing.fire(item).thenApply(result -> count + add(result, results)));
    }
    return fired.thenApply(_ ->
        new Attempt(
            results, results.size() < items.size() ? items.get(results.size()).due() : null));
  }

  /** Returns the number of firings in the result. */
  private static int add(Result result, List<Result> results) {
    results.add(result);
    return result.outcome() == Outcome.FIRED ? 1 : 0;
  }
}
