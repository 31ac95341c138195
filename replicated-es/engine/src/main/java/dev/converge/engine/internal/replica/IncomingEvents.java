package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.causal.CausalBuffer;
import dev.converge.engine.internal.causal.Offered;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.engine.internal.sync.AdmitResult;
import dev.converge.engine.internal.sync.BatchApplier;
import dev.converge.engine.internal.sync.SyncLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Adds events that already exist to a replica: from its journal, and from peers. */
final class IncomingEvents<S, E> {
  private final Held<S, E> held;
  private final CausalBuffer<E> buffer;
  private final InFlight<E> inFlight;
  private final BatchApplier<E> applier;

  IncomingEvents(
      Held<S, E> held, CausalBuffer<E> buffer, InFlight<E> inFlight, SyncLimits<E> batchLimits) {
    this.held = held;
    this.buffer = buffer;
    this.inFlight = inFlight;
    this.applier = new BatchApplier<>(buffer, batchLimits);
  }

  void load(Collection<ReplicatedEvent<E>> stored) {
    for (ReplicatedEvent<E> event : stored) {
      if (!held.log().vector().contains(event.dot())) {
        held.requireTailOfStored(event);
      }
    }
    loadWithoutTail(stored);
  }

  void loadWithoutTail(Collection<ReplicatedEvent<E>> stored) {
    List<ReplicatedEvent<E>> events = new ArrayList<>(stored.size());
    for (ReplicatedEvent<E> event : stored) {
      if (held.log().released().contains(event.dot())) {
        continue;
      }
      held.noteIfTailMissing(event);
      Offered<E> offered = buffer.offer(event);
      if (!(offered instanceof Offered.Delivered<E>)) {
        throw new IllegalStateException(
            "event "
                + event.dot()
                + " cannot be replayed after "
                + held.log().vector()
                + ": "
                + offered);
      }
      held.log().add(event);
      events.add(event);
    }
    held.fold().insert(events);
  }

  AdmitResult<E> admit(List<ReplicatedEvent<E>> batch) {
    if (applier.faultsOfWhole(batch).isEmpty()) {
      for (ReplicatedEvent<E> event : batch) {
        if (!buffer.vector().contains(event.dot())) {
          TailNeeded lacked = held.lackedBy(event);
          if (lacked != null) {
            return AdmitResult.tailNeeded(lacked);
          }
        }
      }
    }
    return admitAnyway(batch);
  }

  AdmitResult<E> admitAnyway(List<ReplicatedEvent<E>> batch) {
    AdmitResult<E> result = applier.admit(batch);
    for (ReplicatedEvent<E> event : result.toPersist()) {
      inFlight.add(event);
      held.noteIfTailMissing(event);
    }
    List<ReplicatedEvent<E>> toPersist = inFlight.takeWoken();
    if (toPersist.isEmpty()) {
      return result;
    }
    toPersist.addAll(result.toPersist());
    return new AdmitResult<>(
        toPersist, result.waiting(), result.duplicates(), result.refused(), null);
  }

  void applied(List<ReplicatedEvent<E>> stored) {
    List<ReplicatedEvent<E>> fresh = new ArrayList<>(stored.size());
    for (ReplicatedEvent<E> event : stored) {
      if (inFlight.remove(event.dot())) {
        held.log().add(event);
        fresh.add(event);
      } else if (!held.log().vector().contains(event.dot())) {
        throw new IllegalArgumentException(
            "event " + event.dot() + " was neither created nor admitted by this replica");
      }
    }
    held.fold().insert(fresh);
  }

  int takeStored(List<ReplicatedEvent<E>> stored) {
    if (stored.isEmpty() || !inFlight.isEmpty()) {
      return 0;
    }
    boolean isLate = stored.get(0).time().compareTo(held.log().latestTime()) <= 0;
    int taken = 0;
    int folded = 0;
    for (ReplicatedEvent<E> event : stored) {
      if (held.fold().needsTail(event, VersionVector.empty()) || !buffer.deliverAtOnce(event)) {
        break;
      }
      held.log().add(event);
      taken++;
      // Late events go in together, so that what follows them is folded again only once.
      if (!isLate && event.fields().eventsAfter() == 0) {
        held.fold().insert(stored.subList(folded, taken));
        folded = taken;
      }
    }
    if (folded < taken) {
      held.fold().insert(stored.subList(folded, taken));
    }
    return taken;
  }
}
