package dev.converge.replica.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.EntityLifetime;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.HandlerChecks;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.entity.command.EventRecovery;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.HistoryFold;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.entity.storage.OldEvents;
import dev.converge.replica.entity.storage.OptionalSnapshots;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.entity.storage.ReaderStates;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.memory.MemoryBudget.Share;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.threads.Backlog;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;

/**
 * The runtime of a partition's live entities. It passes requests, committed rows and frontier
 * updates to them. Thread-safe; nothing blocks.
 */
public final class EntityRuntime implements EntityHost {

  /** The most alarms for failing code; a faulty deploy can affect every entity. */
  private static final int MAX_FAILING = 10_000;

  private static final Duration TICK = Duration.ofSeconds(1);

  /** The interval at which entities without waiting callers check the frontier. */
  private static final Duration SWEEP = Duration.ofSeconds(1);

  /** The pause in large commits after which a load counts as ended. */
  private static final Duration QUIET = Duration.ofMillis(40);

  private static final long MIN_TAIL_BYTES = 16 << 10;
  static final long MAX_TAIL_BYTES = 8 << 20;

  /** An entity of up to this size can always be followed; its subscribers are limited instead. */
  private static final long SMALL_ENTITY_BYTES = 256 << 10;

  private final EntityEnvironment parts;
  private final MemoryBudget budget;
  private final Backlog backlog = new Backlog();
  private final FinalTimeWaits finalTimeWaits = new FinalTimeWaits();
  private final Map<String, EntityType<?, ?, ?>> types;
  private final EntityEnvironment.Settings settings;
  private final EntityResources.View shared;
  private final Map<String, EntityLifetime<?, ?>> lifetimes;
  private final EntityCacheGroup caches;
  private final Executor executor;
  private final Registry.Directory directory;
  private final CompletableFuture<Done> stopped;
  private final ActorRef<Registry.Msg> registry;
  private final DispatchProgress dispatchProgress;
  private final Wakeups wakeups;
  private final FloorEvents floorEvents = new FloorEvents(this);
  private final BulkCreations creations;
  private final ActorDirectory actors;
  final AwaitedEvents awaited = new AwaitedEvents();
  private final CommandOrder sequencer;

  /** True while a frontier notification has been sent but not yet processed. */
  private final AtomicBoolean isFrontierNotified = new AtomicBoolean();

  private final ConflictWatch conflicts;
  private volatile boolean isStopping;
  private final Preloader preloader;
  private final ReaderStates readerStates;
  private final LinearizableOptions options;
  private final OptionalSteps optionalSteps;
  private final CheckpointStore checkpoints;
  private final OldEvents oldEvents;
  private final ColdReads coldReads = new ColdReads(this);
  private final StateReader stateReader = new StateReader(this);

  /** Null if no type has a hook. */
  private final @Nullable HookRunner hooks;

  private final @Nullable CommandHook commandHook;

  /** Null if no type can decide a batch. */
  private final @Nullable Settlements settlements;

