package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridLogicalClock;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.sync.gateway.TagsType.Tag;
import dev.converge.node.sync.partition.HostedPartition;
import dev.converge.node.sync.partition.LogMatch;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a gateway's node, without threads: replicas of entities, and a log of its own.
 */
final class SimulatedNode implements HostedPartition {
  /** An event in a log; {@code mark} is null unless it is part of a batch. */
  record Row(
      ReplicaId origin,
      long lsn,
      String key,
      ReplicatedEvent<Tag> event,
      @Nullable BatchMark mark) {}

  private record Wait(VersionVector rows, CompletableFuture<Void> done) {}

  /** Decides whether a command is committed only after its caller has given up. */
  BooleanSupplier commitIsSlow = () -> false;

  /** Completes when a command may run. */
  CompletableFuture<Void> writeGate = CompletableFuture.allOf();

  /** Completes when a read may run. */
  Supplier<CompletableFuture<Void>> readGate = CompletableFuture::allOf;

  /** Runs once, when the time of the newest event is next read. */
  Runnable onNewestEvent = () -> {};

  /** The capacity of the recent changes after a restart. */
  int recentKeys = 3;

  /** The failures of reads, by key. */
  final Map<String, RuntimeException> unreadable = new HashMap<>();

  /** Completes when a read of an earlier state may run. */
  CompletableFuture<Void> earlierReadGate = CompletableFuture.allOf();

  /** The last positions of retired replicas' logs. */
  final Map<ReplicaId, Long> cutOffs = new HashMap<>();

  /** Whether the rows after the cut-offs were lost by a restore from a backup. */
  boolean isRestored;

  /** Whether the final time stands still, as it does without events or requests. */
  boolean isIdle;

  int finalityRequests;

  /** Whether this process knows that it still owns the journal. */
  boolean isConfirmed = true;

  /** The positions that {@link #match} treats as rows without an event. */
  Set<Long> otherRows = Set.of();

  /** The hashes of the commands that were stored here. */
  final Map<OriginId, Long> commandHashes = new HashMap<>();

  /** The authors of the commands that were stored here. */
  final Map<OriginId, String> authors = new HashMap<>();

  private final PartitionId partition;
  private final ReplicaId id;
  private final LongSupplier time;
  private final Collection<SimulatedNode> all;
  private final List<Row> journal = new ArrayList<>();
  private final Map<String, EntityReplica<List<String>, Tag>> replicas = new TreeMap<>();
  private final Map<ReplicaId, HybridTimestamp> promises = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private VersionVector vector = VersionVector.empty();
  private HybridLogicalClock clock = HybridLogicalClock.START;
  private final List<LogRow> unreported = new ArrayList<>();
  private RecentChanges recent = new RecentChanges(recentKeys, vector, Runnable::run);

  /**
   * Creates a node without data.
   *
   * @param time its clock
   * @param all the nodes of the cluster; this joins them
   */
  SimulatedNode(String name, LongSupplier time, Collection<SimulatedNode> all) {
    this(name, PartitionId.WHOLE, time, all);
  }

  /** Creates a partition of a node; {@code all} are the replicas of that partition. */
  SimulatedNode(
      String name, PartitionId partition, LongSupplier time, Collection<SimulatedNode> all) {
    this.partition = partition;
    this.id = ReplicaId.of(partition.replicaName(name));
    this.time = time;
    this.all = all;
    all.add(this);
  }

  String name() {
    return partition.nodeName(id.name());
  }

  /** Forgets the recent changes, as when the partition opens. */
  void restart() {
    recent = new RecentChanges(recentKeys, vector, Runnable::run);
  }

  @Override
  public PartitionId id() {
    return partition;
  }

  @Override
  public void requireConfirmed() {
    if (!isConfirmed) {
      throw new EntityUnavailableException("the owner of the journal is not confirmed", null);
    }
  }

  @Override
  public RecentChanges recent() {
    return recent;
  }

  @Override
  public long newestEvent() {
    Runnable once = onNewestEvent;
    onNewestEvent = () -> {};
    once.run();
    return journal.stream().mapToLong(row -> row.event().time().millis()).max().orElse(0);
  }

  @Override
  public void requestFinality() {
    finalityRequests++;
  }

  /** Moves the clock up to that of another partition. */
  void observe(long millis) {
    clock = clock.observe(new HybridTimestamp(millis, 0));
  }

