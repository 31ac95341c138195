package dev.converge.replica.region;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.entity.PastStates;
import dev.converge.replica.entity.RoutedRef;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import dev.converge.replica.entity.command.OrderedRef;
import dev.converge.replica.hosting.RoutedEntities;
import dev.converge.replica.region.RefServices.Attempt;
import dev.converge.replica.region.RefServices.Decide;
import dev.converge.replica.region.RefServices.EventFinal;
import dev.converge.replica.region.RefServices.Get;
import dev.converge.replica.region.RefServices.History;
import dev.converge.replica.region.RefServices.Request;
import dev.converge.replica.region.RefServices.Run;
import dev.converge.replica.region.RefServices.RunIf;
import dev.converge.replica.region.RefServices.VersionFinal;
import dev.converge.replica.remote.CommandQueues.Queued;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.EntityVersion;
import dev.converge.replica.remote.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A worker's reference to an entity at any host of its region; see {@link RefServices}. */
final class RegionRef<C, E, S> implements Guardable<C, E, S>, OrderedRef<C> {
  private final RegionEntities all;
  private final PartitionRoute route;
  private final EntityType<C, E, S> type;
  private final RefServices<C, E, S> services;
  private final String id;
  private final String key;

  RegionRef(RegionEntities all, PartitionRoute route, EntityType<C, E, S> type, String id) {
    this.all = all;
    this.route = route;
    this.type = type;
    this.services = all.refServices();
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

  private <B, R> CompletionStage<R> call(
      Service<Request<B>, R> service, @Nullable Duration limit, B body) {
    return route.calls().call(route.number(), service, limit, new Request<>(type.name(), id, body));
  }

  private <B> CompletionStage<Attempt<S>> write(
      Service<Request<B>, Attempt<S>> service, B body, RunOptions options) {
    return route
        .calls()
        .write(route.number(), service, options, new Request<>(type.name(), id, body))
        .thenApply(this::received);
  }

  private Attempt<S> received(Attempt<S> attempt) {
    all.observe(attempt.answer().time());
    if (attempt.outcome() == RefServices.LATE) {
      throw new WriteLevelNotReachedException(attempt.message(), attempt.answer());
    }
    return attempt;
  }

  @Override
  public CompletionStage<EntityAnswer<S>> run(C command, RunOptions asked) {
    RunOptions options = asked.withLevel(DefaultLevels.write(type, asked.level()));
    return route.write(
        here -> here.get(type, id).run(command, options),
        () -> write(services.run, new Run<>(command, options), options).thenApply(Attempt::answer));
  }

  @Override
  public CompletionStage<?> runInOrder(C command) {
    return services.queues.add(key, command, this::runGroup);
  }

  private CompletionStage<Void> runGroup(List<Queued<C>> group) {
    return route.write(
        here -> {
          EntityRef<C, E, S> ref = here.get(type, id);
          List<CompletableFuture<?>> ended = new ArrayList<>();
          for (Queued<C> queued : group) {
            ref.run(queued.command()).whenComplete((_, error) -> queued.end(error));
            ended.add(queued.done().exceptionally(_ -> false));
          }
          return CompletableFuture.allOf(ended.toArray(CompletableFuture<?>[]::new));
        },
        () ->
            route
                .calls()
                .<C, E, S>wire(type.name())
                .relay()
                .send(group, encoded -> call(services.tell, null, encoded)));
  }

  /**
   * A condition cannot travel. It runs here on the host's state, and the host then runs the command
   * only if the entity has not changed. The first attempt expects no version, so that it finds
   * either a duplicate, whose condition must not be checked, or the state.
   */
  @Override
  public CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    // The default level travels as the local one, which would check the condition at the host
    // alone.
    RunOptions sent =
        options.level() instanceof WriteLevel.Default && !type.isLinearizable()
            ? options.withLevel(WriteLevel.finality())
            : options;
    long deadline = System.nanoTime() + route.calls().limit(options.limit()).toNanos();
    return route.write(
        here -> here.get(type, id).runIf(condition, command, options),
        () -> {
          CompletableFuture<EntityAnswer<S>> result = new CompletableFuture<>();
          new Conditional(condition, command, sent, deadline, result).attempt(null);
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
      write(services.runIf, new RunIf<>(expected, command, options), options)
          .thenAccept(attempt -> next(attempt, expected == null))
          .whenComplete((_, error) -> {
            if (error != null) {
              result.completeExceptionally(error);
            }
          });
    }

    private void next(Attempt<S> attempt, boolean isFirst) {
      if (attempt.outcome() == RefServices.WRITTEN) {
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
    Decide<C> request = new Decide<>(conflict, choice, options);
    return route.write(
        here -> here.get(type, id).decide(conflict, choice, options),
        () -> write(services.decide, request, options).thenApply(Attempt::answer));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get() {
    return get(DefaultLevels.read(type), null);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit) {
    return route.read(
        here -> here.get(type, id).get(level, limit),
        () ->
            call(
                level.isLinearizable() ? services.getLinearizable : services.get,
                limit,
                new Get(level, limit)));
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit) {
    return history(from, limit, Long.MAX_VALUE);
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit, long maxBytes) {
    PastStates.checkPage(from, limit);
    return route.read(
        here -> here.get(type, id).history(from, limit, maxBytes),
        () -> call(services.history, null, new History(from, limit, maxBytes)));
  }

  @Override
  public CompletionStage<HistoryWithStates<E, S>> historyWithStates(int from, int limit) {
    PastStates.checkPage(from, limit);
    return route.read(
        here -> here.get(type, id).historyWithStates(from, limit),
        () -> call(services.historyWithStates, null, new RefServices.Page(from, limit)));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> stateAt(Instant time) {
    RefServices.Time sent = new RefServices.Time(PastStates.endOf(time).millis());
    return route.read(
        here -> here.get(type, id).stateAt(time), () -> call(services.stateAt, null, sent));
  }

  @Override
  public CompletionStage<Optional<EntityAnswer<S>>> stateAfter(Dot event) {
    return route.read(
        here -> here.get(type, id).stateAfter(event), () -> call(services.stateAfter, null, event));
  }

  @Override
  public CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit) {
    return route.read(
        here -> here.get(type, id).awaitFinal(event, limit),
        () -> call(services.eventFinal, limit, new EventFinal(event, limit)));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit) {
    return route.read(
        here -> here.get(type, id).awaitFinal(version, limit),
        () -> call(services.versionFinal, limit, new VersionFinal(version, limit)));
  }

  @Override
  public CompletionStage<Outcome<E, S>> awaitOutcome(
      EntityAnswer<S> written, @Nullable Duration limit) {
    return RoutedRef.committed(
        written,
        route.read(
            here -> here.get(type, id).awaitOutcome(written, limit),
            () -> call(services.outcome, limit, new RefServices.Committed<>(written, limit))));
  }

  @Override
  public CompletionStage<List<OpenConflict<E>>> conflicts() {
    return route.read(
        here -> here.get(type, id).conflicts(), () -> call(services.conflicts, null, Empty.VALUE));
  }

  @Override
  public Flow.Publisher<EntityAnswer<S>> changes() {
    return subscriber ->
        all.changes().subscribe(this, Objects.requireNonNull(subscriber, "subscriber"));
  }

  /** Waits at the host, wherever it moves, for a newer state; empty if there is none yet. */
  CompletionStage<Optional<EntityAnswer<S>>> changeAfter(EntityVersion known) {
    return call(services.change, PartitionCalls.POLL.plus(RoutedEntities.REOPENING_LIMIT), known);
  }
}
