package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.causal.CausalBuffer;
import dev.converge.engine.internal.causal.Offered;
import dev.converge.engine.internal.fold.Lineage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates local events: assigns the next dot, a time later than all known events, and the causal
 * context.
 */
final class Minting<S, E> {
  private final ReplicaId self;
  private final Held<S, E> held;
  private final CausalBuffer<E> buffer;
  private final InFlight<E> inFlight;

  /** The vector that local events count as seen. */
  private VersionVector ownFloor = VersionVector.empty();

  Minting(ReplicaId self, Held<S, E> held, CausalBuffer<E> buffer, InFlight<E> inFlight) {
    this.self = self;
    this.held = held;
    this.buffer = buffer;
    this.inFlight = inFlight;
  }

  ReplicaId self() {
    return self;
  }

  ReplicatedEvent<E> mint(
      E payload,
      byte[] payloadBytes,
      HybridTimestamp time,
      int schemaVersion,
      @Nullable OriginId originId,
      EventFields fields,
      CausalContext context) {
    int byTime = time.compareTo(latestTime());
    if (byTime < 0 || (byTime == 0 && fields.eventsBefore() == 0)) {
      throw new IllegalArgumentException(
          "a local event at "
              + time
              + " must be later than the latest event, at "
              + latestTime()
              + "; have the clock observe latestTime() before it ticks");
    }
    if (!context().covers(context)) {
      throw new IllegalArgumentException(
          "a local event depends on " + context + ", but this replica has only " + context());
    }
    ReplicatedEvent<E> event =
        ReplicatedEvent.of(
            nextDot(),
            time,
            raised(context),
            schemaVersion,
            originId,
            fields,
            payload,
            payloadBytes);
    held.requireTail(event);
    if (!(buffer.offer(event) instanceof Offered.Delivered<E> delivered)) {
      throw new AssertionError("a local event must have no missing dependencies: " + event.dot());
    }
    inFlight.add(event);
    for (ReplicatedEvent<E> other : delivered.events()) {
      if (other != event) {
        inFlight.addWoken(other);
      }
    }
    return event;
  }

  boolean needsTail(CausalContext context) {
    return held.lackedBy(raised(context));
  }

  private CausalContext raised(CausalContext context) {
    return context.merge(CausalContext.of(ownFloor));
  }

  void raiseFloor(VersionVector seen) {
    VersionVector vector = held.log().vector();
    if (!vector.covers(seen)) {
      throw new IllegalArgumentException(
          "cannot raise the floor to " + seen + ", because this replica has only " + vector);
    }
    ownFloor = ownFloor.merge(seen);
  }

  CausalContext context() {
    CausalContext context = CausalContext.of(held.log().vector());
    for (ReplicatedEvent<E> event : inFlight.of(self)) {
      context = context.merge(event.context()).with(event.dot());
    }
    return context;
  }

  Dot nextDot() {
    return buffer.vector().next(self);
  }

  HybridTimestamp latestTime() {
    return inFlight.latestTime(held.log().latestTime());
  }

  S runningState() {
    Lineage<S, E> trial = held.fold().trial();
    for (ReplicatedEvent<E> event : inFlight.of(self)) {
      trial.apply(event.payload(), EventContext.of(event, Decision.apply(), List.of()));
    }
    return trial.finish();
  }
}
