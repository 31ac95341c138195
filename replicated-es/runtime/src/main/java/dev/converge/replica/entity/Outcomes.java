package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.entity.storage.OldEvents;
import dev.converge.replica.entity.storage.PastEvent;
import dev.converge.replica.wire.LogRow;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A look-up of event outcomes, from the live entity or else from the journal. */
public final class Outcomes {
  private final EntityRuntime runtime;
  private final List<LogRow> atHand;

  public Outcomes(EntityRuntime runtime) {
    this(runtime, List.of());
  }

  /** Creates a look-up in one entity, some of whose rows the caller has just read. */
  public Outcomes(EntityRuntime runtime, List<LogRow> atHand) {
    this.runtime = runtime;
    this.atHand = atHand;
  }

  /**
   * The result of a look-up. An event is in neither part if its entity is erased, or if compaction
   * has removed the history from which it would be folded.
   *
   * @param parked the events that only newer code can fold
   */
  public record Found<E>(Map<Dot, Folded<E>> outcomes, Set<Dot> parked) {}

  /**
   * The result of a look-up with states.
   *
   * @param states the state after each event that has an outcome
   * @param stateBytes the estimated heap of one of the entity's states
   */
  public record WithStates<E, S>(Found<E> found, Map<Dot, S> states, long stateBytes) {}

  /**
   * Returns the outcomes of some events of an entity.
   *
   * @param type the entity's type
   */
  public <E> CompletionStage<Found<E>> of(
      EntityType<?, E, ?> type, String key, Collection<Dot> dots) {
    return lookUp(type, key, dots, false).thenApply(result -> result.found());
  }

  /** Works like {@link #of}, and also returns the state immediately after each event. */
  public <C, E, S> CompletionStage<WithStates<E, S>> withStates(
      EntityType<C, E, S> type, String key, Collection<Dot> dots) {
    return lookUp(type, key, dots, true);
  }

  private <C, E, S> CompletionStage<WithStates<E, S>> lookUp(
      EntityType<C, E, S> type, String key, Collection<Dot> dots, boolean needsStates) {
    CompletableFuture<InMemory<E, S>> found = new CompletableFuture<>();
    runtime
        .coldReads()
        .read(
            type,
            key,
            new EntityMsg.Query<>(live -> Outcomes.<E, S>inMemory(live, dots, needsStates), found),
            cold -> withoutActor(cold, Set.copyOf(dots), needsStates));
    return found
        .thenCompose(live ->
            live.others().isEmpty()
                ? CompletableFuture.completedFuture(live.known())
                : CompletableFuture.supplyAsync(
                    () -> old(type, key, live, needsStates), runtime.blocking()))
        .exceptionallyCompose(error ->
            runtime.isErased(key)
                ? CompletableFuture.completedFuture(Outcomes.<E, S>empty(0))
                : CompletableFuture.failedFuture(error));
  }

  /** Returns null if the entity needs its actor. */
  private <E, S> @Nullable InMemory<E, S> withoutActor(
      ColdReads.Entity<?, E, S> cold, Set<Dot> dots, boolean needsStates) {
    OldEvents.Unloaded<S, E> lookUp =
        runtime.oldEvents().unloaded(cold.storage(), dots, needsStates);
    List<PastEvent<S, E>> stored = lookUp.stored(atHand);
    if (stored.size() == dots.size()) {
      return new InMemory<>(
          with(stored, Outcomes.<E, S>empty(0)), Set.of(), Position.of(VersionVector.empty()));
    }
    LiveEntity<?, E, S> loaded = cold.load();
    if (loaded == null) {
      return null;
    }
    InMemory<E, S> found = inMemory(loaded, dots, needsStates);
    lookUp.loaded(loaded.memory());
    return found;
  }

  private static <E, S> WithStates<E, S> with(List<PastEvent<S, E>> old, WithStates<E, S> known) {
    long stateBytes = known.stateBytes();
    for (PastEvent<S, E> one : old) {
      known.found().outcomes().put(one.outcome().dot(), Copies.ofOutcome(one.outcome()));
      if (one.state() != null) {
        known.states().put(one.outcome().dot(), Copies.of(one.state()));
      }
      stateBytes = Math.max(stateBytes, one.stateBytes());
    }
    return new WithStates<>(known.found(), known.states(), stateBytes);
  }

  private static <E, S> WithStates<E, S> empty(long stateBytes) {
    Found<E> found = new Found<>(new TreeMap<>(), new HashSet<>());
    return new WithStates<E, S>(found, new TreeMap<>(), stateBytes);
  }

  /**
   * The part of the result that a live entity provides.
   *
   * @param others the events that must be folded from the journal
   * @param gone the end of that fold
   */
  private record InMemory<E, S>(WithStates<E, S> known, Set<Dot> others, Position gone) {}

  @SuppressWarnings("unchecked") // the entity is of that type
  private static <E, S> InMemory<E, S> inMemory(
      LiveEntity<?, ?, ?> live, Collection<Dot> dots, boolean needsStates) {
    EntityReplica<S, E> replica = (EntityReplica<S, E>) live.memory().replica();
    WithStates<E, S> known = empty(live.memory().stateSize().bytes());
    Set<Dot> others = new HashSet<>();
    Position gone = live.gone();
    // A commuting type applies a late event on top of evicted ones that follow it. Only a fold of
    // the journal then has the states in their order.
    boolean isUnordered =
        needsStates && live.memory().isTentative() && replica.fold().eviction().late() > 0;
    for (Dot dot : dots) {
      boolean isFound = !isUnordered && add(replica, dot, needsStates, known);
      if (!isFound && gone.dots().contains(dot)) {
        others.add(dot);
      } else if (!isFound && live.memory().parked().contains(dot)) {
        known.found().parked().add(dot);
      }
    }
    return new InMemory<>(known, others, gone);
  }

  /** Adds an event to the result; returns false if the replica does not have it in memory. */
  private static <E, S> boolean add(
      EntityReplica<S, E> replica, Dot dot, boolean needsStates, WithStates<E, S> into) {
    Optional<Folded<E>> event = replica.eventByDot(dot);
    event.ifPresent(folded -> into.found().outcomes().put(dot, Copies.ofOutcome(folded)));
    if (needsStates) {
      replica.fold().stateAfter(dot).ifPresent(state -> into.states().put(dot, Copies.of(state)));
    }
    return event.isPresent();
  }

  /** Adds the events that have left memory. */
  private <C, E, S> WithStates<E, S> old(
      EntityType<C, E, S> type, String key, InMemory<E, S> live, boolean needsStates) {
    try {
      List<PastEvent<S, E>> old =
          runtime.readOld(
              type,
              key,
              storage ->
                  runtime
                      .oldEvents()
                      .find(storage, live.others(), atHand, needsStates, live.gone()));
      return with(old, live.known());
    } catch (EntityUnavailableException
        | EntityDamagedException
        | EntityErasedException
        | FoldException e) {
      throw e;
    } catch (Throwable e) {
      // The entity may have loaded from a snapshot, without decoding these events.
      throw UserCode.failure("the entity's factory, emptyState, a codec or an upcaster", e);
    }
  }
}
