package dev.converge.pekko;

import static dev.converge.pekko.remote.Wire.DOT;
import static dev.converge.pekko.remote.Wire.DURATION;
import static dev.converge.pekko.remote.Wire.OPTIONS;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.pekko.entity.CommandGuard;
import dev.converge.pekko.entity.Guardable;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.TypeWire;
import dev.converge.pekko.remote.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A worker's reference to an entity at any host of its region; see {@link RefServices}. */
final class RegionRef<C, E, S> implements Guardable<C, E, S> {
  private final RegionEntities all;
  private final PartitionRoute route;
  private final EntityType<C, E, S> type;
  private final TypeWire<C, E, S> wire;
  private final String id;
  private final String key;

  /** The response to a write; without {@code isWritten}, the state that was not expected. */
  private record Attempt<S>(boolean isWritten, EntityAnswer<S> answer) {}

  RegionRef(RegionEntities all, PartitionRoute route, EntityType<C, E, S> type, String id) {
    this.all = all;
    this.route = route;
    this.type = type;
    this.wire = route.calls().wire(type);
    this.id = id;
    this.key = type.key(id);
  }

  @Override
  public String id() {
    return id;
  }

  String key() {
    return key;
  }

  /** A guard cannot travel, so the result works only while this worker is the host. */
  @Override
  public EntityRef<C, E, S> guardedBy(Supplier<CompletionStage<CommandGuard<S>>> guards) {
    return Guardable.guard(all.hostedHere().get(type, id), guards);
  }

  private <T> CompletionStage<T> call(
      String service,
      Delivery delivery,
      @Nullable Duration limit,
      Consumer<BinaryWriter> request,
      Function<BinaryReader, T> response) {
    Consumer<BinaryWriter> entity = out -> out.writeString(type.name()).writeString(id);
    return route
        .calls()
        .call(route.number(), service, delivery, limit, entity.andThen(request), response);
  }

  private CompletionStage<Attempt<S>> write(
      String service, Consumer<BinaryWriter> request, RunOptions options) {
    Delivery delivery = options.request() == null ? Delivery.ONCE : Delivery.REPEATABLE;
    return call(
        service, delivery, options.limit(), request.andThen(OPTIONS.writing(options)), this::read);
  }

  private Attempt<S> read(BinaryReader in) {
    int outcome = in.readByte();
    String late = outcome == RefServices.LATE ? in.readString() : null;
    EntityAnswer<S> answer = wire.readAnswer(in);
    all.observe(answer.time());
    if (late != null) {
      throw new WriteLevelNotReachedException(late, answer);
    }
    return new Attempt<>(outcome == RefServices.WRITTEN, answer);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> run(C command, RunOptions options) {
    return route.write(
        here -> here.get(type, id).run(command, options),
        () ->
            write(RefServices.RUN, wire.commands().writing(command), options)
                .thenApply(Attempt::answer));
  }

  /**
   * A condition cannot travel. It runs here on the host's state, and the host then runs the command
   * only if the entity has not changed. The first attempt expects no version, so that it finds
   * either a duplicate, whose condition must not be checked, or the state.
   */
  @Override
  public CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    long deadline = System.nanoTime() + route.calls().limit(options.limit()).toNanos();
    return route.write(
        here -> here.get(type, id).runIf(condition, command, options),
        () -> {
          CompletableFuture<EntityAnswer<S>> result = new CompletableFuture<>();
          new Conditional(condition, command, options, deadline, result).attempt(null);
          return result;
        });
  }

  /** The attempts of one conditional command. */
  private final class Conditional {
    private final Predicate<EntityAnswer<S>> condition;
    private final C command;
    private final RunOptions options;
    private final long deadline;
    private final CompletableFuture<EntityAnswer<S>> result;

    Conditional(
        Predicate<EntityAnswer<S>> condition,
        C command,
        RunOptions options,
        long deadline,
        CompletableFuture<EntityAnswer<S>> result) {
      this.condition = condition;
      this.command = command;
      this.options = options;
      this.deadline = deadline;
      this.result = result;
    }

