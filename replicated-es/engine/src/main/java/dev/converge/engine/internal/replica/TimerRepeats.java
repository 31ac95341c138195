package dev.converge.engine.internal.replica;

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
import dev.converge.engine.internal.fold.Lineage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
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
   * @param due returns the due times of its items in a state, by key
   * @param events returns the events of an item's command in a state; none if that is rejected
   * @param <S> the state type
   * @param <E> the event type
   * @param <T> the type of due times
   */
  public record Timer<S, E, T extends Comparable<T>>(
      String name, Function<S, Map<String, T>> due, BiFunction<S, TimerItem<T>, List<E>> events) {}

  /** Creates the rule for an entity with these timers. */
  public TimerRepeats(EntityModel<S, E> model, List<Timer<S, E, T>> timers) {
    this.model = model;
    this.timers = List.copyOf(timers);
  }

  /** Returns whether an event is a firing of this item that had seen all other events. */
  public static boolean sawAll(ReplicatedEvent<?> event, TimerItem<?> item, VersionVector version) {
    OriginId origin = event.originId();
    String first = item.request(1).value();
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
      TimerItem<T> item,
      S state,
      ReplicaId self,
      VersionVector version,
      HybridTimestamp time,
      T now) {
    if (Lineage.of(model, state).isOpaque()) {
      throw new IllegalStateException(
          ("the timer '"
                  + item.timer()
                  + "' is due again at a time at which it has fired, and that")
              + " cannot be checked for a state that cannot be copied; set another due time");
    }
    Trial trial = new Trial(state, self, CausalContext.of(version), time);
    trial.fire(item);
    boolean isEnded = !trial.isSet(item);
    for (int firings = 1; isEnded && firings < MAX_TRIAL_FIRINGS; firings++) {
      try {
        TimerItem<T> next = trial.next(now);
        if (next == null) {
          break;
        }
        trial.fire(next);
        isEnded = !trial.isSet(item);
      } catch (RuntimeException e) {
        break; // a later firing that throws is reported when its turn comes, and ends any cycle
      }
    }
    return isEnded;
  }

  /** An entity as it would be if only its timers wrote to it. */
  private final class Trial {
    private final ReplicaId self;
    private final Set<TimerItem<T>> fired = new HashSet<>();
    private S state;
    private CausalContext context;
    private HybridTimestamp time;

    Trial(S state, ReplicaId self, CausalContext context, HybridTimestamp time) {
      this.state = state;
      this.self = self;
      this.context = context;
      this.time = time;
    }

    private Timer<S, E, T> timerOf(TimerItem<T> item) {
      return timers.stream()
          .filter(one -> one.name().equals(item.timer()))
          .findFirst()
          .orElseThrow(IllegalStateException::new);
    }

    boolean isSet(TimerItem<T> item) {
      return item.due().equals(timerOf(item).due().apply(state).get(item.key()));
    }

    /** Returns the earliest due item that the trial has not fired for its present due time. */
    @Nullable TimerItem<T> next(T now) {
      TimerItem<T> first = null;
      for (Timer<S, E, T> timer : timers) {
        for (TimerItem<T> item : TimerItem.inOrder(timer.name(), timer.due().apply(state))) {
          T due = item.due();
          if ((first == null ? due.compareTo(now) <= 0 : due.compareTo(first.due()) < 0)
              && !fired.contains(item)) {
            first = item;
          }
        }
      }
      return first;
    }

    void fire(TimerItem<T> item) {
      OriginId request = item.request(1);
      fired.add(item);
      for (E payload : timerOf(item).events().apply(state, item)) {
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
