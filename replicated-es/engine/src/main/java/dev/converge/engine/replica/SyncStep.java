package dev.converge.engine.replica;

import dev.converge.engine.causal.DotRange;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.TailNeeded;
import dev.converge.engine.sync.Refusal;
import dev.converge.engine.sync.SyncMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The next actions for one side of a sync session.
 *
 * @param send the messages to send to the peer, in order
 * @param toPersist the events to store, in order, before calling {@link SyncSession#stored}
 * @param refused the peer's events that were rejected, with the reasons
 * @param fromJournal the events that the peer is missing and that are not in memory. Read them from
 *     the journal and send them as {@link SyncMessage.Events}, in the total order
 * @param tailNeeded non-null if the message was not processed because an event needs history that
 *     has left memory. Call {@link EntityReplica#restore}, then pass the message again
 * @param <E> the event type
 * @deprecated Nodes replicate logs, and devices use {@code EdgeClient}; neither uses this protocol.
 */
@Deprecated
public record SyncStep<E>(
    List<SyncMessage<E>> send,
    List<ReplicatedEvent<E>> toPersist,
    List<Refusal<E>> refused,
    List<DotRange> fromJournal,
    @Nullable TailNeeded tailNeeded) {

  public SyncStep {
    send = List.copyOf(send);
    toPersist = List.copyOf(toPersist);
    refused = List.copyOf(refused);
    fromJournal = List.copyOf(fromJournal);
  }

  static <E> SyncStep<E> send(List<SyncMessage<E>> messages, List<DotRange> fromJournal) {
    return new SyncStep<>(messages, List.of(), List.of(), fromJournal, null);
  }
}
