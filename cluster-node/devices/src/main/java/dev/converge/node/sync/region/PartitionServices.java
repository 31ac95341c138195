package dev.converge.node.sync.region;

import static dev.converge.node.changes.remote.SyncWire.LISTING;
import static dev.converge.node.changes.remote.SyncWire.STAMP;
import static dev.converge.node.changes.remote.SyncWire.TEXT;
import static dev.converge.node.changes.remote.SyncWire.TEXTS;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.node.changes.remote.SyncWire.WANTED;
import static dev.converge.replica.remote.Wire.COUNT;
import static dev.converge.replica.remote.Wire.FIXED64;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.entity.HostedType;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.HistoryCheck;
import dev.converge.node.sync.partition.LocalNode;
import dev.converge.node.sync.partition.LocalPartition;
import dev.converge.node.sync.partition.LogMatch;
import dev.converge.node.sync.partition.LossQuery;
import dev.converge.node.sync.partition.LostWrites;
import dev.converge.node.sync.region.PartitionStatus.Tails;
import dev.converge.node.sync.region.PartitionStatus.WithTails;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WireFailures;
import dev.converge.replica.remote.WorkerProbes;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The host's side of a {@link RemotePartition}. Thread-safe; nothing blocks. */
public final class PartitionServices {
  /**
   * The beginning of every response.
   *
   * @param opening differs each time that the partition opens
   * @param held covers every position in the response, and has a time that none is later than
   */
  record Header(long opening, TimedPositions held) {}

  record Reply<R>(Header header, R body) {}

  record NextChange(long opening, VersionVector position) {}

  record Starts(Map<ReplicaId, VersionVector> starts, List<ReplicaId> retired) {}

  record Match(ReplicaId origin, long lsn, long time) {}

  record Ids(String type, String prefix, String after, int limit) {}

  record Changed(VersionVector position, KeySelection want, String after, int limit) {}

  record Safe(SessionToken rows, Duration limit) {}

  record Read(String type, String id, ReadLevel level, Duration limit) {}

  record ReadAt(String type, String id, VersionVector rows) {}

  sealed interface ReadResult {}

  /** An entity, in the format that {@link ResponseWires} has for its type. */
  @SuppressWarnings("ArrayRecordComponent")
  record Found(byte[] answer) implements ReadResult {}

  /** An erasure is a result, because its notice needs the positions in the header. */
  record Erased(RuntimeException notice) implements ReadResult {}

  private static final Wire<Duration> MILLIS = VARINT.as(Duration::ofMillis, Duration::toMillis);
  private static final Wire<RuntimeException> NOTICE =
      new Wire<>(WireFailures::write, WireFailures::read);
  private static final Wire<Header> HEADER =
      Wire.of(Header.class, FIXED64.at("opening"), STAMP.at("held"));
  private static final Wire<ReadResult> READ_RESULT =
      Wire.<ReadResult>oneOf(
          List.of(
              Wire.of(Erased.class, NOTICE.at("notice")).tagged(0, Erased.class),
              Wire.of(Found.class, Wire.REST.at("answer")).tagged(1, Found.class)));

  /** Only 0.7.0 calls it, until it has a report with {@link WorkerProbes#STATUS_FACT}. */
  static final Service<PartitionStatus.Request, Reply<PartitionStatus>> STATUS_WITHOUT_TAILS =
      SyncServices.query(
          "sync-status/1", PartitionStatus.Request.WIRE, reply(PartitionStatus.WIRE));

  /** Leaves out the tails, which only sessions need. */
  static final Service<Empty, Reply<Lineage>> LINEAGE =
      SyncServices.query(
          "sync-lineage/1",
          Wire.EMPTY,
          reply(
              Wire.of(Starts.class, Wire.REPLICA.mapTo(Wire.VECTOR).at("starts"))
                  .as(
                      it -> new Lineage(it.starts(), Set.copyOf(it.retired()), Map.of()),
                      it -> new Starts(it.starts(), List.copyOf(it.retired())))));

  static final Service<PartitionStatus.Request, Reply<WithTails>> STATUS =
      SyncServices.query("sync-status/2", PartitionStatus.Request.WIRE, reply(WithTails.WIRE));

  static final Service<NextChange, Reply<Empty>> NEXT_CHANGE =
      SyncServices.poll(
          "sync-next-change/1",
          Wire.of(NextChange.class, FIXED64.at("opening")),
          reply(Wire.EMPTY));

  /** The components of {@link LogMatch} define the format of the response. */
  static final Service<Match, Reply<LogMatch>> MATCH =
      SyncServices.query(
          "sync-match/1",
          Wire.of(Match.class, VARINT.at("lsn"), FIXED64.at("time")),
          reply(Wire.of(LogMatch.class, VARINT.at("lastEvent"))));

  static final Service<Ids, Reply<List<String>>> IDS =
      SyncServices.query(
          "sync-ids/1",
          Wire.of(
              Ids.class, TEXT.at("type"), TEXT.at("prefix"), TEXT.at("after"), COUNT.at("limit")),
          reply(TEXTS));

