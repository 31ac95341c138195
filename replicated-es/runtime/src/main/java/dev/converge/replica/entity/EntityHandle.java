package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.entity.memory.Unsettled;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LoggedEvent;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A live entity as the rest of the node sees it. It is created before the entity's actor reads the
 * journal, so that no row is missed.
 *
 * <p>Thread-safe. Each field is a concurrent type, a read-only view, or an object whose state is
 * private to the class that owns it.
 */
final class EntityHandle {
  final String key;
  final Inbox inbox;
  final EntityStatus status;
  final EntityCache.Entry cacheEntry;
  final Wakeups.Entry wakeupEntry = new Wakeups.Entry();

  /** The futures of pending requests. */
  final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  /** True while a frontier notification has been sent but not yet processed. */
  final AtomicBoolean isFrontierNotified = new AtomicBoolean();

  /** True until the entity is loaded, and during each later fold of its journal. */
  final AtomicBoolean isFolding = new AtomicBoolean(true);

  /** True if the stored data was replaced after this entity was loaded; it is about to leave. */
  final AtomicBoolean isOutdated = new AtomicBoolean();

  /**
   * The requests and remote events since {@link EvictionOrder} last reset the count, up to the
   * number that matters to it. A lost update costs at most a reload.
   */
  final AtomicInteger uses = new AtomicInteger();

  /** The time of the entity's last activity. */
  private final AtomicLong usedAt = new AtomicLong(System.nanoTime());

  private final AtomicReference<@Nullable Consumer<EntityMsg>> actor = new AtomicReference<>();

  /** Creates the handle of an entity whose actor will receive {@code state} when it starts. */
  EntityHandle(String key, ActorState state, int maxWaiting) {
    this.inbox = new Inbox(maxWaiting);
    this.key = key;
    this.status = state;
    this.cacheEntry = new EntityCache.Entry(state);
  }

  /** Returns the idle time in nanoseconds. */
  long idleNanos() {
    return System.nanoTime() - usedAt.get();
  }

  /** Returns whether the entity can leave memory, as no caller waits for it. */
  boolean isIdle() {
    // A caller can get its response, and request another entity, before the future is removed here.
    for (CompletableFuture<?> response : pending) {
      if (!response.isDone()) {
        return false;
      }
    }
    return inbox.isEmpty();
  }

  /**
   * Queues work for the entity.
   *
   * @return false if the entity has stopped, so that the caller must find or create its successor
   */
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  boolean give(EntityMsg.Work work) {
    CompletableFuture<?> response = work.response();
    pending.add(response);
    countUse();
    switch (inbox.add(work)) {
      case CLOSED -> {
        pending.remove(response);
        return false;
      }
      case FULL -> response.completeExceptionally(WaitingLimit.exceeded(key));
      case YES -> wake();
    }
    response.whenComplete((_, _) -> pending.remove(response));
    return true;
  }

  /**
   * Queues a committed event. One from another replica counts as a use, because the {@link
   * Preloader} would soon load a busy entity again.
   */
  void committed(LoggedEvent event, ReplicaId self) {
    inbox.rows.add(event, self);
    if (!self.equals(event.origin())) {
      countUse();
    }
  }

  private void countUse() {
    int used = uses.get();
    if (used < EvictionOrder.USES_TO_KEEP) {
      uses.set(used + 1);
    }
  }

  void started(Consumer<EntityMsg> mailbox) {
    actor.set(mailbox);
  }

  /** Sends a message to the actor, if it has started. It reads the inbox when it starts. */
  void tell(EntityMsg message) {
    Consumer<EntityMsg> mailbox = actor.get();
    if (mailbox != null) {
      mailbox.accept(message);
    }
  }

  /** Notifies the actor of new contents in the inbox, unless a notification is pending. */
  void wake() {
    usedAt.set(System.nanoTime());
    if (actor.get() != null && inbox.mustNotify()) {
      tell(new EntityMsg.WorkArrived());
    }
  }

  /** Makes the actor apply its rows and check the frontier, in one turn. */
  void catchUp() {
    if (inbox.hasRows()) {
      usedAt.set(System.nanoTime());
      if (actor.get() != null && isFrontierNotified.compareAndSet(false, true)) {
        tell(new EntityMsg.FrontierMoved());
      }
    }
  }

  /** Notifies the actor that the frontier has moved, if that affects it. */
  void frontierMoved(Frontier frontier) {
    Unsettled waitsFor = status.unsettled();
    if ((status.hasChanged() || (waitsFor != null && waitsFor.isMovedBy(frontier)))
        && isFrontierNotified.compareAndSet(false, true)) {
      tell(new EntityMsg.FrontierMoved());
    }
  }
}
