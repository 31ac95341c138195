package dev.converge.engine.fold;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The metadata that an event handler may read about the event that it applies. It is identical on
 * all replicas that have the same events. Valid only during the call to {@link EntityModel#apply};
 * the values that its methods return may be retained.
 */
public final class EventContext {
  private final ReplicatedEvent<?> event;
  private final Decision<?> decision;
  private final UnaryOperator<Dot> counted;
  private final BooleanSupplier concurrent;
  private @Nullable Supplier<List<Dot>> rivals;
  private @Nullable List<Dot> concurrentWith;

  @InternalApi
  public EventContext(
      ReplicatedEvent<?> event,
      Decision<?> decision,
      UnaryOperator<Dot> counted,
      Supplier<List<Dot>> rivals,
      BooleanSupplier concurrent) {
    this.concurrent = concurrent;
    this.event = event;
    this.decision = decision;
    this.counted = counted;
    this.rivals = rivals;
  }

  /**
   * Creates a context for testing an event handler.
   *
   * @param concurrentWith the value that {@link #concurrentWith} returns
   */
  public static EventContext of(
      ReplicatedEvent<?> event, Decision<?> decision, List<Dot> concurrentWith) {
    return of(event, decision, concurrentWith, !concurrentWith.isEmpty());
  }

  /** Creates a context for testing an event handler, with the value of {@link #concurrent}. */
  public static EventContext of(
      ReplicatedEvent<?> event,
      Decision<?> decision,
      List<Dot> concurrentWith,
      boolean concurrent) {
    List<Dot> dots = List.copyOf(concurrentWith);
    return new EventContext(
        event, decision, UnaryOperator.identity(), () -> dots, () -> concurrent);
  }

  /** Returns the event's unique dot within the entity. */
  public Dot dot() {
    return event.dot();
  }

  /**
   * Returns the event's creation time, by its replica's clock. It grows from each event of a
   * command to the next.
   */
  public HybridTimestamp time() {
    return ownTick(event.time());
  }

  /** The events of a command are stored with the time of the last. */
  private HybridTimestamp ownTick(HybridTimestamp time) {
    int after = event.fields().eventsAfter();
    return after == 0 ? time : HybridTimestamp.ofPacked(Math.max(0, time.packed() - after));
  }

  /**
   * Returns the time when the event was first written, which is {@link #time} unless it {@linkplain
   * ReplicatedEvent#isRecovered is recovered}. Compare this to let the later of two writes win.
   */
  public HybridTimestamp originalTime() {
    return ownTick(event.originalTime());
  }

  /** Returns the replica that wrote the event. */
  public ReplicaId replica() {
    return event.replica();
  }

  /** Returns the events that the author had observed. */
  public CausalContext dependencies() {
    return event.context();
  }

  /** Returns the version of the payload's schema. */
  public int schemaVersion() {
    return event.schemaVersion();
  }

  /**
   * Returns the revision of the entity type that wrote the event, or 1 if the type declared none at
   * the time. Branch on it to keep the effect of older events unchanged.
   */
  public int revision() {
    return event.fields().revision();
  }

  /** Returns the id of the request that produced the event, which all its events share. */
  public Optional<OriginId> originId() {
    return Optional.ofNullable(event.originId()).map(OriginId::request);
  }

  /** Returns the decision on the event, with its reason. */
  public Decision<?> decision() {
    return decision;
  }

  /**
   * Maps a dot from the payload to the event that took effect. This is the dot itself, unless that
   * event duplicates another execution of the same request, which the author had not observed. The
   * state contains only the dots of events that took effect, so map a dot with this method before
   * comparing it. O(log n).
   *
   * @param named an event that this event's author had observed
   * @throws IllegalStateException if called after {@link EntityModel#apply} has returned
   */
  public Dot counted(Dot named) {
    requireValid();
    return counted.apply(named);
  }

  /**
   * Returns the earlier, concurrent events that share a conflict key with this one, in dot order.
   * Unmodifiable. Costs O(rivals) at the first call.
   *
   * <p>It is always empty for an event without conflict keys. To detect any concurrency, use {@link
   * #concurrent}.
   *
   * @throws IllegalStateException if called after {@link EntityModel#apply} has returned
   */
  public List<Dot> concurrentWith() {
    if (concurrentWith == null) {
      concurrentWith = requireValid().get();
    }
    return concurrentWith;
  }

  /**
   * Returns whether this event follows one that its author had not seen, whatever their conflict
   * keys. Discarded events and duplicates of requests count too. It is false for the event of a
   * linearizable entity type, which meets the state that its author saw. O(log n).
   *
   * @throws IllegalStateException if the model {@linkplain EntityModel#commutes commutes}, or if
   *     called after {@link EntityModel#apply} has returned
   */
  public boolean concurrent() {
    requireValid();
    return !event.fields().isLinearizable() && concurrent.getAsBoolean();
  }

  /** All events of a context precede its event, so counting them finds whether others do too. */
  @InternalApi
  public static boolean isConcurrent(
      EntityModel<?, ?> model, ReplicatedEvent<?> event, long preceding) {
    if (model.commutes()) {
      throw new IllegalStateException(
          "concurrent() depends on the order of events, so the entity's commutes() must return false");
    }
    return preceding > event.context().size();
  }

  private Supplier<List<Dot>> requireValid() {
    if (rivals == null) {
      throw new IllegalStateException(
          "the EventContext of "
              + dot()
              + " is valid only while the event is applied; copy the values that you need"
              + " instead of keeping the context");
    }
    return rivals;
  }

  /** Ends the validity: the fold moves on, and a later look would see other rivals. */
  @InternalApi
  public void close() {
    rivals = null;
  }
}