  /**
   * Starts the runtime of a partition. The memory limits, including the one in {@code settings},
   * apply to all runtimes of {@code resources} together. Blocks shortly on the database.
   */
  public EntityRuntime(
      ActorSystem<?> system,
      EntityEnvironment parts,
      Map<String, EntityType<?, ?, ?>> types,
      EntityEnvironment.Settings settings,
      PartitionId partition,
      EntityResources resources,
      RuntimeExtensions extensions) {
    this.sequencer = extensions.order(this);
    this.parts = parts;
    this.budget = resources.budget();
    this.lifetimes = resources.lifetimes();
    this.types = new TreeMap<>(types);
    this.settlements = types.containsKey(PendingBatch.TYPE.name()) ? new Settlements(this) : null;
    if (settlements != null) {
      this.types.put(PendingBatch.TYPE.name(), PendingBatch.TYPE.withFinalHook(settlements));
    }
    this.settings = settings;
    this.shared = resources.open(system, partition);
    this.caches = resources.caches();
    this.executor = system.executionContext();
    this.wakeups = new Wakeups(Scheduler.on(executor).delayed(QUIET));
    this.readerStates = resources.readerStates();
    this.optionalSteps = resources.optionalSteps();
    this.checkpoints = new OptionalSnapshots(parts.checkpoints(), parts.log(), optionalSteps);
    this.oldEvents =
        new OldEvents(
            checkpoints, this::isRefolding, readerStates, FoldLimits.DEFAULT, HistoryFold.SPACING);
    this.directory =
        new Registry.Directory(
            WaitingLimit.of(system.settings().config()),
            partition.isWhole()
                ? "the node is stopping"
                : partition + " is closing on this node; retry, or use another node");
    this.actors = new ActorDirectory(this, system, partition);
    // These read the database and may fail, so they come before anything that must be released.
    this.options = new LinearizableOptions(parts.log(), parts.replicas(), this.types);
    this.conflicts = new ConflictWatch(this);
    this.hooks = extensions.hooks(this, system.settings().config());
    this.commandHook = extensions.commandHook(this, partition);
    this.preloader = new Preloader(this::hasSnapshots, this::preload, executor);
    // An entity's weight includes its events.
    long bytes = budget.bytes(Share.ENTITIES) + budget.bytes(Share.EVENTS);
    EntityCache.Limits limits =
        new EntityCache.Limits(settings.maxLive(), bytes, settings.idleTime());
    this.registry =
        system.systemActorOf(
            Registry.create(this::actor, this::unseen, limits, caches, directory),
            shared.registryName,
            Props.empty());
    this.creations = new BulkCreations(directory, limits, executor, this::actor, this::created);
    // The listener comes first, so that each row is either dispatched or already stored.
    this.dispatchProgress = new DispatchProgress();
    parts.log().addRowListener(this::committed);
    dispatchProgress.begin(parts.log().held());
    parts.replicas().onFrontier(this::frontierMoved);
    frontierMoved();
    if (commandHook != null) {
      commandHook.start();
      shared.every(TICK, commandHook::tick);
    }
    shared.countHookCalls();
    shared.every(TICK, this::tick);
    Duration sweep = settings.idleTime().dividedBy(2);
    shared.every(sweep.compareTo(SWEEP) < 0 ? sweep : SWEEP, this::sweep);
    EntityResources.View view = shared;
    this.stopped =
        directory.terminated.whenComplete((_, _) -> {
          sequencer.close();
          actors.close();
          view.close();
        });
  }

  /** Sends a message to the registry; returns false if that has stopped and may have missed it. */
  private boolean tell(Registry.Msg message) {
    if (!directory.isClosed) {
      registry.tell(message);
    }
    return !directory.isClosed;
  }

  private void tick() {
    conflicts.tick();
    readerStates.expire();
    if (hooks != null) {
      hooks.tick();
    }
  }

  private void sweep() {
    wakeups.wakeAll();
    actors.stopIdle();
    if (!directory.slots.isEmpty()) {
      settleAgain();
    }
  }

  /** Signals that events may leave memory. */
  void settleAgain() {
    if (isFrontierNotified.compareAndSet(false, true)) {
      tell(new Registry.Sweep(this::newestFrontier));
    }
  }

  /** Returns the newest frontier and re-enables notifications. */
  private Frontier newestFrontier() {
    isFrontierNotified.set(false);
    return dispatchProgress.frontier();
  }

  private Mailbox.@Nullable Actor actor(EntityHandle handle, ActorState state) {
    String key = handle.key;
    EntityType<?, ?, ?> type = types.get(Keys.typeOf(key));
    if (type == null) {
      throw new IllegalStateException("entity type not found for '" + key + "'");
    }
    return EntityProcessor.create(type, Keys.idOf(key), this, handle, state);
  }

  private void created(List<Registry.Stopped> entities) {
    if (!tell(new Registry.Created(entities))) {
      entities.forEach(entity -> directory.slots.remove(entity.handle().key, entity.handle()));
    }
  }

  private void unseen(String key) {
    conflicts.unseen(key);
  }

