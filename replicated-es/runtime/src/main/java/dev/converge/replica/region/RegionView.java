package dev.converge.replica.region;

import static dev.converge.replica.region.PartitionCalls.service;
import static dev.converge.replica.remote.Region.Delivery.ONCE;
import static dev.converge.replica.remote.Region.Delivery.POLL;
import static dev.converge.replica.remote.Region.Delivery.REPEATABLE;
import static dev.converge.replica.remote.Wire.BOOLEAN;
import static dev.converge.replica.remote.Wire.EMPTY;
import static dev.converge.replica.remote.Wire.ERASURE;
import static dev.converge.replica.remote.Wire.NATURAL;
import static dev.converge.replica.remote.Wire.STRING;
import static dev.converge.replica.remote.Wire.TIME;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.StateHash;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.hosting.LocalView;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WriteNotRunException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A partition of a region, and the services with which its host responds. Thread-safe. */
final class RegionView implements PartitionView {
  private record Target(String type, String id) {}

  private record Ids(String type, String prefix, String after, int limit, boolean withErased) {}

  private record Session(SessionToken token, Duration limit) {}

  private record Erase(String type, String id, String reason, RunOptions options) {}

  private record Repair(String type, String id, @Nullable String node) {}

  private static final Wire<Target> TARGET = Wire.of(Target.class);

  private static final Service<Ids, List<String>> IDS =
      service("entity-ids/1", REPEATABLE, Wire.of(Ids.class), STRING.list());
  private static final Service<Target, Optional<Erasure>> ERASURE_OF =
      service("entity-erasure/1", REPEATABLE, TARGET, ERASURE.optional());
  private static final Service<Target, Boolean> IS_ERASED =
      service("entity-is-erased/1", REPEATABLE, TARGET, BOOLEAN);
  private static final Service<Empty, List<String>> CONFLICTED =
      service("entity-conflicted/1", REPEATABLE, EMPTY, STRING.list());
  private static final Service<Empty, HybridTimestamp> FINAL_TIME =
      service("entity-final-time/1", REPEATABLE, EMPTY, TIME);
  private static final Service<Session, Empty> SESSION =
      service("entity-session/1", POLL, Wire.of(Session.class), EMPTY);
  private static final Service<Erase, Erasure> ERASE =
      service("entity-erase/1", REPEATABLE, Wire.of(Erase.class), ERASURE);

  // The components of RepairReport and StateHash define message formats.
  private static final Service<Repair, RepairReport> REPAIR =
      service(
          "entity-repair/1",
          ONCE,
          Wire.of(Repair.class, STRING.nullableAt("node")),
          Wire.of(RepairReport.class, NATURAL.at("checked")));
  private static final Service<Target, Optional<StateHash>> STATE_HASH =
      service("entity-state-hash/1", REPEATABLE, TARGET, Wire.of(StateHash.class).optional());

  /** A repair reads all rows of its entity, and takes no timeout. */
  private static final Duration REPAIR_LIMIT = Duration.ofMinutes(2);

  private final PartitionRoute route;
  private final PartitionCalls calls;
  private final int number;

  /** The commands of a batch all wait for the same session, and share one call. */
  private volatile @Nullable Wait lastWait;

  private record Wait(Session session, CompletableFuture<Void> reached) {}

  RegionView(PartitionRoute route) {
    this.route = route;
    this.calls = route.calls();
    this.number = route.number();
  }

  private static <S> Service<Target, Optional<S>> peeking(PartitionCalls calls) {
    Function<Target, Wire<Optional<S>>> states =
        it -> calls.<Object, Object, S>wire(it.type()).states().optional();
    return PartitionCalls.dependent("entity-peek/1", REPEATABLE, TARGET, states);
  }

  static void serve(PartitionCalls calls) {
    Function<String, EntityType<Object, Object, Object>> types = name -> calls.wire(name).type();
    query(
        calls,
        IDS,
        (host, it) ->
            host.ids(types.apply(it.type()), it.prefix(), it.after(), it.limit(), it.withErased()));
    Service<Target, Optional<Object>> peek = peeking(calls);
    query(calls, peek, (host, it) -> host.peek(types.apply(it.type()), it.id()));
    query(calls, ERASURE_OF, (host, it) -> host.erasure(types.apply(it.type()), it.id()));
    serve(calls, IS_ERASED, (host, it) -> host.isErased(types.apply(it.type()), it.id()));
    serve(
        calls,
        ERASE,
        (host, it) -> host.erase(types.apply(it.type()), it.id(), it.reason(), it.options()));
    serve(calls, REPAIR, (host, it) -> host.repair(types.apply(it.type()), it.id(), it.node()));
    serve(calls, STATE_HASH, (host, it) -> host.stateHash(types.apply(it.type()), it.id()));
    serve(calls, CONFLICTED, (host, _) -> host.conflicted());
    serve(calls, FINAL_TIME, (host, _) -> host.finalTime());
    serve(
        calls,
        SESSION,
        (host, it) -> host.awaitSession(it.token(), it.limit()).thenApply(_ -> Empty.VALUE));
  }

