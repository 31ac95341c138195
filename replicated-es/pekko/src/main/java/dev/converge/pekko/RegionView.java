package dev.converge.pekko;

import static dev.converge.pekko.remote.Wire.BOOLEAN;
import static dev.converge.pekko.remote.Wire.DURATION;
import static dev.converge.pekko.remote.Wire.ERASURE;
import static dev.converge.pekko.remote.Wire.INT;
import static dev.converge.pekko.remote.Wire.STRING;
import static dev.converge.pekko.remote.Wire.TIME;
import static dev.converge.pekko.remote.Wire.TOKEN;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.TypeWire;
import dev.converge.pekko.remote.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A partition of a region, and the services with which its host responds. Thread-safe. */
final class RegionView implements PartitionView {
  private static final String IDS = "entity-ids/1";
  private static final String PEEK = "entity-peek/1";
  private static final String ERASURE_OF = "entity-erasure/1";
  private static final String IS_ERASED = "entity-is-erased/1";
  private static final String CONFLICTED = "entity-conflicted/1";
  private static final String FINAL_TIME = "entity-final-time/1";
  private static final String SESSION = "entity-session/1";
  private static final String ERASE = "entity-erase/1";
  private static final String REPAIR = "entity-repair/1";
  private static final String STATE_HASH = "entity-state-hash/1";

  /** A repair reads all rows of its entity, and takes no timeout. */
  private static final Duration REPAIR_LIMIT = Duration.ofMinutes(2);

  private static final Wire<List<String>> STRINGS = STRING.list();

  private static final Wire<RepairReport> REPORT =
      new Wire<>(
          (out, it) -> {
            out.writeString(it.type()).writeString(it.id()).writeVarint(it.checked());
            STRINGS.write(STRINGS.write(out, it.repaired()), it.lost());
          },
          in ->
              new RepairReport(
                  in.readString(),
                  in.readString(),
                  in.readNatural(),
                  STRINGS.read(in),
                  STRINGS.read(in)));

  private static final Wire<Optional<StateHash>> HASH =
      new Wire<StateHash>(
              (out, it) ->
                  INT.write(
                      Wire.VECTOR.write(out, it.version()).writeBytes(it.hash()),
                      it.codecVersion()),
              in -> new StateHash(Wire.VECTOR.read(in), in.readBytes(), INT.read(in)))
          .optional();

  private final PartitionRoute route;
  private final PartitionCalls calls;
  private final int number;

  /** The commands of a batch all wait for the same session, and share one call. */
  private volatile @Nullable Wait lastWait;

  private record Wait(SessionToken token, Duration limit, CompletableFuture<Void> reached) {}

  RegionView(PartitionRoute route) {
    this.route = route;
    this.calls = route.calls();
    this.number = route.number();
  }

  /** The host's end of a service about one entity. */
  private interface EntityHandler {
    CompletionStage<Consumer<BinaryWriter>> handle(
        LocalView host, TypeWire<Object, Object, Object> wire, String id, BinaryReader in);
  }

  static void serve(PartitionCalls calls) {
    BiConsumer<String, EntityHandler> serve =
        (service, handler) ->
            calls.serve(
                service,
                (host, in) ->
                    handler.handle(
                        new LocalView(host), calls.wire(in.readString()), in.readString(), in));
    serve.accept(
        IDS,
        (host, wire, prefix, in) ->
            blocking(
                host,
                STRINGS,
                host.ids(wire.type(), prefix, in.readString(), INT.read(in), in.readBoolean())));
    serve.accept(
        PEEK,
        (host, wire, id, in) ->
            blocking(host, wire.states().optional(), host.peek(wire.type(), id)));
    serve.accept(
        ERASURE_OF,
        (host, wire, id, in) -> blocking(host, ERASURE.optional(), host.erasure(wire.type(), id)));
    serve.accept(
        IS_ERASED,
        (host, wire, id, in) -> host.isErased(wire.type(), id).thenApply(BOOLEAN::writing));
    serve.accept(
        ERASE,
        (host, wire, id, in) ->
            host.erase(wire.type(), id, in.readString(), Wire.OPTIONS.read(in))
                .thenApply(ERASURE::writing));
    serve.accept(
        REPAIR,
        (host, wire, id, in) ->
            host.repair(wire.type(), id, STRING.readNullable(in)).thenApply(REPORT::writing));
    serve.accept(
        STATE_HASH,
        (host, wire, id, in) -> host.stateHash(wire.type(), id).thenApply(HASH::writing));
    calls.serve(
        CONFLICTED, (host, in) -> new LocalView(host).conflicted().thenApply(STRINGS::writing));
    calls.serve(FINAL_TIME, (host, in) -> new LocalView(host).finalTime().thenApply(TIME::writing));
    calls.serve(
        SESSION,
        (host, in) ->
            new LocalView(host)
                .awaitSession(TOKEN.read(in), DURATION.read(in))
                .thenApply(reached -> out -> {}));
  }

