package dev.converge.replica.region;

import static dev.converge.replica.remote.Region.Delivery.ONCE;
import static dev.converge.replica.remote.Region.Delivery.POLL;
import static dev.converge.replica.remote.Region.Delivery.REPEATABLE;
import static dev.converge.replica.remote.TypeWire.generic;
import static dev.converge.replica.remote.Wire.DURATION;
import static dev.converge.replica.remote.Wire.EMPTY;
import static dev.converge.replica.remote.Wire.STRING;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.remote.CommandQueues;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.EntityVersion;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.ReplyRelay;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WriteNotRunException;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The services of a {@link RegionRef}: one request to one entity. A worker has one instance for all
 * entity types, whose type parameters stand for the type that a request names.
 */
final class RefServices<C, E, S> {
  record Request<B>(String type, String id, B body) {}

  record Run<C>(C command, RunOptions options) {}

  record RunIf<C>(@Nullable EntityVersion expected, C command, RunOptions options) {}

  record Decide<C>(Dot conflict, Choice<C> choice, RunOptions options) {}

  record Get(ReadLevel level, @Nullable Duration limit) {}

  record History(int from, int limit, long maxBytes) {}

  record Page(int from, int limit) {}

  record Time(long millis) {}

  record EventFinal(Dot event, Duration limit) {}

  record VersionFinal(VersionVector version, Duration limit) {}

  record Committed<S>(EntityAnswer<S> written, @Nullable Duration limit) {}

  /** The response to a write; only {@link #LATE} has a message. */
  record Attempt<S>(int outcome, String message, EntityAnswer<S> answer) {}

  static final int WRITTEN = 0;

  /** The write level was not reached. */
  static final int LATE = 1;

  /** The entity is not at the expected version, and nothing was written. */
  static final int UNEXPECTED = 2;

  final Service<Request<Run<C>>, Attempt<S>> run;
  final Service<Request<RunIf<C>>, Attempt<S>> runIf;
  final Service<Request<Decide<C>>, Attempt<S>> decide;
  final Service<Request<Get>, EntityAnswer<S>> get;

  /** Has its own name, so that a host that does not know the level refuses it. */
  final Service<Request<Get>, EntityAnswer<S>> getLinearizable;

  final Service<Request<History>, HistoryPage<E>> history;
  final Service<Request<Page>, HistoryWithStates<E, S>> historyWithStates;
  final Service<Request<Time>, EntityAnswer<S>> stateAt;
  final Service<Request<Dot>, Optional<EntityAnswer<S>>> stateAfter;
  final Service<Request<EventFinal>, Optional<Folded<E>>> eventFinal;
  final Service<Request<VersionFinal>, EntityAnswer<S>> versionFinal;
  final Service<Request<Committed<S>>, EntityRef.Outcome<E, S>> outcome;
  final Service<Request<Empty>, List<OpenConflict<E>>> conflicts;
  final Service<Request<EntityVersion>, Optional<EntityAnswer<S>>> change;
  final Service<Request<ReplyRelay.Group<C>>, List<ReplyRelay.Result>> tell;

  /** The commands that wait for their turn to be sent with {@link #tell}. */
  final CommandQueues<C> queues;

  private final PartitionCalls calls;

