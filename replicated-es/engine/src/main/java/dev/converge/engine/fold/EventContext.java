package dev.converge.engine.fold;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The metadata that a pure handler may read about the event it applies. The same on every replica
 * that holds the same events. Valid only during the call to {@link EntityModel#apply}; what its
 * methods return may be kept.
 */
public final class EventContext {
  private final ReplicatedEvent<?> event;
  private final Decision<?> decision;
  private final UnaryOperator<Dot> counted;
  private @Nullable Supplier<List<Dot>> rivals;
  private @Nullable List<Dot> concurrentWith;

  EventContext(
      ReplicatedEvent<?> event,
      Decision<?> decision,
      UnaryOperator<Dot> counted,
      Supplier<List<Dot>> rivals) {
    this.event = event;
    this.decision = decision;
    this.counted = counted;
    this.rivals = rivals;
  }

  /**
   * Returns a context as the fold would give it: for tests of a handler.
   *
   * @param concurrentWith the answer of {@link #concurrentWith}
   */
  public static EventContext of(
      ReplicatedEvent<?> event, Decision<?> decision, List<Dot> concurrentWith) {
    List<Dot> dots = List.copyOf(concurrentWith);
    return new EventContext(event, decision, UnaryOperator.identity(), () -> dots);
  }

  /** Returns the event's unique dot within the entity. */
  public Dot dot() {
    return event.dot();
  }

  /** Returns the event's creation time, by its replica's clock. */
  public HybridTimestamp time() {
    return event.time();
  }

  /** Returns the replica that made the event. */
  public ReplicaId replica() {
    return event.replica();
  }

  /** Returns the events that the author had seen. */
  public CausalContext dependencies() {
    return event.context();
  }

  /** Returns the version of the payload's form. */
  public int schemaVersion() {
    return event.schemaVersion();
  }

  /**
   * Returns the revision of the entity type that wrote the event; 1 for events from before the type
   * declared one. A handler that branches on it keeps the effect of older events.
   */
  public int revision() {
    return event.fields().revision();
  }

  /** Returns the name of the request behind the event, the same for all events of a request. */
  public Optional<OriginId> originId() {
    return Optional.ofNullable(event.originId()).map(OriginId::request);
  }

  /** Returns the decision on the event, with its reason. */
  public Decision<?> decision() {
    return decision;
  }

  /**
   * Resolves a dot named in the payload to the event that counts: the dot itself, unless it
   * duplicates a request whose other execution counts and was unknown to the author. The state
   * holds only dots of events that count, so resolve a payload's dot this way before comparing it.
   * O(log n).
   *
   * @param named an event that this one's author had seen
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
   * @throws IllegalStateException if called after {@link EntityModel#apply} has returned
   */
  public List<Dot> concurrentWith() {
    if (concurrentWith == null) {
      concurrentWith = requireValid().get();
    }
    return concurrentWith;
  }

  private Supplier<List<Dot>> requireValid() {
    if (rivals == null) {
      throw new IllegalStateException(
          "an EventContext is valid only while its event is applied: keep what you need of "
              + dot()
              + "'s, not the context");
    }
    return rivals;
  }

  /** Ends the validity: the fold moves on, and a later look would see other rivals. */
  void close() {
    rivals = null;
  }
}
