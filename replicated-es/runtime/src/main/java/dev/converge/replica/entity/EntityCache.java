package dev.converge.replica.entity;

import dev.converge.replica.entity.memory.EntityMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the live entities within their limits. Idle ones are evicted in the {@link EvictionOrder}
 * while memory is over its limit. Busy ones cannot be, so only a limited number of cold entities
 * start at once and the others wait. Confined to the {@link Registry}, except where stated.
 */
final class EntityCache {
  /** The number of entities that may load at once even while memory is over its limit. */
  private static final int MIN_ARRIVING = 8;

  /** Enough to fill a commit. More would only live long enough to burden the garbage collector. */
  static final int MAX_ARRIVING = 256;

  /** The most busy entities passed in one search for memory to free. */
  private static final int MAX_BUSY = 100;

  /**
   * The limits of the live entities of all partitions together.
   *
   * @param maxLive their number
   * @param bytes their estimated heap
   * @param idleTime after so long without work an entity leaves memory
   */
  record Limits(int maxLive, long bytes, Duration idleTime) {}

  /** The registry's side. Called from any thread. */
  interface Owner {
    /** Creates an entity's actor; returns null if its type's code fails. */
    Mailbox.@Nullable Actor actor(EntityHandle handle, ActorState state);

    /**
     * Asks for a call of {@link EntityCache#removed} and for the redelivery of the entity's work.
     */
    void stopped(EntityHandle handle, ActorState state);

    /** Asks for a call of {@link EntityCache#balanceOnRequest}. */
    void needsBalance();
  }

  /** The registry's record of one entity. Only {@link EntityCache} can change it. */
  static final class Entry {
    /** Null once the actor or the message of its stop holds the state. */
    private @Nullable ActorState unstarted;

    private @Nullable Mailbox mailbox;
    private volatile boolean isLeaving;

    /** The entity's size when its eviction began. */
    private long leavingBytes;

    /** Work received since then, for the entity's next actor. */
    private final List<EntityMsg.Work> held = new ArrayList<>();

    Entry(ActorState state) {
      this.unstarted = state;
    }

    /** Returns whether the entity is being evicted. Called from any thread. */
    boolean isLeaving() {
      return isLeaving;
    }

    /** Marks an entity of {@link BulkCreations}, before other threads can find it. */
    void neverStays() {
      isLeaving = true;
    }

    private ActorState takeState() {
      ActorState state = Objects.requireNonNull(unstarted);
      unstarted = null;
      return state;
    }
  }

  private final Limits limits;
  private final EntityCacheGroup group;
  private final Registry.Directory directory;
  private final Executor executor;
  private final Owner owner;
  private final int maxArriving;

  /** The started entities that are not leaving. */
  private final EvictionOrder order;

  /** The entities that have work, and wait for memory before their actor starts. */
  private final Set<EntityHandle> deferred = new HashSet<>();

  /** The deferred entities in the order of arrival, and some that have left since. */
  private final Deque<EntityHandle> arrivals = new ArrayDeque<>();

  private boolean isNewestNext;

  /** The started entities that are still loading or storing for their first requests. */
  private final AtomicInteger arriving = new AtomicInteger();

  private final AtomicBoolean isBalanceRequested = new AtomicBoolean();
  private volatile boolean hasDeferred;

  /** The part of the directory's bytes that is about to be freed. */
  private volatile long leavingBytes;

  EntityCache(
      Limits limits,
      EntityCacheGroup group,
      Registry.Directory directory,
      Executor executor,
      Owner owner) {
    this.limits = limits;
    this.group = group;
    this.directory = directory;
    this.executor = executor;
    this.owner = owner;
    long fit = limits.bytes() / EntityMemory.BASE_BYTES;
    this.maxArriving = (int) Math.min(MAX_ARRIVING, fit / 4);
    this.order = new EvictionOrder(group.evictedKeys((int) Math.min(limits.maxLive(), fit)));
  }

  Registry.Directory directory() {
    return directory;
  }

  /**
   * Creates the slot of an entity; {@link #balance} starts its actor.
   *
   * @return null if the limit by number is reached and all entities are busy
   */
  @Nullable EntityHandle admit(String key) {
    if (size() >= allowedSize() && !evict(order.victim(Integer.MAX_VALUE))) {
      return null;
    }
    EntityHandle handle =
        new EntityHandle(key, new ActorState(directory.bytes), directory.maxWaiting);
    EntityHandle created = directory.slots.putIfAbsent(key, handle);
    if (created != null) {
      return created; // a bulk write has just taken the slot
    }
    deferred.add(handle);
    arrivals.add(handle);
    return handle;
  }