  /** Declares the services, and registers their handlers. */
  RefServices(PartitionCalls calls, int maxWaiting) {
    this.calls = calls;
    run =
        serve(
            "entity-run/1",
            ONCE,
            type -> generic(Run.class, type.commands().at("command")),
            this::attempts,
            (ref, it) -> written(ref.run(it.command(), it.options()), new AtomicReference<>()));
    Wire.Component expected = EntityVersion.WIRE.nullableAt("expected");
    runIf =
        serve(
            "entity-run-if/1",
            ONCE,
            type -> generic(RunIf.class, expected, type.commands().at("command")),
            this::attempts,
            this::runIfExpected);
    decide =
        serve(
            "entity-decide/1",
            ONCE,
            type -> generic(Decide.class, type.choices().at("choice")),
            this::attempts,
            (ref, it) ->
                written(
                    ref.decide(it.conflict(), it.choice(), it.options()), new AtomicReference<>()));
    get =
        serve(
            "entity-get/1",
            REPEATABLE,
            _ -> Wire.of(Get.class, DURATION.nullableAt("limit")),
            TypeWire::answers,
            (ref, it) -> ref.get(it.level(), it.limit()));
    getLinearizable =
        serve(
            "entity-get-linearizable/1",
            POLL,
            _ -> Wire.of(Get.class, DURATION.nullableAt("limit")),
            TypeWire::answers,
            (ref, it) -> ref.get(ReadLevel.linearizable(), it.limit()));
    history =
        serve(
            "entity-history/1",
            REPEATABLE,
            _ -> Wire.of(History.class),
            TypeWire::histories,
            (ref, it) -> ref.history(it.from(), it.limit(), it.maxBytes()));
    historyWithStates =
        serve(
            "entity-history-states/1",
            REPEATABLE,
            _ -> Wire.of(Page.class),
            type ->
                generic(
                    HistoryWithStates.class,
                    type.histories().at("page"),
                    type.states().list().at("states")),
            (ref, it) -> ref.historyWithStates(it.from(), it.limit()));
    stateAt =
        serve(
            "entity-state-at/1",
            REPEATABLE,
            _ -> Wire.of(Time.class),
            TypeWire::answers,
            (ref, it) -> ref.stateAt(Instant.ofEpochMilli(it.millis())));
    stateAfter =
        serve(
            "entity-state-after/1",
            REPEATABLE,
            _ -> Wire.DOT,
            type -> type.answers().optional(),
            EntityRef::stateAfter);
    eventFinal =
        serve(
            "entity-event-final/1",
            POLL,
            _ -> Wire.of(EventFinal.class),
            type -> type.outcomes().optional(),
            (ref, it) -> ref.awaitFinal(it.event(), it.limit()));
    versionFinal =
        serve(
            "entity-version-final/1",
            POLL,
            _ -> Wire.of(VersionFinal.class),
            TypeWire::answers,
            (ref, it) -> ref.awaitFinal(it.version(), it.limit()));
    outcome =
        serve(
            "entity-outcome/1",
            POLL,
            type ->
                generic(
                    Committed.class, type.answers().at("written"), DURATION.nullableAt("limit")),
            type ->
                generic(
                    EntityRef.Outcome.class,
                    type.answers().at("answer"),
                    type.outcomes().list().at("events")),
            this::awaitOutcome);
    conflicts =
        serve(
            "entity-conflicts/1",
            REPEATABLE,
            _ -> EMPTY,
            type -> type.conflicts().list(),
            (ref, _) -> ref.conflicts());
    change =
        serve(
            "entity-change/1",
            POLL,
            _ -> EntityVersion.WIRE,
            type -> type.answers().optional(),
            this::changeAfter);
    tell =
        serve(
            "entity-tell/1",
            ONCE,
            type -> type.relay().groups(),
            _ -> ReplyRelay.RESULTS,
            (ref, it) -> it.relay().run(ref, it.commands(), calls.executor()));
    queues = new CommandQueues<>(maxWaiting, calls.executor());
  }

  private <B, R> Service<Request<B>, R> serve(
      String name,
      Delivery delivery,
      Function<TypeWire<C, E, S>, Wire<B>> body,
      Function<TypeWire<C, E, S>, Wire<R>> response,
      BiFunction<EntityRef<C, E, S>, B, CompletionStage<R>> handler) {
    Function<TypeWire<C, E, S>, Wire<Request<B>>> afterType =
        type ->
            generic(
                Request.class,
                Wire.constant(type.type().name()).at("type"),
                body.apply(type).at("body"));
    Wire<Request<B>> requests =
        STRING.<Request<B>>selecting(Request::type, calls.perType(afterType));
    Function<String, Wire<R>> responses = calls.perType(response);
    Service<Request<B>, R> service =
        PartitionCalls.dependent(name, delivery, requests, it -> responses.apply(it.type()));
    calls.serve(
        service,
        (host, it) ->
            handler.apply(host.get(calls.<C, E, S>wire(it.type()).type(), it.id()), it.body()));
    return service;
  }