  /** Dispatches committed rows to the live entities; runs on the commit thread. */
  private void committed(List<LogRow> rows) {
    List<EntityHandle> touched = new ArrayList<>(rows.size());
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event) {
        if (isErased(event.key())) {
          conflicts.conflicts(event.key(), false);
          directory.failing.remove(event.key());
        } else if (!row.origin().equals(self()) && isTooLate(event)) {
          oldEvents.invalidate(event.key());
        }
        EntityHandle handle = directory.slots.get(event.key());
        if (handle != null) {
          handle.committed(LoggedEvent.of(row, event), parts.log().self());
          if (!handle.cacheEntry.isLeaving()) {
            touched.add(handle);
          }
        } else {
          preloader.committed(event);
          if (Preloader.sequence(event) > 1) {
            // Devices and indexes read an entity after each change, and would fold it each time.
            coldReads.used(event.key());
          }
        }
        sequencer.committed(event.key());
        actors.changed(event.key(), !row.origin().equals(self()));
      }
    }
    wakeups.committed(touched);
    conflicts.committed(rows);
    if (hooks != null) {
      hooks.committed(rows);
    }
    if (commandHook != null) {
      commandHook.committed(rows);
    }
    if (dispatchProgress.add(rows)) {
      tellFrontier();
    }
  }

  /** Returns whether an event precedes final ones, because its replica broke its watermark. */
  private boolean isTooLate(LogEntry.Event event) {
    EventRecord known = event.known();
    try {
      HybridTimestamp time =
          known != null ? known.time() : EventRecordCodec.timeOf(event.encoded());
      return time.compareTo(frontier().finalTime()) <= 0;
    } catch (WireException unreadable) {
      return false; // the entity reports it when it is loaded
    }
  }

  private boolean hasSnapshots(String key) {
    EntityType<?, ?, ?> type = types.get(Keys.typeOf(key));
    return type != null && type.states() != null;
  }

  private CompletionStage<Boolean> preload(String key) {
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    give(key, new EntityMsg.Query<>(_ -> true, loaded, true));
    return loaded.orTimeout(settings.askTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private void tellFrontier() {
    Frontier frontier = dispatchProgress.frontier();
    directory.waiting.forEach(handle -> handle.frontierMoved(frontier));
    finalTimeWaits.advance(frontier.finalTime());
    if (hooks != null) {
      executor.execute(hooks::turn);
    }
  }

  /** Requests that a time becomes final, and waits for that; without a limit, until the stop. */
  public CompletionStage<?> awaitFinal(HybridTimestamp time, @Nullable Duration limit) {
    if (time.compareTo(frontier().finalTime()) > 0) {
      parts.replicas().hurryFinality(time);
    }
    return finalTimeWaits.await(time, limit);
  }

  private void frontierMoved() {
    Frontier known = parts.replicas().frontier();
    if (dispatchProgress.offer(known, parts.log().held())) {
      tellFrontier();
    }
  }

  /** Sends work to an entity, and loads the entity if it is not in memory. */
  public void give(String key, EntityMsg.Work work) {
    String refusal = refusal(key, work);
    if (refusal != null) {
      work.response().completeExceptionally(new EntityUnavailableException(refusal, null));
      return;
    }
    if (isErased(key)) {
      if (!sequencer.intercepts(key, work)) {
        work.response().completeExceptionally(EntityErrors.erased(parts.log(), key));
      }
      return;
    }
    if (actors.intercepts(key, work) || sequencer.intercepts(key, work)) {
      return;
    }
    EntityHandle handle = directory.slot(key);
    if (handle == null
        || handle.cacheEntry.isLeaving()
        || directory.inFlight.any(key)
        || !handle.give(work)) {
      directory.inFlight.sent(key);
      if (!tell(new Registry.Deliver(key, work))) {
        directory.turnAway(work);
      }
    }
  }

  /**
   * Returns why a new command is refused, or null. Recovered writes were acknowledged, and cannot
   * be.
   */
  private @Nullable String refusal(String key, EntityMsg.Work work) {
    EntityMsg.Work write = work instanceof EntityMsg.Hold hold ? hold.write() : work;
    return write instanceof EntityMsg.Run || write instanceof EntityMsg.Decide
        ? options.refusal(key)
        : null;
  }

  public LinearizableOptions options() {
    return options;
  }

  /** Estimates how many requests wait for an entity. */
  int waiting(String key) {
    int inTransit = directory.inFlight.count(key);
    EntityHandle handle = directory.slots.get(key);
    return Math.min(directory.maxWaiting, inTransit + (handle == null ? 0 : handle.pending.size()));
  }

  /** Works like {@link #give}, but does not keep a new entity in memory. */
  void giveInBulk(String key, EntityMsg.Write write) {
    if (actors.handles(key)
        || sequencer.handles(key)
        || refusal(key, write) != null
        || parts.log().mayHave(key)
        || !creations.offer(key, write)) {
      give(key, write);
    }
  }

  /** Returns whether an entity is erased; from memory. */
  public boolean isErased(String key) {
    return parts.log().isErased(key);
  }

  /** Erases an entity. From then on, requests get only the erasure record. */
  CompletionStage<EventRecord> erase(String key, String reason) {
    CompletableFuture<EventRecord> response = new CompletableFuture<>();
    give(key, new EntityMsg.Erase(reason, response));
    return response.orTimeout(settings.askTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the types that are hosted, by name. */
  public Map<String, EntityType<?, ?, ?>> types() {
    return types;
  }

  /** Returns the services that the node's entities depend on. */
  public EntityEnvironment parts() {
    return parts;
  }

  /** Returns the count of commands and reads that are in flight. */
  public Backlog backlog() {
    return backlog;
  }

  ActorDirectory actors() {
    return actors;
  }

  public boolean isStopping() {
    return isStopping;
  }

  public CommandOrder sequencer() {
    return sequencer;
  }

  public DispatchProgress dispatchProgress() {
    return dispatchProgress;
  }

  public Registry.Directory directory() {
    return directory;
  }

  public EntityEnvironment.Settings settings() {
    return settings;
  }

  /**
   * Returns the keys of entities with conflicts that wait for a person, as far as they are known.
   */
  public List<String> conflicted() {
    return conflicts.conflicted();
  }

  /** See {@link dev.converge.replica.membership.state.ReplicasHost#recover}. */
  public CompletionStage<Dot> recover(
      String key, EventRecord former, OriginId name, @Nullable CausalContext seen) {
    if (Erased.isErased(former) || (isErased(key) && !Erased.isRecord(former))) {
      return CompletableFuture.completedFuture(former.dot()); // erased events are not recovered
    }
    recoveredType(key);
    if (Erased.isRecord(former)) {
      return ErasureRecovery.run(this, key, former);
    }
    return recover(new LostWrite(key, List.of(former), name, seen), work -> give(key, work))
        .thenApply(result -> result.written().get(0));
  }

  /** Prepares the recovery of a write, and passes it to its entity or to a batch's coordinator. */
  CompletionStage<EntityAnswer<Object>> recover(
      LostWrite lost, Consumer<EntityMsg.Write> receiver) {
    EntityType<?, ?, ?> type = recoveredType(lost.key());
    CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();
    floorEvents
        .of(type, lost.key(), shared.blocking)
        .whenComplete((belowFloor, error) -> {
          if (error != null) {
            response.completeExceptionally(error);
            return;
          }
          EventRecovery.Past past = new EventRecovery.Past(lost.seen(), belowFloor);
          receiver.accept(
              new EntityMsg.Recover(
                  lost.events(), lost.name(), past, response, new WriteProgress()));
        });
    return response.orTimeout(settings.askTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the type of an entity whose lost events are recovered. */
  EntityType<?, ?, ?> recoveredType(String key) {
    EntityType<?, ?, ?> type = types.get(Keys.typeOf(key));
    if (type == null) {
      throw new EntityUnavailableException(
          "the entity type of '"
              + key
              + "' is not hosted on this node; deploy it, or delete the former"
              + " incarnation's database (attic)",
          null);
    }
    return type;
  }

  /** Evicts live entities so that they reload, after an import replaced all stored data. */
  public void imported() {
    dispatchProgress.begin(parts.log().held());
    if (hooks != null) {
      hooks.imported();
    }
    reload();
  }

  /** Evicts live entities, so that they are folded again from storage. */
  public void reload() {
    oldEvents.dataChanged();
    stateReader.replaced();
    tell(new Registry.Replaced());
    actors.allChanged();
    if (commandHook != null) {
      commandHook.reloaded();
    }
  }

  /** Returns the dots of an entity that are stored here, including compacted ones. */
  public CompletionStage<VersionVector> dots(String key) {
    if (isErased(key) || !types.containsKey(Keys.typeOf(key))) {
      return dotsOfRows(key);
    }
    CompletableFuture<VersionVector> folded = new CompletableFuture<>();
    give(key, new EntityMsg.Query<>(live -> live.version(), folded));
    // The fold lacks the events that are parked or deferred.
    return folded
        .orTimeout(settings.askTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .thenCombine(dotsOfRows(key), VersionVector::merge);
  }

  private CompletionStage<VersionVector> dotsOfRows(String key) {
    return CompletableFuture.supplyAsync(
        () -> {
          VersionVector dots = VersionVector.empty();
          for (LoggedEvent row : EntityStorage.rows(parts.log(), key, 0)) {
            Dot dot = row.record().dot();
            dots = dots.with(dot.replica(), Math.max(dot.sequence(), dots.get(dot.replica())));
          }
          return dots;
        },
        shared.blocking);
  }

  OldEvents oldEvents() {
    return oldEvents;
  }

  public ColdReads coldReads() {
    return coldReads;
  }

  int setAsideOf(String key) {
    return conflicts.setAsideOf(key);
  }

  boolean isConflicted(String key) {
    return conflicts.isConflicted(key);
  }

  /**
   * Runs a read of the {@link #oldEvents}. Blocks.
   *
   * @throws EntityUnavailableException if the journal cannot be read now
   * @throws EntityErasedException if the entity is erased
   * @throws dev.converge.pekko.EntityDamagedException if one of its rows is damaged
   */
  <C, E, S, A> A readOld(
      EntityType<C, E, S> type, String key, Function<EntityStorage<S, E>, A> read) {
    EntityStorage<S, E> archive = storage(type, key);
    try {
      return read.apply(archive);
    } catch (JournalException | UnreadableException | JournalFold.TooLargeException e) {
      throw isErased(key) ? EntityErrors.erased(log(), key) : EntityErrors.unreadable(e);
    }
  }

  /**
   * Stops the hooks, which read entities, then lets all entities leave memory, and releases the
   * registry, the timers and this runtime's part of the shared resources.
   */
  public CompletableFuture<Done> stop() {
    isStopping = true;
    finalTimeWaits.stop();
    conflicts.saveList();
    CompletionStage<Void> first =
        hooks == null ? CompletableFuture.completedFuture(null) : hooks.stop();
    first.thenRun(() -> tell(new Registry.StopAll()));
    return stopped.copy();
  }

  /** Signals that an entity's rows have been repaired. */
  public CompletableFuture<Done> repaired(String key) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    oldEvents.dataChanged();
    if (!tell(new Registry.Repaired(key, done))) {
      done.complete(Done.getInstance());
    }
    return done.whenComplete((_, _) -> stateReader.repaired(key));
  }

  @Override
  public StateReader stateReader() {
    return stateReader;
  }

  @Override
  public ReplicaId self() {
    return parts.log().self();
  }

  @Override
  public HybridClock clock() {
    return parts.clock();
  }

  @Override
  public ReplicaLog log() {
    return parts.log();
  }

  @Override
  public CheckpointStore checkpoints() {
    return checkpoints;
  }

  @Override
  public OptionalSteps optionalSteps() {
    return optionalSteps;
  }

  /** Returns the storage of an entity that need not be in memory. */
  <E, S> EntityStorage<S, E> storage(EntityType<?, E, S> type, String key) {
    return EntityStorage.of(type, key, log(), checkpoints, optionalSteps);
  }

  @Override
  public boolean isRefolding(String key) {
    return directory.refolding.contains(key);
  }

  @Override
  public WriteTraces traces() {
    return parts.traces();
  }

  @Override
  public CompletionStage<Void> write(String key, List<EventRecord> events) {
    return log().write(key, events);
  }

  @Override
  public boolean isInSet() {
    return parts.replicas().set() != null;
  }

  @Override
  public Frontier frontier() {
    return dispatchProgress.frontier();
  }

  @Override
  public long holdBehind(EntityType<?, ?, ?> type, String key) {
    HookRunner all = hooks;
    long ofCommands = Math.min(sequencer.holdBehind(key), awaited.holdBehind(key));
    return Math.min(ofCommands, all == null ? Long.MAX_VALUE : all.holdBehind(type));
  }

  @Override
  public void conflicts(String key, boolean open) {
    conflicts.conflicts(key, open);
  }

  @Override
  public boolean setAside(String key, int events) {
    return conflicts.setAside(key, isErased(key) ? 0 : events);
  }

  /** Returns the number of undecided events that are set aside, by the key of their entity. */
  public Map<String, Integer> setAside() {
    return conflicts.setAside();
  }

  /** Returns null if no type has one. */
  public @Nullable CommandHook commandHook() {
    return commandHook;
  }

  @Nullable Settlements settlements() {
    return settlements;
  }

  /** See {@link ConflictWatch#warning}. */
  public Optional<String> conflictScanWarning() {
    return conflicts.warning();
  }

  @Override
  public boolean failing(String key, @Nullable String why) {
    if (why == null || isErased(key)) {
      directory.failing.remove(key);
      return false;
    }
    return directory.failing.size() < MAX_FAILING && directory.failing.put(key, why) == null;
  }

  @Override
  public HandlerChecks handlerChecks(String type) {
    return directory.checks.computeIfAbsent(type, _ -> new HandlerChecks());
  }

  @Override
  public void waitsForFrontier(EntityHandle handle, boolean waits) {
    if (waits) {
      directory.waiting.add(handle);
    } else {
      directory.waiting.remove(handle);
    }
  }

  @Override
  public boolean hasRoomToFollow(long bytes) {
    if (bytes <= SMALL_ENTITY_BYTES) {
      return true;
    }
    long followed = caches.followedBytes(SMALL_ENTITY_BYTES);
    return followed == 0 || followed + bytes <= budget.bytes(Share.ENTITIES) / 2;
  }

  public EntityResources.View shared() {
    return shared;
  }

  /** Returns the lifetimes of the types that have one, by their names. */
  public Map<String, EntityLifetime<?, ?>> lifetimes() {
    return lifetimes;
  }

  /** Returns whether neither its definition nor the configuration lets a type be compacted. */
  public boolean keepsHistory(EntityType<?, ?, ?> type) {
    return type.keepsHistory() && !lifetimes.containsKey(type.name());
  }

  /** Returns the node's memory budget. */
  MemoryBudget budget() {
    return budget;
  }

  @Override
  public long tailBytes() {
    long each = budget.bytes(Share.EVENTS) / Math.max(1, caches.unsettled());
    return Math.clamp(each, MIN_TAIL_BYTES, MAX_TAIL_BYTES);
  }

  @Override
  public Executor blocking() {
    return shared.blocking;
  }

  @Override
  public Executor longFolds() {
    return shared.longFolds;
  }

  @Override
  public Executor largeLoads() {
    return shared.largeLoads;
  }

  @Override
  public Executor longLoads() {
    return shared.longLoads;
  }

  @Override
  public VersionVector ownFloor() {
    return parts.replicas().ownFloor();
  }

  /** Returns the hooks; null if no type has one. */
  public @Nullable HookRunner hooks() {
    return hooks;
  }

  /** Returns the executor for user callbacks, which must not block. */
  public Executor executor() {
    return executor;
  }

  @Override
  public long checkpointEvents() {
    return settings.checkpointEvents();
  }

  @Override
  public Duration checkpointInterval() {
    return settings.checkpointInterval();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Statistics of the live entities. */
  public record Census(
      int live, int notSettled, Map<String, Long> parked, Map<String, List<String>> late) {}

  public Census census() {
    int notSettled = 0;
    Map<String, Long> parked = new TreeMap<>();
    Map<String, List<String>> late = new TreeMap<>();
    List<EntityHandle> slots = new ArrayList<>(directory.slots.values());
    for (EntityHandle handle : slots) {
      notSettled += handle.inbox.hasRows() || handle.status.unsettled() != null ? 1 : 0;
      if (handle.status.parked() > 0) {
        parked.put(Keys.shown(handle.key), handle.status.parked());
      }
      if (!handle.status.cameTooLate().isEmpty()) {
        late.put(
            Keys.shown(handle.key),
            handle.status.cameTooLate().stream().map(Dot::toString).toList());
      }
    }
    return new Census(slots.size(), notSettled, parked, late);
  }
}
