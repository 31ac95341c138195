package dev.converge.pekko;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.entity.EntityEnvironment;
import dev.converge.pekko.entity.EntityMaintenance;
import dev.converge.pekko.entity.EntityRuntime;
import dev.converge.pekko.entity.HookControl;
import dev.converge.pekko.entity.LocalRef;
import dev.converge.pekko.entity.MigrationCheck;
import dev.converge.pekko.journal.JournalBinding;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.StoredCheckpoint;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.threads.Backlog;
import dev.converge.pekko.wire.EventRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The replicated entities of one node. They run in an actor system without remoting whose
 * configuration includes {@link #config}, and they do not depend on other nodes being available.
 * Thread-safe.
 */
@SuppressWarnings("deprecation") // the wiring is deprecated for applications only
public final class Entities {
  private final NodeParts parts;
  private final Map<String, EntityType<?, ?, ?>> types = new TreeMap<>();
  private final ReplicaNames names;
  private final EntityRuntime hosting;
  private final EntityMaintenance care;
  private final FinalFeed feed;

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
  public static Config config(JournalDatabase database) {
    return database.pluginConfig();
  }

  /** Hosts {@code types} in {@code system}, and binds the system's journal to {@code database}. */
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

  /**
   * Hosts {@code types} in {@code system}, whose journal writes to {@code parts.log()}. Blocks
   * briefly on the database.
   *
   * @throws IllegalArgumentException if two types have the same name
   * @throws IncompatibleDataException if a compacted entity needs a migration that its type lacks
   */
  public Entities(
      ActorSystem<?> system,
      NodeParts parts,
      Collection<? extends EntityType<?, ?, ?>> types,
      Settings settings) {
    this.parts = parts;
    for (EntityType<?, ?, ?> type : types) {
      if (this.types.put(type.name(), type) != null) {
        throw new IllegalArgumentException("two entity types are named '" + type.name() + "'");
      }
    }
    MigrationCheck.require(parts, this.types.values());
    this.names = new ReplicaNames(parts.log().held().entries().keySet());
    names.learn(parts.log().self());
    parts.log().addRowListener(rows -> rows.forEach(row -> names.learn(row.origin())));
    this.hosting = new EntityRuntime(system, parts, this.types, settings);
    this.care = new EntityMaintenance(hosting);
    this.feed = new FinalFeed(parts, this.types, hosting, care);
  }

  /** Returns this node's replica id. */
  public ReplicaId self() {
    return parts.log().self();
  }

  /** Returns the clock that timestamps events. */
  public NodeClock clock() {
    return parts.clock();
  }

  /**
   * Returns the time up to which all events of all entities are present and in their final order. A
   * command sent after this call sees those events. Does not access the database.
   */
  public HybridTimestamp finalTime() {
    return hosting.frontier().finalTime();
  }

  /** Returns the display names of replicas. */
  public ReplicaNames names() {
    return names;
  }

  /** Returns a reference to the local replica of an entity. The entity is loaded on first use. */
  public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    requireHosted(type);
    return new LocalRef<>(hosting, type, id);
  }

  private void requireHosted(EntityType<?, ?, ?> type) {
    if (types.get(type.name()) != type) {
      throw new IllegalArgumentException(
          "entity type '" + type.name() + "' is not hosted on this node");
    }
  }

  /**
   * Returns the sorted ids of the entities that have at least one event in the local journal,
   * excluding erased entities. Blocks on the database.
   *
   * @param after return only ids after this one; empty to start at the beginning
   */
  public List<String> ids(EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(type, prefix, after, limit, key -> !parts.log().isErased(key));
  }

  /**
   * Works like {@link #ids} but includes erased entities, for callers that may still hold their
   * data.
   */
  public List<String> idsWithErased(
      EntityType<?, ?, ?> type, String prefix, String after, int limit) {
    return ids(type, prefix, after, limit, key -> true);
  }

  private List<String> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit, Predicate<String> which) {
    List<String> ids = new ArrayList<>();
    String last = after.isEmpty() ? "" : type.key(after);
    while (ids.size() < limit) {
      int wanted = limit - ids.size();
      List<String> keys = parts.rows().keys(type.key(prefix), last, wanted);
      keys.stream().filter(which).map(Keys::idOf).forEach(ids::add);
      if (keys.size() < wanted) {
        break;
      }
      last = keys.get(keys.size() - 1);
    }
    return ids;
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
    return new LocalRef<>(hosting, type, id).erase(reason, options);
  }

  /** Returns whether this node knows the entity to be erased. Does not access the database. */
  public boolean isErased(EntityType<?, ?, ?> type, String id) {
    return parts.log().isErased(type.key(id));
  }

  /** Returns the entity's erasure record, or empty if this node has none. */
  public Optional<Erasure> erasure(EntityType<?, ?, ?> type, String id) {
    return parts.log().erasure(type.key(id)).map(Erasure::of);
  }

  /**
   * Returns the sorted keys of the entities that this node knows to have a conflict awaiting manual
   * resolution. For a type {@linkplain EntityType#withEscalation with escalation}, the list is
   * complete shortly after the events arrive; for other types, it covers only entities that have
   * been in memory. {@link EntityRef#conflicts} returns the details.
   */
  public List<EntityKey> conflicted() {
    return hosting.conflicted().stream()
        .map(key -> new EntityKey(Keys.typeOf(key), Keys.idOf(key)))
        .sorted()
        .toList();
  }

  /** Returns the feed of all final events of all entities, in one total order. */
  public FinalFeed feed() {
    return feed;
  }

  /** Returns the administration interface for the hooks that this node calls. */
  public FinalHooks hooks() {
    return new NodeHooks(new HookControl(hosting));
  }

  /** Returns the status of this node's entities. Does not access the database. */
  public EntitiesStatus status() {
    return care.status();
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
    return repair(type, id, self().name());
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
    return care.repair(type, id, node);
  }

  /**
   * Returns whether this node's entity types are compatible with those of its peers and with its
   * stored data. Does not access the database.
   */
  public TypesStatus types() {
    return care.types();
  }

  /**
   * Declares the configuration that a type's behavior depends on. Nodes compare it along with the
   * type's revision; see {@link #types}.
   */
  public void declareSettings(String type, String settings) {
    care.setSettings(type, settings);
  }

  /**
   * Evicts all entities from memory, so that they are rebuilt after their declared settings
   * changed.
   */
  public void reload() {
    hosting.reload();
  }

  /** See {@link EntityMaintenance#exchangeTypes}. */
  CompletionStage<Void> exchangeTypes() {
    return care.exchangeTypes();
  }

  /** See {@link EntityMaintenance#compareBatch}. */
  CompletionStage<Void> compareBatch() {
    return care.compareBatch();
  }

  /**
   * Returns the hash of the entity's local state, or empty if its type has no {@linkplain
   * EntityType#states state codec}. Loads the entity.
   */
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    requireHosted(type);
    return care.stateHash(type, id);
  }

  /**
   * Compares the state of the next entity, in key order, with each reachable peer; {@link #status}
   * reports differences. Call it periodically. Each call runs a query and loads the entity on this
   * node and on the peers. Blocks on the database.
   *
   * @return the entity's key, once the peers have responded; empty at the end of a pass
   */
  public CompletionStage<Optional<String>> compareNext() {
    return care.compareNext();
  }

  /** See {@link EntityMaintenance#usesContext}. */
  boolean usesContext(String key) {
    return care.usesContext(key);
  }

  /** See {@link EntityMaintenance#mayCompactTo}. */
  boolean mayCompactTo(String key, StoredCheckpoint checkpoint) {
    return care.mayCompactTo(key, checkpoint);
  }

  /** Returns the pending commands and reads, for the node's admission control. */
  public Backlog backlog() {
    return hosting.backlog();
  }

  /** Returns the entities' interface to membership, for {@link Replication#start}. */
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
          String key, EventRecord former, OriginId origin, CausalContext seen) {
        return hosting.bring(key, former, origin, seen);
      }
    };
  }

  /**
   * Waits for running hooks and stores their progress, then evicts all entities. Later commands are
   * rejected.
   */
  public CompletionStage<Done> stop() {
    return hosting.stop();
  }
}
