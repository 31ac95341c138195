package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.memory.EntityMemory;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The work that waits until an entity is refolded. Work sees every row that was committed before it
 * arrived, except that local reads and writes without a context continue during a long fold, as if
 * the deferred events had not arrived yet. Confined to the actor.
 */
final class PostponedWork {
  private final int capacity;

  private List<EntityMsg.Work> waiting = new ArrayList<>(0);

  /** The last journal position that each must see; later rows must not delay it for ever. */
  private Map<EntityMsg.Work, Long> horizons = Map.of();

  PostponedWork(int capacity) {
    this.capacity = capacity;
  }

  /**
   * Returns the work that may be done now, and keeps the rest.
   *
   * @param isRefolding whether a long fold is in progress
   * @param ownFloor this replica's floor
   */
  List<EntityMsg.Work> admit(
      List<EntityMsg.Work> batch,
      EntityMemory<?, ?> memory,
      boolean isRefolding,
      Supplier<VersionVector> ownFloor) {
    if (!isRefolding && !memory.hasDeferred()) {
      return batch;
    }
    boolean mayWrite = memory.deferred().allowsWrites(memory.replica().self(), ownFloor.get());
    List<EntityMsg.Work> ready = new ArrayList<>(batch.size());
    for (EntityMsg.Work work : batch) {
      long horizon = horizons.getOrDefault(work, memory.lastPosition());
      boolean writes = work instanceof EntityMsg.Write || work instanceof EntityMsg.Erase;
      // A write that arrived before an own event was deferred would otherwise take its dot.
      boolean hasItsRows = horizon < memory.deferred().firstPosition() && (mayWrite || !writes);
      if (isRefolding ? mayWrite && mayLag(work) : hasItsRows) {
        ready.add(work);
      } else {
        postpone(work, memory);
      }
    }
    return ready;
  }

  private static boolean mayLag(EntityMsg.Work work) {
    if (work instanceof EntityMsg.Hold hold) {
      return hold.isAlone() && mayLag(hold.write());
    }
    if (work instanceof EntityMsg.Run run) {
      CommandRequest request = run.request();
      return !run.isInSession()
          && request.seen() == null
          && request.attempt() == null
          && request.condition() == null
          && (request.name() == null || request.name().author() == null);
    }
    return work instanceof EntityMsg.Query<?> look
        ? look.mayLag()
        : !(work instanceof EntityMsg.Write);
  }

  private void postpone(EntityMsg.Work work, EntityMemory<?, ?> memory) {
    if (waiting.size() >= capacity) {
      forgetCompleted();
    }
    if (waiting.size() >= capacity) {
      work.response()
          .completeExceptionally(
              new EntityUnavailableException(
                  "the entity is merging late events, and too many requests are waiting;"
                      + " retry later",
                  null));
    } else {
      waiting.add(work);
      arrived(work, memory);
    }
  }

  /** Records that work needs the rows that are here now, but no later ones. */
  void arrived(EntityMsg.Work work, EntityMemory<?, ?> memory) {
    horizons = horizons.isEmpty() ? new IdentityHashMap<>() : horizons;
    horizons.putIfAbsent(work, memory.lastPosition());
  }

  private void forgetCompleted() {
    waiting.removeIf(work -> work.response().isDone());
    if (!horizons.isEmpty()) {
      horizons.keySet().removeIf(work -> work.response().isDone());
    }
  }

  /** Moves the waiting work to the front of an entity's backlog, to be admitted again. */
  void returnTo(ActorState state) {
    forgetCompleted();
    if (!waiting.isEmpty()) {
      waiting.addAll(state.backlog);
      state.backlog = waiting;
      waiting = new ArrayList<>(0);
    }
  }
}
