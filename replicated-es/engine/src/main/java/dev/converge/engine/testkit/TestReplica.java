package dev.converge.engine.testkit;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridLogicalClock;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.engine.internal.fold.SetAside;
import dev.converge.engine.internal.replica.EntityFrontier;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.AdmitResult;
import dev.converge.engine.internal.sync.SyncBatch;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.engine.testkit.internal.CommandHandler;
import dev.converge.engine.testkit.internal.CommandOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entity on one replica of a {@link ReplicatedEntityTestKit}: a real {@link EntityReplica} with
 * an in-memory journal.
 *
 * @param <S> the state type
 * @param <E> the event type
 * @param <C> the command type
 */
public final class TestReplica<S, E, C> {
  private static final int ALL = Integer.MAX_VALUE;
  private static final int MAY_WAIT = 10_000;

  private final String name;
  private final EntityModel<S, E> model;
  private final CommandHandler<S, E, C> commands;
  private final LongSupplier time;
  private final List<ReplicatedEvent<E>> journal = new ArrayList<>();
  private final List<Folded<E>> finals = new ArrayList<>();
  private final List<Consumer<S>> checks = new ArrayList<>();
  private EntityReplica<S, E> replica;
  private HybridLogicalClock clock = HybridLogicalClock.START;
  private long ahead;
  private boolean expectsSetAside;

  /** Why an event is set aside although the test does not expect it; reads then fail. */
  private @Nullable FoldException misfit;

  private EventFields fields = EventFields.of(FoldRules.NEWEST, null);

  TestReplica(
      String name, EntityModel<S, E> model, CommandHandler<S, E, C> commands, LongSupplier time) {
    this.name = name;
    this.model = model;
    this.commands = commands;
    this.time = time;
    this.replica = start();
  }

  private EntityReplica<S, E> start() {
    return new EntityReplica<>(
        ReplicaId.of(name),
        model,
        MAY_WAIT,
        SyncLimits.events(ALL),
        new FoldOptions("the entity at " + name, true));
  }

  /** Sets the revision of the entity type with which subsequent events are written. */
  public TestReplica<S, E, C> revision(int revision) {
    fields = fields.withRevision(revision);
    return this;
  }

  public String name() {
    return name;
  }

  /**
   * Runs a command against this replica's state and stores the resulting events. Other replicas
   * receive them only when the test delivers them.
   */
  public CommandResult<S, E, C> run(C command) {
    return run(command, null, replica.context());
  }

  /**
   * Runs a command with a request id, like a client that may retry it on any replica. The events
   * carry the id. If this replica already has an event with that id, the command is not run.
   */
  public CommandResult<S, E, C> run(C command, OriginId request) {
    return run(command, request, replica.context());
  }

  /**
   * Runs a command with an older context, like a client that read stale state.
   *
   * @param seen the events that the client had observed: the {@link #context} of any replica at
   *     some time
   * @throws IllegalArgumentException if the context includes events that this replica does not have
   */
  public CommandResult<S, E, C> run(C command, CausalContext seen) {
    return run(command, null, seen);
  }

  private CommandResult<S, E, C> run(C command, @Nullable OriginId request, CausalContext seen) {
    if (request != null && hasRequest(request)) {
      return result(command, List.of(), CommandOutcome.none());
    }
    CommandOutcome<E> outcome = decide(state(), command);
    return result(command, write(outcome.events(), request, seen), outcome);
  }

  boolean hasRequest(OriginId request) {
    return replica.find(request).isPresent();
  }

  CommandOutcome<E> decide(S state, C command) {
    try {
      return commands.decide(state, command);
    } catch (IllegalArgumentException e) {
      return CommandOutcome.refuse(String.valueOf(e.getMessage()));
    }
  }

  EntityModel<S, E> model() {
    return model;
  }

  /** Stores an event without a command, like an import or a manual conflict resolution. */
  public CommandResult<S, E, E> persist(E event) {
    return persist(event, replica.context());
  }

  /** Works like {@link #persist(Object)}, for an author that had observed only {@code seen}. */
  public CommandResult<S, E, E> persist(E event, CausalContext seen) {
    return result(event, write(List.of(event), null, seen), CommandOutcome.none());
  }

  private List<ReplicatedEvent<E>> write(
      List<E> payloads, @Nullable OriginId request, CausalContext seen) {
    List<ReplicatedEvent<E>> events = new ArrayList<>();
    CausalContext context = seen;
    Dot first = replica.vector().next(replica.self());
    // As on a node, the events of a command share the time of the last, unless they commute.
    int together = model.commutes() ? 1 : payloads.size();
    for (E payload : payloads) {
      int index = events.size() % together;
      for (int i = 0; index == 0 && i < together; i++) {
        clock = clock.observe(replica.latestTime()).tick(Math.max(0, time.getAsLong() + ahead));
      }
      ReplicatedEvent<E> event =
          replica.mint(
              payload,
              payload.toString().getBytes(StandardCharsets.UTF_8),
              clock.last(),
              1,
              request == null ? null : request.event(events.size() + 1, payloads.size(), first),
              fields.inCommand(index, together),
              context);
      context = context.with(event.dot());
      events.add(event);
    }
    store(events, event -> !expectsSetAside || events.contains(event));
    return events;
  }