  VersionVector vector() {
    return vector;
  }

  List<Row> journal() {
    return journal;
  }

  EntityReplica<List<String>, Tag> replica(String key) {
    return replicas.computeIfAbsent(
        key,
        one ->
            new EntityReplica<>(
                id,
                new TagsType().type().factory().apply(Keys.idOf(key)).model(),
                1_000,
                SyncLimits.events(10_000)));
  }

  long now() {
    return Math.max(time.getAsLong(), clock.last().millis());
  }

  @Override
  public VersionVector held() {
    return vector;
  }

  @Override
  public VersionVector reachable(VersionVector rows) {
    Map<ReplicaId, Long> capped = new TreeMap<>(rows.entries());
    capped.replaceAll((origin, lsn) -> Math.min(lsn, cutOffs.getOrDefault(origin, lsn)));
    return VersionVector.of(capped);
  }

  @Override
  public boolean isGivenUp(VersionVector rows) {
    return isRestored && !reachable(rows).covers(rows);
  }

  @Override
  public boolean hasWholeLog(ReplicaId origin) {
    return origin.equals(id) || all.size() == 1;
  }

  @Override
  public CompletionStage<LogMatch> match(ReplicaId origin, long lsn, long stamp) {
    return CompletableFuture.completedFuture(
        LogMatch.of(
            lsn,
            stamp,
            from ->
                journal.stream()
                    .filter(row -> row.origin().equals(origin) && row.lsn() >= from)
                    .findFirst()
                    .map(row -> new LogMatch.Row(row.lsn(), timeOf(row)))));
  }

  private long timeOf(Row row) {
    return otherRows.contains(row.lsn()) ? LogMatch.Row.NO_EVENT : row.event().time().millis();
  }

  /** Goes back to the first rows of the journal, as when a copy of the files is put back. */
  void putBack(int rows) {
    List<Row> kept = List.copyOf(journal.subList(0, rows));
    journal.clear();
    replicas.clear();
    promises.clear();
    waits.clear();
    vector = VersionVector.empty();
    for (Row row : kept) {
      replica(row.key()).load(List.of(row.event()));
      journal.add(row);
      vector = vector.with(row.origin(), row.lsn());
    }
  }

  @Override
  public long finalTo() {
    if (!isIdle) {
      clock = clock.tick(now());
      promises.put(id, clock.last());
    }
    long least = Long.MAX_VALUE;
    for (SimulatedNode each : all) {
      least = Math.min(least, promises.getOrDefault(each.id, HybridTimestamp.ZERO).millis() - 1);
    }
    return Math.max(0, least);
  }

  @Override
  public CompletionStage<Void> safe(SessionToken rows, Duration limit) {
    Wait wait = new Wait(rows.positions(), new CompletableFuture<>());
    waits.add(wait);
    tellSafe();
    return wait.done();
  }

  private void tellSafe() {
    for (Wait wait : List.copyOf(waits)) {
      long holders = all.stream().filter(node -> node.vector.covers(wait.rows())).count();
      if (holders > all.size() / 2 && waits.remove(wait)) {
        wait.done().complete(null);
      }
    }
  }

