package dev.converge.engine.sync;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.causal.DotRange;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;

/**
 * A message between two replicas about one entity. Messages may be lost, duplicated, delayed or
 * reordered.
 *
 * @param <E> the event type
 */
public sealed interface SyncMessage<E> {
  /**
   * The sender's version vector. The receiver replies with the missing events.
   *
   * @param held the events that the sender has
   * @param mutual whether the receiver should reply with its own digest if the sender has events
   *     that it is missing
   * @param <E> the event type
   */
  record Digest<E>(VersionVector held, boolean mutual) implements SyncMessage<E> {}

  /**
   * A batch of events that the receiver is missing.
   *
   * @param events the events in the total order
   * @param <E> the event type
   */
  record Events<E>(List<ReplicatedEvent<E>> events) implements SyncMessage<E> {
    public Events {
      events = List.copyOf(events);
    }
  }

  /**
   * Confirms that the sender has stored and applied these events, and requests the next batch.
   *
   * @param held the events that the sender has
   * @param <E> the event type
   */
  record Acknowledgement<E>(VersionVector held) implements SyncMessage<E> {}

  /**
   * Requests the missing dependencies of events that the sender has buffered.
   *
   * @param gaps the missing ranges
   * @param <E> the event type
   */
  record GapRequest<E>(List<DotRange> gaps) implements SyncMessage<E> {
    public GapRequest {
      gaps = List.copyOf(gaps);
    }
  }
}
