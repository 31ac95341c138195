package dev.converge.node.sync.region;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.LogMatch;
import dev.converge.node.sync.partition.LossQuery;
import dev.converge.node.sync.partition.LostWrites;
import dev.converge.node.sync.region.PartitionServices.Changed;
import dev.converge.node.sync.region.PartitionServices.Erased;
import dev.converge.node.sync.region.PartitionServices.Found;
import dev.converge.node.sync.region.PartitionServices.Header;
import dev.converge.node.sync.region.PartitionServices.Ids;
import dev.converge.node.sync.region.PartitionServices.Match;
import dev.converge.node.sync.region.PartitionServices.NextChange;
import dev.converge.node.sync.region.PartitionServices.Read;
import dev.converge.node.sync.region.PartitionServices.Reply;
import dev.converge.node.sync.region.PartitionServices.Safe;
import dev.converge.node.sync.region.PartitionStatus.Tails;
import dev.converge.node.sync.region.PartitionStatus.WithTails;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Service;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A proxy for a partition at whichever worker hosts it. Queries are remote calls; everything else
 * is served from the last {@link PartitionStatus}. An instance outlasts moves, and ends if the
 * partition becomes unreachable or has lost history. Thread-safe; nothing blocks.
 */
final class RemotePartition implements GatewayPartition {
  /** Several polls; an older status means that this worker was paused or is cut off. */
  private static final long CONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final PartitionId id;
  private final PartitionMirror mirror;
  private final Region region;
  private final ResponseWires responseWires;
  private final RecentChanges recent;
  private volatile PartitionStatus status;
  private volatile Tails tails;
  private volatile long confirmedAt;

  // Guarded by this.
  private long opening;

  /** All that responses have named, so that no device has more from this worker. */
  private TimedPositions seen;

  /**
   * Creates the view from a first status.
   *
   * @param requestedAt {@link System#nanoTime} before the status was requested
   */
  RemotePartition(
      PartitionId id,
      PartitionMirror mirror,
      Region region,
      ResponseWires responseWires,
      RecentChanges recent,
      Header header,
      WithTails first,
      long requestedAt) {
    this.id = id;
    this.mirror = mirror;
    this.region = region;
    this.responseWires = responseWires;
    this.recent = recent;
    this.opening = header.opening();
    this.seen = header.held();
    this.status = first.status().withoutChanges();
    this.tails = first.tails();
    this.confirmedAt = requestedAt;
  }

  synchronized PartitionStatus.Request request(List<ReplicaId> origins, boolean wantsFinality) {
    return new PartitionStatus.Request(opening, seen, recent.upTo(), origins, wantsFinality);
  }

  /** Applies the next status; returns false if it is of another history. */
  boolean update(Header header, WithTails body, long requestedAt) {
    PartitionStatus next = body.status();
    synchronized (this) {
      // The former host may have responded to another call since the request was made.
      if (!next.isContinuous()
          || (header.opening() != opening && !header.held().rows().covers(seen.rows()))) {
        return false;
      }
      opening = header.opening();
      seen = seen.merge(header.held());
    }
    recent.apply(next.changes());
    // Before the status, so that no cut-off is seen without its tail.
    tails = body.tails();
    status = next.withoutChanges();
    confirmedAt = requestedAt;
    return true;
  }

  /** Completes when the host has rows that {@link #recent} lacks, or after a few seconds. */
  CompletionStage<?> nextChange() {
    PartitionStatus.Request known = request(List.of(), false);
    return PartitionServices.NEXT_CHANGE.call(
        region, id.number(), new NextChange(known.opening(), known.position()));
  }

  /** Returns a response behind its header. One of a new host waits until its history is checked. */
  private <Q, R> CompletionStage<R> call(Service<Q, Reply<R>> service, Q request) {
    return service.call(region, id.number(), request).thenCompose(this::checked);
  }

  private <R> CompletionStage<R> checked(Reply<R> reply) {
    Header header = reply.header();
    mirror.observe(header);
    if (accept(header)) {
      return CompletableFuture.completedFuture(reply.body());
    }
    return mirror
        .refresh()
        .thenApply(_ -> {
          if (!mirror.isCurrent(this) || !held().covers(header.held().rows())) {
            throw SyncServices.unavailable(id.number());
          }
          return reply.body();
        });
  }

