package dev.converge.engine.testkit;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.engine.internal.replica.TimerRepeats;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The timers of a {@link ReplicatedEntityTestKit}. */
final class TestTimers<S, E, C> {
  /** Ends a test whose timer keeps setting itself to a time that has passed. */
  private static final int MAX_FIRINGS = 100_000;

  private record Timer<S, C>(
      String name, Function<S, Map<String, Instant>> due, BiFunction<String, Instant, C> command) {
    C commandOf(TimerItem<Instant> item) {
      return command.apply(item.key(), item.due());
    }
  }

  private record Slot(String replica, String timer, String key) {}

  /** A firing at {@code time} by the kit's clock, which is the due time by the replica's. */
  private record Firing<S, E, C>(
      TestReplica<S, E, C> replica, Timer<S, C> timer, TimerItem<Instant> item, Instant time) {}

  private final Map<String, Timer<S, C>> timers = new LinkedHashMap<>();

  /** The events that a replica had when it last tried an item. */
  private final Map<Slot, VersionVector> tried = new HashMap<>();

  private final LongSupplier kitMillis;

  TestTimers(LongSupplier kitMillis) {
    this.kitMillis = kitMillis;
  }

  void add(
      String name, Function<S, Map<String, Instant>> due, BiFunction<String, Instant, C> command) {
    if (timers.putIfAbsent(name, new Timer<>(name, due, command)) != null) {
      throw new IllegalArgumentException("duplicate timer name " + name);
    }
  }

  /**
   * Fires what is due up to a time of the kit's clock.
   *
   * @param reach moves the kit's clock forward to a time in milliseconds
   */
  void fireUntil(long endMillis, List<TestReplica<S, E, C>> replicas, LongConsumer reach) {
    Instant end = Instant.ofEpochMilli(endMillis);
    int firings = 0;
    for (Firing<S, E, C> next = first(end, replicas); next != null; next = first(end, replicas)) {
      String name = next.timer().name();
      if (++firings > MAX_FIRINGS) {
        throw new IllegalStateException(
            "timer '"
                + name
                + "' is still due after "
                + MAX_FIRINGS
                + " firings; check that its command moves the due time forward, or advance in"
                + " smaller steps");
      }
      reach.accept(next.time().toEpochMilli());
      TestReplica<S, E, C> replica = next.replica();
      tried.put(new Slot(replica.name(), name, next.item().key()), replica.vector());
      long round = 1;
      while (replica.hasRequest(next.item().request(round))) {
        round++;
      }
      if (round == 1 || isDueAgain(next)) {
        replica.run(next.timer().commandOf(next.item()), next.item().request(round));
      }
    }
  }

  private boolean isDueAgain(Firing<S, E, C> firing) {
    TestReplica<S, E, C> replica = firing.replica();
    List<Folded<E>> history = replica.history();
    ReplicatedEvent<E> last = history.get(history.size() - 1).event();
    if (TimerRepeats.sawAll(last, firing.item(), replica.vector())) {
      return false;
    }
    List<TimerRepeats.Timer<S, E, Instant>> all = new ArrayList<>();
    for (Timer<S, C> timer : timers.values()) {
      all.add(
          new TimerRepeats.Timer<>(
              timer.name(),
              timer.due(),
              (state, item) -> replica.decide(state, timer.commandOf(item)).events()));
    }
    long millis = Math.max(0, kitMillis.getAsLong() + replica.aheadMillis());
    return new TimerRepeats<>(replica.model(), all)
        .endsDueTime(
            firing.item(),
            replica.state(),
            ReplicaId.of(replica.name()),
            replica.vector(),
            replica.latestTime().max(new HybridTimestamp(millis, 0)),
            Instant.ofEpochMilli(millis));
  }

  private @Nullable Firing<S, E, C> first(Instant end, List<TestReplica<S, E, C>> replicas) {
    Firing<S, E, C> first = null;
    for (TestReplica<S, E, C> replica : replicas) {
      for (Timer<S, C> timer : timers.values()) {
        Firing<S, E, C> firing = dueBy(end, replica, timer);
        if (firing != null && (first == null || firing.time().isBefore(first.time()))) {
          first = firing;
        }
      }
    }
    return first;
  }

  private @Nullable Firing<S, E, C> dueBy(
      Instant end, TestReplica<S, E, C> replica, Timer<S, C> timer) {
    // A node knows only entities that have events, so the empty state sets no timer.
    if (replica.vector().equals(VersionVector.empty())) {
      return null;
    }
    long ahead = replica.aheadMillis();
    for (TimerItem<Instant> item :
        TimerItem.inOrder(timer.name(), timer.due().apply(replica.state()))) {
      Instant due = item.due();
      if (due.isAfter(end.plusMillis(ahead))) {
        break;
      }
      if (!replica.vector().equals(tried.get(new Slot(replica.name(), timer.name(), item.key())))) {
        // Half the range keeps the order of past times, and leaves room to subtract the skew.
        Instant earliest = Instant.ofEpochMilli(Long.MIN_VALUE / 2);
        Instant time = (due.isBefore(earliest) ? earliest : due).minusMillis(ahead);
        return new Firing<>(replica, timer, item, time);
      }
    }
    return null;
  }
}
