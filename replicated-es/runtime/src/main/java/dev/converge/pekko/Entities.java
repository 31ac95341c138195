package dev.converge.pekko;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.StateHash;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.NodeParts;
import dev.converge.replica.Partitions;
import dev.converge.replica.SharedResources;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.entity.StateReader;
import dev.converge.replica.entity.repair.EntityMaintenance;
import dev.converge.replica.escrow.EscrowStatus;
import dev.converge.replica.escrow.Escrows;
import dev.converge.replica.feed.FeedPageReader;
import dev.converge.replica.hosting.EntityPlacement;
import dev.converge.replica.hosting.NodeExtensions;
import dev.converge.replica.hosting.NodeHooks;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.hosting.RoutedEntities;
import dev.converge.replica.journal.JournalBinding;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.merge.IdMerge;
import dev.converge.replica.merge.MergedStatus;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.region.RegionEntities;
import dev.converge.replica.remote.Region;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.threads.Backlog;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The replicated entities of one node. They run in an actor system without remoting whose
 * configuration includes {@link #config}, and they do not depend on other nodes being available.
 * Thread-safe.
 *
 * <p>On a node with several partitions, a call about one entity goes to its partition, and other
 * calls combine the partitions. A call that needs a closed partition throws {@link
 * PartitionUnavailableException}, or fails with it if it returns a stage; it never returns a part
 * of a list.
 *
 * <p>On a worker, these are the entities of the whole region, and "this node" means the region. A
 * call waits for a partition that is moving. Methods that return no stage may block on a call to
 * another worker, except {@link #status}, {@link #types}, {@link #reload} and {@link #compareNext},
 * which cover only the partitions that the worker hosts.
 */
public final class Entities {
  private final Map<String, EntityType<?, ?, ?>> types;
  private final EntityPlacement placement;

  /**
   * The runtime settings of entities.
   *
   * @param idleTime how long an entity without requests stays in memory
   * @param askTimeout the default request timeout
   * @param maxLive the maximum number of entities in memory; at the limit, idle entities are
   *     evicted, and requests are rejected if there are none
   * @param checkpointEvents the number of events evicted from memory after which an entity snapshot
   *     (checkpoint) is written; a tenth of this number is enough when the entity itself is evicted
   * @param checkpointInterval the minimum time between snapshots of an entity
   */
  public record Settings(
      Duration idleTime,
      Duration askTimeout,
      int maxLive,
      long checkpointEvents,
      Duration checkpointInterval)
      implements EntityEnvironment.Settings {
    /**
     * The defaults: an idle time of one minute, a timeout of ten seconds, 100,000 entities in
     * memory, and a snapshot every 1,000 events but at most every ten seconds.
     */
    public static final Settings DEFAULT =
        new Settings(
            Duration.ofMinutes(1), Duration.ofSeconds(10), 100_000, 1_000, Duration.ofSeconds(10));

    /**
     * Validates the durations and counts.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public Settings {
      if (idleTime.isNegative()
          || idleTime.isZero()
          || askTimeout.isNegative()
          || askTimeout.isZero()
          || maxLive < 1
          || checkpointEvents < 1
          || checkpointInterval.isNegative()) {
        throw new IllegalArgumentException(
            "timeouts and counts must be positive: idleTime "
                + idleTime
                + ", askTimeout "
                + askTimeout
                + ", maxLive "
                + maxLive
                + ", checkpointEvents "
                + checkpointEvents
                + ", checkpointInterval "
                + checkpointInterval);
      }
    }
  }

  /** Returns the configuration that an actor system needs to host entities on {@code database}. */
  @InternalApi
  public static Config config(JournalDatabase database) {
    return database.pluginConfig();
  }

  /** Hosts {@code types} in {@code system}, and binds the system's journal to {@code database}. */
  @InternalApi
  public static Entities on(
      ActorSystem<?> system,
      JournalDatabase database,
      NodeParts parts,
      Collection<? extends EntityType<?, ?, ?>> types,
      Settings settings) {
    JournalBinding.of(system.classicSystem()).bind(database);
    database.useBudget(MemoryBudget.of(system.settings().config()));
    return new Entities(system, parts, types, settings);
  }

  /** Hosts the entities of one partition. Blocks briefly on the database. */
  @InternalApi
  public static Entities ofPartition(
      ActorSystem<?> system,
      JournalDatabase database,
      NodeParts parts,
      Collection<? extends EntityType<?, ?, ?>> types,
      Settings settings,
      PartitionId partition,
      SharedResources shared) {
    if (partition.isWhole() && !shared.isWorker()) {
      // Persistent actors cannot use a partition that may close or move under them.
      JournalBinding.of(system.classicSystem()).bind(database);
    }
    database.useBudget(shared.budget());
    return new Entities(
        types,
        named ->
            new PartitionEntities(
                partition,
                parts,
                named,
                () ->
                    new EntityRuntime(
                        system,
                        parts,
                        named,
                        settings,
                        partition,
                        shared.entities(),
                        new NodeExtensions())));
  }

  /** Returns the entities of all partitions of a node, each of which hosts {@code types}. */
  @InternalApi
  public static Entities across(
      Partitions partitions, Collection<? extends EntityType<?, ?, ?>> types) {
    return new Entities(
        types,
        _ ->
            RoutedEntities.over(
                partitions, FeedPageReader.across(partitions), RoutedEntities.REOPENING_LIMIT));
  }

  /**
   * Returns the entities of a worker's region, and serves those of the hosted partitions to the
   * other workers.
   *
   * @param maxWaiting the limit on the commands that actors queue for each entity
   * @param executor runs subscribers and codecs
   * @throws IllegalArgumentException if the commands or states of a type cannot be sent
   */
  @InternalApi
  public static Entities ofRegion(
      Partitions partitions,
      Collection<? extends EntityType<?, ?, ?>> types,
      Duration askTimeout,
      int maxWaiting,
      LongSupplier wallMillis,
      Executor executor) {
    Region region = partitions.region().orElseThrow();
    return new Entities(
        types,
        named ->
            new RegionEntities(
                region, partitions, named, askTimeout, maxWaiting, wallMillis, executor));
  }

  /**
   * Hosts {@code types} in {@code system}, whose journal writes to {@code parts.log()}. Blocks
   * briefly on the database.
   *
   * @throws IllegalArgumentException if two types have the same name
   * @throws IncompatibleDataException if a compacted entity needs a migration that its type lacks
   */
  @InternalApi
  public Entities(
      ActorSystem<?> system,
      NodeParts parts,
      Collection<? extends EntityType<?, ?, ?>> types,
      Settings settings) {
    this(
        types,
        named ->
            new PartitionEntities(
                PartitionId.WHOLE,
                parts,
                named,
                () ->
                    new EntityRuntime(
                        system,
                        parts,
                        named,
                        settings,
                        PartitionId.WHOLE,
                        new EntityResources(MemoryBudget.of(system.settings().config()), 1),
                        new NodeExtensions())));
  }

  Entities(
      Collection<? extends EntityType<?, ?, ?>> types,
      Function<Map<String, EntityType<?, ?, ?>>, EntityPlacement> placement) {
    Map<String, EntityType<?, ?, ?>> named = new TreeMap<>();
    for (EntityType<?, ?, ?> type : types) {
      if (named.put(type.name(), type) != null) {
        throw new IllegalArgumentException(
            "two entity types are named '"
                + type.name()
                + "'; rename one of them in the code, a plugin or converge.documents");
      }
    }
    this.types = named;
    this.placement = placement.apply(named);
  }

  /** Returns the partition, for the operations that exist only within one. */
  @InternalApi
  public PartitionEntities own() {
    if (placement instanceof PartitionEntities own) {
      return own;
    }
    throw new IllegalStateException(
        "these entities span several partitions; use the entities of one partition");
  }

  /**
   * Returns this node's replica id. A node with several partitions has a replica for each, so the
   * result is then its name with incarnation 0, which occurs in no event; compare it with {@link
   * ReplicaNames#nodeOf}.
   */
  public ReplicaId self() {
    return placement.self();
  }

  /**
   * Returns the clock that timestamps events. With several partitions, each has its own; the result
   * is then a clock that is ahead of every event written before this call.
   */
  public NodeClock clock() {
    return placement.clock();
  }

  /**
   * Returns the time up to which all events of all entities are present and in their final order. A
   * command sent after this call sees those events. Does not access the database.
   */
  public HybridTimestamp finalTime() {
    return Collections.min(PartitionView.await(all("", PartitionView::finalTime)));
  }

  private <T> CompletionStage<List<T>> all(
      String prefix, Function<PartitionView, CompletionStage<T>> call) {
    return EntityPlacement.staged(
        () -> PartitionView.all(placement.spanning(prefix).stream().map(call)));
  }

  /** Returns the partitions that these entities span; empty if they are those of one partition. */
  @InternalApi
  public Optional<Partitions> partitions() {
    return placement.partitions();
  }

  /**
   * Returns the entities of the partitions that are open in this process. Code that runs at a
   * partition's host uses them, because those of a region would wait for a handover that is itself
   * waiting for that code.
   */
  @InternalApi
  public Entities hostedHere() {
    EntityPlacement here = placement.hostedHere();
    return here == placement ? this : new Entities(types.values(), _ -> here);
  }

  /** Returns the hosted types by name, in ascending order. */
  @InternalApi
  public Map<String, EntityType<?, ?, ?>> hostedTypes() {
    return Collections.unmodifiableMap(types);
  }

  /** Returns the display names of replicas. */
  public ReplicaNames names() {
    return placement.names();
  }

  /** Returns the lineage of a partition, if it is open in this process. */
  @InternalApi
  public Optional<Lineage> lineage(int partition) {
    return placement instanceof PartitionEntities only
        ? Optional.of(only.log().lineage())
        : partitions().flatMap(all -> all.find(partition)).map(it -> it.database().lineage());
  }

  /** Returns a reference to the local replica of an entity. The entity is loaded on first use. */
  public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    requireHosted(type);
    return placement.get(type, id);
  }

  /**
   * Runs all commands of a batch, or none of them. Their events are stored and replicated together.
   * With several partitions, all ids must have the same partition key.
   *
   * @param options apply to every part. A request id makes the whole batch idempotent
   * @return fails with a {@link BatchRefusedException} if a part is rejected, with a {@link
   *     WriteLevelNotReachedException} that has the first part's response if the batch is committed
   *     but has not reached its write level, with a {@link WriteOutcomeUnknownException} if the
   *     outcome is unknown, and with another {@link EntityUnavailableException} if it could not be
   *     run
   * @throws IllegalArgumentException if the batch is empty or too large, has two commands for one
   *     entity, or spans partition keys
   */
  public CompletionStage<Batch.Result> run(Batch batch, RunOptions options) {
    List<Batch.Part<?, ?>> parts = batch.parts();
    parts.forEach(part -> requireHosted(part.type()));
    checkBatch(parts.stream().map(part -> part.type().key(part.id())).toList());
    WriteLevel level = options.level();
    for (Batch.Part<?, ?> part : parts) {
      level = DefaultLevels.write(part.type(), level);
    }
    RunOptions resolved = options.withLevel(level);
    return EntityPlacement.staged(() -> placement.run(parts, resolved))
        .handle((outcome, error) -> {
          if (error != null) {
            Throwable cause = unwrapped(error);
            throw new CompletionException(
                cause instanceof WriteOutcomeUnknownException
                    ? new WriteOutcomeUnknownException(
                        String.valueOf(cause.getMessage()), options.request(), cause.getCause())
                    : cause);
          }
          if (outcome.late() != null) {
            throw new WriteLevelNotReachedException(outcome.late(), outcome.answers().get(0));
          }
          return new Batch.Result(outcome.answers());
        });
  }

  /** An unavailable part says nothing about earlier attempts, so it is no refusal. */
  @InternalApi
  public static Throwable unwrapped(Throwable error) {
    Throwable cause = Failures.cause(error);
    return cause instanceof BatchRefusedException refused
            && refused.getCause() instanceof EntityUnavailableException unavailable
        ? unavailable
        : cause;
  }

  /**
   * Runs a batch whose partition is open in this process; see {@link LocalBatch#run}. The entities
   * of one partition do not know the layout, so their caller must compare the partition keys.
   */
  @InternalApi
  public CompletionStage<LocalBatch.Outcome> runHere(List<LocalBatch.Part<?, ?, ?>> batch) {
    checkBatch(batch.stream().map(LocalBatch.Part::key).toList());
    return EntityPlacement.staged(() -> placement.runHere(batch));
  }

  private void checkBatch(List<String> keys) {
    LocalBatch.check(keys, partitions().map(Partitions::layout).orElse(PartitionLayout.SINGLE));
  }

  private void requireHosted(EntityType<?, ?, ?> type) {
    if (types.get(type.name()) != type) {
      throw new IllegalArgumentException(
          "entity type '"
              + type.name()
              + "' is not hosted on this node; pass this EntityType instance to serve or host when the node is built");
    }
  }

  /**
   * Returns the sorted ids of the entities that have at least one event in the local journal,
   * excluding erased entities, and those of a linearizable type that have only discarded attempts.
   * Blocks on the database.
   *
   * @param after return only ids after this one; empty to start at the beginning
   */
  public List<String> ids(EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(type, prefix, after, limit, false);
  }

  /**
   * Works like {@link #ids} but includes those entities, for callers that may still hold their
   * data.
   */
  public List<String> idsWithErased(
      EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(type, prefix, after, limit, true);
  }

  private List<String> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, boolean withErased) {
    List<IdMerge.Source> sources = new ArrayList<>();
    for (PartitionView partition : placement.spanning(prefix)) {
      sources.add(
          new IdMerge.Source() {
            @Override
            public List<String> page(String last, int wanted) {
              return later(last, wanted).get();
            }

            @Override
            public Supplier<List<String>> later(String last, int wanted) {
              return partition.ids(type, prefix, last, wanted, withErased);
            }
          });
    }
    return IdMerge.first(sources, after, limit);
  }

  /**
   * Completes once this node has all events that a session has seen of the entities whose ids start
   * with {@code prefix}. Afterwards, {@link #ids} lists those entities.
   *
   * @param limit the timeout; null for the {@code askTimeout} of the settings
   * @return fails with {@link EntityUnavailableException} on timeout
   */
  public CompletionStage<Void> awaitSession(
      SessionToken token, String prefix, @Nullable Duration limit) {
    return all(prefix, partition -> partition.awaitSession(token, limit)).thenRun(() -> {});
  }

  /**
   * Permanently erases an entity and its history on every replica: the event payloads, the
   * snapshots and any archived rows. The erasure is itself an event of the entity, so it also
   * reaches replicas that are unreachable or join later. Events that were written concurrently lose
   * their payloads on each replica that has the erasure. Only the erasure record ({@link #erasure})
   * and the dot, timestamp and causal context of each event remain. Afterwards, commands and reads
   * fail with {@link EntityErasedException}, and listings omit the entity.
   *
   * <p>An entity that this node does not know can also be erased, because it may exist on other
   * nodes. Erasing an erased entity has no effect.
   *
   * @param reason 1 to {@value Erasure#MAX_REASON} characters; it is stored permanently, so it must
   *     not contain personal data
   * @param options the write level sets how many replicas must have the erasure before the call
   *     completes; the options that describe a command are ignored
   * @return the erasure record. Fails with {@link EntityUnavailableException} if it cannot be
   *     written or does not reach the write level in time, and with {@link EntityDamagedException}
   *     if the entity must be repaired first
   */
  public CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
    requireHosted(type);
    return EntityPlacement.staged(() -> placement.at(id).erase(type, id, reason, options));
  }

  /**
   * Returns an entity's present state without loading it into memory, so that reading many entities
   * does not evict others. Blocks on the database, and throws if the entity cannot be folded.
   *
   * @return empty if the entity is erased or has no events
   */
  public <C, E, S> Optional<S> peek(EntityType<C, E, S> type, String id) {
    return peekLater(type, id).get();
  }

  /**
   * Works like {@link #peek}, but blocks only in the result. A call to another worker begins at
   * once, so that several can overlap.
   */
  @InternalApi
  public <S> Supplier<Optional<S>> peekLater(EntityType<?, ?, S> type, String id) {
    requireHosted(type);
    return placement.at(id).peek(type, id);
  }

  /**
   * Returns the reader of one partition's states.
   *
   * @throws IllegalStateException if the entities span several partitions
   */
  @InternalApi
  public StateReader stateReader() {
    return own().hosting().stateReader();
  }

  /** Returns whether this node knows the entity to be erased. Does not access the database. */
  public boolean isErased(EntityType<?, ?, ?> type, String id) {
    return PartitionView.await(isErasedAsync(type, id));
  }

  /** Works like {@link #isErased}, but does not block on a worker. */
  @InternalApi
  public CompletionStage<Boolean> isErasedAsync(EntityType<?, ?, ?> type, String id) {
    return EntityPlacement.staged(() -> placement.at(id).isErased(type, id));
  }

  /** Returns the entity's erasure record, or empty if this node has none. */
  public Optional<Erasure> erasure(EntityType<?, ?, ?> type, String id) {
    return placement.at(id).erasure(type, id).get();
  }

  /**
   * Returns the sorted keys of the entities that this node knows to have a conflict awaiting manual
   * resolution. For a type {@linkplain EntityType#withEscalation with escalation}, the list is
   * complete shortly after the events arrive; for other types, it covers only entities that have
   * been in memory. {@link EntityRef#conflicts} returns the details.
   */
  public List<EntityKey> conflicted() {
    return PartitionView.await(conflictedAsync());
  }

  /** Works like {@link #conflicted}, but does not block on a worker. */
  @InternalApi
  public CompletionStage<List<EntityKey>> conflictedAsync() {
    return all("", PartitionView::conflicted)
        .thenApply(all ->
            all.stream()
                .flatMap(List::stream)
                .map(key -> new EntityKey(Keys.typeOf(key), Keys.idOf(key)))
                .sorted()
                .toList());
  }

  /** Returns the feed of all final events of all entities, in one total order. */
  public FinalFeed feed() {
    return placement.feed();
  }

  /** Returns the administration interface for the hooks that this node calls. */
  public FinalHooks hooks() {
    return new NodeHooks(placement);
  }

  /** Returns the status of the entities of all open partitions. Does not access the database. */
  public EntitiesStatus status() {
    return MergedStatus.entities(placement.open().stream().map(PartitionEntities::status).toList());
  }

  /**
   * Returns what this node has noticed about the code of its entity types, such as a state that
   * cannot be copied or an event that loses information, and whether its list of conflicts may be
   * incomplete. Does not access the database.
   */
  public List<String> warnings() {
    return placement.open().stream()
        .flatMap(PartitionEntities::warnings)
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns the number of undecided events that are set aside, for the entities of the open
   * partitions that have any. Does not access the database.
   */
  @InternalApi
  public Map<String, Integer> setAside() {
    Map<String, Integer> all = new TreeMap<>();
    placement.open().forEach(partition -> all.putAll(partition.hosting().setAside()));
    return all;
  }

  /** Returns the status of the escrows of the open partitions. Does not access the database. */
  @InternalApi
  public EscrowStatus escrows() {
    return placement.open().stream()
        .map(partition -> Escrows.statusOf(partition.hosting()))
        .reduce(EscrowStatus.NONE, EscrowStatus::plus);
  }

  /**
   * Checks all journal rows of an entity and replaces damaged ones with copies from peers. If no
   * reachable peer has one of the rows, nothing is changed, and the report lists what would be
   * lost. After a successful repair, the entity is available again. It is rebuilt from its first
   * event or, if it was compacted, from its oldest snapshot.
   *
   * @return the report. Fails with {@link EntityUnavailableException} if the journal is unavailable
   */
  public CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id) {
    requireHosted(type);
    return EntityPlacement.staged(() -> placement.at(id).repair(type, id, null));
  }

  /**
   * Works like {@link #repair(EntityType, String)}, but replaces the entity's snapshots with one
   * that {@code node} builds from its own history. Call it on every node, including {@code node}
   * itself: all nodes then have the same state, even if they compacted at different positions. No
   * event is removed.
   *
   * @return the report. Fails with {@link EntityUnavailableException}, and keeps the snapshots, if
   *     that node is down or runs different code
   */
  public CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, String node) {
    requireHosted(type);
    return EntityPlacement.staged(() -> placement.at(id).repair(type, id, node));
  }

  /**
   * Returns whether this node's entity types are compatible with those of its peers and with its
   * stored data, in all open partitions. Does not access the database.
   */
  public TypesStatus types() {
    return MergedStatus.types(placement.open().stream().map(PartitionEntities::types).toList());
  }

  /**
   * Declares the configuration that a type's behavior depends on. Nodes compare it along with the
   * type's revision; see {@link #types}.
   */
  public void declareSettings(String type, String settings) {
    placement.declareSettings(type, settings);
  }

  /**
   * Evicts all entities from memory, so that they are rebuilt after their declared settings
   * changed.
   */
  public void reload() {
    placement.reload();
  }

  /** See {@link EntityMaintenance#exchangeTypes}. */
  @InternalApi
  public CompletionStage<Void> exchangeTypes() {
    return own().care().exchangeTypes();
  }

  /** See {@link EntityMaintenance#compareBatch}. */
  @InternalApi
  public CompletionStage<Void> compareBatch() {
    return own().care().compareBatch();
  }

  /**
   * Returns the hash of the entity's local state, or empty if its type has no {@linkplain
   * EntityType#states state codec}. Loads the entity.
   */
  @InternalApi
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    requireHosted(type);
    return EntityPlacement.staged(() -> placement.at(id).stateHash(type, id));
  }

  /**
   * Compares the state of the next entity, in key order, with each reachable peer; {@link #status}
   * reports differences. Call it periodically. Each call runs a query and loads the entity on this
   * node and on the peers. A pass takes the partitions one after the other. Blocks on the database.
   *
   * @return the entity's key, once the peers have responded; empty at the end of a pass
   */
  public CompletionStage<Optional<String>> compareNext() {
    return placement.compareNext();
  }

  /**
   * Returns whether every member of one partition is known to define a type as this node does.
   *
   * @throws IllegalStateException if the entities span several partitions
   */
  @InternalApi
  public boolean isAgreed(String type) {
    return own().care().isAgreed(type);
  }

  /** See {@link EntityMaintenance#snapshotOfAll}. */
  @InternalApi
  public Optional<StoredSnapshot> snapshotOfAll(String key, Frontier frontier) {
    return own().care().snapshotOfAll(key, frontier);
  }

  /** See {@link EntityMaintenance#usesContext}. */
  @InternalApi
  public boolean usesContext(String key) {
    return own().care().usesContext(key);
  }

  /** See {@link EntityMaintenance#mayCompactTo}. */
  @InternalApi
  public boolean mayCompactTo(String key, StoredSnapshot checkpoint) {
    return own().care().mayCompactTo(key, checkpoint);
  }

  /** Returns the pending commands and reads, for the node's admission control. */
  @InternalApi
  public Backlog backlog() {
    return placement.backlog();
  }

  /**
   * Returns the entities' interface to membership, for {@link Replication#start}.
   *
   * @throws IllegalStateException if the entities span several partitions
   */
  @InternalApi
  public Replication.EntitySide side() {
    return own().side();
  }

  /**
   * Waits for running hooks and stores their progress, then evicts all entities. Later commands are
   * rejected.
   */
  public CompletionStage<Done> stop() {
    return placement.stop();
  }
}
