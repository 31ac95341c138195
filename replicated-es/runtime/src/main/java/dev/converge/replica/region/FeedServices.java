package dev.converge.replica.region;

import static dev.converge.replica.region.FeedWire.CURSOR;
import static dev.converge.replica.remote.Region.Delivery.ONCE;
import static dev.converge.replica.remote.Region.Delivery.POLL;
import static dev.converge.replica.remote.Region.Delivery.REPEATABLE;
import static dev.converge.replica.remote.Wire.BOOLEAN;
import static dev.converge.replica.remote.Wire.EMPTY;
import static dev.converge.replica.remote.Wire.NATURAL;
import static dev.converge.replica.remote.Wire.REPLICA;
import static dev.converge.replica.remote.Wire.STRING;
import static dev.converge.replica.remote.Wire.TIME;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.feed.FeedMember;
import dev.converge.replica.feed.FeedMembers;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.FeedSource.Batch;
import dev.converge.replica.feed.rows.FeedSlice;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.region.FeedWire.Status;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The services of a {@link RegionReplica}, and their handlers. Thread-safe; nothing blocks. */
final class FeedServices {
  /** A request begins with the final time that it relies on. */
  record Request<Q>(HybridTimestamp needed, Q body) {}

  record Response<R>(Status status, R body) {}

  record Page(FeedCursor from, int limit) {}

  record Slice(FeedCursor from, HybridTimestamp finalTime, int limit) {}

  record Rows(List<FeedPlace> places, long maxBytes) {}

  record Events(String key, List<Dot> dots, boolean needsStates) {}

  record KeyRange(String prefix, String after, int limit) {}

  record StateAt(String key, HybridTimestamp time) {}

  static final Service<Request<Empty>, Response<Empty>> STATUS =
      service("feed-status/1", REPEATABLE, EMPTY, EMPTY);
  static final Service<Request<Status>, Response<Empty>> PROGRESS =
      service("feed-progress/1", POLL, FeedWire.STATUS, EMPTY);
  static final Service<Request<HybridTimestamp>, Response<Empty>> FINALITY =
      service("feed-finality/1", ONCE, TIME, EMPTY);
  static final Service<Request<Empty>, Response<List<ReplicaId>>> HELD_BACK =
      service("feed-held-back/1", REPEATABLE, EMPTY, REPLICA.list());
  static final Service<Request<Empty>, Response<List<ReplicaId>>> UNREACHABLE =
      service("feed-unreachable/1", REPEATABLE, EMPTY, REPLICA.list());
  static final Service<Request<Empty>, Response<List<String>>> TYPES =
      service("feed-types/1", REPEATABLE, EMPTY, STRING.list());
  static final Service<Request<Page>, Response<FinalRows.Page>> PAGE =
      service("feed-page/1", REPEATABLE, Wire.of(Page.class, CURSOR.at("from")), FeedWire.PAGE);
  static final Service<Request<Boolean>, Response<FeedCursor>> END =
      service("feed-end/1", REPEATABLE, BOOLEAN, CURSOR);
  static final Service<Request<Slice>, Response<FeedSlice>> SLICE =
      service("feed-slice/1", REPEATABLE, Wire.of(Slice.class, CURSOR.at("from")), FeedWire.SLICE);
  static final Service<Request<Rows>, Response<List<Optional<LogRow>>>> ROWS =
      service(
          "feed-rows/1",
          REPEATABLE,
          Wire.of(Rows.class, FeedWire.PLACE.list().at("places"), NATURAL.at("maxBytes")),
          FeedWire.ROW.optional().list());
  static final Service<Request<String>, Response<Boolean>> IS_ERASED =
      service("feed-is-erased/1", REPEATABLE, STRING, BOOLEAN);
  static final Service<Request<KeyRange>, Response<List<String>>> KEYS =
      service("feed-keys/1", REPEATABLE, Wire.of(KeyRange.class), STRING.list());

  private final PartitionCalls calls;
  private final FeedMembers members;

  /** Each task completes a waiting poll if the status has changed. */
  private final Set<Runnable> polls = ConcurrentHashMap.newKeySet();

  private FeedServices(PartitionCalls calls) {
    this.calls = calls;
    this.members = new FeedMembers(calls.partitions());
  }

  static Service<Request<Events>, Response<Optional<Known>>> lookUps(PartitionCalls calls) {
    Function<Events, Wire<Optional<Known>>> known =
        it -> FeedWire.known(calls.wire(Keys.typeOf(it.key()))).optional();
    return dependent("feed-lookup/1", REPEATABLE, Wire.of(Events.class), known);
  }

  static Service<Request<StateAt>, Response<FinalStates.Result>> states(PartitionCalls calls) {
    Function<StateAt, Wire<FinalStates.Result>> state =
        it -> FeedWire.state(() -> calls.wire(Keys.typeOf(it.key())));
    return dependent("feed-state/1", REPEATABLE, Wire.of(StateAt.class), state);
  }

  private static <Q, R> Service<Request<Q>, Response<R>> service(
      String name, Delivery delivery, Wire<Q> request, Wire<R> response) {
    return dependent(name, delivery, request, _ -> response);
  }

