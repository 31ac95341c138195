package dev.converge.pekko.entity;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.command.Attempt;
import dev.converge.pekko.entity.command.WaitingLimit;
import dev.converge.pekko.wire.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The queues of a partition's linearizable commands. Each entity runs one {@link Turn} at a time,
 * which keeps the order of a sender's commands although some run again. It also limits what an
 * unreachable member costs to one undecided execution for each entity. Thread-safe.
 */
final class Sequencer {
  /** The most entities with an undecided command, each of which keeps a state in memory. */
  private static final int MAX_LANES = 10_000;

  private final EntityRuntime runtime;

  /** Changed under the lock. */
  private final Map<String, Lane> lanes = new ConcurrentHashMap<>();

  /** The commands of one entity. */
  static final class Lane {
    /** The first one is running. Guarded by the sequencer. */
    private final Deque<Turn> turns = new ArrayDeque<>(2);

    /** Counts the entity's committed rows. */
    final AtomicInteger rows = new AtomicInteger();

    /** The own LSN after which events stay in memory, so that their decisions are at hand. */
    volatile long holdBehind = Long.MAX_VALUE;
  }

  Sequencer(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** Returns whether an entity is linearizable. */
  boolean handles(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    return type != null && type.isLinearizable();
  }

  /** Takes over work that is a new command for a linearizable entity; returns whether it did. */
  boolean intercepts(String key, EntityMsg.Work work) {
    if (!(work instanceof EntityMsg.Run || work instanceof EntityMsg.Decide)) {
      return false;
    }
    EntityMsg.Write write = (EntityMsg.Write) work;
    if (write.request().attempt() != null || !handles(key)) {
      return false;
    }
    submit(key, write.response(), write.response(), attempt -> give(key, write, attempt));
    return true;
  }

  private CompletableFuture<EntityAnswer<Object>> give(
      String key, EntityMsg.Write write, Attempt attempt) {
    CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();
    var request = write.request().as(attempt);
    runtime.give(
        key,
        write instanceof EntityMsg.Decide it
            ? new EntityMsg.Decide(it.conflict(), it.choice(), request, response, write.progress())
            : new EntityMsg.Run(
                ((EntityMsg.Run) write).command(), request, response, write.progress()));
    runtime.backlog().add(1);
    response.whenComplete((answer, error) -> runtime.backlog().finish(1));
    return response;
  }

  /**
   * Queues a command.
   *
   * @param caller is done once nobody waits for the command, which then does not run again
   * @param result gets the final outcome
   */
  void submit(
      String key,
      CompletableFuture<?> caller,
      CompletableFuture<EntityAnswer<Object>> result,
      Turn.Execution execution) {
    Turn turn;
    boolean isFirst;
    try {
      synchronized (this) {
        Lane lane = laneOf(key);
        turn = new Turn(runtime, key, lane, caller, result, execution, () -> finished(key, lane));
        isFirst = lane.turns.isEmpty();
        lane.turns.add(turn);
        if (!isFirst) {
          result.exceptionally(timeout -> withdraw(lane, turn));
        }
      }
    } catch (EntityUnavailableException e) {
      result.completeExceptionally(e);
      return;
    }
    if (isFirst) {
      turn.start();
    }
  }

  private Lane laneOf(String key) {
    Lane lane = lanes.get(key);
    if (lane == null && lanes.size() >= MAX_LANES) {
      throw new EntityUnavailableException(
          MAX_LANES
              + " linearizable commands are already waiting on this node; retry later, and check"
              + " that all replicas are reachable",
          null);
    } else if (lane != null && lane.turns.size() > runtime.directory().maxWaiting) {
      throw WaitingLimit.exceeded(key);
    }
    return lanes.computeIfAbsent(key, entity -> new Lane());
  }

  private synchronized @Nullable EntityAnswer<Object> withdraw(Lane lane, Turn turn) {
    if (lane.turns.peek() != turn) {
      lane.turns.remove(turn);
    }
    return null;
  }

  private void finished(String key, Lane lane) {
    Turn next;
    synchronized (this) {
      lane.turns.remove();
      next = lane.turns.peek();
      if (next == null) {
        lanes.remove(key);
      }
    }
    if (next != null) {
      runtime.executor().execute(next::start);
    }
  }

  /** Returns the number of an entity's commands that run or wait. */
  synchronized int waiting(String key) {
    Lane lane = lanes.get(key);
    return lane == null ? 0 : lane.turns.size();
  }

  /** Signals a committed row, before any final time that depends on it takes effect. */
  void committed(String key) {
    Lane lane = lanes.get(key);
    if (lane != null) {
      lane.rows.incrementAndGet();
    }
  }

  /** See {@link EntityHost#holdBehind}. */
  long holdBehind(String key) {
    Lane lane = lanes.get(key);
    return lane == null ? Long.MAX_VALUE : lane.holdBehind;
  }

  /** Fails all commands, once the entities have stopped. */
  void close() {
    List<Turn> all = new ArrayList<>();
    synchronized (this) {
      lanes.values().forEach(lane -> all.addAll(lane.turns));
    }
    all.forEach(turn -> turn.abort("the replica has stopped"));
  }
}
