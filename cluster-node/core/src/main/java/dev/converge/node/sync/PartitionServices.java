package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.entity.HostedType;
import dev.converge.node.sync.HostCalls.Body;
import dev.converge.node.sync.HostCalls.Service;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WireFailures;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The host's side of a {@link RemotePartition}. Thread-safe; nothing blocks. */
final class PartitionServices {
  static final Service STATUS = Service.query("sync-status/1");
  static final Service NEXT_CHANGE = Service.poll("sync-next-change/1");
  static final Service MATCH = Service.query("sync-match/1");
  static final Service IDS = Service.query("sync-ids/1");
  static final Service CHANGED = Service.query("sync-changed/1");
  static final Service READ = Service.query("sync-read/1", Duration.ofSeconds(2));
  static final Service SAFE =
      new Service("sync-safe/1", Region.Delivery.POLL, Upstream.SAFE_LIMIT.plusSeconds(5));

  /** A late copy of a refused write could take effect, so the device alone repeats writes. */
  static final Service WRITE =
      new Service("sync-write/1", Region.Delivery.ONCE, Region.DEFAULT_TIMEOUT.plusSeconds(2));

  /** A worker that has missed more changed entities than this finds them in the scope index. */
  private static final int MOST_CHANGES = 20_000;

  /**
   * The beginning of every response.
   *
   * @param opening differs each time that the partition opens
   * @param held covers every position in the response, and has a time that none is later than
   */
  record Header(long opening, Stamp held) {
    static Header read(BinaryReader in) {
      return new Header(in.readLong(), SyncWire.stamp(in));
    }
  }

  private interface Handler {
    CompletionStage<Body> handle(LocalPartition partition, BinaryReader request);
  }

  private final HostCalls calls;
  private final LocalNode node;
  private final DeviceTypes types;

  PartitionServices(HostCalls calls, LocalNode node, DeviceTypes types) {
    this.calls = calls;
    this.node = node;
    this.types = types;
  }

  /** Registers the services. */
  void start(EntityCommands commands) {
    serve(STATUS, (local, in) -> status(local, PartitionStatus.Request.read(in)));
    serve(NEXT_CHANGE, this::nextChange);
    serve(MATCH, PartitionServices::match);
    serve(IDS, this::ids);
    serve(CHANGED, PartitionServices::changed);
    serve(READ, (local, in) -> read(local, typeOf(in), in));
    serve(SAFE, PartitionServices::safe);
    serve(WRITE, (local, in) -> write(commands, SyncWire.list(in, ForwardedWrite::read)));
  }

  private void serve(Service service, Handler handler) {
    calls.serve(
        service,
        (number, in) ->
            node.in(
                number,
                local ->
                    CompletableFuture.allOf()
                        .thenCompose(now -> handler.handle(local, in))
                        .thenApply(body -> withHeader(local, body))));
  }

  private static Body withHeader(LocalPartition local, Body body) {
    return out -> {
      out.writeLong(local.opening());
      SyncWire.stamp(out, new Stamp(local.held(), local.now()));
      body.writeTo(out);
    };
  }

  private CompletionStage<Body> status(LocalPartition local, PartitionStatus.Request request) {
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
        .thenCompose(
            isContinuous ->
                changes(local, request, isContinuous)
                    .thenApply(
                        changes ->
                            new PartitionStatus(
                                isContinuous,
                                finalTo,
                                local.newestEvent(),
                                local.isRolledBack(),
                                ends,
                                changes)))
        .<Body>thenApply(status -> status::writeTo);
  }

  /** A move loses nothing, but the database may have been put back while no host had it. */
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
      return CompletableFuture.completedFuture(
          new RecentChanges.Delta(local.recent().upTo(), null));
    }
    RecentChanges.Delta recent = local.recent().after(request.place(), MOST_CHANGES);
    return recent.newest() != null || request.opening() == local.opening()
        ? CompletableFuture.completedFuture(recent)
        : local.changesInJournal(request.place(), recent.upTo());
  }

  private CompletionStage<Body> nextChange(LocalPartition local, BinaryReader in) {
    boolean isSameOpening = in.readLong() == local.opening();
    CompletableFuture<Void> changed =
        isSameOpening ? local.recent().nextRow(SyncWire.positions(in)) : CompletableFuture.allOf();
    return changed
        .completeOnTimeout(null, HostCalls.POLL_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .<Body>thenApplyAsync(done -> out -> {}, node.executor());
  }

  private static CompletionStage<Body> match(LocalPartition local, BinaryReader in) {
    return local
        .match(Wire.REPLICA.read(in), in.readVarint(), in.readLong())
        .<Body>thenApply(
            match -> out -> out.writeVarint(match.lastEvent()).writeBoolean(match.isReused()));
  }

  private CompletionStage<Body> ids(LocalPartition local, BinaryReader in) {
    return local
        .ids(typeOf(in), SyncWire.text(in), SyncWire.text(in), SyncWire.count(in))
        .<Body>thenApply(ids -> out -> SyncWire.texts(out, ids));
  }

  private static CompletionStage<Body> changed(LocalPartition local, BinaryReader in) {
    return local
        .changed(SyncWire.positions(in), SyncWire.wanted(in), SyncWire.text(in), SyncWire.count(in))
        .<Body>thenApply(
            found -> out -> SyncWire.nullable(out, found.orElse(null), SyncWire::listing));
  }

  private static CompletionStage<Body> safe(LocalPartition local, BinaryReader in) {
    return local
        .safe(SessionToken.of(SyncWire.positions(in)), Duration.ofMillis(in.readVarint()))
        .<Body>thenApply(done -> out -> {});
  }

  /** An erasure is a result, because its notice needs the positions in the header. */
  private <S> CompletionStage<Body> read(
      LocalPartition local, EntityType<?, ?, S> type, BinaryReader in) {
    String id = SyncWire.text(in);
    ReadLevel level = Wire.READ_LEVEL.read(in);
    return local
        .read(type, id, level, Duration.ofMillis(in.readVarint()))
        .<Body>thenApply(answer -> out -> calls.wireOf(type).write(out.writeBoolean(true), answer))
        .exceptionally(
            error -> {
              if (!(Failures.cause(error) instanceof EntityErasedException erased)) {
                throw new CompletionException(Failures.cause(error));
              }
              return out -> WireFailures.write(out.writeBoolean(false), erased);
            });
  }

  /** Never fails, as that could be taken to mean that nothing was written. */
  private CompletionStage<Body> write(EntityCommands commands, List<ForwardedWrite> writes) {
    List<CompletableFuture<Optional<Verdict>>> verdicts = new ArrayList<>();
    writes.forEach(write -> verdicts.add(write.run(types, commands)));
    return CompletableFuture.allOf(verdicts.toArray(CompletableFuture[]::new))
        .<Body>thenApply(
            done -> out -> verdicts.forEach(one -> ForwardedWrite.verdict(out, one.join())));
  }

  private EntityType<?, ?, ?> typeOf(BinaryReader in) {
    String name = SyncWire.text(in);
    HostedType<?, ?, ?> type = types.find(name);
    if (type == null) {
      throw new EntityUnavailableException(
          "entity type '" + name + "' is unknown to the partition's host; upgrade all workers",
          null);
    }
    return type.type();
  }
}