  /** Evicts what exceeds the limits, and starts the deferred entities that fit. */
  void balance() {
    boolean hasEvicted = true;
    while (hasEvicted) {
      hasEvicted = evict(order.surplus()) || (isOver(size()) && evict(order.victim(MAX_BUSY)));
    }
    directory.live.set(size());
    // Only a partition within its allowance asks, or two that cannot evict would ask each other.
    if (!isOver(size())) {
      group.reclaim(limits);
    }
    // Before the count is read: an entity that lowers it later then asks for another call.
    hasDeferred = !deferred.isEmpty();
    while (!arrivals.isEmpty() && mayStart()) {
      // From both ends, so that one request does not wait behind another caller's large batch.
      isNewestNext = !isNewestNext;
      EntityHandle next = isNewestNext ? arrivals.removeLast() : arrivals.removeFirst();
      if (deferred.remove(next)) {
        start(next);
      }
    }
    hasDeferred = !deferred.isEmpty();
  }

  void balanceOnRequest() {
    isBalanceRequested.set(false);
    balance();
  }

  /** Asks for a balance if other partitions need what this one uses. Called from any thread. */
  void balanceIfOver() {
    if (isOver(directory.live.get()) && isBalanceRequested.compareAndSet(false, true)) {
      owner.needsBalance();
    }
  }

  /** Evicts entities that have been idle for too long. */
  void expire() {
    order.expire(limits.idleTime().toNanos(), this::leave);
  }

  private int size() {
    return order.size() + deferred.size();
  }

  /** At least one, so that no partition is shut out by a limit below the partition count. */
  private long allowedSize() {
    return Math.max(1, group.live.allowance(directory.live, limits.maxLive()));
  }

  private boolean isOver(long size) {
    return size > allowedSize() || isOverLimit();
  }

  private boolean isOverLimit() {
    long allowed = group.bytes.allowance(directory.bytes, group.maxBytes(limits));
    return directory.bytes.get() - leavingBytes > allowed;
  }

  private boolean mayStart() {
    int count = arriving.get();
    return count < MIN_ARRIVING || (count < maxArriving && !isOverLimit());
  }

  private void start(EntityHandle handle) {
    arriving.incrementAndGet();
    order.add(handle);
    ActorState state = handle.cacheEntry.takeState();
    state.weighs(EntityMemory.BASE_BYTES);
    Mailbox mailbox =
        new Mailbox(executor, () -> owner.actor(handle, state), new Turns(handle, state));
    handle.cacheEntry.mailbox = mailbox;
    handle.started(mailbox::tell);
    mailbox.start();
  }

  private boolean evict(@Nullable EntityHandle victim) {
    if (victim != null) {
      leave(victim);
    }
    return victim != null;
  }

  /** Starts the eviction of an entity, unless it has already begun. */
  void leave(EntityHandle handle) {
    Entry entry = handle.cacheEntry;
    if (entry.isLeaving) {
      return;
    }
    order.remove(handle);
    entry.isLeaving = true;
    entry.leavingBytes = handle.status.bytes();
    countLeaving(entry.leavingBytes);
    if (deferred.remove(handle)) {
      ActorState state = entry.takeState();
      state.clean = true;
      owner.stopped(handle, state);
    } else {
      handle.tell(new EntityMsg.Stop());
    }
  }

  /** Keeps work for the next actor of a leaving entity; returns false if too much waits. */
  boolean hold(EntityHandle handle, EntityMsg.Work work) {
    List<EntityMsg.Work> held = handle.cacheEntry.held;
    return held.size() < directory.maxWaiting && held.add(work);
  }

  /** Forgets an entity whose actor has stopped, and returns the work {@linkplain #hold held}. */
  List<EntityMsg.Work> removed(EntityHandle handle, ActorState state) {
    directory.slots.remove(handle.key, handle);
    directory.unsettled.remove(handle);
    directory.waiting.remove(handle);
    order.remove(handle);
    state.weighs(0);
    countLeaving(-handle.cacheEntry.leavingBytes);
    return handle.cacheEntry.held;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the registry writes it
  private void countLeaving(long bytes) {
    leavingBytes += bytes;
  }

  /** Stops all actors without waiting for their commits. */
  void abort() {
    for (EntityHandle handle : directory.slots.values()) {
      if (handle.cacheEntry.mailbox != null) {
        handle.cacheEntry.mailbox.abort();
      }
    }
  }

  /** The bookkeeping after each turn of one entity; runs on that entity's turn. */
  private final class Turns implements Mailbox.Listener {
    private final EntityHandle handle;
    private final ActorState state;
    private boolean isArriving = true;
    private boolean isUnsettled;

    Turns(EntityHandle handle, ActorState state) {
      this.handle = handle;
      this.state = state;
    }

    @Override
    public void turnEnded(boolean awaitsJournal) {
      if (isUnsettled != (state.hasChanged || state.unsettled != null)) {
        isUnsettled = !isUnsettled;
        if (isUnsettled) {
          directory.unsettled.add(handle);
        } else {
          directory.unsettled.remove(handle);
        }
      }
      // An entity in constant use always awaits the journal, and must not hold up the cold ones.
      boolean hasArrived =
          (!awaitsJournal || handle.uses.get() >= EvictionOrder.USES_TO_KEEP) && arrive();
      if (((hasArrived && hasDeferred) || (!awaitsJournal && isOverLimit()))
          && isBalanceRequested.compareAndSet(false, true)) {
        owner.needsBalance();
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
      owner.stopped(handle, state);
    }
  }
}