  /** A missed level cannot travel as a failure; the caller restores it. */
  private CompletionStage<EntityRef.Outcome<E, S>> awaitOutcome(
      EntityRef<C, E, S> ref, Committed<S> request) {
    return ref.awaitOutcome(request.written(), request.limit())
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                Failures.cause(error) instanceof WriteLevelNotReachedException late
                    ? new EntityUnavailableException(String.valueOf(late.getMessage()), null)
                    : error));
  }

  private Wire<Attempt<S>> attempts(TypeWire<C, E, S> type) {
    return new Wire<Attempt<S>>(
        (out, it) -> {
          out.writeByte(it.outcome());
          type.answers()
              .write(it.outcome() == LATE ? out.writeString(it.message()) : out, it.answer());
        },
        in -> {
          int outcome = in.readByte();
          String message = outcome == LATE ? in.readString() : "";
          return new Attempt<>(outcome, message, type.answers().read(in));
        });
  }

  private CompletionStage<Attempt<S>> runIfExpected(EntityRef<C, E, S> ref, RunIf<C> request) {
    AtomicReference<EntityAnswer<S>> unexpected = new AtomicReference<>();
    Predicate<EntityAnswer<S>> isExpected =
        present -> {
          boolean holds = EntityVersion.of(present).equals(request.expected());
          unexpected.set(holds ? null : present);
          return holds;
        };
    return written(ref.runIf(isExpected, request.command(), request.options()), unexpected);
  }

  @SuppressWarnings("unchecked") // the failure is that of a command to this type
  private CompletionStage<Attempt<S>> written(
      CompletionStage<EntityAnswer<S>> write, AtomicReference<EntityAnswer<S>> unexpected) {
    return write.handle((answer, error) -> {
      if (error == null) {
        return new Attempt<>(WRITTEN, "", answer);
      }
      Throwable cause = Failures.cause(error);
      EntityAnswer<S> present = unexpected.get();
      if (cause instanceof PreconditionFailedException && present != null) {
        return new Attempt<>(UNEXPECTED, "", present);
      }
      if (cause instanceof WriteLevelNotReachedException late) {
        String message = String.valueOf(late.getMessage());
        return new Attempt<>(LATE, message, (EntityAnswer<S>) late.answer());
      }
      throw new CompletionException(WriteNotRunException.sent(cause));
    });
  }

  /** Responds with the first state that is newer than the caller's, or with none after a while. */
  private CompletionStage<Optional<EntityAnswer<S>>> changeAfter(
      EntityRef<C, E, S> ref, EntityVersion known) {
    CompletableFuture<Optional<EntityAnswer<S>>> change = new CompletableFuture<>();
    change.completeOnTimeout(
        Optional.empty(), PartitionCalls.POLL.toMillis(), TimeUnit.MILLISECONDS);
    ref.changes()
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                change.whenComplete((_, _) -> subscription.cancel());
                subscription.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(EntityAnswer<S> answer) {
                if (EntityVersion.of(answer).follows(known)) {
                  change.complete(Optional.of(answer));
                }
              }

              @Override
              public void onError(Throwable error) {
                change.completeExceptionally(error);
              }

              @Override
              public void onComplete() {
                onError(new EntityUnavailableException("the partition is closing", null));
              }
            });
    // A read says why the subscription ended, in the terms of the API.
    return change.exceptionallyCompose(
        _ -> ref.get(ReadLevel.local(), null).thenApply(Optional::of));
  }
}