  private <X> CommandResult<S, E, X> result(
      X command, List<ReplicatedEvent<E>> events, CommandOutcome<E> outcome) {
    return new CommandResult<>(
        command,
        List.copyOf(events),
        listOf(events.stream().map(event -> became(event.dot()).decision())),
        state(),
        outcome.reply(),
        Optional.ofNullable(outcome.refusal()),
        Optional.ofNullable(outcome.refusalCode()));
  }

  /** Stores events, and fails if one of those that must fit is set aside. */
  private void store(List<ReplicatedEvent<E>> events, Predicate<ReplicatedEvent<E>> mustFit) {
    journal.addAll(events);
    replica.applied(events);
    misfit =
        journal.stream()
            .filter(mustFit)
            .map(event -> replica.fold().misfit(event.dot()).orElse(null))
            .filter(Objects::nonNull)
            .findFirst()
            .map(SetAside::unexpected)
            .orElse(null);
    if (replica.fold().isOpaque()) {
      CopyingModel.checkCopyable(model, replica.state());
    }
    for (Consumer<S> check : checks) {
      events.forEach(event -> check.accept(CopyingModel.copy(model, stateAfter(event.dot()))));
      check.accept(state());
    }
  }

  void expectSetAside() {
    expectsSetAside = true;
    misfit = null;
  }

  /** Returns the replica for a read of its results. */
  private EntityReplica<S, E> folded() {
    if (misfit != null) {
      throw misfit;
    }
    return replica;
  }

  void checkStates(Consumer<S> check) {
    checks.add(check);
  }

  void takeAllFrom(TestReplica<S, E, C> other) {
    SyncBatch<E> missing = other.replica.missingFor(replica.vector(), SyncLimits.events(ALL));
    take(missing.events());
  }

  void take(List<ReplicatedEvent<E>> events) {
    AdmitResult<E> result = replica.admit(events);
    if (!result.refused().isEmpty()) {
      throw new AssertionError(name + " rejected " + result.refused());
    }
    store(result.toPersist(), event -> !expectsSetAside);
  }

  @Nullable ReplicatedEvent<E> stored(Dot dot) {
    return journal.stream().filter(event -> event.dot().equals(dot)).findFirst().orElse(null);
  }

  List<ReplicatedEvent<E>> storedEvents() {
    return List.copyOf(journal);
  }

  /** Simulates a restart from stored data; waiting events are lost. */
  public TestReplica<S, E, C> restart() {
    replica = start();
    replica.load(journal);
    finals.clear();
    return this;
  }

  /** Sets this replica's clock ahead of the kit's by {@code millis}, or behind if negative. */
  public TestReplica<S, E, C> clockAhead(long millis) {
    this.ahead = millis;
    return this;
  }

  /** Returns the state after all of this replica's events. */
  public S state() {
    return CopyingModel.copy(model, folded().state());
  }

  /**
   * Returns the state immediately after an event, in this replica's order.
   *
   * @throws AssertionError if this replica does not have the event
   */
  public S stateAfter(Dot event) {
    return folded()
        .fold()
        .stateAfter(event)
        .orElseThrow(() -> new AssertionError("event " + event + " not found on " + this));
  }

  /** Returns this replica's events with their outcomes, in the total order. */
  public List<Folded<E>> history() {
    return folded().history(0, ALL).events();
  }

  /**
   * Returns an event's outcome on this replica.
   *
   * @throws AssertionError if this replica does not have the event
   */
  public Folded<E> became(Dot event) {
    return folded()
        .eventByDot(event)
        .orElseThrow(() -> new AssertionError("event " + event + " not found on " + this));
  }

  /** Returns the conflicts that await manual resolution on this replica, in the total order. */
  public List<Escalation> conflicts() {
    return folded().openConflicts();
  }

  /**
   * Returns the events of a conflict's sides, in dot order, with their outcomes.
   *
   * @param conflict the dot of the escalated event
   */
  public List<Judged<E>> sides(Dot conflict) {
    return folded().sides(conflict);
  }

  /** Returns the events that have become final since this replica started, in the total order. */
  public List<Folded<E>> becameFinal() {
    return List.copyOf(finals);
  }

  /** Returns the number of events waiting for their dependencies. */
  public int waiting() {
    return replica.waiting();
  }

  /** Returns the context that a read from this replica would return now. */
  public CausalContext context() {
    return replica.context();
  }

  /** Returns the dots of this replica's events. */
  public VersionVector vector() {
    return replica.vector();
  }

  long aheadMillis() {
    return ahead;
  }

  HybridTimestamp latestTime() {
    return replica.latestTime();
  }

  void makeFinal(HybridTimestamp upTo) {
    clock = clock.observe(upTo);
    finals.addAll(folded().advance(new EntityFrontier(upTo, VersionVector.empty())));
  }

  /** Formats as {@code a {a=2, b=1}}, with the number of waiting events if there are any. */
  @Override
  public String toString() {
    int waiting = replica.waiting();
    return name + " " + replica.vector() + (waiting == 0 ? "" : " and " + waiting + " waiting");
  }
}
