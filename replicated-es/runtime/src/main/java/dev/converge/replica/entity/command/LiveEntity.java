package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.EventPositions;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.memory.Unsettled;
import dev.converge.replica.entity.storage.HistoryFold;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entity in memory: the user's entity over the engine's replica. Tracks which of its events are
 * final; the actor around it stores them. Single-threaded, without I/O.
 *
 * <p>A command takes two steps. {@link CommandDecider} accepts or refuses it without changing the
 * entity, and {@link EventCreator} then creates its events.
 *
 * <p>Own events count as soon as they are created, so that the next command is decided on the state
 * with them; they are stored before any response is sent. If they cannot be stored, or cannot be
 * {@linkplain #isSpoiled folded}, this object must be discarded.
 */
public final class LiveEntity<C, E, S> {
  private final EntityKind<C, E, S> kind;
  private final String id;
  private final ReplicatedEntity<C, E, S> entity;
  private final HybridClock clock;
  private final BooleanSupplier isInSet;
  private final CommandDecider<C, E, S> decider;

  /** The events that were ordered before final ones, found by folds that were replaced since. */
  private final Set<Dot> tooLate = new TreeSet<>();

  /** The LSNs that were stable at the last {@link #advance}. */
  private VersionVector stable = VersionVector.empty();

  /** The time up to which events are known to be final. */
  private HybridTimestamp finalTime = HybridTimestamp.ZERO;

  /**
   * The final time last given to the fold; lags {@link #finalTime} while there is nothing to
   * settle.
   */
  private HybridTimestamp settledTime = HybridTimestamp.ZERO;

  private EntityMemory<S, E> memory;
  private boolean isSpoiled;

  /** Decides the present command in place of the entity; see {@link #handleWith}. */
  private @Nullable BiFunction<S, CommandAuthor<S>, Effect<E>> borrower;

  public LiveEntity(
      EntityKind<C, E, S> kind,
      String id,
      ReplicatedEntity<C, E, S> entity,
      EntityMemory<S, E> memory,
      HybridClock clock) {
    this(kind, id, entity, memory, clock, () -> true);
  }

  /** Creates the entity of a node that may not belong to a replica set yet. */
  public LiveEntity(
      EntityKind<C, E, S> kind,
      String id,
      ReplicatedEntity<C, E, S> entity,
      EntityMemory<S, E> memory,
      HybridClock clock,
      BooleanSupplier isInSet) {
    this.isInSet = isInSet;
    this.kind = kind;
    this.id = id;
    this.entity = entity;
    this.memory = memory;
    this.clock = clock;
    this.decider = new CommandDecider<>(this);
    clock.observe(replica().latestTime());
  }

  /** Continues with a new fold of the journal, which has at least the same events. */
  public void replace(EntityMemory<S, E> refolded) {
    tooLate.addAll(cameTooLate());
    refolded.inheritPasts(memory);
    memory = refolded;
    settledTime = HybridTimestamp.ZERO;
    clock.observe(replica().latestTime());
  }

  /** Returns the events that arrived although they are ordered before final ones. */
  public List<Dot> cameTooLate() {
    List<Dot> late = replica().fold().cameTooLate();
    for (RefoldNeed wanted : memory.deferred().wants()) {
      if (wanted.needed() != null && wanted.needed().time().compareTo(settledTime) <= 0) {
        tooLate.add(wanted.needed().dot());
      }
    }
    return tooLate.isEmpty() ? late : Stream.concat(tooLate.stream(), late.stream()).toList();
  }

  public EntityKind<C, E, S> kind() {
    return kind;
  }

  String id() {
    return id;
  }

  ReplicatedEntity<C, E, S> entity() {
    return entity;
  }

  /** Replaces the command handler for a command that a Pekko actor runs; null restores it. */
  public void handleWith(@Nullable BiFunction<S, CommandAuthor<S>, Effect<E>> handler) {
    borrower = handler;
  }

  /** Calls the command handler with a copy of the state. */
  Effect<E> onCommand(C command, CommandAuthor<S> author) {
    S own = kind.copy(state());
    return borrower == null ? entity.onCommand(own, command, author) : borrower.apply(own, author);
  }

  HybridClock clock() {
    return clock;
  }

  EntityReplica<S, E> replica() {
    return memory.replica();
  }

  public EntityMemory<S, E> memory() {
    return memory;
  }

  public CommandDecider<C, E, S> decider() {
    return decider;
  }

  /** {@linkplain CommandDecider#decide Decides} a command, and creates its events. */
  public CommandResult<S> run(C command, CommandRequest request) {
    return EventCreator.apply(this, decider.decide(command, request));
  }

  /** Works like {@link #run}, for a person's decision on a conflict. */
  public CommandResult<S> decide(Dot conflict, Choice<C> choice, CommandRequest request) {
    return EventCreator.apply(this, decider.decideConflict(conflict, choice, request));
  }

  /**
   * Returns whether the memory contains events of a failed command. The fold cannot take an event
   * back, so the entity must be loaded again.
   */
  public boolean isSpoiled() {
    return isSpoiled;
  }

  /** Marks the events in memory as ones that will not be stored. */
  public void spoil() {
    isSpoiled = true;
  }

  void setSpoiled(boolean spoiled) {
    isSpoiled = spoiled;
  }

  /**
   * Abandons a command whose outcome may depend on omitted conflicting events, so that it is run
   * again.
   */
  void requireExact() {
    RefoldNeed missed = memory.missed();
    if (missed != null) {
      isSpoiled = true;
      throw new RefoldNeededException(missed.forLaterEvents());
    }
  }

  /** Returns the error of a command whose event made user code throw in this step. */
  UserCodeException notStored(String step, Throwable thrown) {
    UserCode.rethrowIfFatal(thrown);
    return new UserCodeException(
        "%s an event of the command to %s/%s threw %s; nothing was stored"
            .formatted(step, kind.type().name(), id, thrown),
        thrown);
  }

  /**
   * Applies committed rows of any origin.
   *
   * @throws UnreadableException if a row is damaged
   */
  public void take(List<LoggedEvent> rows) {
    memory.take(rows);
    clock.observe(replica().latestTime());
  }

  /**
   * Applies a new frontier. All rows that it depends on must have been {@linkplain #take taken}.
   *
   * @param ownHold local events after this LSN stay in memory
   * @param retainedAfter events after these LSNs also stay, unless they are below the floor
   */
  public void advance(Frontier frontier, long ownHold, @Nullable VersionVector retainedAfter) {
    stable = frontier.stable();
    memory.advance(frontier, ownHold, retainedAfter);
    knows(frontier);
    settledTime = finalTime;
  }

  /**
   * Records the final time without releasing events. All rows that it depends on must have been
   * {@linkplain #take taken}.
   */
  public void knows(Frontier frontier) {
    finalTime = finalTime.max(memory.heldBack(frontier.finalTime()));
  }

  /** Returns whether all of these events are here and final. */
  public boolean isFinal(VersionVector version) {
    HybridTimestamp time = memory.finalFrom(version);
    return time != null && isFinal(time);
  }

  /** Outside a replica set, not even the absence of events is final: the members may have some. */
  boolean isFinalState(VersionVector version) {
    return isInSet.getAsBoolean() && isFinal(version);
  }

  /** Returns whether all events up to a time are final. */
  public boolean isFinal(HybridTimestamp time) {
    return time.compareTo(finalTime) <= 0;
  }

  /** Returns the frontier progress that the entity waits for, or null. */
  public @Nullable Unsettled unsettled() {
    if (memory.isTentative()) {
      // The times of evicted events are unknown, so any progress may make one of them final.
      EventPositions.Head last = memory.evicted(stable);
      boolean isSettled = last.time().compareTo(settledTime) <= 0;
      return new Unsettled(
          isSettled ? memory.positions().firstAfter(settledTime) : settledTime.next(), last);
    }
    EventPositions.Head head = memory.positions().head();
    return head == null ? null : new Unsettled(memory.positions().firstAfter(settledTime), head);
  }

  /** Returns whether a conflict waits for a person. */
  public boolean hasConflicts() {
    return !replica().openConflicts().isEmpty();
  }

  /** Returns whether the fold can set this entity's events aside. */
  public boolean maySetAside() {
    return !kind.model().commutes() && !kind.type().options().isBuiltIn();
  }

  /** Returns the events that wait for a person, being set aside or in conflict with a timer. */
  public List<Dot> setAside() {
    List<Escalation> open = replica().openConflicts();
    return open.isEmpty()
        ? List.of()
        : open.stream()
            .filter(it -> it.isSetAside() || it.isWithTimer())
            .flatMap(it -> it.sides().stream())
            .toList();
  }

  /** Returns the entity's current state as a response. */
  public EntityAnswer<S> response() {
    return EntityResponses.current(this);
  }

  public HistoryPage<E> history(int from, int limit) {
    return replica().fold().historySoFar(from, limit);
  }

  /** Returns the number of released events. */
  long released() {
    return replica().fold().released();
  }

  /** Returns the end of a prefix of the history that includes all that has left memory. */
  public HistoryFold.Position gone() {
    if (memory.isTentative() && replica().fold().eviction().late() > 0) {
      return new HistoryFold.Position(released() + replica().fold().size(), version(), finalTime);
    }
    return new HistoryFold.Position(
        released(),
        replica().fold().releasedVector(),
        memory.isTentative() ? finalTime : FoldLimits.END_OF_TIME);
  }

  public Optional<Folded<E>> event(Dot dot) {
    return replica().eventByDot(dot);
  }

  public List<OpenConflict<E>> conflicts() {
    return EntityResponses.conflicts(this);
  }

  ReplicaId self() {
    return replica().self();
  }

  public S state() {
    return replica().state();
  }

  public VersionVector version() {
    return replica().vector();
  }
}
