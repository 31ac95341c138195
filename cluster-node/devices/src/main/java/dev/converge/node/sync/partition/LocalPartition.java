package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.ScopeFollower;
import dev.converge.node.sync.registry.DeviceRecords;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's state for one partition of this node, while that partition is open. Thread-safe.
 */
public final class LocalPartition implements HostedPartition {
  /** The most that is read from the journal for a worker that has followed the former host. */
  private static final int MISSED_ROWS = 5_000;

  private static final long MISSED_BYTES = 8 << 20;

  private final long opening = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  private final PartitionId id;
  private final Entities entities;
  private final Replicas replicas;
  private final ReplicaLog log;
  private final RecentChanges recent;
  private final ScopeFollower index;
  private final DeviceRecords records;
  private final UnseenWrites unseen;
  private final Executor worker;
  private final AtomicLong newestEvent = new AtomicLong();

  /**
   * The rows held at the last tick. Listeners have been notified of them, unless they were
   * imported.
   */
  private volatile VersionVector heldBefore;

  private volatile boolean isJoining;

  /**
   * Attaches to a partition.
   *
   * @param capacity the most entities of which concurrent events are remembered
   * @param worker for queries of the journal
   */
  LocalPartition(
      Partition partition,
      RecentChanges recent,
      ScopeFollower index,
      int capacity,
      Executor worker) {
    this.id = partition.id();
    this.entities = partition.entities();
    this.replicas = partition.replicas();
    this.log = partition.database();
    this.recent = recent;
    this.index = index;
    this.records = new DeviceRecords(partition, worker);
    this.worker = worker;
    this.unseen = new UnseenWrites(log, worker, capacity);
    this.heldBefore = recent.upTo();
    this.isJoining = log.held().isEmpty() || log.missingData() != null;
  }

  /** Returns a positive number that differs each time that the partition opens. */
  public long opening() {
    return opening;
  }

  /** Returns a time, in milliseconds since 1970, that no event here is later than. */
  public long now() {
    return entities.clock().presentMillis();
  }

  /** Works like {@link RecentChanges#after} for a few rows from before this opening. */
  public CompletionStage<RecentChanges.Delta> changesInJournal(
      VersionVector position, VersionVector upTo) {
    return CompletableFuture.supplyAsync(
        () -> {
          Map<String, VersionVector> newest = newestBetween(position, upTo);
          return newest == null
              ? new RecentChanges.Delta(upTo, null, null)
              : recent.delta(position, upTo, newest);
        },
        worker);
  }

  private @Nullable Map<String, VersionVector> newestBetween(VersionVector from, VersionVector to) {
    if (LogPositions.rowsBetween(from, to) > MISSED_ROWS) {
      return null;
    }
    Map<String, VersionVector> newest = new LinkedHashMap<>();
    for (Map.Entry<ReplicaId, Long> end : to.entries().entrySet()) {
      long last = from.get(end.getKey());
      int missed = (int) (end.getValue() - last);
      if (missed <= 0) {
        continue;
      }
      List<LogRow> rows;
      try {
        rows = log.log(end.getKey(), last, missed, MISSED_BYTES);
      } catch (JournalException e) {
        return null; // a damaged row must not close the partition to devices
      }
      if (rows.size() < missed || rows.get(missed - 1).lsn() != end.getValue()) {
        return null;
      }
      for (LogRow row : rows) {
        if (row.entry() instanceof LogEntry.Event event) {
          VersionVector position = VersionVector.empty().with(row.origin(), row.lsn());
          newest.merge(event.key(), position, VersionVector::merge);
        }
      }
    }
    return newest;
  }

  DeviceRecords records() {
    return records;
  }

  UnseenWrites unseen() {
    return unseen;
  }

  <T> CompletionStage<T> inJournal(Function<ReplicaLog, T> query) {
    return CompletableFuture.supplyAsync(() -> query.apply(log), worker);
  }

  @Override
  public CompletionStage<List<Loss>> lostWrites(LossQuery query, LostWrites finder) {
    return finder.find(this, query);
  }

  ScopeFollower index() {
    return index;
  }

  /** Follows the partition's commits from now on. Call it once. */
  void track() {
    log.addRowListener(unseen); // first, so that it has all rows that a sync cursor covers
    log.addRowListener(recent);
    if (!id.isWhole()) {
      log.addRowListener(this::noteTimes);
    }
    recent.skipTo(log.held());
    noteUnseenRows();
  }