  static final Service<Changed, Reply<Optional<KeyPage>>> CHANGED =
      SyncServices.query(
          "sync-changed/1",
          Wire.of(Changed.class, WANTED.at("want"), TEXT.at("after"), COUNT.at("limit")),
          reply(LISTING.optional()));

  static final Service<Read, Reply<ReadResult>> READ =
      SyncServices.query(
              "sync-read/1",
              Wire.of(Read.class, TEXT.at("type"), TEXT.at("id"), MILLIS.at("limit")),
              reply(READ_RESULT))
          .withTimeout(Region.DEFAULT_TIMEOUT.plusSeconds(2));

  static final Service<ReadAt, Reply<Optional<byte[]>>> READ_AT =
      SyncServices.query(
          "sync-read-at/1",
          Wire.of(ReadAt.class, TEXT.at("type"), TEXT.at("id")),
          reply(Wire.REST.optional()));

  static final Service<Safe, Reply<Empty>> SAFE =
      SyncServices.poll("sync-safe/1", Wire.of(Safe.class, MILLIS.at("limit")), reply(Wire.EMPTY))
          .withTimeout(GatewayPartition.SAFE_LIMIT.plusSeconds(5));

  /** Only 0.7.0 calls it. */
  static final Service<List<ForwardedWrite>, Reply<List<Optional<Verdict>>>> WRITE_WITHOUT_CLAIMS =
      writeService("sync-write/1", ForwardedWrite.WITHOUT_CLAIMS);

  static final Service<List<ForwardedWrite>, Reply<List<Optional<Verdict>>>> WRITE =
      writeService("sync-write/2", ForwardedWrite.WIRE);

  static final Service<List<ForwardedWrite>, Reply<List<Optional<Verdict>>>> WRITE_TOGETHER =
      writeService("sync-batch/1", ForwardedWrite.WIRE);

  private static final Wire<WriteName> NAME = TEXT.as(WriteName::parse, WriteName::text);

  static final Service<LossQuery, Reply<List<Loss>>> LOST =
      SyncServices.query(
          "sync-lost/1",
          Wire.of(
              LossQuery.class,
              TEXT.nullableAt("author"),
              Wire.of(
                      LossQuery.Suspect.class,
                      TEXT.at("type"),
                      TEXT.at("id"),
                      NAME.list().at("reported"))
                  .list()
                  .at("entities")),
          reply(
              Wire.of(Loss.class, NAME.at("name"), TEXT.nullableAt("code"), TEXT.nullableAt("why"))
                  .list()));

  /** A worker that has missed more changed entities than this finds them in the scope index. */
  private static final int MOST_CHANGES = 20_000;

  private final Region region;
  private final LocalNode node;
  private final DeviceTypes types;
  private final ResponseWires responseWires = new ResponseWires();

  public PartitionServices(Region region, LocalNode node, DeviceTypes types) {
    this.region = region;
    this.node = node;
    this.types = types;
  }

  /** A late copy of a refused write could take effect, so the device alone repeats writes. */
  private static Service<List<ForwardedWrite>, Reply<List<Optional<Verdict>>>> writeService(
      String name, Wire<ForwardedWrite> format) {
    return new Service<>(
        name,
        Delivery.ONCE,
        Region.DEFAULT_TIMEOUT.plusSeconds(2),
        format.list(),
        writes -> reply(ForwardedWrite.verdicts(writes)),
        SyncServices.ERRORS);
  }

  private static <R> Wire<Reply<R>> reply(Wire<R> body) {
    return new Wire<>(
        (out, it) -> body.write(HEADER.write(out, it.header()), it.body()),
        in -> new Reply<>(HEADER.read(in), body.read(in)));
  }

  /** Registers the services. */
  public void start(EntityCommands commands) {
    region.publish(WorkerProbes.STATUS_FACT, () -> "served");
    serve(STATUS_WITHOUT_TAILS, this::status);
    serve(LINEAGE, (local, _) -> CompletableFuture.completedFuture(local.lineage()));
    serve(
        STATUS,
        (local, request) ->
            status(local, request)
                .thenApply(it -> new WithTails(it, Tails.of(local, it.ends().keySet()))));
    serve(NEXT_CHANGE, this::nextChange);
    serve(MATCH, (local, it) -> local.match(it.origin(), it.lsn(), it.time()));
    serve(IDS, (local, it) -> local.ids(typeOf(it.type()), it.prefix(), it.after(), it.limit()));
    serve(CHANGED, (local, it) -> local.changed(it.position(), it.want(), it.after(), it.limit()));
    serve(READ, (local, it) -> read(local, typeOf(it.type()), it));
    serve(SAFE, (local, it) -> local.safe(it.rows(), it.limit()).thenApply(_ -> Empty.VALUE));
    LostWrites finder = new LostWrites(node.rules(), types);
    serve(LOST, finder::find);
    region.publish(LOST.name(), () -> "served");
    serve(WRITE, (_, writes) -> write(commands, writes));
    serve(WRITE_WITHOUT_CLAIMS, (_, writes) -> write(commands, writes));
    serve(WRITE_TOGETHER, (_, parts) -> ForwardedWrite.runTogether(parts, types, commands));
    serve(READ_AT, (local, it) -> readAt(local, typeOf(it.type()), it));
  }