  private static <T> CompletionStage<Consumer<BinaryWriter>> blocking(
      LocalView host, Wire<T> result, Supplier<T> query) {
    return CompletableFuture.supplyAsync(query, host.entities().hosting().blocking())
        .thenApply(result::writing);
  }

  private static Consumer<BinaryWriter> entity(EntityType<?, ?, ?> type, String id) {
    return out -> out.writeString(type.name()).writeString(id);
  }

  @Override
  public Supplier<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased) {
    Consumer<BinaryWriter> page =
        out -> INT.write(out.writeString(after), limit).writeBoolean(withErased);
    return route.query(
        here -> new LocalView(here).ids(type, prefix, after, limit, withErased),
        () -> calls.ask(number, IDS, entity(type, prefix).andThen(page), STRINGS));
  }

  @Override
  public <S> Supplier<Optional<S>> peek(EntityType<?, ?, S> type, String id) {
    return route.query(
        here -> new LocalView(here).peek(type, id),
        () -> calls.ask(number, PEEK, entity(type, id), calls.wire(type).states().optional()));
  }

  @Override
  public Supplier<Optional<Erasure>> erasure(EntityType<?, ?, ?> type, String id) {
    return route.query(
        here -> new LocalView(here).erasure(type, id),
        () -> calls.ask(number, ERASURE_OF, entity(type, id), ERASURE.optional()));
  }

  @Override
  public CompletionStage<Boolean> isErased(EntityType<?, ?, ?> type, String id) {
    return route.read(
        here -> new LocalView(here).isErased(type, id),
        () -> calls.ask(number, IS_ERASED, entity(type, id), BOOLEAN));
  }

  @Override
  public CompletionStage<List<String>> conflicted() {
    return route.read(
        here -> new LocalView(here).conflicted(),
        () -> calls.ask(number, CONFLICTED, out -> {}, STRINGS));
  }

  @Override
  public CompletionStage<HybridTimestamp> finalTime() {
    return route.read(
        here -> new LocalView(here).finalTime(),
        () -> calls.ask(number, FINAL_TIME, out -> {}, TIME));
  }

  @Override
  public CompletionStage<Void> awaitSession(SessionToken token, @Nullable Duration limit) {
    return route.read(
        here -> new LocalView(here).awaitSession(token, limit),
        () -> awaitAtHost(token, calls.limit(limit)));
  }

  private CompletionStage<Void> awaitAtHost(SessionToken token, Duration limit) {
    Wait last = lastWait;
    if (last == null
        || !last.token().equals(token)
        || !last.limit().equals(limit)
        || last.reached().isCompletedExceptionally()) {
      Consumer<BinaryWriter> request = TOKEN.writing(token).andThen(DURATION.writing(limit));
      CompletionStage<Void> reached =
          calls.call(number, SESSION, Delivery.POLL, limit, request, in -> true).thenRun(() -> {});
      last = new Wait(token, limit, reached.toCompletableFuture());
      lastWait = last;
    }
    return last.reached().copy();
  }

  @Override
  public CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
    Erasure.checkReason(reason);
    Consumer<BinaryWriter> request =
        entity(type, id).andThen(STRING.writing(reason)).andThen(Wire.OPTIONS.writing(options));
    return route.write(
        here -> new LocalView(here).erase(type, id, reason, options),
        () ->
            calls.call(
                number, ERASE, Delivery.REPEATABLE, options.limit(), request, ERASURE::read));
  }

  @Override
  public CompletionStage<RepairReport> repair(
      EntityType<?, ?, ?> type, String id, @Nullable String node) {
    Consumer<BinaryWriter> request =
        entity(type, id).andThen(out -> STRING.writeNullable(out, node));
    return route.write(
        here -> new LocalView(here).repair(type, id, node),
        () -> calls.call(number, REPAIR, Delivery.ONCE, REPAIR_LIMIT, request, REPORT::read));
  }

  @Override
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    return route.read(
        here -> new LocalView(here).stateHash(type, id),
        () -> calls.ask(number, STATE_HASH, entity(type, id), HASH));
  }

  @Override
  public Hooks hooks(List<String> selection) {
    return new RegionHooks(calls, number, selection);
  }
}