  /** Accounts for rows of which no listener was notified; returns whether there were any. */
  boolean catchUp() {
    boolean isBehind = !recent.upTo().covers(heldBefore);
    if (isBehind) {
      noteUnseenRows();
      recent.skipTo(heldBefore);
    }
    heldBefore = log.held();
    return isBehind;
  }

  private void noteUnseenRows() {
    records.reload();
    unseen.clear();
    newestEvent.accumulateAndGet(entities.clock().now().millis(), Math::max);
  }

  private void noteTimes(List<LogRow> rows) {
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event) {
        newestEvent.accumulateAndGet(timeOf(event), Math::max);
      }
    }
  }

  private static long timeOf(LogEntry.Event event) {
    try {
      return EventRecordCodec.timeOf(event.encoded()).millis();
    } catch (WireException e) {
      return 0; // no device gets a state with this event
    }
  }

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public void requireConfirmed() {
    LocalRef.requireConfirmed(log);
  }

  @Override
  public RecentChanges recent() {
    return recent;
  }

  @Override
  public long newestEvent() {
    return newestEvent.get();
  }

  @Override
  public long finalTo() {
    // Of the last millisecond there may be more.
    return Math.max(0, entities.finalTime().millis() - 1);
  }

  @Override
  public long completeTo() {
    long finalTo = finalTo();
    return replicas.hasAwaitedTail() ? 0 : finalTo;
  }

  @Override
  public boolean awaitsTail(VersionVector rows) {
    return replicas.awaitsTail(rows);
  }

  @Override
  public VersionVector stable() {
    return replicas.frontier().stable();
  }

  @Override
  public void requestFinality() {
    replicas.requestFinality();
  }

  @Override
  public boolean isGivenUp(VersionVector rows) {
    return replicas.isGivenUp(rows);
  }

  @Override
  public boolean isRolledBack() {
    return replicas.isRolledBack();
  }

  @Override
  public VersionVector held() {
    return log.held();
  }

  @Override
  public Lineage lineage() {
    return log.lineage();
  }

  @Override
  public VersionVector reachable(VersionVector rows) {
    return replicas.reachable(rows);
  }

  @Override
  public boolean isJoining() {
    if (isJoining && replicas.refusesWrites() == null && recent.upTo().covers(log.held())) {
      isJoining = false;
    }
    return isJoining;
  }

  @Override
  public boolean hasWholeLog(ReplicaId origin) {
    ReplicaSet set = replicas.set();
    // A node that refuses writes may still be fetching its own rows, and a process that has
    // taken over the journal continues its log.
    return set != null
        && log.isConfirmed()
        && replicas.refusesWrites() == null
        && (origin.equals(log.self()) || set.members().size() == 1);
  }

  @Override
  public CompletionStage<LogMatch> match(ReplicaId origin, long lsn, long time) {
    return CompletableFuture.supplyAsync(() -> LogMatch.in(log, origin, lsn, time), worker);
  }

  @Override
  public CompletionStage<Void> safe(SessionToken rows, Duration limit) {
    return replicas.whenSafe(rows.positions(), limit);
  }

  @Override
  public CompletionStage<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return CompletableFuture.supplyAsync(
        () -> entities.idsWithErased(type, prefix, after, limit), worker);
  }

  @Override
  public CompletionStage<Optional<KeyPage>> changed(
      VersionVector position, KeySelection want, String after, int limit) {
    return index.since(position, want, after, limit);
  }

  @Override
  public CompletionStage<Boolean> isWrittenBy(VersionVector rows, String author) {
    return CompletableFuture.supplyAsync(
        () ->
            !rows.isEmpty()
                && rows.lastDots().stream()
                    .map(last -> log.row(last.replica(), last.sequence()))
                    .allMatch(row ->
                        row.isPresent()
                            && row.get().entry() instanceof LogEntry.Event event
                            && author.equals(event.record().fields().author())),
        worker);
  }

  @Override
  public <C, E, S> EntityRef<C, E, S> entity(EntityType<C, E, S> type, String entity) {
    return entities.get(type, entity);
  }

  @Override
  public <S> CompletionStage<Optional<EntityAnswer<S>>> readAt(
      EntityType<?, ?, S> type, String entity, VersionVector rows) {
    return ((LocalRef<?, ?, S>) entities.get(type, entity)).getAt(rows);
  }

  @Override
  public CompletionStage<List<EntityAnswer<?>>> run(List<LocalBatch.Part<?, ?, ?>> batch) {
    return entities.runHere(batch).thenApply(LocalBatch.Outcome::answers);
  }
}
