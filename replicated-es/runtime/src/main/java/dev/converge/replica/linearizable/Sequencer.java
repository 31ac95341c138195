package dev.converge.replica.linearizable;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.CommandOrder;
import dev.converge.replica.entity.EntityMsg;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.QueuedCommand;
import dev.converge.replica.entity.command.Attempt;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queues of a partition's linearizable commands. Each entity runs one {@link Turn} at a time,
 * which keeps the order of a sender's commands although some run again. It also limits what an
 * unreachable member costs to one undecided turn for each entity. Between two turns, it lets the
 * {@link Rivals} go first, and waits briefly for the callers that have just got a response.
 * Thread-safe.
 */
public final class Sequencer implements CommandOrder {
  /** The most entities with an undecided command, each of which keeps a state in memory. */
  private static final int MAX_LANES = 10_000;

  /** The most commands of a turn. */
  private static final int MAX_GROUP = 256;

  /** The longest wait for further commands, which is otherwise an eighth of the last round. */
  private static final Duration MAX_PAUSE = Duration.ofMillis(20);

  private final EntityRuntime runtime;

  /** Changed under the lock. */
  private final Map<String, Lane> lanes = new ConcurrentHashMap<>();

  /** The commands of one entity. The sequencer guards the private fields. */
  static final class Lane {
    private final Deque<QueuedCommand> waiting = new ArrayDeque<>(2);
    private @Nullable Turn turn;
    private Turn.@Nullable End last;
    private boolean isYielding;

    /** The number of commands for which the next turn waits. */
    private int gathers;

    /** Counts the entity's committed rows. */
    final AtomicInteger rows = new AtomicInteger();

    /** The own LSN after which events stay in memory, so that their decisions are at hand. */
    volatile long holdBehind = Long.MAX_VALUE;

    private List<QueuedCommand> running() {
      return turn == null ? List.of() : turn.commands();
    }

    private int size() {
      return waiting.size() + running().size();
    }

    @SuppressWarnings("ReferenceEquality") // a later turn may have an equal end
    private void stopGathering(Turn.End after) {
      gathers = last == after ? 0 : gathers;
    }
  }

  public Sequencer(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  @Override
  public boolean handles(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    return type != null && type.isLinearizable();
  }

  @Override
  public boolean intercepts(String key, EntityMsg.Work work) {
    if (!(work instanceof EntityMsg.Run || work instanceof EntityMsg.Decide)) {
      return false;
    }
    EntityMsg.Write write = (EntityMsg.Write) work;
    if (write.request().attempt() != null || !(handles(key) || write.request().isOrdered())) {
      return false;
    }
    submit(key, new QueuedCommand(write.response(), write.response(), it -> give(key, write, it)));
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
    response.whenComplete((_, _) -> runtime.backlog().finish(1));
    return response;
  }

  @Override
  public void submit(String key, QueuedCommand command) {
    Turn turn;
    try {
      synchronized (this) {
        Lane lane = laneOf(key);
        lane.waiting.add(command);
        turn = nextTurn(key, lane);
        if (turn == null) {
          command.result.exceptionally(_ -> withdraw(lane, command));
        }
      }
    } catch (EntityUnavailableException e) {
      command.result.completeExceptionally(e);
      return;
    }
    if (turn != null) {
      turn.attempt();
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
    } else if (lane != null && lane.size() > runtime.directory().maxWaiting) {
      throw WaitingLimit.exceeded(key);
    }
    return lanes.computeIfAbsent(key, _ -> new Lane());
  }

  private synchronized @Nullable EntityAnswer<Object> withdraw(Lane lane, QueuedCommand command) {
    lane.waiting.remove(command);
    return null;
  }

  /** Creates the lane's next turn if one is due, or removes an idle lane. Needs the lock. */
  private @Nullable Turn nextTurn(String key, Lane lane) {
    if (lane.turn != null || lane.isYielding || lane.waiting.size() < lane.gathers) {
      return null;
    } else if (lane.waiting.isEmpty()) {
      lanes.remove(key, lane);
      return null;
    }
    List<QueuedCommand> group = new ArrayList<>(List.of(lane.waiting.remove()));
    while (group.size() < MAX_GROUP
        && !group.get(0).isOfActor()
        && !lane.waiting.isEmpty()
        && !lane.waiting.element().isOfActor()) {
      group.add(lane.waiting.remove());
    }
    lane.turn = new Turn(runtime, key, lane, group, end -> ended(key, lane, end));
    return lane.turn;
  }

  private void ended(String key, Lane lane, Turn.End end) {
    // Without this pause, the callers would form two groups, of which each waits for the other.
    Duration pause = Duration.ofNanos(Math.min(end.round().toNanos() / 8, MAX_PAUSE.toNanos()));
    boolean gathers = end.callers() > 1 && pause.toMillis() > 0;
    boolean yields = !end.rivals().nodes().isEmpty();
    resume(
        key,
        lane,
        () -> {
          lane.turn = null;
          lane.last = end;
          lane.isYielding = yields;
          lane.gathers = gathers ? Math.min(end.callers(), MAX_GROUP) : 0;
        });
    if (gathers) {
      Scheduler.on(runtime.executor())
          .later(pause, () -> resume(key, lane, () -> lane.stopGathering(end)));
    }
    if (yields) {
      end.rivals()
          .await(runtime, key, end.round())
          .whenComplete((_, _) -> resume(key, lane, () -> lane.isYielding = false));
    }
  }

  /** Changes a lane, and starts the turn that is then due. */
  private void resume(String key, Lane lane, Runnable change) {
    Turn next;
    synchronized (this) {
      change.run();
      next = nextTurn(key, lane);
    }
    if (next != null) {
      runtime.executor().execute(next::attempt);
    }
  }

  @Override
  public synchronized int waiting(String key) {
    Lane lane = lanes.get(key);
    return lane == null ? 0 : lane.size();
  }

  @Override
  public void committed(String key) {
    Lane lane = lanes.get(key);
    if (lane != null) {
      lane.rows.incrementAndGet();
    }
  }

  @Override
  public long holdBehind(String key) {
    Lane lane = lanes.get(key);
    return lane == null ? Long.MAX_VALUE : lane.holdBehind;
  }

  @Override
  public void close() {
    Map<String, List<QueuedCommand>> all = new HashMap<>();
    synchronized (this) {
      lanes.forEach((key, lane) ->
          all.put(key, Stream.concat(lane.running().stream(), lane.waiting.stream()).toList()));
    }
    all.forEach(
        (key, commands) -> commands.forEach(it -> it.abort(key, "the replica has stopped")));
  }
}
