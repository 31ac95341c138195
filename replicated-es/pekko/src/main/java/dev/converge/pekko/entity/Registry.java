package dev.converge.pekko.entity;

import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.slf4j.LoggerFactory;

/**
 * The local registry: finds the live actor of a key, wakes it if there is none, lets idle ones go.
 * Knows nothing of other nodes, so it works whatever the cluster does.
 *
 * <p>Idle entities are evicted in the {@link EvictionOrder} while memory is over its limit. Busy
 * ones cannot be, so only a limited number of cold entities start at once and the others wait.
 *
 * <p>While an entity is leaving memory, what comes for it waits and wakes it again. When one stops
 * by a failure, everybody who waits for its answer is told why; one whose journal is damaged stays
 * down until it is repaired.
 */
public final class Registry extends AbstractBehavior<Registry.Msg> {
  private static final Logger LOG = LoggerFactory.getLogger(Registry.class);

  /** The most messages queued for an entity that is leaving memory; further ones are refused. */
  private static final int MAX_WAITING = 1_000;

  /** The number of entities that may load at once even while memory is over its limit. */
  private static final int MIN_ARRIVING = 8;

  /** The most busy entities passed in one search for memory to free. */
  private static final int MAX_BUSY = 100;

  private final BiFunction<String, EntityHandle, Mailbox.@Nullable Actor> entities;
  private final Consumer<String> unseen;
  private final Limits limits;
  private final Directory directory;
  private final ActorRef<Msg> self;
  private final Executor executor;

  /** The started entities that are not leaving. */
  private final EvictionOrder order;

  /** The entities that have work, and wait for memory before their actor starts. */
  private final Set<EntityHandle> deferred = new LinkedHashSet<>();

  /** The started entities that are still loading or storing for their first requests. */
  private final AtomicInteger arriving = new AtomicInteger();

  /** True while a {@link Balance} message is on its way. */
  private final AtomicBoolean balanceTold = new AtomicBoolean();

  private volatile boolean hasDeferred;

  /** The part of the directory's bytes that is about to be freed. */
  private volatile long leavingBytes;

  private final List<CompletableFuture<Done>> stopping = new ArrayList<>();

  /** The repairs that wait for their entity to leave memory. */
  private final List<Repaired> repairs = new ArrayList<>();

  /**
   * The limits of live entities.
   *
   * @param maxLive their number
   * @param bytes their estimated heap
   * @param idleTime after so long without work an entity leaves memory
   */
  record Limits(int maxLive, long bytes, Duration idleTime) {
    /** Returns about how many small entities fit. */
    int capacity() {
      return (int) Math.min(maxLive, bytes / EntityHandle.BASE_BYTES);
    }
  }

  /** A message to the registry. */
  public sealed interface Msg {}

  /**
   * Work for the entity with the given key.
   *
   * @param key type and id
   * @param message what it shall get
   */
  public record Deliver(String key, EntityMsg.Work message) implements Msg {}

  /**
   * A signal that stored data was replaced: all entities leave memory, and their waiters keep
   * waiting.
   */
  public record Replaced() implements Msg {}

  /**
   * Time has passed: entities look at the frontier, and idle ones leave memory.
   *
   * @param frontier the newest when it is looked at
   */
  public record Sweep(Supplier<Frontier> frontier) implements Msg {}

  /**
   * An entity's stored data was repaired: it leaves memory, so that it is loaded again.
   *
   * @param key type and id
   * @param done completed when it can be asked
   */
  public record Repaired(String key, CompletableFuture<Done> done) implements Msg {}

  /**
   * Let all entities leave memory.
   *
   * @param done completed when the last is gone
   */
  public record StopAll(CompletableFuture<Done> done) implements Msg {}

  private record Stopped(EntityHandle slot) implements Msg {}

  /** Memory is over its limit, or a deferred entity may be able to start. */
  private record Balance() implements Msg {}

  /** A shared view of the live entities. Thread-safe. */
  public static final class Directory {
    final Map<String, EntityHandle> slots = new ConcurrentHashMap<>();
    final Map<String, String> damaged = new ConcurrentHashMap<>();