  private static <Q, R> void serve(
      PartitionCalls calls,
      Service<Q, R> service,
      BiFunction<LocalView, Q, CompletionStage<R>> handler) {
    calls.serve(service, (host, request) -> handler.apply(new LocalView(host), request));
  }

  /** Registers a handler whose result blocks. */
  private static <Q, R> void query(
      PartitionCalls calls, Service<Q, R> service, BiFunction<LocalView, Q, Supplier<R>> handler) {
    calls.serve(
        service,
        (host, request) ->
            CompletableFuture.supplyAsync(
                handler.apply(new LocalView(host), request), host.hosting().blocking()));
  }

  @Override
  public Supplier<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased) {
    return route.query(
        here -> new LocalView(here).ids(type, prefix, after, limit, withErased),
        () -> calls.call(number, IDS, new Ids(type.name(), prefix, after, limit, withErased)));
  }

  @Override
  public <S> Supplier<Optional<S>> peek(EntityType<?, ?, S> type, String id) {
    return route.query(
        here -> new LocalView(here).peek(type, id),
        () -> calls.call(number, RegionView.<S>peeking(calls), new Target(type.name(), id)));
  }

  @Override
  public Supplier<Optional<Erasure>> erasure(EntityType<?, ?, ?> type, String id) {
    return route.query(
        here -> new LocalView(here).erasure(type, id),
        () -> calls.call(number, ERASURE_OF, new Target(type.name(), id)));
  }

  @Override
  public CompletionStage<Boolean> isErased(EntityType<?, ?, ?> type, String id) {
    return route.read(
        here -> new LocalView(here).isErased(type, id),
        () -> calls.call(number, IS_ERASED, new Target(type.name(), id)));
  }

  @Override
  public CompletionStage<List<String>> conflicted() {
    return route.read(
        here -> new LocalView(here).conflicted(),
        () -> calls.call(number, CONFLICTED, Empty.VALUE));
  }

  @Override
  public CompletionStage<HybridTimestamp> finalTime() {
    return route.read(
        here -> new LocalView(here).finalTime(), () -> calls.call(number, FINAL_TIME, Empty.VALUE));
  }

  @Override
  public CompletionStage<Void> awaitSession(SessionToken token, @Nullable Duration limit) {
    return route.read(
        here -> new LocalView(here).awaitSession(token, limit),
        () -> awaitAtHost(new Session(token, calls.limit(limit))));
  }

  private CompletionStage<Void> awaitAtHost(Session session) {
    Wait last = lastWait;
    if (last == null
        || !last.session().equals(session)
        || last.reached().isCompletedExceptionally()) {
      CompletionStage<Void> reached =
          calls.call(number, SESSION, session.limit(), session).thenRun(() -> {});
      last = new Wait(session, reached.toCompletableFuture());
      lastWait = last;
    }
    return last.reached().copy();
  }

  @Override
  public CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
    Erasure.checkReason(reason);
    Erase request = new Erase(type.name(), id, reason, options);
    return route.write(
        here -> new LocalView(here).erase(type, id, reason, options),
        () ->
            calls
                .call(number, ERASE, options.limit(), request)
                .exceptionallyCompose(error ->
                    CompletableFuture.failedFuture(WriteNotRunException.received(error, null))));
  }

  @Override
  public CompletionStage<RepairReport> repair(
      EntityType<?, ?, ?> type, String id, @Nullable String node) {
    return route.write(
        here -> new LocalView(here).repair(type, id, node),
        () -> calls.call(number, REPAIR, REPAIR_LIMIT, new Repair(type.name(), id, node)));
  }

  @Override
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    return route.read(
        here -> new LocalView(here).stateHash(type, id),
        () -> calls.call(number, STATE_HASH, new Target(type.name(), id)));
  }

  @Override
  public Hooks hooks(List<String> selection) {
    return new RegionHooks(calls, number, selection);
  }
}
