package dev.converge.engine.testkit;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.engine.testkit.internal.CommandHandler;
import dev.converge.engine.testkit.internal.CommandOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Simulates one entity on several replicas. A test can run commands on any replica, deliver events
 * in any order, create and heal network partitions, and skew clocks. Nothing happens automatically
 * or randomly, so tests are deterministic.
 *
 * <pre>{@code
 * var kit = ReplicatedEntityTestKit.create(cart.model(), CartTest::decide, "a", "b", "c");
 * kit.at("a").run(new Add("tea", 2));
 * kit.at("b").run(new Add("milk", 1));
 * kit.deliver("a", "b");
 * assertThat(kit.at("b").state().items()).containsOnlyKeys("tea", "milk");
 * kit.deliverAll();
 * kit.assertConverged();
 * }</pre>
 *
 * <p>The kit calls the event handler and the resolver twice for each event to detect
 * non-determinism. {@link EntityLaws} checks further properties on random histories. Not
 * thread-safe.
 *
 * @param <S> the state type
 * @param <E> the event type
 * @param <C> the command type
 */
public final class ReplicatedEntityTestKit<S, E, C> {
  private static final long START_MILLIS = 1_000;

  private record Link(String one, String other) {}

  private final EntityModel<S, E> model;
  private final Map<String, TestReplica<S, E, C>> replicas = new LinkedHashMap<>();
  private final Set<Link> cut = new HashSet<>();
  private long now = START_MILLIS;
  private final TestTimers<S, E, C> timers = new TestTimers<>(() -> now);

  private ReplicatedEntityTestKit(
      EntityModel<S, E> model, CommandHandler<S, E, C> commands, List<String> names) {
    this.model = model;
    for (String name : names) {
      TestReplica<S, E, C> replica =
          new TestReplica<>(name, model, commands, () -> passTime(1).now);
      if (replicas.put(name, replica) != null) {
        throw new IllegalArgumentException("duplicate replica name " + name);
      }
    }
  }

  /**
   * Creates a kit with an empty entity on each replica.
   *
   * @param commands the command handler; {@link #create(EntityModel, String...)} needs none
   * @param replicas the replica names, at least one
   */
  @InternalApi
  public static <S, E, C> ReplicatedEntityTestKit<S, E, C> create(
      EntityModel<S, E> model, CommandHandler<S, E, C> commands, String... replicas) {
    if (replicas.length == 0) {
      throw new IllegalArgumentException(
          "at least one replica name is required, as in create(model, commands, \"a\")");
    }
    return new ReplicatedEntityTestKit<>(model, commands, List.of(replicas));
  }

  /** Creates a kit in which every command is itself the event to persist. */
  public static <S, E> ReplicatedEntityTestKit<S, E, E> create(
      EntityModel<S, E> model, String... replicas) {
    return create(model, (state, event) -> CommandOutcome.persist(List.of(event)), replicas);
  }

  /**
   * Returns the named replica.
   *
   * @throws IllegalArgumentException if no replica has this name
   */
  public TestReplica<S, E, C> at(String name) {
    TestReplica<S, E, C> replica = replicas.get(name);
    if (replica == null) {
      throw new IllegalArgumentException(
          "replica " + name + " not found; the replicas are " + replicas.keySet());
    }
    return replica;
  }

  /** Returns all replicas, in the order in which they were named. */
  public List<TestReplica<S, E, C>> all() {
    return List.copyOf(replicas.values());
  }