  private static <Q, R> Service<Request<Q>, Response<R>> dependent(
      String name, Delivery delivery, Wire<Q> request, Function<Q, Wire<R>> response) {
    Wire<Request<Q>> requests = TypeWire.generic(Request.class, request.at("body"));
    return PartitionCalls.dependent(
        name, delivery, requests, it -> withStatus(response.apply(it.body())));
  }

  /** Runs for each call, so the format is not derived by reflection. */
  private static <R> Wire<Response<R>> withStatus(Wire<R> body) {
    return new Wire<Response<R>>(
        (out, it) -> body.write(FeedWire.STATUS.write(out, it.status()), it.body()),
        in -> new Response<>(FeedWire.STATUS.read(in), body.read(in)));
  }

  static void serve(PartitionCalls calls) {
    new FeedServices(calls).start();
  }

  private void start() {
    members.start(() -> polls.forEach(Runnable::run));
    serve(STATUS, (_, _) -> completedFuture(Empty.VALUE));
    serve(PROGRESS, this::progress);
    serve(
        FINALITY,
        (member, time) -> {
          member.requestFinality(time);
          return completedFuture(Empty.VALUE);
        });
    serve(HELD_BACK, (member, _) -> member.heldBackBy());
    serve(UNREACHABLE, (member, _) -> member.unreachable());
    serve(TYPES, (member, _) -> member.feed().differingTypes());
    serve(PAGE, (member, it) -> member.feed().rows(it.from(), it.limit()).thenApply(Batch::page));
    serve(END, (member, isCounted) -> isCounted ? member.feed().countedEnd() : member.feed().end());
    serve(SLICE, FeedServices::slice);
    query(ROWS, (member, it) -> FeedSlice.rows(member.index(), it.places(), it.maxBytes()));
    serve(lookUps(calls), this::lookUp);
    serve(IS_ERASED, (member, key) -> completedFuture(member.feed().isErased(key)));
    query(KEYS, (member, it) -> member.feed().keys(it.prefix(), it.after(), it.limit()));
    query(states(calls), (member, it) -> member.feed().stateAt(it.key(), it.time()));
  }

  /** Registers a handler that blocks. */
  private <Q, R> void query(
      Service<Request<Q>, Response<R>> service, BiFunction<FeedMember, Q, R> handler) {
    serve(
        service,
        (member, it) -> supplyAsync(() -> handler.apply(member, it), member.feed().blocking()));
  }

  private <Q, R> void serve(
      Service<Request<Q>, Response<R>> service,
      BiFunction<FeedMember, Q, CompletionStage<R>> handler) {
    calls.serve(
        service,
        (host, request) -> {
          int number = host.partition().number();
          FeedMember member =
              members
                  .find(number)
                  .filter(open -> open.finalTime().compareTo(request.needed()) >= 0)
                  .orElseThrow(() ->
                      new PartitionUnavailableException(
                          number, "it has not reached the final time of its previous host"));
          return handler
              .apply(member, request.body())
              .thenApply(result -> {
                member.feed().requireConfirmed();
                return new Response<>(status(member), result);
              });
        });
  }

  private static Status status(FeedMember member) {
    return new Status(
        member.finalTime(), member.newest(), !member.feed().frontier().floor().isEmpty());
  }

  /** Responds once the partition is ahead of the caller's status, or has closed. */
  private CompletionStage<Empty> progress(FeedMember member, Status known) {
    int number = member.id().number();
    BooleanSupplier isOpen = () -> members.find(number).filter(member::equals).isPresent();
    CompletableFuture<Boolean> poll = new CompletableFuture<>();
    Runnable check =
        () -> {
          if (!isOpen.getAsBoolean() || !known.merge(status(member)).equals(known)) {
            poll.complete(true);
          }
        };
    polls.add(check);
    check.run();
    return poll.completeOnTimeout(false, PartitionCalls.POLL.toMillis(), TimeUnit.MILLISECONDS)
        .thenApplyAsync(
            _ -> {
              polls.remove(check);
              if (!isOpen.getAsBoolean()) {
                throw new PartitionUnavailableException(number, "it closed during the request");
              }
              return Empty.VALUE;
            },
            calls.executor());
  }

  private static CompletionStage<FeedSlice> slice(FeedMember member, Slice slice) {
    if (member.hasGivenUp(slice.from())) {
      throw new HistoryGivenUpException();
    }
    return supplyAsync(
        () -> FeedSlice.of(member.index(), slice.from(), slice.finalTime(), slice.limit()),
        member.feed().blocking());
  }

  /** Responds with nothing for an erased entity. */
  private CompletionStage<Optional<Known>> lookUp(FeedMember member, Events events) {
    String type = calls.wire(Keys.typeOf(events.key())).type().name(); // fails if it is not hosted
    return member
        .feed()
        .lookUp(type, events.key(), events.dots(), List.of(), events.needsStates())
        .handle((found, error) -> {
          if (member.feed().isErased(events.key())) {
            return Optional.empty();
          }
          if (error != null) {
            throw new CompletionException(Failures.cause(error));
          }
          return Optional.of((Known) found);
        });
  }
}