    /** The entities on which their type's code failed last time, with the error. */
    final Map<String, String> failing = new ConcurrentHashMap<>();

    /** The entities that the deployed code cannot rebuild, with the reason. */
    final Map<String, String> incompatible = new ConcurrentHashMap<>();

    /** The entities whose checkpoints are being replaced, and which therefore write none. */
    final Set<String> refolding = ConcurrentHashMap.newKeySet();

    /** The estimated heap of all live entities. */
    final AtomicLong bytes = new AtomicLong();

    /** The live entities that have something to do when the frontier moves. */
    final Set<EntityHandle> unsettled = ConcurrentHashMap.newKeySet();

    final InFlightCounts underway = new InFlightCounts();

    /** The entities that need immediate frontier updates. */
    final Set<EntityHandle> waiting = ConcurrentHashMap.newKeySet();

    /** Returns the slot of a live entity, or null. */
    @Nullable EntityHandle slot(String key) {
      return slots.get(key);
    }
  }

  private Registry(
      ActorContext<Msg> context,
      BiFunction<String, EntityHandle, Mailbox.@Nullable Actor> entities,
      Consumer<String> unseen,
      Limits limits,
      Directory directory) {
    super(context);
    this.entities = entities;
    this.unseen = unseen;
    this.limits = limits;
    this.directory = directory;
    this.self = context.getSelf();
    this.executor = context.getExecutionContext();
    this.order = new EvictionOrder(limits.capacity());
  }

  /**
   * Returns a registry that makes the actor of a key, with its slot, by {@code entities}.
   *
   * @param unseen is told of an entity that stopped before it had taken in all of its rows
   */
  static Behavior<Msg> create(
      BiFunction<String, EntityHandle, Mailbox.@Nullable Actor> entities,
      Consumer<String> unseen,
      Limits limits,
      Directory directory) {
    return Behaviors.setup(context -> new Registry(context, entities, unseen, limits, directory));
  }

