package dev.converge.engine.internal.sync;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.TailNeeded;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The classification of a received batch's events.
 *
 * @param toPersist the new, deliverable events and the buffered events that they unblock, in causal
 *     order. Store them in this order, then confirm them
 * @param waiting the events added to the causal buffer
 * @param duplicates the events that were already known
 * @param refused the rejected events
 * @param tailNeeded non-null if an event needs history that has left memory. Nothing was admitted
 *     then; restore from the journal and admit the batch again
 * @param <E> the event type
 */
public record AdmitResult<E>(
    List<ReplicatedEvent<E>> toPersist,
    List<Dot> waiting,
    List<Dot> duplicates,
    List<Refusal<E>> refused,
    @Nullable TailNeeded tailNeeded) {
  /** Returns a result that admits nothing until the tail is loaded. */
  public static <E> AdmitResult<E> tailNeeded(TailNeeded needed) {
    return new AdmitResult<>(List.of(), List.of(), List.of(), List.of(), needed);
  }
}
