package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.fold.RepeatedEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entity snapshot: the result of folding a prefix of the events, with everything needed to fold
 * the rest. It is plain data, intended for storage. The covered events are a prefix of both the
 * total order and each replica's events.
 *
 * <p>A fold that starts from the snapshot can process any event that is later in the total order
 * and has observed the {@link #dropped} events. Immutable if states and payloads are.
 *
 * @param state the state after the covered events
 * @param size the number of covered events
 * @param time the time of the last covered event, or zero if there is none
 * @param last the dot of the last covered event, or null if there is none
 * @param vector the dots of the covered events
 * @param dropped the covered events of which only the effect on the state remains
 * @param kept the other covered events that can still be rivals of future events, in the total
 *     order
 * @param requests the requests that are remembered together with their events, mainly because a
 *     future event may duplicate them, in the total order
 * @param conflicts the open conflicts, in the total order, and the settled conflicts whose
 *     resolution a future event may not have observed
 * @param repeated the covered events that duplicate another event, as long as a future event may
 *     have observed only the duplicate
 * @param numbered the numbers of the remaining requests, which no future event can duplicate
 * @param <S> the state type
 * @param <E> the event type
 */
public record FoldCheckpoint<S, E>(
    S state,
    long size,
    HybridTimestamp time,
    @Nullable Dot last,
    VersionVector vector,
    VersionVector dropped,
    List<Judged<E>> kept,
    List<CountedRequest> requests,
    List<HeldConflict<E>> conflicts,
    List<RepeatedEvent> repeated,
    NumberedRequests numbered) {

  /** Creates a snapshot without numbered requests. */
  public FoldCheckpoint(
      S state,
      long size,
      HybridTimestamp time,
      @Nullable Dot last,
      VersionVector vector,
      VersionVector dropped,
      List<Judged<E>> kept,
      List<CountedRequest> requests,
      List<HeldConflict<E>> conflicts,
      List<RepeatedEvent> repeated) {
    this(
        state,
        size,
        time,
        last,
        vector,
        dropped,
        kept,
        requests,
        conflicts,
        repeated,
        NumberedRequests.NONE);
  }

  /** Creates a snapshot without duplicate events or numbered requests. */
  public FoldCheckpoint(
      S state,
      long size,
      HybridTimestamp time,
      @Nullable Dot last,
      VersionVector vector,
      VersionVector dropped,
      List<Judged<E>> kept,
      List<CountedRequest> requests,
      List<HeldConflict<E>> conflicts) {
    this(state, size, time, last, vector, dropped, kept, requests, conflicts, List.of());
  }

  /**
   * Copies the lists and validates the parts.
   *
   * @throws IllegalArgumentException if {@code vector} does not cover {@code dropped}
   */
  public FoldCheckpoint {
    if (!vector.covers(dropped)) {
      throw new IllegalArgumentException(
          "invalid snapshot: its vector "
              + vector
              + " does not cover the dropped events "
              + dropped);
    }
    kept = List.copyOf(kept);
    requests = List.copyOf(requests);
    conflicts = List.copyOf(conflicts);
    repeated = List.copyOf(repeated);
  }

  /** Returns the snapshot of an entity without events. */
  public static <S, E> FoldCheckpoint<S, E> empty(EntityModel<S, E> model) {
    return new FoldCheckpoint<>(
        model.emptyState(),
        0,
        HybridTimestamp.ZERO,
        null,
        VersionVector.empty(),
        VersionVector.empty(),
        List.of(),
        List.of(),
        List.of());
  }

  /**
   * Returns whether a fold that starts from this snapshot can determine the position and rivals of
   * an event that the snapshot does not cover.
   *
   * @param floor the events that every future event is considered to have observed
   */
  public boolean serves(ReplicatedEvent<E> event, VersionVector floor) {
    return serves(event.time(), event.dot(), event.context(), floor);
  }

  boolean serves(HybridTimestamp otherTime, Dot dot, CausalContext context, VersionVector floor) {
    int byTime = time.compareTo(otherTime);
    boolean isBefore = last == null || byTime < 0 || (byTime == 0 && last.compareTo(dot) < 0);
    return isBefore && sees(context, floor, dropped);
  }

  /** Returns whether a context, with the floor, has all of {@code dropped}. */
  static boolean sees(CausalContext context, VersionVector floor, VersionVector dropped) {
    return context.vector().covers(dropped)
        || floor.covers(dropped)
        || context.merge(CausalContext.of(floor)).covers(CausalContext.of(dropped));
  }
}