  @Override
  public Receive<Msg> createReceive() {
    return newReceiveBuilder()
        .onMessage(Deliver.class, this::onDeliver)
        .onMessage(Replaced.class, this::onReplaced)
        .onMessage(Sweep.class, this::onSweep)
        .onMessage(Stopped.class, this::onStopped)
        .onMessage(Balance.class, this::onBalance)
        .onMessage(Repaired.class, this::onRepaired)
        .onMessage(StopAll.class, this::onStopAll)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Msg> onDeliver(Deliver deliver) {
    deliver(deliver.key(), deliver.message());
    directory.underway.arrived(deliver.key());
    balance();
    return this;
  }

  private void deliver(String key, EntityMsg.Work work) {
    if (!stopping.isEmpty()) {
      if (work instanceof EntityMsg.Subscribe subscribe) {
        subscribe.answer().complete(Done.getInstance());
      } else {
        refuse(work, "the node is stopping");
      }
      return;
    }
    EntityHandle slot = directory.slot(key);
    if (slot == null) {
      String damage = directory.damaged.get(key);
      if (damage != null) {
        work.answer().completeExceptionally(new EntityDamagedException(damage));
        return;
      }
      String incompatibility = directory.incompatible.get(key);
      if (incompatibility != null) {
        work.answer().completeExceptionally(new IncompatibleDataException(incompatibility, null));
        return;
      }
      if (!makeRoom()) {
        refuse(
            work,
            "all " + limits.maxLive() + " entities that may be in memory are busy; try again");
        return;
      }
      slot = wake(key);
    }
    if (!slot.leaving && slot.give(work)) {
      return;
    }
    if (slot.waiting.size() < MAX_WAITING) {
      directory.underway.sent(key);
      slot.waiting.add(work);
    } else {
      refuse(work, "too many requests at once for this entity; try again");
    }
  }

  /** Makes room for one more entity under the limit by number. */
  private boolean makeRoom() {
    return order.size() + deferred.size() < limits.maxLive()
        || evict(order.victim(Integer.MAX_VALUE));
  }

  private Behavior<Msg> onBalance(Balance balance) {
    balanceTold.set(false);
    balance();
    return this;
  }

  /** Evicts what exceeds the limits, and starts the deferred entities that fit. */
  private void balance() {
    boolean hasEvicted = true;
    while (hasEvicted) {
      hasEvicted = evict(order.surplus()) || (isOverLimit() && evict(order.victim(MAX_BUSY)));
    }
    // Before the count is read: an entity that lowers it later then asks for another call.
    hasDeferred = !deferred.isEmpty();
    Iterator<EntityHandle> next = deferred.iterator();
    while (next.hasNext() && mayStart()) {
      start(next.next());
      next.remove();
    }
    hasDeferred = !deferred.isEmpty();
  }

  private boolean isOverLimit() {
    return directory.bytes.get() - leavingBytes > limits.bytes();
  }

  private boolean mayStart() {
    int count = arriving.get();
    return count < MIN_ARRIVING || (count < limits.capacity() / 4 && !isOverLimit());
  }

  private boolean evict(@Nullable EntityHandle victim) {
    if (victim != null) {
      leave(victim);
    }
    return victim != null;
  }

  private void leave(EntityHandle slot) {
    order.remove(slot);
    slot.leaving = true;
    slot.leavingBytes = slot.bytes;
    countLeaving(slot.leavingBytes);
    if (slot.mailbox == null) {
      deferred.remove(slot);
      slot.clean = true;
      self.tell(new Stopped(slot));
    } else {
      slot.tell(new EntityMsg.Stop());
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only this actor writes it
  private void countLeaving(long bytes) {
    leavingBytes += bytes;
  }

  /** Creates the slot of an entity; {@link #balance} starts its actor. */
  private EntityHandle wake(String key) {
    EntityHandle slot = new EntityHandle(key, directory.bytes);
    directory.slots.put(key, slot);
    deferred.add(slot);
    return slot;
  }

  private void start(EntityHandle slot) {
    arriving.incrementAndGet();
    order.add(slot);
    slot.weighs(EntityHandle.BASE_BYTES);
    Mailbox mailbox = new Mailbox(executor, () -> entities.apply(slot.key, slot), new Turns(slot));
    slot.mailbox = mailbox;
    slot.started(mailbox::tell);
    mailbox.start();
  }

  /** The bookkeeping after each turn of one entity; runs on that entity's turn. */
  private final class Turns implements Mailbox.Listener {
    private final EntityHandle slot;
    private boolean isArriving = true;
    private boolean isUnsettled;

    Turns(EntityHandle slot) {
      this.slot = slot;
    }

    @Override
    public void turnEnded(boolean awaitsJournal) {
      if (isUnsettled != (slot.changed || slot.unsettled != null)) {
        isUnsettled = !isUnsettled;
        if (isUnsettled) {
          directory.unsettled.add(slot);
        } else {
          directory.unsettled.remove(slot);
        }
      }
      // An entity in constant use always awaits the journal, and must not hold up the cold ones.
      boolean hasArrived = (!awaitsJournal || slot.uses >= EvictionOrder.USES_TO_KEEP) && arrive();
      if (((hasArrived && hasDeferred) || (!awaitsJournal && isOverLimit()))
          && balanceTold.compareAndSet(false, true)) {
        self.tell(new Balance());
      }
    }

    private boolean arrive() {
      boolean wasArriving = isArriving;
      if (wasArriving) {
        isArriving = false;
        arriving.decrementAndGet();
      }
      return wasArriving;
    }

    @Override
    public void stopped() {
      arrive();
      self.tell(new Stopped(slot));
    }
  }

  private Behavior<Msg> onReplaced(Replaced replaced) {
    directory.incompatible.clear();
    for (EntityHandle slot : directory.slots.values()) {
      if (!slot.leaving) {
        leave(slot);
      }
    }
    return this;
  }

  private Behavior<Msg> onSweep(Sweep sweep) {
    Frontier frontier = sweep.frontier().get();
    order.expire(limits.idleTime().toNanos(), this::leave);
    balance();
    for (EntityHandle slot : directory.unsettled) {
      if (!slot.leaving) {
        slot.frontierMoved(frontier);
      }
    }
    return this;
  }

  private Behavior<Msg> onStopped(Stopped stopped) {
    EntityHandle slot = stopped.slot();
    directory.slots.remove(slot.key, slot);
    directory.unsettled.remove(slot);
    directory.waiting.remove(slot);
    slot.inbox.close();
    slot.weighs(0);
    order.remove(slot);
    countLeaving(-slot.leavingBytes);
    RuntimeException reason = slot.reason;
    boolean goesOn = slot.fenced || (slot.clean && reason == null);
    List<EntityMsg.Work> again = goesOn ? unanswered(slot) : List.of();
    if (reason instanceof EntityDamagedException) {
      LOG.error(
          "{} stays down until it is repaired; the others go on: {}",
          slot.key,
          reason.getMessage());
      directory.damaged.put(slot.key, String.valueOf(reason.getMessage()));
    }
    if (reason instanceof IncompatibleDataException) {
      LOG.error("{}", reason.getMessage());
      directory.incompatible.put(slot.key, String.valueOf(reason.getMessage()));
    }
    if (!goesOn) {
      RuntimeException why =
          reason != null
              ? reason
              : new EntityUnavailableException(
                  "the entity stopped before it answered; the node's log says why", null);
      slot.asked.forEach(answer -> answer.completeExceptionally(why));
    }
    for (Repaired repaired : List.copyOf(repairs)) {
      if (repaired.key().equals(slot.key)) {
        repairs.remove(repaired);
        endRepair(repaired);
      }
    }
    // After its slot is gone: who commits a row from now on sees that nobody takes it.
    if (!goesOn || slot.inbox.hasRows()) {
      unseen.accept(slot.key);
    }
    again.forEach(work -> deliver(slot.key, work));
    for (EntityMsg.Work work : slot.waiting) {
      deliver(slot.key, work);
      directory.underway.arrived(slot.key);
    }
    balance();
    if (directory.slots.isEmpty()) {
      stopping.forEach(done -> done.complete(Done.getInstance()));
    }
    return this;
  }

  /** Returns the work that a stopped actor left unanswered, for its successor. */
  private List<EntityMsg.Work> unanswered(EntityHandle slot) {
    List<EntityMsg.Work> again = new ArrayList<>();
    for (EntityMsg.Work work : slot.committing) {
      if (work instanceof EntityMsg.Write write
          && slot.fenced
          && !write.fenced().compareAndSet(false, true)) {
        refuse(work, "the journal refused it twice as too old: the node may have been stopped");
      } else {
        again.add(work);
      }
    }
    again.addAll(slot.backlog);
    again.addAll(slot.waiters);
    slot.feeds.forEach(feed -> again.add(new EntityMsg.Subscribe(feed)));
    for (List<EntityMsg.Work> more = slot.inbox.take(); !more.isEmpty(); ) {
      again.addAll(more);
      more = slot.inbox.take();
    }
    again.removeIf(work -> work.answer().isDone());
    return again;
  }

  private Behavior<Msg> onRepaired(Repaired repaired) {
    EntityHandle slot = directory.slot(repaired.key());
    if (slot == null) {
      endRepair(repaired);
      return this;
    }
    repairs.add(repaired);
    if (!slot.leaving) {
      leave(slot);
    }
    return this;
  }

  private void endRepair(Repaired repaired) {
    directory.damaged.remove(repaired.key());
    directory.incompatible.remove(repaired.key());
    repaired.done().complete(Done.getInstance());
  }

  private Behavior<Msg> onStopAll(StopAll stop) {
    stopping.add(stop.done());
    directory.slots.values().stream().filter(slot -> !slot.leaving).forEach(this::leave);
    if (directory.slots.isEmpty()) {
      stop.done().complete(Done.getInstance());
    }
    return this;
  }

  /** Stops the entities with the actor system. */
  private Behavior<Msg> onPostStop() {
    for (EntityHandle slot : directory.slots.values()) {
      if (slot.mailbox != null) {
        slot.mailbox.abort();
      }
    }
    return this;
  }

  private static void refuse(EntityMsg.Work work, String why) {
    work.answer().completeExceptionally(new EntityUnavailableException(why, null));
  }
}
