package dev.converge.pekko;

import static dev.converge.pekko.FeedWire.CURSOR;
import static dev.converge.pekko.remote.Wire.INT;
import static dev.converge.pekko.remote.Wire.REPLICA;
import static dev.converge.pekko.remote.Wire.STRING;
import static dev.converge.pekko.remote.Wire.TIME;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.FeedPageBuilder.Known;
import dev.converge.pekko.FeedWire.Status;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedSlice;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Failures;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The host's end of a {@link RegionReplica}. A request begins with the final time that it relies
 * on, and a response with the partition's {@link Status}. Thread-safe; nothing blocks.
 */
final class FeedServices {
  static final String STATUS = "feed-status/1";
  static final String PROGRESS = "feed-progress/1";
  static final String FINALITY = "feed-finality/1";
  static final String HELD_BACK = "feed-held-back/1";
  static final String UNREACHABLE = "feed-unreachable/1";
  static final String TYPES = "feed-types/1";
  static final String PAGE = "feed-page/1";
  static final String END = "feed-end/1";
  static final String SLICE = "feed-slice/1";
  static final String ROWS = "feed-rows/1";
  static final String LOOKUP = "feed-lookup/1";
  static final String IS_ERASED = "feed-is-erased/1";
  static final String KEYS = "feed-keys/1";
  static final String STATE = "feed-state/1";

  private final PartitionCalls calls;
  private final FeedMembers members;

  /** Each ends a waiting poll if it has news. */
  private final Set<Runnable> polls = ConcurrentHashMap.newKeySet();

  private interface Handler {
    CompletionStage<Consumer<BinaryWriter>> handle(FeedMember member, BinaryReader in);
  }

  private FeedServices(PartitionCalls calls) {
    this.calls = calls;
    this.members = new FeedMembers(calls.partitions());
  }

  static void serve(PartitionCalls calls) {
    new FeedServices(calls).start();
  }

  private void start() {
    members.start(() -> polls.forEach(Runnable::run));
    serve(STATUS, (member, in) -> completedFuture(out -> {}));
    serve(PROGRESS, this::progress);
    serve(
        FINALITY,
        (member, in) -> {
          member.requestFinality(TIME.read(in));
          return completedFuture(out -> {});
        });
    serve(HELD_BACK, (member, in) -> member.heldBackBy().thenApply(REPLICA.list()::writing));
    serve(UNREACHABLE, (member, in) -> member.unreachable().thenApply(REPLICA.list()::writing));
    serve(TYPES, (member, in) -> member.feed().differingTypes().thenApply(STRING.list()::writing));
    serve(
        PAGE,
        (member, in) ->
            member
                .feed()
                .rows(CURSOR.read(in), INT.read(in))
                .thenApply(batch -> FeedWire.PAGE.writing(batch.page())));
    serve(
        END,
        (member, in) ->
            (in.readBoolean() ? member.feed().countedEnd() : member.feed().end())
                .thenApply(CURSOR::writing));
    serve(SLICE, FeedServices::slice);
    serve(ROWS, FeedServices::rows);
    serve(LOOKUP, this::lookUp);
    serve(
        IS_ERASED,
        (member, in) ->
            completedFuture(Wire.BOOLEAN.writing(member.feed().isErased(in.readString()))));
    serve(
        KEYS,
        (member, in) ->
            blocking(
                member,
                STRING.list(),
                () -> member.feed().keys(in.readString(), in.readString(), INT.read(in))));
    serve(STATE, this::state);
  }

  private void serve(String service, Handler handler) {
    calls.serve(
        service,
        (host, in) -> {
          int number = host.partition().number();
          HybridTimestamp needed = TIME.read(in);
          FeedMember member =
              members
                  .find(number)
                  .filter(open -> open.finalTime().compareTo(needed) >= 0)
                  .orElseThrow(
                      () ->
                          new PartitionUnavailableException(
                              number, "it has not reached the final time of its previous host"));
          return handler
              .handle(member, in)
              .thenApply(
                  result -> {
                    member.feed().requireConfirmed();
                    return FeedWire.STATUS.writing(status(member)).andThen(result);
                  });
        });
  }

  private static Status status(FeedMember member) {
    return new Status(
        member.finalTime(), member.newest(), !member.feed().frontier().floor().isEmpty());
  }

  /** Responds once the partition is ahead of the caller's status, or has closed. */
  private CompletionStage<Consumer<BinaryWriter>> progress(FeedMember member, BinaryReader in) {
    Status known = FeedWire.STATUS.read(in);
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
            ended -> {
              polls.remove(check);
              if (!isOpen.getAsBoolean()) {
                throw new PartitionUnavailableException(number, "it closed during the request");
              }
              return out -> {};
            },
            calls.executor());
  }

  private static <T> CompletionStage<Consumer<BinaryWriter>> blocking(
      FeedMember member, Wire<T> result, Supplier<T> query) {
    return CompletableFuture.supplyAsync(query, member.feed().blocking())
        .thenApply(result::writing);
  }

  private static CompletionStage<Consumer<BinaryWriter>> slice(FeedMember member, BinaryReader in) {
    FeedCursor from = CURSOR.read(in);
    if (member.hasGivenUp(from)) {
      throw new HistoryGivenUpException();
    }
    return blocking(
        member,
        FeedWire.SLICE,
        () -> FeedSlice.of(member.index(), from, TIME.read(in), INT.read(in)));
  }

  private static CompletionStage<Consumer<BinaryWriter>> rows(FeedMember member, BinaryReader in) {
    return blocking(
        member,
        FeedWire.ROW.optional().list(),
        () -> FeedSlice.rows(member.index(), FeedWire.PLACE.list().read(in), in.readNatural()));
  }

  /** Responds with nothing for an erased entity. */
  private CompletionStage<Consumer<BinaryWriter>> lookUp(FeedMember member, BinaryReader in) {
    String key = in.readString();
    Wire<Known> known = FeedWire.known(calls.wire(Keys.typeOf(key)));
    return member
        .feed()
        .lookUp(Keys.typeOf(key), key, Wire.DOT.list().read(in), in.readBoolean())
        .handle(
            (found, error) -> {
              boolean isErased = member.feed().isErased(key);
              if (error != null && !isErased) {
                throw new CompletionException(Failures.cause(error));
              }
              return out -> known.writeNullable(out, isErased ? null : (Known) found);
            });
  }

  private CompletionStage<Consumer<BinaryWriter>> state(FeedMember member, BinaryReader in) {
    String key = in.readString();
    return blocking(
        member,
        FeedWire.state(() -> calls.wire(Keys.typeOf(key))),
        () -> member.feed().stateAt(key, TIME.read(in)));
  }
}
