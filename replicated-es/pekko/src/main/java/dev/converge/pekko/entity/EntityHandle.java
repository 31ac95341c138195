package dev.converge.pekko.entity;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.memory.Unsettled;
import dev.converge.pekko.replication.ReplicaState.Frontier;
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
  final Inbox inbox = new Inbox();
  final EntityStatus status;
  final EntityCache.Entry cacheEntry;
  final Wakeups.Entry wakeupEntry = new Wakeups.Entry();

  /** The futures of unanswered requests. */
  final Set<CompletableFuture<?>> asked = ConcurrentHashMap.newKeySet();

  /** True while a frontier notification has been sent but not yet processed. */
  final AtomicBoolean frontierTold = new AtomicBoolean();

  /** True if the stored data was replaced after this entity was loaded; it is about to leave. */
  final AtomicBoolean isOutdated = new AtomicBoolean();

  /**
   * The requests since {@link EvictionOrder} last reset the count, up to the number that matters to
   * it. A lost update costs at most a reload.
   */
  final AtomicInteger uses = new AtomicInteger();

  /** The time of the entity's last activity. */
  private final AtomicLong usedAt = new AtomicLong(System.nanoTime());

  private final AtomicReference<@Nullable Consumer<EntityMsg>> actor = new AtomicReference<>();

  /** Creates the handle of an entity whose actor will receive {@code state} when it starts. */
  EntityHandle(String key, ActorState state) {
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
    // A caller can have its answer, and ask for another entity, before the answer is removed here.
    for (CompletableFuture<?> answer : asked) {
      if (!answer.isDone()) {
        return false;
      }
    }
    return inbox.isEmpty();
  }

  /**
   * Gives it work.
   *
   * @return false if it is gone, so that another has to be found or made
   */
  @SuppressWarnings("CollectionUndefinedEquality") // which future it is, is what counts
  boolean give(EntityMsg.Work work) {
    CompletableFuture<?> answer = work.answer();
    asked.add(answer);
    int used = uses.get();
    if (used < EvictionOrder.USES_TO_KEEP) {
      uses.set(used + 1);
    }
    switch (inbox.add(work)) {
      case CLOSED -> {
        asked.remove(answer);
        return false;
      }
      case FULL ->
          answer.completeExceptionally(
              new EntityUnavailableException(
                  "too many concurrent requests for this entity; retry later", null));
      case YES -> wake();
    }
    answer.whenComplete((value, error) -> asked.remove(answer));
    return true;
  }

  void started(Consumer<EntityMsg> mailbox) {
    actor.set(mailbox);
  }

  /** Tells the actor, if it is there; what is in the inbox it looks at when it starts. */
  void tell(EntityMsg message) {
    Consumer<EntityMsg> mailbox = actor.get();
    if (mailbox != null) {
      mailbox.accept(message);
    }
  }

  /** Tells the actor that there is something in the inbox, unless it knows. */
  void wake() {
    usedAt.set(System.nanoTime());
    if (actor.get() != null && inbox.mustTell()) {
      tell(new EntityMsg.WorkCame());
    }
  }

  /** Has the actor take its rows and look at the frontier, in one turn. */
  void catchUp() {
    if (inbox.hasRows()) {
      usedAt.set(System.nanoTime());
      if (actor.get() != null && frontierTold.compareAndSet(false, true)) {
        tell(new EntityMsg.FrontierMoved());
      }
    }
  }

  /** Tells the actor that the frontier has moved, if that is news to it. */
  void frontierMoved(Frontier frontier) {
    Unsettled waitsFor = status.unsettled();
    if ((status.hasChanged() || (waitsFor != null && waitsFor.isMovedBy(frontier)))
        && frontierTold.compareAndSet(false, true)) {
      tell(new EntityMsg.FrontierMoved());
    }
  }
}