    void attempt(@Nullable EntityVersion expected) {
      Consumer<BinaryWriter> request =
          out -> wire.commands().write(EntityVersion.WIRE.writeNullable(out, expected), command);
      write(RefServices.RUN_IF, request, options)
          .thenAccept(attempt -> next(attempt, expected == null))
          .whenComplete(
              (done, error) -> {
                if (error != null) {
                  result.completeExceptionally(error);
                }
              });
    }

    private void next(Attempt<S> attempt, boolean isFirst) {
      if (attempt.isWritten()) {
        result.complete(attempt.answer());
      } else if (!condition.test(attempt.answer())) {
        throw new PreconditionFailedException(type.name(), id);
      } else if (isFirst || System.nanoTime() - deadline < 0) {
        attempt(EntityVersion.of(attempt.answer()));
      } else {
        throw new EntityUnavailableException(
            "%s '%s' changed after every check of the command's condition, so nothing was written; retry"
                .formatted(type.name(), id),
            null);
      }
    }
  }

  @Override
  public CompletionStage<EntityAnswer<S>> decide(
      Dot conflict, Choice<C> choice, RunOptions options) {
    Consumer<BinaryWriter> request = DOT.writing(conflict).andThen(wire.choices().writing(choice));
    return route.write(
        here -> here.get(type, id).decide(conflict, choice, options),
        () -> write(RefServices.DECIDE, request, options).thenApply(Attempt::answer));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit) {
    Consumer<BinaryWriter> request =
        out -> DURATION.writeNullable(Wire.READ_LEVEL.write(out, level), limit);
    return route.read(
        here -> here.get(type, id).get(level, limit),
        () -> call(RefServices.GET, Delivery.REPEATABLE, limit, request, wire::readAnswer));
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit) {
    return history(from, limit, Long.MAX_VALUE);
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit, long maxBytes) {
    if (from < 0 || limit < 1) {
      throw new IllegalArgumentException("from must be at least 0 and limit at least 1");
    }
    Consumer<BinaryWriter> page =
        out -> out.writeZigZag(from).writeZigZag(limit).writeZigZag(maxBytes);
    return route.read(
        here -> here.get(type, id).history(from, limit, maxBytes),
        () -> call(RefServices.HISTORY, Delivery.REPEATABLE, null, page, wire.histories()::read));
  }

  @Override
  public CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit) {
    Consumer<BinaryWriter> request = DOT.writing(event).andThen(DURATION.writing(limit));
    Wire<Optional<Folded<E>>> outcome = wire.outcomes().optional();
    return route.read(
        here -> here.get(type, id).awaitFinal(event, limit),
        () -> call(RefServices.EVENT_FINAL, Delivery.POLL, limit, request, outcome::read));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit) {
    Consumer<BinaryWriter> request = Wire.VECTOR.writing(version).andThen(DURATION.writing(limit));
    return route.read(
        here -> here.get(type, id).awaitFinal(version, limit),
        () -> call(RefServices.VERSION_FINAL, Delivery.POLL, limit, request, wire::readAnswer));
  }

  @Override
  public CompletionStage<List<OpenConflict<E>>> conflicts() {
    Wire<List<OpenConflict<E>>> conflicts = wire.conflicts().list();
    return route.read(
        here -> here.get(type, id).conflicts(),
        () -> call(RefServices.CONFLICTS, Delivery.REPEATABLE, null, out -> {}, conflicts::read));
  }

  @Override
  public Flow.Publisher<EntityAnswer<S>> changes() {
    return subscriber ->
        all.changes().subscribe(this, Objects.requireNonNull(subscriber, "subscriber"));
  }

  /** Waits at the host, wherever it moves, for a newer state; empty if there is none yet. */
  CompletionStage<Optional<EntityAnswer<S>>> changeAfter(EntityVersion known) {
    return call(
        RefServices.CHANGE,
        Delivery.POLL,
        PartitionCalls.POLL.plus(RoutedEntities.REOPENING_LIMIT),
        EntityVersion.WIRE.writing(known),
        wire.answers().optional()::read);
  }
}
