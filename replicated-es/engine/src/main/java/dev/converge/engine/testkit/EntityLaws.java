package dev.converge.engine.testkit;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.ModelSource;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.internal.fold.SetAside;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A property-based test that checks an entity model against the requirements of the fold, using
 * random histories of your events:
 *
 * <pre>{@code
 * EntityLaws.of(Cart.TYPE)
 *     .events(random -> new Added("item-" + random.nextInt(3), 1 + random.nextInt(2)))
 *     .check();
 * }</pre>
 *
 * <p>A failure reports the violated law and the seed, which {@link #seed} replays. It also shows
 * the two shortest diverging histories found, with their results, or the shortest history on which
 * the model throws. The test cannot detect the use of a clock that is too coarse to advance during
 * the run, or behaviour that the generated events never trigger. Not thread-safe.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class EntityLaws<S, E> {
  private static final int HISTORIES = 500;
  private static final int LONGEST = 24;

  private static final int TRIES = 3;

  /** Long enough that a clock in milliseconds has moved. */
  private static final long PAUSE_NANOS = 2_500_000;

  /** A property that every model must have. */
  public enum Law {
    /** The event handler and the resolver accept every event in every state. */
    TOTAL("the handler and the resolver accept every event in every state"),
    /** The event handler and the resolver are deterministic and do not modify their input. */
    PURE("the handler and the resolver are deterministic and do not modify their input"),
    /** Folding the same events again later produces equal states and decisions. */
    REPEATABLE("the same events always produce equal states and decisions"),
    /**
     * Every delivery order produces the same result, even if the model declares that it commutes.
     */
    CONVERGENT("replicas with the same events converge, regardless of delivery order"),
    /** Every state has the {@linkplain #invariant invariants} of the test. */
    INVARIANT("every state satisfies the invariant");

    private final String text;

    Law(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private record Run<S, E>(
      long seed, List<ReplicatedEvent<E>> events, NaiveFold.Result<S, E> result) {}

  private final EntityModel<S, E> model;
  private final Map<String, Predicate<S>> invariants = new LinkedHashMap<>();
  private @Nullable EventGenerator<S, List<E>> generator;
  private int histories = HISTORIES;
  private int longest = LONGEST;
  private @Nullable Long only;
  private boolean expectsSetAside;

  private EntityLaws(EntityModel<S, E> model) {
    this.model = model;
  }

  /** Creates a test for a model. */
  public static <S, E> EntityLaws<S, E> of(EntityModel<S, E> model) {
    return new EntityLaws<>(model);
  }

  /** Creates a test for an entity type, with or without actors. */
  public static <S, E> EntityLaws<S, E> of(ModelSource<S, E> type) {
    return of(type.model());
  }

  /** Sets a generator of events that do not depend on the state. */
  public EntityLaws<S, E> events(Function<Random, E> events) {
    return events((author, random) -> events.apply(random));
  }

  /** Sets the event generator. */
  public EntityLaws<S, E> events(EventGenerator<S, E> events) {
    return commands((author, random) -> List.of(events.next(author, random)));
  }

  /**
   * Sets a generator that returns all events of one command, in place of the event generator. As on
   * a node, they are set aside together.
   */
  public EntityLaws<S, E> commands(EventGenerator<S, List<E>> commands) {
    this.generator = commands;
    return this;
  }

  /**
   * Adds a condition that must hold for the state of a replica, whichever events have reached it.
   *
   * @param name describes it in a failure, such as "a transfer keeps the total"
   */
  public EntityLaws<S, E> invariant(String name, Predicate<S> holds) {
    invariants.merge(name, holds, Predicate::and);
    return this;
  }

  /** Sets the number of histories; 500 by default. */
  public EntityLaws<S, E> histories(int count) {
    this.histories = requirePositive("number of histories", count);
    return this;
  }

  /** Sets the maximum number of generated events or commands in a history; 24 by default. */
  public EntityLaws<S, E> longest(int events) {
    this.longest = requirePositive("longest history", events);
    return this;
  }

  /** Restricts the test to the history generated from this seed. */
  public EntityLaws<S, E> seed(long seed) {
    this.only = seed;
    return this;
  }

  /**
   * Accepts that an event is set aside, as a node does if the event handler or the resolver throws
   * for an event whose author had missed an earlier one. By default, that violates {@link
   * Law#TOTAL}. Each generated event must still fit its {@linkplain Author#state author's state}.
   */
  public EntityLaws<S, E> expectSetAside() {
    this.expectsSetAside = true;
    return this;
  }

  private static int requirePositive(String what, int count) {
    if (count < 1) {
      throw new IllegalArgumentException("the " + what + " must be at least 1, but was " + count);
    }
    return count;
  }

  /**
   * Searches for a history that violates a law.
   *
   * @throws LawViolation if one is found
   * @throws IllegalStateException if no event generator is set
   */
  public void check() {
    List<Run<S, E>> runs = new ArrayList<>();
    long first = only == null ? 1 : only;
    long last = only == null ? histories : only;
    for (long seed = first; seed <= last; seed++) {
      runs.add(checkOne(seed));
    }
    pause();
    for (Run<S, E> run : runs) {
      if (!NaiveFold.fold(model, run.events()).equals(run.result())) {
        throw unsteady(run.seed(), run.events(), run.result());
      }
    }
  }

  private Run<S, E> checkOne(long seed) {
    EventGenerator<S, List<E>> events = generator;
    if (events == null) {
      throw new IllegalStateException(
          "no event generator is set; call EntityLaws.of(model).events(...) before check()");
    }
    Random random = new Random(seed);
    List<ReplicatedEvent<E>> history;
    try {
      history = RandomHistories.ofCommands(model, events, random, 1 + random.nextInt(longest));
    } catch (FoldException e) {
      throw violation(seed, List.of(), breach(e));
    }
    throwIfBroken(seed, history, this::impure);
    NaiveFold.Result<S, E> result = NaiveFold.fold(model, history);
    if (!NaiveFold.fold(model, history).equals(result)) {
      throw unsteady(seed, history, result);
    }
    for (int i = 0; i < 3; i++) {
      long delivery = random.nextLong();
      throwIfBroken(seed, history, some -> diverges(some, delivery));
    }
    if (!invariants.isEmpty()) {
      requireInvariants(seed, history);
    }
    return new Run<>(seed, history, result);
  }

  /** Delivers the events in the order of their writing, so that none lacks its causes. */
  private void requireInvariants(long seed, List<ReplicatedEvent<E>> history) {
    IndexedFold<S, E> fold = new IndexedFold<>(model);
    for (int i = 0; i < history.size(); i++) {
      fold.insert(List.of(history.get(i)));
      for (Map.Entry<String, Predicate<S>> invariant : invariants.entrySet()) {
        S state = CopyingModel.copy(model, fold.state());
        if (!invariant.getValue().test(state)) {
          String found = "'" + invariant.getKey() + "' does not hold for the state " + state;
          throw violation(
              seed, history.subList(0, i + 1), new Breach<>(Law.INVARIANT, found, List.of()));
        }
      }
    }
  }

  private void throwIfBroken(
      long seed,
      List<ReplicatedEvent<E>> history,
      Function<List<ReplicatedEvent<E>>, Optional<Breach<E>>> check) {
    Optional<Breach<E>> breach = check.apply(history);
    if (breach.isPresent()) {
      if (breach.get().law() != Law.TOTAL && isUnsteady(history).isPresent()) {
        // It shows in many ways, and not in each run.
        check = this::isUnsteady;
      }
      List<ReplicatedEvent<E>> smallest = smaller(history, check);
      throw violation(seed, smallest, check.apply(smallest).orElse(breach.get()));
    }
  }

  private LawViolation unsteady(
      long seed, List<ReplicatedEvent<E>> history, NaiveFold.Result<S, E> before) {
    List<ReplicatedEvent<E>> smallest = smaller(history, this::isUnsteady);
    return violation(
        seed,
        smallest,
        isUnsteady(smallest)
            .orElseGet(() -> changed(history, before, NaiveFold.fold(model, history))));
  }

  /** Checks for impurity several times, since dependence on time or chance does not always show. */
  private Optional<Breach<E>> isUnsteady(List<ReplicatedEvent<E>> events) {
    Optional<Breach<E>> breach = Optional.empty();
    for (int i = 0; i < TRIES && !breach.isPresent(); i++) {
      breach = impure(events);
      if (!breach.isPresent()) {
        breach = changesWithTime(events);
      }
    }
    return breach;
  }

  private Optional<Breach<E>> impure(List<ReplicatedEvent<E>> events) {
    try {
      NaiveFold.Result<S, E> result =
          NaiveFold.fold(model, events, FoldOptions.DEFAULT.withChecks());
      CopyingModel.checkCopyable(model, result.state());
      return expectsSetAside ? Optional.empty() : misfit(events, result).map(this::breach);
    } catch (FoldException e) {
      return Optional.of(breach(e));
    }
  }

  /** Returns why the first event that is set aside does not fit. */
  private Optional<FoldException> misfit(
      List<ReplicatedEvent<E>> events, NaiveFold.Result<S, E> result) {
    return result.history().stream()
        .filter(
            one -> one.decision() instanceof Decision.Escalate && one.concurrentWith().isEmpty())
        .findFirst()
        .flatMap(first -> {
          IndexedFold<S, E> fold = new IndexedFold<>(model);
          fold.insert(events);
          return fold.misfit(first.dot()).map(SetAside::unexpected);
        });
  }

  private Breach<E> breach(FoldException e) {
    return new Breach<>(
        e.getCause() == null ? Law.PURE : Law.TOTAL, String.valueOf(e.getMessage()), List.of());
  }

  private Optional<Breach<E>> changesWithTime(List<ReplicatedEvent<E>> events) {
    NaiveFold.Result<S, E> one = NaiveFold.fold(model, events);
    pause();
    NaiveFold.Result<S, E> two = NaiveFold.fold(model, events);
    return one.equals(two) ? Optional.empty() : Optional.of(changed(events, one, two));
  }

  private Breach<E> changed(
      List<ReplicatedEvent<E>> events, NaiveFold.Result<S, E> one, NaiveFold.Result<S, E> two) {
    return new Breach<>(
        Law.REPEATABLE,
        one.toString().equals(two.toString())
            ? "if the two results should be equal, implement equals by value for states and events"
            : "check for use of a clock, randomness or external state",
        List.of(
            new Breach.History<>("folded once", List.of(events), differing(one, two)),
            new Breach.History<>("folded again", List.of(events), differing(two, one))));
  }

  /** Returns the state, or the first decision that differs where states are equal. */
  private static <S, E> String differing(NaiveFold.Result<S, E> one, NaiveFold.Result<S, E> two) {
    if (!one.state().equals(two.state())) {
      return "state " + one.state();
    }
    for (int i = 0; i < one.history().size(); i++) {
      if (!Objects.equals(one.history().get(i), two.history().get(i))) {
        return one.history().get(i).dot() + " " + one.history().get(i).decision();
      }
    }
    return "conflicts " + one.conflicts();
  }

  private Optional<Breach<E>> diverges(List<ReplicatedEvent<E>> events, long delivery) {
    List<List<ReplicatedEvent<E>>> batches = RandomHistories.batches(new Random(delivery), events);
    IndexedFold<S, E> fold = new IndexedFold<>(model);
    batches.forEach(fold::insert);
    NaiveFold.Result<S, E> expected = NaiveFold.fold(model, events);
    NaiveFold.Result<S, E> actual;
    try {
      actual =
          new NaiveFold.Result<>(
              fold.state(), fold.history(0, Integer.MAX_VALUE).events(), fold.openConflicts());
    } catch (FoldException e) {
      return Optional.of(breach(e));
    }
    if (expected.equals(actual)) {
      return Optional.empty();
    }
    List<ReplicatedEvent<E>> inOrder = listOf(expected.history().stream().map(Folded::event));
    return Optional.of(
        new Breach<>(
            Law.CONVERGENT,
            model.commutes()
                ? "commutes() returns true; check that the events really commute"
                : "check for external state, or state that is kept between calls",
            List.of(
                new Breach.History<>(
                    "on a replica that received all events in one batch",
                    List.of(inOrder),
                    differing(expected, actual)),
                new Breach.History<>(
                    "on a replica that received them in this order",
                    batches,
                    differing(actual, expected)))));
  }

  /** Leaves out one event after the other as long as it still fails. */
  private List<ReplicatedEvent<E>> smaller(
      List<ReplicatedEvent<E>> history,
      Function<List<ReplicatedEvent<E>>, Optional<Breach<E>>> check) {
    List<ReplicatedEvent<E>> smallest = history;
    for (int i = 0; i < smallest.size(); ) {
      List<ReplicatedEvent<E>> less = new ArrayList<>(smallest);
      less.remove(i);
      if (check.apply(less).isPresent()) {
        smallest = less;
        i = 0;
      } else {
        i++;
      }
    }
    return smallest;
  }

  private LawViolation violation(long seed, List<ReplicatedEvent<E>> events, Breach<E> breach) {
    return new LawViolation(breach.law(), seed, events.size(), breach.describe(seed, events));
  }

  private static void pause() {
    long start = System.nanoTime();
    while (System.nanoTime() - start < PAUSE_NANOS) {
      // Spins, as a sleep takes far longer than the pause.
    }
  }
}
