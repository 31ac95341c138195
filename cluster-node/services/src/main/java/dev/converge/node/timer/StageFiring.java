package dev.converge.node.timer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.EntityLifetime.Stage;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.timer.Firing.Attempt;
import dev.converge.node.timer.Firing.Result;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * The expiry or the purge of one type. Unlike a timer's command, it has no request id, which would
 * outlast the entity. It runs only if no event has moved the due time since that was checked, and
 * the clocks of a majority prove that this time has passed. That time counts from the entity's last
 * write as {@link WriteTimes} dates it.
 *
 * @param awaitsFloor whether it waits until no write can be concurrent with the entity's events
 */
record StageFiring<C, E, S>(
    EntityType<C, E, S> type,
    String name,
    Stage<C, S> stage,
    boolean awaitsFloor,
    IndexDefinition index)
    implements DueWork {
  /** The floor rises about once an hour. */
  private static final Duration FLOOR_PAUSE = Duration.ofHours(1);

  /** The events in which a stage's grace looks for its beginning. */
  private static final int RECENT_EVENTS = 256;

  @SuppressWarnings("unchecked") // the lifetime was made for this type
  static <C, E, S> List<DueWork> of(
      EntityType<C, E, S> type, EntityLifetime<?, ?> ofType, Duration horizon) {
    EntityLifetime<C, S> lifetime = (EntityLifetime<C, S>) ofType;
    List<DueWork> all = new ArrayList<>();
    if (lifetime.expiry() != null) {
      all.add(of(type, "$expiry", lifetime.expiry(), false));
    }
    if (lifetime.purge() != null) {
      all.add(of(type, "$purge", lifetime.purge().notBefore(horizon), true));
    }
    return all;
  }

  private static <C, E, S> DueWork of(
      EntityType<C, E, S> type, String name, Stage<C, S> stage, boolean awaitsFloor) {
    // The index of 0.7.0 lacks the times that it could not read.
    String id = "timers/" + name + " " + stage.when() + (stage.grace() == null ? "" : ", 2");
    IndexDefinition index =
        IndexDefinition.byTime(type, id, (state, last) -> key(stage, state, last));
    return new StageFiring<>(type, name, stage, awaitsFloor, index);
  }

  /** Makes a stage whose function throws due at once, so that its attempt reports the error. */
  private static <S> Optional<Instant> key(Stage<?, S> stage, S state, Instant last) {
    try {
      return stage.due().apply(state, last);
    } catch (RuntimeException e) {
      return Optional.of(Firing.UNKNOWN_TIME);
    }
  }

  /** A node with a mistyped setting, or with other code, must not delete what the others keep. */
  @Override
  public boolean isReady(Partition partition) {
    return partition.entities().isAgreed(type.name());
  }

  @Override
  public CompletionStage<Attempt> attempt(PartitionTimers in, DueTimer entry, Instant now) {
    return completedFuture(entry.id())
        .thenCompose(id -> run(in, id, now))
        .exceptionally(error -> Result.failed(error, "", entry.time()))
        .thenApply(Attempt::of);
  }

  private CompletionStage<Result> run(PartitionTimers in, String id, Instant now) {
    Partition partition = in.partition;
    WriteWatch writes = Objects.requireNonNull(in.writes);
    EntityRef<C, E, S> ref = partition.entities().get(type, id);
    // Before the state, which then has every event that is concurrent with one below this floor.
    VersionVector floor = partition.replicas().frontier().floor();

    return ref.get(ReadLevel.session(SessionToken.of(partition.database().held())), null)
        .thenCompose(read -> {
          OptionalLong written = writes.writtenBy(read);
          if (written.isEmpty()) {
            return result(Outcome.MOVED, now);
          }
          Instant due = due(read, written.getAsLong()).orElse(null);
          if (read.parked() > 0) {
            String why = "it has events that this node's code cannot read; upgrade this node";
            return completedFuture(
                new Result(Outcome.WAITING, "", now, new IllegalStateException(why)));
          }
          if (due == null) {
            return result(Outcome.CANCELLED, now);
          }
          if (awaitsFloor && !due.isAfter(now) && !floor.covers(read.token().positions())) {
            return result(Outcome.MOVED, now.plus(FLOOR_PAUSE));
          }
          return withGrace(ref, read, due).thenCompose(at -> runAt(in, ref, read, at, now));
        });
  }

  private CompletionStage<Instant> withGrace(
      EntityRef<C, E, S> ref, EntityAnswer<S> read, Instant due) {
    var grace = stage.grace();
    if (grace == null || due.isAfter(Instant.ofEpochMilli(read.time().millis()))) {
      return completedFuture(due);
    }
    return ref.history(Integer.MAX_VALUE - 1, 1)
        .thenCompose(end -> ref.history(Math.max(0, end.total() - RECENT_EVENTS), RECENT_EVENTS))
        .thenApply(recent -> grace.apply(due, recent));
  }

  private CompletionStage<Result> runAt(
      PartitionTimers in, EntityRef<C, E, S> ref, EntityAnswer<S> read, Instant due, Instant now) {
    if (due.isAfter(now) || !mayDelete(in, due)) {
      return result(Outcome.MOVED, due);
    }
    // The decision on a conflict is an event, so it brings the entity back into the index.
    return ref.conflicts()
        .thenCompose(open ->
            open.isEmpty() ? fire(in, ref, read, due, now) : result(Outcome.CANCELLED, due));
  }

  private boolean mayDelete(PartitionTimers in, Instant due) {
    return in.vote().proves(due.isBefore(Instant.EPOCH) ? 0 : due.toEpochMilli())
        && in.missingMembers().isEmpty()
        && isReady(in.partition);
  }

  /** Checks again on the entity's thread, because the command may have waited. */
  private CompletionStage<Result> fire(
      PartitionTimers in, EntityRef<C, E, S> ref, EntityAnswer<S> read, Instant due, Instant now) {
    return ref.runIf(
            present -> isUnchanged(read, present, now) && mayDelete(in, due),
            stage.command(),
            RunOptions.LOCAL)
        .thenCompose(
            done -> result(done.written().isEmpty() ? Outcome.REJECTED : Outcome.FIRED, due));
  }

  /** A time that the state names does not depend on the last event, so writes cannot outrun it. */
  private boolean isUnchanged(EntityAnswer<S> read, EntityAnswer<S> present, Instant now) {
    return present.version().equals(read.version())
        || (present.parked() == 0
            && stage.grace() != null
            && due(present, now.toEpochMilli()).equals(due(read, 0)));
  }

  private static CompletionStage<Result> result(Outcome outcome, Instant due) {
    return completedFuture(new Result(outcome, "", due, null));
  }

  private Optional<Instant> due(EntityAnswer<S> read, long writtenMillis) {
    return read.version().isEmpty()
        ? Optional.empty()
        : stage.due().apply(read.state(), Instant.ofEpochMilli(writtenMillis));
  }

  @Override
  public CompletionStage<Optional<Result>> stillDue(
      Partition partition, String id, Result attempted, Instant now) {
    return partition
        .entities()
        .get(type, id)
        .get(ReadLevel.local(), null)
        .thenApply(read -> stillDue(read, attempted, now));
  }

  private Optional<Result> stillDue(EntityAnswer<S> read, Result attempted, Instant now) {
    try {

      return due(read, read.time().millis())
          .filter(due -> !due.isAfter(now))
          .map(due -> new Result(attempted.outcome(), "", due, attempted.cause()));
    } catch (CommandRefusedException unreadable) {
      return Optional.of(Result.failed(unreadable, "", Firing.UNKNOWN_TIME));
    }
  }
}
