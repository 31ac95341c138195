package dev.converge.replica.entity;

import dev.converge.entity.internal.value.HandlerChecks;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.threads.BatchingExecutor;
import dev.converge.replica.threads.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The local registry of live entities. It finds the actor of a key, starts it if there is none, and
 * evicts idle ones. It does not depend on other nodes, so it works in any state of the cluster.
 *
 * <p>Work for an entity that is leaving memory waits, and then loads it again. When an entity stops
 * because of a failure, all its pending requests fail with the cause. An entity with a damaged
 * journal stays down until it is repaired.
 */
public final class Registry extends AbstractBehavior<Registry.Msg> {
  private static final Logger LOG = Loggers.of(Registry.class);

  /** The most entities remembered as damaged or incompatible; a deploy can affect all of them. */
  private static final int MAX_DOWN = 10_000;

  private final Consumer<String> unseen;
  private final int maxLive;
  private final Directory directory;
  private final EntityCache cache;
  private final EntityCacheGroup group;

  /** The repairs that wait for their entity to leave memory. */
  private final List<Repaired> repairs = new ArrayList<>();

  /** A message to the registry. */
  public sealed interface Msg {}

  /**
   * Work for the entity with the given key.
   *
   * @param key the entity's type and id
   * @param message the work
   */
  public record Deliver(String key, EntityMsg.Work message) implements Msg {}

  /**
   * A signal that stored data was replaced: all entities leave memory, and their waiters keep
   * waiting.
   */
  public record Replaced() implements Msg {}

  /**
   * A periodic signal: entities check the frontier, and idle ones leave memory.
   *
   * @param frontier supplies the newest frontier when the message is handled
   */
  public record Sweep(Supplier<Frontier> frontier) implements Msg {}

  /**
   * A signal that an entity's stored data was repaired: it leaves memory, so that it is loaded
   * again.
   *
   * @param key the entity's type and id
   * @param done completed when the entity accepts requests
   */
  public record Repaired(String key, CompletableFuture<Done> done) implements Msg {}

  /** A request to let all entities leave memory, and then to stop the registry. */
  public record StopAll() implements Msg {}

  /** The last message: all that was sent before the directory closed has been handled. */
  private record Terminate() implements Msg {}

  record Stopped(EntityHandle handle, ActorState state) implements Msg {}

  /** Entities of {@link BulkCreations} that have stopped. */
  record Created(List<Stopped> entities) implements Msg {}

  /** Memory is over its limit, or a deferred entity may be able to start. */
  private record Balance() implements Msg {}

  /** A shared view of the live entities. Thread-safe. */
  public static final class Directory {
    final Map<String, EntityHandle> slots = new ConcurrentHashMap<>();
    public final Map<String, String> damaged = new ConcurrentHashMap<>();

    /** The entities on which their type's code failed last time, with the error. */
    public final Map<String, String> failing = new ConcurrentHashMap<>();

    /** The checks of each type's event handler. */
    public final Map<String, HandlerChecks> checks = new ConcurrentHashMap<>();

    /** The entities that the deployed code cannot rebuild, with the reason. */
    public final Map<String, String> incompatible = new ConcurrentHashMap<>();

    /** The entities whose snapshots are being replaced, and which therefore write none. */
    public final Set<String> refolding = ConcurrentHashMap.newKeySet();

    /** The estimated heap of all live entities. */
    final AtomicLong bytes = new AtomicLong();

    /** The number of live entities that are not leaving, as of the last balance. */
    final AtomicLong live = new AtomicLong();

    /** The live entities that have something to do when the frontier moves. */
    final Set<EntityHandle> unsettled = ConcurrentHashMap.newKeySet();

    final InFlightCounts inFlight = new InFlightCounts();

    /** The entities that need immediate frontier updates. */
    final Set<EntityHandle> waiting = ConcurrentHashMap.newKeySet();

    /** Completes when the registry has stopped. */
    final CompletableFuture<Done> terminated = new CompletableFuture<>();

    /** True once messages may no longer reach the registry, so that senders must answer them. */
    volatile boolean isClosed;

    /** True once no further entity may start. */
    volatile boolean isStopping;

    private final String stopMessage;

    /** See {@link WaitingLimit}. */
    public final int maxWaiting;

    /** Creates an empty directory; {@code stopMessage} is the error for work during a stop. */
    Directory(int maxWaiting, String stopMessage) {
      this.maxWaiting = maxWaiting;
      this.stopMessage = stopMessage;
    }