  private synchronized boolean accept(Header header) {
    if (header.opening() == opening) {
      seen = seen.merge(header.held());
    }
    return header.opening() == opening;
  }

  /** Runs writes in their order, and returns the result of each. */
  CompletionStage<List<Optional<Verdict>>> write(List<ForwardedWrite> writes) {
    return call(PartitionServices.WRITE, writes);
  }

  /** Works like {@code Commands.runTogether}. */
  CompletionStage<List<Optional<Verdict>>> writeTogether(List<ForwardedWrite> parts) {
    return call(PartitionServices.WRITE_TOGETHER, parts);
  }

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public void requireConfirmed() {
    if (System.nanoTime() - confirmedAt > CONFIRMED_NANOS) {
      throw SyncServices.unavailable(id.number());
    }
  }

  @Override
  public RecentChanges recent() {
    return recent;
  }

  @Override
  public long newestEvent() {
    return status.newestEvent();
  }

  @Override
  public long finalTo() {
    return status.finalTo();
  }

  @Override
  public void requestFinality() {
    mirror.requestFinality();
  }

  @Override
  public boolean isGivenUp(VersionVector rows) {
    PartitionStatus now = status;
    return rows.entries().entrySet().stream()
        .anyMatch(entry -> entry.getValue() > now.endOf(entry.getKey()).givenUpAfter());
  }

  @Override
  public boolean isRolledBack() {
    return status.isRolledBack();
  }

  @Override
  public synchronized VersionVector held() {
    return seen.rows();
  }

  @Override
  public Lineage lineage() {
    return mirror.lineage();
  }

  @Override
  public VersionVector reachable(VersionVector rows) {
    PartitionStatus now = status;
    Map<ReplicaId, Long> capped = new TreeMap<>(rows.entries());
    capped.replaceAll((origin, lsn) -> Math.min(lsn, now.endOf(origin).cutOff()));
    capped.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(capped);
  }

  @Override
  public boolean awaitsTail(VersionVector rows) {
    return tails.pending().stream().anyMatch(origin -> rows.get(origin) > held().get(origin));
  }

  @Override
  public VersionVector stable() {
    return tails.stable();
  }

  @Override
  public boolean hasWholeLog(ReplicaId origin) {
    return status.endOf(origin).isWhole();
  }

  @Override
  public CompletionStage<LogMatch> match(ReplicaId origin, long lsn, long time) {
    return call(PartitionServices.MATCH, new Match(origin, lsn, time));
  }

  @Override
  public CompletionStage<List<Loss>> lostWrites(LossQuery query, LostWrites finder) {
    // A host of 0.7.0 lacks the call, and its failure would stop the device's sync.
    boolean isOlder =
        region.workers().stream()
            .anyMatch(it ->
                it.partitions().contains(id.number())
                    && !it.facts().containsKey(PartitionServices.LOST.name()));
    return isOlder
        ? CompletableFuture.completedFuture(List.of())
        : call(PartitionServices.LOST, query);
  }

  @Override
  public CompletionStage<Void> safe(SessionToken rows, Duration limit) {
    return call(PartitionServices.SAFE, new Safe(rows, limit)).thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return call(PartitionServices.IDS, new Ids(type.name(), prefix, after, limit));
  }

  @Override
  public CompletionStage<Optional<KeyPage>> changed(
      VersionVector position, KeySelection want, String after, int limit) {
    return call(PartitionServices.CHANGED, new Changed(position, want, after, limit));
  }

  @Override
  public <S> CompletionStage<EntityAnswer<S>> read(
      EntityType<?, ?, S> type, String entity, ReadLevel level, Duration limit) {
    return call(PartitionServices.READ, new Read(type.name(), entity, level, limit))
        .thenApply(result -> {
          if (result instanceof Erased erased) {
            throw erased.notice();
          }
          return responseWires.of(type).decode(((Found) result).answer());
        });
  }

  @Override
  public <S> CompletionStage<Optional<EntityAnswer<S>>> readAt(
      EntityType<?, ?, S> type, String entity, VersionVector rows) {
    return call(PartitionServices.READ_AT, new PartitionServices.ReadAt(type.name(), entity, rows))
        .thenApply(found -> found.map(responseWires.of(type)::decode));
  }
}
