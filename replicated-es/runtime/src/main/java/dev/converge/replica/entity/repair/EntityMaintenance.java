package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.StateHash;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.StateCodec;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.entity.EntityMsg;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.HookRunner;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.hooks.HookControl;
import dev.converge.replica.entity.hooks.HookProgress;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.storage.FastPath;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.CborRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The maintenance of a partition's entities: compares their states with those of peers, repairs
 * them, and reports their status.
 */
public final class EntityMaintenance {
  private static final Logger LOG = Loggers.of(EntityMaintenance.class);
  private static final String TOPIC = "state-hash";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Every compared entity is loaded at every node, and stays in memory until it is idle. */
  private static final int BATCH = 200;

  private static final int RECHECKS = 50;
  private static final int AT_ONCE = 8;

  private final EntityRuntime runtime;
  private final DamagedRowRepair repair;
  private final StateRepair states;
  private final TypeExchange exchange;
  private final ChangedTypes changed;

  /** Guarded by itself. */
  private final StateComparison comparison = new StateComparison();

  /** Sets up maintenance for the entities of a node. */
  public EntityMaintenance(EntityRuntime runtime) {
    this.runtime = runtime;
    this.repair = new DamagedRowRepair(runtime);
    this.states = new StateRepair(runtime);
    this.exchange = new TypeExchange(runtime);
    this.changed = new ChangedTypes(runtime.parts(), runtime.types(), exchange);
    runtime.parts().peers().handle(TOPIC, this::respond);
  }