    /** Answers work that arrives during or after a stop. */
    void turnAway(EntityMsg.Work work) {
      if (work instanceof EntityMsg.Subscribe subscribe) {
        subscribe.response().complete(Done.getInstance());
      } else {
        refuse(work, stopMessage);
      }
    }

    /** Returns the slot of a live entity, or null. */
    @Nullable EntityHandle slot(String key) {
      return slots.get(key);
    }
  }

  private Registry(
      ActorContext<Msg> context,
      BiFunction<EntityHandle, ActorState, Mailbox.@Nullable Actor> entities,
      Consumer<String> unseen,
      EntityCache.Limits limits,
      EntityCacheGroup group,
      Directory directory) {
    super(context);
    this.unseen = unseen;
    this.maxLive = limits.maxLive();
    this.directory = directory;
    this.group = group;
    ActorRef<Msg> self = context.getSelf();
    EntityCache.Owner owner =
        new EntityCache.Owner() {
          @Override
          public Mailbox.@Nullable Actor actor(EntityHandle handle, ActorState state) {
            return entities.apply(handle, state);
          }

          @Override
          public void stopped(EntityHandle handle, ActorState state) {
            self.tell(new Stopped(handle, state));
          }

          @Override
          public void needsBalance() {
            self.tell(new Balance());
          }
        };
    Executor turns =
        new BatchingExecutor(
            Scheduler.on(context.getExecutionContext()),
            Runtime.getRuntime().availableProcessors());
    this.cache = new EntityCache(limits, group, directory, turns, owner);
    group.join(cache);
  }

  /**
   * Returns a registry that creates the actors of entities with {@code entities}.
   *
   * @param unseen is notified of an entity that stopped before it had taken in all of its rows
   */
  static Behavior<Msg> create(
      BiFunction<EntityHandle, ActorState, Mailbox.@Nullable Actor> entities,
      Consumer<String> unseen,
      EntityCache.Limits limits,
      EntityCacheGroup group,
      Directory directory) {
    return Behaviors.setup(
        context -> new Registry(context, entities, unseen, limits, group, directory));
  }

  @Override
  public Receive<Msg> createReceive() {
    return newReceiveBuilder()
        .onMessage(Deliver.class, this::onDeliver)
        .onMessage(Replaced.class, this::onReplaced)
        .onMessage(Sweep.class, this::onSweep)
        .onMessage(Stopped.class, this::onStopped)
        .onMessage(Created.class, this::onCreated)
        .onMessage(Balance.class, this::onBalance)
        .onMessage(Repaired.class, this::onRepaired)
        .onMessage(StopAll.class, this::onStopAll)
        .onMessage(Terminate.class, _ -> Behaviors.stopped())
        .onSignal(PostStop.class, _ -> onPostStop())
        .build();
  }

  private Behavior<Msg> onDeliver(Deliver deliver) {
    deliver(deliver.key(), deliver.message());
    directory.inFlight.arrived(deliver.key());
    cache.balance();
    return this;
  }

  private void deliver(String key, EntityMsg.Work work) {
    if (directory.isStopping) {
      directory.turnAway(work);
      return;
    }
    EntityHandle handle = directory.slot(key);
    if (handle == null) {
      String damage = directory.damaged.get(key);
      if (damage != null) {
        work.response().completeExceptionally(new EntityDamagedException(damage));
        return;
      }
      String incompatibility = directory.incompatible.get(key);
      if (incompatibility != null) {
        work.response().completeExceptionally(new IncompatibleDataException(incompatibility, null));
        return;
      }
      handle = cache.admit(key);
      if (handle == null) {
        refuse(
            work,
            "the limit of "
                + maxLive
                + " entities in memory is reached and all are busy; retry later");
        return;
      }
    }
    if (!handle.cacheEntry.isLeaving() && handle.give(work)) {
      return;
    }
    if (cache.hold(handle, work)) {
      directory.inFlight.sent(key);
    } else {
      work.response().completeExceptionally(WaitingLimit.exceeded(key));
    }
  }

  private Behavior<Msg> onBalance(Balance balance) {
    cache.balanceOnRequest();
    return this;
  }

  private Behavior<Msg> onReplaced(Replaced replaced) {
    directory.incompatible.clear();
    directory.slots.values().forEach(cache::leave);
    return this;
  }

  private Behavior<Msg> onSweep(Sweep sweep) {
    Frontier frontier = sweep.frontier().get();
    cache.expire();
    cache.balance();
    for (EntityHandle handle : directory.unsettled) {
      if (!handle.cacheEntry.isLeaving()) {
        handle.frontierMoved(frontier);
      }
    }
    return this;
  }

  private Behavior<Msg> onStopped(Stopped stopped) {
    remove(stopped);
    cache.balance();
    closeIfStopped();
    return this;
  }

