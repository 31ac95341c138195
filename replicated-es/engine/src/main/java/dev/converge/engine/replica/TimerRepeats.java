package dev.converge.engine.replica;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rule for a timer that is due at a time for which it has already fired. It fires again if the
 * entity has events that the last firing had not seen, and another firing would end the due time.
 * The second condition keeps a command that leaves its due time set, and timers that set each
 * other, from repeating whenever the entity changes.
 *
 * <p>Nodes and the test kit share the rule. Pure; for Converge's own modules.
 *
 * @param <S> the state type
 * @param <E> the event type
 * @param <T> the type of due times, whose string form is part of a request id
 */
public final class TimerRepeats<S, E, T extends Comparable<T>> {
  /** The most firings of a trial, and so the longest cycle that it finds. */
  private static final int MAX_TRIAL_FIRINGS = 32;

  private final EntityModel<S, E> model;
  private final List<Timer<S, E, T>> timers;

  /**
   * A timer of the entity.
   *
   * @param name unique within the entity
   * @param due returns when it is due in a state
   * @param events returns the events of its command in a state; none if that is rejected
   * @param <S> the state type
   * @param <E> the event type
   * @param <T> the type of due times
   */
  public record Timer<S, E, T>(
      String name, Function<S, Optional<T>> due, Function<S, List<E>> events) {}

  /** Creates the rule for an entity with these timers. */
  public TimerRepeats(EntityModel<S, E> model, List<Timer<S, E, T>> timers) {
    this.model = model;
    this.timers = List.copyOf(timers);
  }

  /**
   * Returns the request id of a firing. Journals store these ids, and nodes of different releases
   * deduplicate by them, so they must never change.
   *
   * @param round the number of the firing among those for this due time, from 1
   */
  public static OriginId request(String timer, Comparable<?> due, long round) {
    return new OriginId("timer/" + timer + "/" + due + (round == 1 ? "" : "/" + round));
  }

  /** Returns whether an event is a firing for this due time that had seen all other events. */
  public static boolean sawAll(
      ReplicatedEvent<?> event, String timer, Comparable<?> due, VersionVector version) {
    OriginId origin = event.originId();
    String first = request(timer, due, 1).value();
    return origin != null
        && (origin.request().value() + "/").startsWith(first + "/")
        && event.context().with(event.dot()).vector().covers(version);
  }

  /**
   * Returns whether firing a due timer would clear or move its due time, and the entity's other due
   * timers would not bring that time back. Runs the handlers on a copy, and stores nothing.
   *
   * @param time the present by the node's hybrid clock, which the trial's events follow
   */
  public boolean endsDueTime(
      String name, S state, ReplicaId self, VersionVector version, HybridTimestamp time, T now) {
    Timer<S, E, T> timer =
        timers.stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(IllegalStateException::new);
    Optional<T> due = timer.due().apply(state);
    Trial trial = new Trial(state, self, CausalContext.of(version), time);
    trial.fire(timer);
    boolean isEnded = !timer.due().apply(trial.state).equals(due);
    for (int firings = 1; isEnded && firings < MAX_TRIAL_FIRINGS; firings++) {
      try {
        Timer<S, E, T> next = trial.next(now);
        if (next == null) {
          break;
        }
        trial.fire(next);
        isEnded = !timer.due().apply(trial.state).equals(due);
      } catch (RuntimeException e) {
        break; // a later firing that throws is reported when its turn comes, and ends any cycle
      }
    }
    return isEnded;
  }

  /** An entity as it would be if only its timers wrote to it. */
  private final class Trial {
    private final ReplicaId self;
    private final Set<OriginId> fired = new HashSet<>();
    private S state;
    private CausalContext context;
    private HybridTimestamp time;

    Trial(S state, ReplicaId self, CausalContext context, HybridTimestamp time) {
      this.state = state;
      this.self = self;
      this.context = context;
      this.time = time;
    }

    /** Returns the earliest due timer that the trial has not fired for its present due time. */
    @Nullable Timer<S, E, T> next(T now) {
      Timer<S, E, T> first = null;
      T earliest = now;
      for (Timer<S, E, T> timer : timers) {
        T due = timer.due().apply(state).orElse(null);
        if (due != null
            && (first == null ? due.compareTo(now) <= 0 : due.compareTo(earliest) < 0)
            && !fired.contains(request(timer.name(), due, 1))) {
          first = timer;
          earliest = due;
        }
      }
      return first;
    }

    void fire(Timer<S, E, T> timer) {
      OriginId request =
          request(
              timer.name(), timer.due().apply(state).orElseThrow(IllegalStateException::new), 1);
      fired.add(request);
      for (E payload : timer.events().apply(state)) {
        Dot dot = context.next(self);
        time = time.next();
        // The bytes only feed the event's hash, which an event handler cannot read.
        ReplicatedEvent<E> event =
            ReplicatedEvent.of(dot, time, context, 1, request, payload, new byte[0]);
        state = model.apply(state, payload, EventContext.of(event, Decision.apply(), List.of()));
        context = context.with(dot);
      }
    }
  }
}