  @Override
  public CompletionStage<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return CompletableFuture.completedFuture(
        replicas.keySet().stream()
            .filter(key -> key.startsWith(type.key(prefix)) && !replica(key).vector().isEmpty())
            .map(Keys::idOf)
            .filter(one -> one.compareTo(after) > 0)
            .limit(limit)
            .toList());
  }

  @Override
  @SuppressWarnings("unchecked") // there is one type
  public <C, E, S> EntityRef<C, E, S> entity(EntityType<C, E, S> type, String entity) {
    return (EntityRef<C, E, S>) new SimulatedEntity(this, entity);
  }

  @Override
  public CompletionStage<List<EntityAnswer<?>>> run(List<LocalBatch.Part<?, ?, ?>> batch) {
    return writeGate.thenApply(now -> SimulatedEntity.runTogether(this, batch));
  }

  @Override
  public <S> CompletionStage<Optional<EntityAnswer<S>>> readAt(
      EntityType<?, ?, S> type, String entity, VersionVector rows) {
    SimulatedNode then = new SimulatedNode(name(), partition, time, new ArrayList<>());
    journal.stream().filter(row -> row.lsn() <= rows.get(row.origin())).forEach(then.journal::add);
    then.putBack(then.journal.size());
    then.readGate = () -> earlierReadGate;
    return then.read(type, entity, ReadLevel.local(), Duration.ZERO).thenApply(Optional::of);
  }

  /** Makes an event of a command. */
  Dot mint(String key, Tag tag, OriginId request, CausalContext seen) {
    return mint(key, tag, request, seen, null);
  }

  Dot mint(String key, Tag tag, OriginId request, CausalContext seen, @Nullable BatchMark mark) {
    EntityReplica<List<String>, Tag> replica = replica(key);
    ReplicatedEvent<Tag> event = replica.mint(tag, new byte[0], clock.last(), 1, request, seen);
    replica.applied(List.of(event));
    store(new Row(id, vector.get(id) + 1, key, event, mark));
    return event.dot();
  }

  /** Stores an application's batch that adds tags to entities. */
  void writeBatch(Map<String, String> keysByTag) {
    int following = keysByTag.size();
    for (Map.Entry<String, String> part : keysByTag.entrySet()) {
      String key = part.getValue();
      next(key);
      mint(
          key,
          new Tag(part.getKey(), false),
          new OriginId(part.getKey()),
          CausalContext.of(replica(key).vector()),
          new BatchMark(--following, 0, 0));
    }
  }

  /** Returns the time of an event that is made now. */
  long next(String key) {
    clock = clock.observe(replica(key).latestTime()).tick(now());
    return clock.last().millis();
  }

  private void store(Row row) {
    journal.add(row);
    vector = vector.with(row.origin(), row.lsn());
    BatchMark mark = row.mark();
    EventFields fields = mark == null ? EventFields.NONE : mark.addedTo(EventFields.NONE);
    ReplicatedEvent<Tag> event = row.event();
    byte[] none = {};
    LogEntry entry =
        new LogEntry.Event(
            row.key(),
            none,
            new EventRecord(
                event.dot(),
                event.time(),
                event.context(),
                1,
                null,
                fields,
                event.hash().bytes(),
                none));
    unreported.add(new LogRow(row.origin(), row.lsn(), VersionVector.empty(), entry, 0));
    if (mark != null && mark.following() > 0) {
      return; // a journal reports the rows of a batch in one commit
    }
    List<LogRow> commit = List.copyOf(unreported);
    unreported.clear();
    recent.committed(commit);
    all.forEach(SimulatedNode::tellSafe);
  }

  /** Takes what another node has and this lacks, or the first rows of it. */
  void pull(SimulatedNode other, int most) {
    int taken = 0;
    boolean isInBatch = false;
    for (Row row : vector.covers(other.vector) ? List.<Row>of() : List.copyOf(other.journal)) {
      if (row.lsn() <= vector.get(row.origin())) {
        continue;
      }
      if (taken++ >= most && !isInBatch) {
        return;
      }
      isInBatch = row.mark() != null && row.mark().following() > 0;
      EntityReplica<List<String>, Tag> replica = replica(row.key());
      replica.applied(replica.admit(List.of(row.event())).toPersist());
      clock = clock.observe(row.event().time());
      store(row);
    }
    // All is here, so what the other knows of everybody holds here as well.
    other.finalTo();
    other.promises.forEach((origin, when) -> promises.merge(origin, when, HybridTimestamp::max));
  }

  /** Returns which events of an entity are in its state, {origin → LSN}. */
  SessionToken token(String key) {
    VersionVector token = VersionVector.empty();
    for (Row row : journal) {
      if (row.key().equals(key) && row.lsn() > token.get(row.origin())) {
        token = token.with(row.origin(), row.lsn());
      }
    }
    return SessionToken.of(token);
  }

  /** Finds an event's row. */
  @Override
  public CompletionStage<Boolean> isWrittenBy(VersionVector rows, String author) {
    return CompletableFuture.completedFuture(
        journal.stream()
            .filter(row -> rows.get(row.origin()) == row.lsn())
            .allMatch(row -> author.equals(authors.get(row.event().originId()))));
  }

  Optional<Row> row(String key, Dot dot) {
    return journal.stream()
        .filter(row -> row.key().equals(key) && row.event().dot().equals(dot))
        .findFirst();
  }
}