  /**
   * Advances time on all replicas without firing timers. Each command also advances it by one
   * millisecond.
   */
  public ReplicatedEntityTestKit<S, E, C> passTime(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("millis must not be negative, but was " + millis);
    }
    now += millis;
    return this;
  }

  /** Returns the kit's time, which starts one second after the epoch. */
  public Instant now() {
    return Instant.ofEpochMilli(now);
  }

  /**
   * Adds a timer for {@link #advance}. A kit that was created from an entity type already has that
   * type's timers.
   *
   * @param due returns when the timer is due in a state, or empty if it is not set
   * @throws IllegalArgumentException if the kit already has a timer with this name
   */
  public ReplicatedEntityTestKit<S, E, C> timer(
      String name, Function<S, Optional<Instant>> due, C command) {
    return timerPerItem(name, state -> TimerItem.single(due.apply(state)), (key, time) -> command);
  }

  /**
   * Works like {@link #timer} for a timer with a due time for each item of the state.
   *
   * @param due returns the due times of a state, by the key of their item
   * @param command creates the command from an item's key and due time
   */
  public ReplicatedEntityTestKit<S, E, C> timerPerItem(
      String name, Function<S, Map<String, Instant>> due, BiFunction<String, Instant, C> command) {
    timers.add(name, due, command);
    return this;
  }

  /**
   * Passes each new state of every replica to {@code check}, whose exceptions fail the command or
   * the delivery.
   */
  public ReplicatedEntityTestKit<S, E, C> checkStates(Consumer<S> check) {
    replicas.values().forEach(replica -> replica.checkStates(check));
    return this;
  }

  /**
   * Accepts that an event is set aside, as a node does if the event handler or the resolver throws
   * for an event whose author had missed an earlier one. By default, the replica's reads then throw
   * a {@link dev.converge.engine.fold.FoldException}. {@link TestReplica#conflicts} lists such
   * events.
   */
  public ReplicatedEntityTestKit<S, E, C> expectSetAside() {
    replicas.values().forEach(TestReplica::expectSetAside);
    return this;
  }

  /**
   * Advances time on all replicas, and fires the timers that are due by then, in order and each at
   * its time. Every replica fires by its own state and {@linkplain TestReplica#clockAhead clock},
   * as in a network partition, and the firings are deduplicated when they are delivered. A command
   * that is rejected is not tried again until the entity changes. A due time that has fired fires
   * again only if other events have set it again; a command that leaves it set takes effect once.
   *
   * @throws IllegalArgumentException if the duration is negative
   * @throws IllegalStateException if timers fire more than 100,000 times in one call
   */
  public ReplicatedEntityTestKit<S, E, C> advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the duration must not be negative, but was " + duration);
    }
    long end = Math.addExact(now, duration.toMillis());
    timers.fireUntil(end, all(), millis -> now = Math.max(now, millis));
    now = Math.max(now, end);
    return this;
  }

  /** Blocks messages between two replicas until {@link #heal}. */
  public ReplicatedEntityTestKit<S, E, C> cut(String one, String other) {
    cut.add(link(one, other));
    return this;
  }

  /** Blocks messages between a replica and all others. */
  public ReplicatedEntityTestKit<S, E, C> isolate(String one) {
    replicas.keySet().stream().filter(other -> !other.equals(one)).forEach(o -> cut(one, o));
    return this;
  }

  /** Restores the link between two replicas, without delivering any events. */
  public ReplicatedEntityTestKit<S, E, C> heal(String one, String other) {
    cut.remove(link(one, other));
    return this;
  }

  /** Restores all links, without delivering any events. */
  public ReplicatedEntityTestKit<S, E, C> healAll() {
    cut.clear();
    return this;
  }

  private Link link(String one, String other) {
    at(one);
    at(other);
    return one.compareTo(other) < 0 ? new Link(one, other) : new Link(other, one);
  }

  /**
   * Delivers all events that {@code from} has and {@code to} is missing, regardless of their
   * origin.
   *
   * @throws IllegalStateException if the link between the replicas is cut
   */
  public ReplicatedEntityTestKit<S, E, C> deliver(String from, String to) {
    if (cut.contains(link(from, to))) {
      throw new IllegalStateException(
          "the link between " + from + " and " + to + " is partitioned; call heal first");
    }
    at(to).takeAllFrom(at(from));
    return this;
  }

  /** Delivers all events that a replica is missing from every replica that it can reach. */
  public ReplicatedEntityTestKit<S, E, C> deliverTo(String to) {
    for (String from : replicas.keySet()) {
      if (!from.equals(to) && !cut.contains(link(from, to))) {
        deliver(from, to);
      }
    }
    return this;
  }

  /**
   * Delivers a single event out of order. If a dependency is missing, the receiver buffers the
   * event (see {@link TestReplica#waiting}).
   *
   * @throws IllegalArgumentException if no replica has the event
   */
  public ReplicatedEntityTestKit<S, E, C> deliver(Dot event, String to) {
    for (TestReplica<S, E, C> from : replicas.values()) {
      ReplicatedEvent<E> found = from.stored(event);
      if (found != null) {
        at(to).take(List.of(found));
        return this;
      }
    }
    throw new IllegalArgumentException("event " + event + " not found on any replica");
  }

  /** Delivers all events to all reachable replicas, relaying around cut links. */
  public ReplicatedEntityTestKit<S, E, C> deliverAll() {
    // Over a chain of n replicas it takes n - 1 rounds.
    for (int round = 1; round < Math.max(2, replicas.size()); round++) {
      replicas.keySet().forEach(this::deliverTo);
    }
    return this;
  }

  /**
   * Makes every event {@linkplain TestReplica#becameFinal final} on all replicas, by advancing
   * their watermarks to the latest event. Call {@link #deliverAll} first.
   *
   * @throws IllegalStateException if the replicas do not all have the same events
   */
  public ReplicatedEntityTestKit<S, E, C> makeFinal() {
    VersionVector first = all().get(0).vector();
    HybridTimestamp latest = HybridTimestamp.ZERO;
    for (TestReplica<S, E, C> replica : replicas.values()) {
      if (!replica.vector().equals(first)) {
        throw new IllegalStateException(
            "events cannot become final while replicas are missing events: "
                + all()
                + "; call deliverAll() first");
      }
      latest = latest.max(replica.latestTime());
    }
    for (TestReplica<S, E, C> replica : replicas.values()) {
      replica.makeFinal(latest);
    }
    return this;
  }

  /**
   * Asserts that all replicas have the same events, state, decisions and conflicts, that no events
   * are waiting for dependencies, and that the results match the reference implementation of the
   * fold.
   *
   * @throws AssertionError if a check fails; the message describes the difference
   */
  public void assertConverged() {
    TestReplica<S, E, C> first = all().get(0);
    for (TestReplica<S, E, C> replica : replicas.values()) {
      require(
          replica.waiting() == 0 && replica.vector().equals(first.vector()),
          "some replicas are missing events: " + all());
      requireState(first, replica.name(), replica.state());
      requireEqual("the histories", first.name(), decided(first), replica.name(), decided(replica));
      requireEqual(
          "the conflicts", first.name(), first.conflicts(), replica.name(), replica.conflicts());
    }
    NaiveFold.Result<S, E> specified = NaiveFold.fold(model, first.storedEvents());
    requireState(first, "a new replica", specified.state());
  }

  /** Returns the history without finality, which replicas may learn at different times. */
  private static <E> List<Folded<E>> decided(TestReplica<?, E, ?> replica) {
    return listOf(
        replica.history().stream()
            .map(one ->
                new Folded<>(
                    one.event(), one.decision(), one.concurrentWith(), one.duplicateOf(), false)));
  }

  private void requireState(TestReplica<S, E, C> replica, String other, S state) {
    // An equals may cover only some fields, or be missing.
    String place =
        model instanceof CopyingModel<S, E> copying
            ? copying.difference(replica.state(), state)
            : "";
    if (place != null) {
      requireEqual("the states", replica.name(), replica.state(), other, state);
      require(
          place.isEmpty(),
          "the states at "
              + replica.name()
              + " and at "
              + other
              + " are equal, but differ in "
              + place);
    }
  }

  private static void requireEqual(
      String what, String one, Object ofOne, String other, Object ofOther) {
    require(
        ofOne.equals(ofOther),
        what + " differ\nat " + one + ": " + ofOne + "\nat " + other + ": " + ofOther);
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new AssertionError(message);
    }
  }

  /** Formats each replica with its version vector. */
  @Override
  public String toString() {
    return new ArrayList<>(replicas.values()).toString();
  }
}
