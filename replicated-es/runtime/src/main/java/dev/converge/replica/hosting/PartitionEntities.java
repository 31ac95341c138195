package dev.converge.replica.hosting;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.NodeParts;
import dev.converge.replica.entity.BatchRecovery;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.entity.repair.EntityMaintenance;
import dev.converge.replica.entity.repair.MigrationCheck;
import dev.converge.replica.feed.FeedPageReader;
import dev.converge.replica.feed.ReplicaFeed;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.threads.Backlog;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one opening of a partition. Its runtime uses replica names; this class takes and
 * returns node names. Thread-safe.
 */
public final class PartitionEntities implements EntityPlacement {
  private static final String AT_PEER = " at ";

  private final PartitionId partition;
  private final NodeParts parts;
  private final ReplicaNames names;
  private final EntityRuntime hosting;
  private final EntityMaintenance care;
  private final FinalFeed feed;
  private volatile boolean isClosed;

  /**
   * Checks the stored data against the types, and then starts the runtime.
   *
   * @throws IncompatibleDataException if a compacted entity needs a migration that its type lacks
   */
  public PartitionEntities(
      PartitionId partition,
      NodeParts parts,
      Map<String, EntityType<?, ?, ?>> types,
      Supplier<EntityRuntime> runtime) {
    this.partition = partition;
    this.parts = parts;
    MigrationCheck.require(parts, types.values());
    ReplicaNames known = new ReplicaNames(parts.log().held().entries().keySet(), partition.count());
    known.learn(parts.log().self());
    parts.log().addRowListener(rows -> rows.forEach(row -> known.learn(row.origin())));
    this.names = known;
    this.hosting = runtime.get();
    this.care = new EntityMaintenance(hosting);
    this.feed = new FinalFeed(new ReplicaFeed(parts, types, hosting, care), new FeedPageReader());
  }

  public PartitionId partition() {
    return partition;
  }

  public EntityRuntime hosting() {
    return hosting;
  }

  public EntityMaintenance care() {
    return care;
  }

  /** Signals that the partition is closing, so that a failed read is worth a retry. */
  void closing() {
    isClosed = true;
  }

  public ReplicaLog log() {
    return parts.log();
  }

  /** Runs a read, which fails like any later request if the partition closes meanwhile. */
  <T> T read(Supplier<T> query) {
    try {
      return query.get();
    } catch (RuntimeException e) {
      if (!isClosed) {
        throw e;
      }
      RuntimeException closed =
          new PartitionUnavailableException(partition.number(), "it closed during the request");
      closed.addSuppressed(e);
      throw closed;
    }
  }

  /** See {@link Entities#ids}. */
  List<String> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased) {
    LocalRef.requireConfirmed(parts.log());
    List<String> ids = new ArrayList<>();
    String last = after.isEmpty() ? "" : type.key(after);
    while (ids.size() < limit) {
      int wanted = limit - ids.size();
      String from = last;
      List<String> keys = read(() -> parts.rows().keys(type.key(prefix), from, wanted));
      keys.stream()
          .filter(key ->
              withErased
                  || (!parts.log().isErased(key)
                      && read(() -> hosting.stateReader().exists(type, key))))
          .map(Keys::idOf)
          .forEach(ids::add);
      if (keys.size() < wanted) {
        break;
      }
      last = keys.getLast();
    }
    return ids;
  }

  /** Returns the name of this node. */
  String node() {
    return partition.nodeName(self().name());
  }

  /** See {@link Entities#repair(EntityType, String, String)}. */
  CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, String node) {
    // Each description of a repair ends with the name of its source.
    return care.repair(type, id, partition.replicaName(node))
        .thenApply(report ->
            new RepairReport(
                report.type(),
                report.id(),
                report.checked(),
                report.repaired().stream().map(partition::nodeName).toList(),
                report.lost()));
  }

  /** See {@link Entities#types}. */
  public TypesStatus types() {
    TypesStatus status = care.types();
    return new TypesStatus(
        status.differences().stream()
            .map(one ->
                new TypesStatus.Difference(
                    one.type(), partition.nodeName(one.node()), one.here(), one.there()))
            .toList(),
        status.incompatible());
  }

  /** See {@link Entities#status}. */
  public EntitiesStatus status() {
    EntitiesStatus status = care.status();
    Map<String, String> differing = new TreeMap<>();
    status
        .differing()
        .forEach((entityAtPeer, evidence) -> {
          String peer =
              entityAtPeer.substring(entityAtPeer.lastIndexOf(AT_PEER) + AT_PEER.length());
          differing.put(
              partition.nodeName(entityAtPeer),
              evidence.replace(" " + peer + " ", " " + partition.nodeName(peer) + " "));
        });
    care.forEachFinding(
        (finding, entity) -> differing.merge(entity, finding, (one, other) -> one + ". " + other));
    return new EntitiesStatus(
        status.live(),
        status.maxLive(),
        status.notSettled(),
        status.damaged(),
        status.parked(),
        differing,
        status.cameTooLate(),
        status.hooksWaiting(),
        status.hookFailures());
  }

  public Stream<String> warnings() {
    return Stream.concat(care.warnings(), hosting().conflictScanWarning().stream());
  }

  /** See {@link Entities#side}. */
  public Replication.EntitySide side() {
    return new Replication.EntitySide() {
      @Override
      public void imported() {
        parts.log().held().entries().keySet().forEach(names::learn);
        hosting.imported();
      }

      @Override
      public CompletionStage<VersionVector> dots(String key) {
        return hosting.dots(key);
      }

      @Override
      public CompletionStage<Dot> bring(
          String key, EventRecord former, OriginId origin, @Nullable CausalContext seen) {
        return Failures.attempt(() -> hosting.recover(key, former, origin, seen));
      }

      @Override
      public CompletionStage<Map<String, List<Dot>>> bring(List<LostWrite> batch) {
        return Failures.attempt(() -> BatchRecovery.run(hosting, batch));
      }

      @Override
      public LostWrite.Dependence dependenceOf(String key) {
        return BatchRecovery.dependenceOf(hosting, key);
      }
    };
  }

  @Override
  public PartitionView at(String id) {
    return new LocalView(this);
  }

  @Override
  public List<PartitionView> spanning(String prefix) {
    return List.of(new LocalView(this));
  }

  @Override
  public List<PartitionEntities> open() {
    return List.of(this);
  }

  @Override
  public <C, E, S> LocalRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    return new LocalRef<>(hosting, partition, type, id);
  }

  @Override
  public CompletionStage<LocalBatch.Outcome> runHere(List<LocalBatch.Part<?, ?, ?>> batch) {
    return LocalBatch.run(hosting, partition, batch);
  }

  @Override
  public ReplicaId self() {
    return parts.log().self();
  }

  @Override
  public NodeClock clock() {
    return parts.clock();
  }

  @Override
  public ReplicaNames names() {
    return names;
  }

  @Override
  public FinalFeed feed() {
    return feed;
  }

  @Override
  public Backlog backlog() {
    return hosting.backlog();
  }

  @Override
  public void declareSettings(String type, String settings) {
    care.setSettings(type, settings);
  }

  @Override
  public void reload() {
    hosting.reload();
  }

  @Override
  public CompletionStage<Optional<String>> compareNext() {
    return care.compareNext();
  }

  @Override
  public CompletionStage<Done> stop() {
    return hosting.stop();
  }
}