  private <Q, R> void serve(
      Service<Q, Reply<R>> service, BiFunction<LocalPartition, Q, CompletionStage<R>> handler) {
    service.serve(
        region,
        (call, request) ->
            node.in(
                call.partition(),
                local ->
                    Failures.attempt(() -> handler.apply(local, request))
                        .thenApply(body -> withHeader(local, body))));
  }

  private static <R> Reply<R> withHeader(LocalPartition local, R body) {
    return new Reply<>(
        new Header(local.opening(), new TimedPositions(local.held(), local.now())), body);
  }

  private CompletionStage<PartitionStatus> status(
      LocalPartition local, PartitionStatus.Request request) {
    node.track();
    local.requireConfirmed();
    if (request.wantsFinality()) {
      local.requestFinality();
    }
    // In this order: the changes include what is final, and the header what a whole log has.
    long finalTo = local.finalTo();
    Map<ReplicaId, PartitionStatus.LogEnd> ends = new HashMap<>();
    Stream.concat(local.held().entries().keySet().stream(), request.origins().stream())
        .forEach(origin -> ends.put(origin, PartitionStatus.LogEnd.of(local, origin)));
    return isContinuous(local, request)
        .thenCompose(isContinuous ->
            changes(local, request, isContinuous)
                .thenApply(changes ->
                    new PartitionStatus(
                        isContinuous,
                        finalTo,
                        local.newestEvent(),
                        local.isRolledBack(),
                        ends,
                        changes)));
  }

  /** A move loses nothing, but the database may have been restored while no host had it. */
  private static CompletionStage<Boolean> isContinuous(
      LocalPartition local, PartitionStatus.Request request) {
    if (request.opening() == 0 || request.opening() == local.opening()) {
      return CompletableFuture.completedFuture(request.opening() != 0);
    }
    return HistoryCheck.ofRows(local, request.seen())
        .thenApply(check -> !check.isLost() && check.pending().isEmpty());
  }

  private static CompletionStage<RecentChanges.Delta> changes(
      LocalPartition local, PartitionStatus.Request request, boolean isContinuous) {
    if (!isContinuous) {
      // The worker starts afresh, and takes only the position.
      VersionVector upTo = local.recent().upTo();
      return CompletableFuture.completedFuture(local.recent().delta(upTo, upTo, Map.of()));
    }
    RecentChanges.Delta recent = local.recent().after(request.position(), MOST_CHANGES);
    return recent.newest() != null || request.opening() == local.opening()
        ? CompletableFuture.completedFuture(recent)
        : local.changesInJournal(request.position(), recent.upTo());
  }

  private CompletionStage<Empty> nextChange(LocalPartition local, NextChange known) {
    boolean isSameOpening = known.opening() == local.opening();
    CompletableFuture<Void> changed =
        isSameOpening ? local.recent().nextRow(known.position()) : CompletableFuture.allOf();
    return changed
        .completeOnTimeout(null, SyncServices.POLL_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApplyAsync(_ -> Empty.VALUE, node.executor());
  }

  private <S> CompletionStage<ReadResult> read(
      LocalPartition local, EntityType<?, ?, S> type, Read read) {
    return local
        .read(type, read.id(), read.level(), read.limit())
        .<ReadResult>thenApply(answer -> new Found(responseWires.of(type).encode(answer)))
        .exceptionally(error -> {
          if (Failures.cause(error) instanceof EntityErasedException erased) {
            return new Erased(erased);
          }
          throw new CompletionException(Failures.cause(error));
        });
  }

  private <S> CompletionStage<Optional<byte[]>> readAt(
      LocalPartition local, EntityType<?, ?, S> type, ReadAt read) {
    return local
        .readAt(type, read.id(), read.rows())
        .thenApply(found -> found.map(responseWires.of(type)::encode));
  }

  /** Never fails, as that could be taken to mean that nothing was written. */
  private CompletionStage<List<Optional<Verdict>>> write(
      EntityCommands commands, List<ForwardedWrite> writes) {
    List<CompletableFuture<Optional<Verdict>>> verdicts = new ArrayList<>();
    writes.forEach(write -> verdicts.add(write.run(types, commands)));
    return CompletableFuture.allOf(verdicts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> verdicts.stream().map(CompletableFuture::join).toList());
  }

  private EntityType<?, ?, ?> typeOf(String name) {
    HostedType<?, ?, ?> type = types.find(name);
    if (type == null) {
      throw new EntityUnavailableException(
          "entity type '" + name + "' is unknown to the partition's host; upgrade all workers",
          null);
    }
    return type.type();
  }
}