  private Behavior<Msg> onCreated(Created created) {
    created.entities().forEach(this::remove);
    cache.balance();
    closeIfStopped();
    return this;
  }

  private void remove(Stopped stopped) {
    EntityHandle handle = stopped.handle();
    ActorState state = stopped.state();
    // Unfinished work is in transit from now on, so that no bulk write takes the slot before it.
    directory.inFlight.sent(handle.key);
    List<EntityMsg.Work> held = cache.removed(handle, state);
    handle.inbox.close();
    RuntimeException reason = state.reason;
    boolean continues = state.fenced || (state.clean && reason == null);
    List<EntityMsg.Work> again = continues ? unfinished(handle, state) : List.of();
    if (reason instanceof EntityDamagedException) {
      LOG.error(
          "{} is unavailable until it is repaired; other entities are not affected: {}",
          handle.key,
          reason.getMessage());
      remember(directory.damaged, handle.key, reason);
    }
    if (reason instanceof IncompatibleDataException) {
      LOG.error("{}", reason.getMessage());
      remember(directory.incompatible, handle.key, reason);
    }
    if (!continues) {
      RuntimeException why =
          reason != null
              ? reason
              : new EntityUnavailableException(
                  "the entity stopped before it responded; see the node's log", null);
      handle.pending.forEach(response -> response.completeExceptionally(why));
    }
    for (Repaired repaired : List.copyOf(repairs)) {
      if (repaired.key().equals(handle.key)) {
        repairs.remove(repaired);
        endRepair(repaired);
      }
    }
    // After the handle is removed, so that later commits see that the entity is not live.
    if (!continues || handle.inbox.hasRows() || state.hasUnfoldedRows) {
      unseen.accept(handle.key);
    }
    again.forEach(work -> deliver(handle.key, work));
    for (EntityMsg.Work work : held) {
      deliver(handle.key, work);
      directory.inFlight.arrived(handle.key);
    }
    directory.inFlight.arrived(handle.key);
  }

  /** Records why an entity stays down. One beyond the limit fails again at each request instead. */
  private static void remember(Map<String, String> down, String key, RuntimeException reason) {
    if (down.size() < MAX_DOWN) {
      down.put(key, String.valueOf(reason.getMessage()));
    }
  }

  /** Returns the work that a stopped actor left unanswered, for its successor. */
  private List<EntityMsg.Work> unfinished(EntityHandle handle, ActorState state) {
    List<EntityMsg.Work> again = new ArrayList<>();
    for (EntityMsg.Work work : state.committing) {
      if (work instanceof EntityMsg.Write write
          && state.fenced
          && !write.progress().mayRetryAfterFence()) {
        refuse(
            work, "the journal rejected the write twice as too old; the node may have been paused");
      } else {
        again.add(work);
      }
    }
    again.addAll(state.backlog);
    again.addAll(state.waiters);
    state.feeds.forEach(feed -> again.add(new EntityMsg.Subscribe(feed)));
    for (List<EntityMsg.Work> more = handle.inbox.take(); !more.isEmpty(); ) {
      again.addAll(more);
      more = handle.inbox.take();
    }
    again.removeIf(work -> work.response().isDone());
    return again;
  }

  private Behavior<Msg> onRepaired(Repaired repaired) {
    EntityHandle handle = directory.slot(repaired.key());
    if (handle == null) {
      endRepair(repaired);
      return this;
    }
    repairs.add(repaired);
    cache.leave(handle);
    return this;
  }

  private void endRepair(Repaired repaired) {
    directory.damaged.remove(repaired.key());
    directory.incompatible.remove(repaired.key());
    repaired.done().complete(Done.getInstance());
  }

  private Behavior<Msg> onStopAll(StopAll stop) {
    directory.isStopping = true;
    directory.slots.values().forEach(cache::leave);
    closeIfStopped();
    return this;
  }

  private void closeIfStopped() {
    if (directory.isStopping && directory.slots.isEmpty() && !directory.isClosed) {
      directory.isClosed = true;
      getContext().getSelf().tell(new Terminate());
    }
  }

  /** Also stops the entities, which are still there if the actor system terminates. */
  private Behavior<Msg> onPostStop() {
    directory.isStopping = true;
    directory.isClosed = true;
    group.leave(cache);
    try {
      cache.abort();
    } finally {
      directory.terminated.complete(Done.getInstance());
    }
    return this;
  }

  private static void refuse(EntityMsg.Work work, String why) {
    work.response().completeExceptionally(new EntityUnavailableException(why, null));
  }
}