  /**
   * Repairs an entity's journal with peers' copies, and then folds it again.
   *
   * @param source the node whose state is adopted, which may be this one
   */
  public CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, String source) {
    return repair
        .repair(type, id)
        .thenCompose(rows ->
            rows.isWhole()
                ? states
                    .refold(type, type.key(id), source)
                    .thenApply(isChanged -> isChanged ? withState(rows, source) : rows)
                : CompletableFuture.completedFuture(rows));
  }

  private static RepairReport withState(RepairReport rows, String source) {
    List<String> repaired = new ArrayList<>(rows.repaired());
    repaired.add("the state, rebuilt from the history of " + source);
    return new RepairReport(rows.type(), rows.id(), rows.checked(), repaired, rows.lost());
  }

  /** See {@link TypeExchange#setSettings}. */
  public void setSettings(String type, String settings) {
    exchange.setSettings(type, settings);
  }

  /** See {@link TypeExchange#refresh}. */
  public CompletionStage<Void> exchangeTypes() {
    return exchange.refresh();
  }

  /** Returns how the node's types fit its peers' and its data. */
  public TypesStatus types() {
    Map<String, String> incompatible = new TreeMap<>();
    runtime.directory().incompatible.forEach((key, why) -> incompatible.put(Keys.shown(key), why));
    return new TypesStatus(exchange.differences(), incompatible);
  }

  /**
   * Returns whether compaction may make a snapshot the only copy of the events before it. Runs the
   * type's code, and may {@linkplain CompactionBase rewrite} the snapshot.
   */
  public boolean mayCompactTo(String key, StoredSnapshot snapshot) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null
        || runtime.keepsHistory(type)
        || !exchange.isAgreed(type.name())
        || waitsForHook(type, key, snapshot)) {
      return false;
    }
    return Boolean.TRUE.equals(
        runtime
            .optionalSteps()
            .get(FastPath.SNAPSHOT_WRITE, key, () -> baseOf(type, key).prepare(snapshot)));
  }

  /** Returns whether every member is known to define a type as this node does. */
  public boolean isAgreed(String type) {
    return exchange.isAgreed(type);
  }

  /**
   * Folds a snapshot that may replace all events of an entity; empty if any has to stay. Runs the
   * type's code, and blocks on the database.
   *
   * @param frontier read before this call
   */
  public Optional<StoredSnapshot> snapshotOfAll(String key, Frontier frontier) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null || runtime.keepsHistory(type) || !exchange.isAgreed(type.name())) {
      return Optional.empty();
    }
    OptionalSteps steps = runtime.optionalSteps();
    // Members agree on a purge only if all have been upgraded, and none holds the upgrade back.
    EntityLifetime<?, ?> lifetime = runtime.lifetimes().get(type.name());
    boolean isShort = lifetime != null && lifetime.purge() != null;
    return Optional.ofNullable(
            steps.get(
                FastPath.SNAPSHOT_WRITE,
                key,
                () ->
                    IdleSnapshot.of(
                        key, kindOf(type, key), runtime.parts(), steps, frontier, isShort)))
        .filter(snapshot -> !waitsForHook(type, key, snapshot));
  }

  /** Returns {@link dev.converge.pekko.ReplicatedEntity#usesContext()}; true if it is unknown. */
  public boolean usesContext(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    try {
      return type == null || type.factory().apply(Keys.idOf(key)).usesContext();
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return true; // mayCompactTo reports the failure
    }
  }

  private <C, E, S> CompactionBase<S, E> baseOf(EntityType<C, E, S> type, String key) {
    return new CompactionBase<>(key, kindOf(type, key), runtime.parts(), runtime.optionalSteps());
  }

  private static <C, E, S> EntityKind<C, E, S> kindOf(EntityType<C, E, S> type, String key) {
    return EntityKind.of(type, type.factory().apply(Keys.idOf(key)));
  }

  private boolean waitsForHook(EntityType<?, ?, ?> type, String key, StoredSnapshot snapshot) {
    HookRunner hooks = runtime.hooks();
    return hooks != null
        && hooks.covers(type)
        && hooks.needs(type, key, SnapshotHeader.read(snapshot.bytes()).covered());
  }

  /** Calls an action with each finding about a type's code, and the entity that first showed it. */
  public void forEachFinding(BiConsumer<String, String> action) {
    runtime.directory().checks.values().forEach(checks -> checks.forEach(action));
  }

  /** Returns the warnings about the types' code, and about their optional steps. */
  public Stream<String> warnings() {
    return Stream.concat(
        runtime.directory().checks.values().stream().flatMap(it -> it.warnings().stream()),
        runtime.optionalSteps().warnings());
  }

  /** Returns the status of this node's entities. */
  public EntitiesStatus status() {
    EntityRuntime.Census census = runtime.census();
    Map<String, String> damaged = new TreeMap<>();
    runtime.directory().failing.forEach((key, why) -> damaged.put(Keys.shown(key), why));
    runtime.directory().damaged.forEach((key, why) -> damaged.put(Keys.shown(key), why));
    Map<String, String> differing;
    synchronized (comparison) {
      differing = comparison.differing();
    }
    HookControl hooks = new HookControl(runtime);
    Map<String, String> hookFailures = new TreeMap<>();
    for (String name : hooks.names()) {
      String suffix = name.isEmpty() ? "" : " (" + name + ")";
      for (HookProgress.Failing one : hooks.named(name).failing()) {
        hookFailures.put(
            Keys.shown(one.key()) + " " + one.event() + suffix, String.valueOf(one.error()));
      }
      hooks
          .named(name)
          .heldUp()
          .forEach((key, why) -> hookFailures.put(Keys.shown(key) + suffix, why));
    }
    return new EntitiesStatus(
        census.live(),
        runtime.settings().maxLive(),
        census.notSettled(),
        damaged,
        census.parked(),
        differing,
        census.late(),
        hooks.waiting(),
        hookFailures);
  }

  /** Returns the hash of an entity's state. */
  public <S> CompletionStage<Optional<StateHash>> stateHash(EntityType<?, ?, S> type, String id) {
    StateCodec<S> codec = type.states();
    if (codec == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<Optional<StateHash>> response = new CompletableFuture<>();
    runtime.give(
        type.key(id), new EntityMsg.Query<>(live -> Optional.of(hash(codec, live)), response));
    return response.orTimeout(runtime.settings().askTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  @SuppressWarnings("unchecked") // the entity of the codec's type
  private static <S> StateHash hash(StateCodec<S> codec, LiveEntity<?, ?, ?> live) {
    VersionVector version = live.version();
    byte[] form = CborRecords.vector(version).getBytes(StandardCharsets.US_ASCII);
    return new StateHash(
        version,
        Sha256.of(form, StoredStates.canonical(codec, (S) live.state())),
        StoredStates.hashVersion(codec));
  }

  private CompletionStage<byte[]> respond(byte[] request) {
    String key = CborRecords.read(request, RepairMessages.HashRequest.class).key();
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null || runtime.isErased(key)) {
      return CompletableFuture.completedFuture(
          CborRecords.write(RepairMessages.of((StateHash) null)));
    }
    return stateHash(type, Keys.idOf(key))
        .thenApply(hash -> CborRecords.write(RepairMessages.of(hash.orElse(null))));
  }

  /**
   * Compares the next entity, in key order, with each reachable peer. Call it periodically: it
   * costs a query, and loads the entity on each node. Blocks on the database.
   *
   * @return completed with the entity's key when the peers have responded; empty at the end of a
   *     round
   */
  public CompletionStage<Optional<String>> compareNext() {
    String key;
    try {
      synchronized (comparison) {
        List<String> page = runtime.parts().rows().keys("", comparison.after(), 1);
        key = comparison.next(page);
      }
    } catch (JournalException e) {
      return CompletableFuture.failedFuture(e);
    }
    return key == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : compare(key).thenApply(_ -> Optional.of(key));
  }

  /**
   * Compares a batch of the entities that are likely to differ: those of a type that has changed,
   * and those that differed last time. Blocks on the database.
   */
  public CompletionStage<Void> compareBatch() {
    List<String> keys = new ArrayList<>(changed.next(BATCH));
    synchronized (comparison) {
      for (String shown : comparison.toRecheck(RECHECKS)) {
        int slash = shown.indexOf('/');
        keys.add(Keys.key(shown.substring(0, slash), shown.substring(slash + 1)));
      }
    }
    CompletableFuture<?>[] lanes = new CompletableFuture<?>[AT_ONCE];
    Arrays.fill(lanes, CompletableFuture.completedFuture(null));
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      // An entity that fails reports that itself, and must not stop the others.
      lanes[i % AT_ONCE] =
          lanes[i % AT_ONCE].thenCompose(_ -> compare(key)).exceptionally(_ -> null);
    }
    return CompletableFuture.allOf(lanes);
  }

  private CompletionStage<Void> compare(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null || runtime.isErased(key)) {
      return CompletableFuture.completedFuture(null);
    }
    return stateHash(type, Keys.idOf(key))
        .thenCompose(own -> compareWithPeers(key, own.orElse(null)));
  }

  private CompletionStage<Void> compareWithPeers(String key, @Nullable StateHash own) {
    PeerRequests peers = runtime.parts().peers();
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    if (own == null) {
      return all;
    }
    byte[] request = CborRecords.write(new RepairMessages.HashRequest(key));
    for (String peer : peers.peers()) {
      CompletionStage<Void> asked =
          peers
              .ask(peer, TOPIC, request, LIMIT)
              .handle((response, error) -> {
                if (error == null) {
                  compare(key, own, peer, response);
                }
                return null;
              });
      all = all.thenCombine(asked, (_, _) -> null);
    }
    return all;
  }

  private void compare(String key, StateHash own, String peer, byte[] response) {
    try {
      StateHash other =
          RepairMessages.hash(CborRecords.read(response, RepairMessages.HashResponse.class));
      if (other == null) {
        return;
      }
      StateComparison.Outcome outcome;
      synchronized (comparison) {
        outcome = comparison.compared(Keys.shown(key), own, peer, other);
      }
      if (outcome == StateComparison.Outcome.DIFFERENT) {
        LOG.error(
            "the states of {} differ at equal versions: this node has {}, and {} has {}."
                + " Compare the code and configuration of both nodes, then run 'converge repair'",
            Keys.shown(key),
            own,
            peer,
            other);
      }
    } catch (WireException e) {
      LOG.warn("cannot decode the response of {} about {}: {}", peer, key, e.getMessage());
    }
  }
}
