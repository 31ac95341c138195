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
 * The replicated entities of one node. Lives in an actor system without remoting, whose settings
 * include {@link #config}; needs no other node to work. Thread-safe.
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
   * @param idleTime how long an entity stays in memory that nobody asks
   * @param askTimeout how long an answer may take, where nothing else is said
   * @param maxLive how many may be in memory at once; beyond that idle ones leave, then requests
   *     are refused
   * @param checkpointEvents a checkpoint is written when so many events have left memory since the
   *     last; when the entity leaves memory, a tenth of that is enough
   * @param checkpointInterval and no sooner than after this time
   */
  public record Settings(
      Duration idleTime,
      Duration askTimeout,
      int maxLive,
      long checkpointEvents,
      Duration checkpointInterval)
      implements EntityEnvironment.Settings {
    /** One minute, ten seconds, 100,000, a thousand, ten seconds. */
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
            "times are longer than nothing and numbers at least 1: idleTime "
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

  /**
   * Hosts {@code types} in {@code system}, on a database that the system's journal is then bound
   * to.
   */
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
   * shortly on the database.
   *
   * @throws IllegalArgumentException if two types have one name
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
        throw new IllegalArgumentException("two entity types by the name '" + type.name() + "'");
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

  /** Returns the clock by which events get their times. */
  public NodeClock clock() {
    return parts.clock();
  }

  /**
   * Returns the time up to which all events of all entities are present and in their final order. A
   * command sent after this call is decided with those events. Does not access the database.
   */
  public HybridTimestamp finalTime() {
    return hosting.frontier().finalTime();
  }

  /** Returns the display names of replicas. */
  public ReplicaNames names() {
    return names;
  }

  /** Returns the local replica of an entity; it wakes when it is first asked. */
  public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    requireHosted(type);
    return new LocalRef<>(hosting, type, id);
  }

  private void requireHosted(EntityType<?, ?, ?> type) {
    if (types.get(type.name()) != type) {
      throw new IllegalArgumentException("entity type '" + type.name() + "' is not hosted here");
    }
  }

  /**
   * Returns the ids with at least one event in the local journal, sorted, but for erased ones.
   * Blocks on the database.
   *
   * @param after only ids after this one; empty for all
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
   * Erases an entity with its history, for good, at every replica: what its events said, its
   * checkpoints, what an archive has of it. That is an event of the entity itself, so it reaches
   * every replica, also one that is away or that joins later, and events of the entity that were
   * written without knowing of it lose their contents where they meet it. What stays is the record
   * ({@link #erasure}), and of each event its place: dot, time and context. Commands and reads fail
   * with {@link EntityErasedException} from then on; listings leave it out.
   *
   * <p>An entity that is not known here can be erased too: it may be known elsewhere, and then is
   * erased there. One that is erased already stays erased as it is.
   *
   * @param reason for the record, 1 to {@value Erasure#MAX_REASON} characters; it is kept, so it
   *     names nobody
   * @param options the level says at how many replicas it is to be before the answer; the rest does
   *     not count
   * @return fails with {@link EntityUnavailableException} if it cannot be written, or has not
   *     reached the level in time; with {@link EntityDamagedException} if the entity is to be
   *     repaired first
   */
  public CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
    requireHosted(type);
    return new LocalRef<>(hosting, type, id).erase(reason, options);
  }

  /** Returns whether an entity is erased, as far as this node knows. From memory. */
  public boolean isErased(EntityType<?, ?, ?> type, String id) {
    return parts.log().isErased(type.key(id));
  }

  /** Returns the record that an entity is erased; empty if it is not, as far as this node knows. */
  public Optional<Erasure> erasure(EntityType<?, ?, ?> type, String id) {
    return parts.log().erasure(type.key(id)).map(Erasure::of);
  }

  /**
   * Returns the entities known here to have a conflict that awaits a human decision, sorted. For a
   * type {@linkplain EntityType#withEscalation with escalation} the list is complete shortly after
   * the events arrive; for other types it covers only entities that have been in memory. {@link
   * EntityRef#conflicts} has the details.
   */
  public List<EntityKey> conflicted() {
    return hosting.conflicted().stream()
        .map(key -> new EntityKey(Keys.typeOf(key), Keys.idOf(key)))
        .sorted()
        .toList();
  }

  /** Returns all final events of all entities, in one order. */
  public FinalFeed feed() {
    return feed;
  }

  /** Returns the administration of the hooks that this node calls. */
  public FinalHooks hooks() {
    return new NodeHooks(new HookControl(hosting));
  }

  /** Returns the status of this node's entities. From memory. */
  public EntitiesStatus status() {
    return care.status();
  }

  /**
   * Reads all rows of an entity's journal and gets those that are damaged from peers. If nobody has
   * one of them, nothing is changed, and the report says what would be lost. Afterwards the entity
   * answers again. It is folded again from its first event or, if it was compacted, from its oldest
   * checkpoint.
   *
   * @return fails with {@link EntityUnavailableException} if the journal cannot be reached
   */
  public CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id) {
    return repair(type, id, self().name());
  }

  /**
   * Works like {@link #repair(EntityType, String)}, but replaces the entity's checkpoints by one
   * that {@code node} folds from its own history. Call it at every node, also at {@code node}
   * itself: all then have the same state, even if they compacted at different places. No event is
   * removed.
   *
   * @return fails with {@link EntityUnavailableException}, and keeps the checkpoints, if that node
   *     is down or runs other code
   */
  public CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, String node) {
    requireHosted(type);
    return care.repair(type, id, node);
  }

  /** Returns how this node's types fit those of its peers, and its stored data. From memory. */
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

  /** Evicts live entities, so that they are folded again after their declared settings changed. */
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
   * Returns the hash of the entity's local state; empty if its type has no {@linkplain
   * EntityType#states codec for states}. Wakes the entity.
   */
  public CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, ?> type, String id) {
    requireHosted(type);
    return care.stateHash(type, id);
  }

  /**
   * Compares the state of the next entity, in the order of keys, with each peer that can be
   * reached; {@link #status} tells what differs. To be called now and then: it costs a query, and
   * wakes the entity here and there. Blocks on the database.
   *
   * @return completed when the answers are there, with the entity's key; empty at the end of a
   *     round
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

  /** Returns the unanswered commands and reads, for the node's admission control. */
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
   * Lets running hooks end and stores their progress. Then all entities leave memory, and commands
   * are refused.
   */
  public CompletionStage<Done> stop() {
    return hosting.stop();
  }
}
