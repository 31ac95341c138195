package dev.converge.engine.replica;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.sync.AdmitResult;
import dev.converge.engine.sync.GapAnswer;
import dev.converge.engine.sync.SyncBatch;
import dev.converge.engine.sync.SyncLimits;
import dev.converge.engine.sync.SyncMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One side of an anti-entropy session with a peer, for one entity. Mutable and not thread-safe. It
 * uses no clock or I/O: the caller sends messages, stores events, and calls {@link #start}
 * periodically to recover from lost messages.
 *
 * <p>Only one batch is in flight at a time, which provides backpressure. Replicas that have the
 * same events exchange one digest and then send nothing.
 *
 * <table>
 *   <caption>State transitions</caption>
 *   <tr><th>State</th><th>Input</th><th>Action and next state</th></tr>
 *   <tr><td>any</td><td>start</td><td>sends a digest; idle</td></tr>
 *   <tr><td>idle</td><td>Digest or Acknowledgement, the peer is missing events</td><td>sends a
 *       batch; sending</td></tr>
 *   <tr><td>idle</td><td>Digest or Acknowledgement, the peer is up to
 *       date</td><td>idle</td></tr>
 *   <tr><td>sending</td><td>Digest</td><td>sends the matching batch; sending</td></tr>
 *   <tr><td>sending</td><td>Acknowledgement of the batch</td><td>as in idle</td></tr>
 *   <tr><td>sending</td><td>partial Acknowledgement</td><td>keeps waiting; sending</td></tr>
 *   <tr><td>any</td><td>mutual Digest, the peer has more</td><td>also sends a digest</td></tr>
 *   <tr><td>any</td><td>Events</td><td>admits them, and acknowledges them once stored</td></tr>
 *   <tr><td>any</td><td>Events with missing dependencies</td><td>also requests the
 *       dependencies</td></tr>
 *   <tr><td>any</td><td>GapRequest</td><td>sends the requested events that it has</td></tr>
 * </table>
 *
 * @param <S> the state type
 * @param <E> the event type
 * @deprecated Nodes replicate logs, and devices use {@code EdgeClient}; neither uses this protocol.
 */
@Deprecated
public final class SyncSession<S, E> {
  private final EntityReplica<S, E> replica;
  private final SyncLimits<E> limits;
  private final Predicate<ReplicaId> origins;

  /** The events that the peer is known to hold. */
  private VersionVector theirs = VersionVector.empty();

  /** The peer's vector after the batch in flight; {@link #theirs} if there is none. */
  private VersionVector sentUpTo = VersionVector.empty();

  /**
   * Creates a session that has not been started.
   *
   * @param limits the size limits of batches sent to the peer
   * @param origins selects the accepted replicas: current and former members
   */
  public SyncSession(
      EntityReplica<S, E> replica, SyncLimits<E> limits, Predicate<ReplicaId> origins) {
    this.replica = replica;
    this.limits = limits;
    this.origins = origins;
  }

  /** Starts or restarts the session. */
  public SyncStep<E> start() {
    sentUpTo = theirs;
    return SyncStep.send(List.of(new SyncMessage.Digest<>(replica.vector(), true)), List.of());
  }

  /** Handles a message from the peer. */
  public SyncStep<E> receive(SyncMessage<E> message) {
    if (message instanceof SyncMessage.Digest<E> digest) {
      return onDigest(digest);
    }
    if (message instanceof SyncMessage.Acknowledgement<E> acknowledgement) {
      theirs = theirs.merge(acknowledgement.held());
      return theirs.covers(sentUpTo) ? next(List.of()) : SyncStep.send(List.of(), List.of());
    }
    if (message instanceof SyncMessage.GapRequest<E> request) {
      GapAnswer<E> answer = replica.within(request.gaps(), limits);
      return SyncStep.send(
          answer.events().isEmpty()
              ? List.of()
              : List.of(new SyncMessage.Events<>(answer.events())),
          answer.fromJournal());
    }
    return onEvents(((SyncMessage.Events<E>) message).events());
  }

  private SyncStep<E> onDigest(SyncMessage.Digest<E> digest) {
    // SUBTLE: not merged. A peer that lost what it had says so, and gets it again.
    theirs = digest.held();
    boolean hasMore = !replica.vector().covers(theirs);
    return next(
        digest.mutual() && hasMore
            ? List.of(new SyncMessage.Digest<>(replica.vector(), false))
            : List.of());
  }

  /** Returns the next batch, behind other messages. */
  private SyncStep<E> next(List<SyncMessage<E>> before) {
    SyncBatch<E> batch = replica.missingFor(theirs, limits);
    List<SyncMessage<E>> send = new ArrayList<>(before);
    if (!batch.isEmpty()) {
      send.add(new SyncMessage.Events<>(batch.events()));
    }
    sentUpTo = batch.upTo();
    return SyncStep.send(send, batch.fromJournal());
  }

  private SyncStep<E> onEvents(List<ReplicatedEvent<E>> events) {
    AdmitResult<E> result = replica.admit(events, origins);
    List<SyncMessage<E>> send = new ArrayList<>();
    if (!result.waiting().isEmpty()) {
      send.add(new SyncMessage.GapRequest<>(replica.gaps()));
    }
    if (result.toPersist().isEmpty() && result.tailNeeded() == null && send.isEmpty()) {
      // Known already, or refused: the peer may have missed that, and goes on from what is held.
      send.add(new SyncMessage.Acknowledgement<>(replica.vector()));
    }
    return new SyncStep<>(
        send, result.toPersist(), result.refused(), List.of(), result.tailNeeded());
  }

  /**
   * Applies the events of {@link SyncStep#toPersist} once they are stored, and acknowledges them to
   * the peer.
   */
  public SyncStep<E> stored(List<ReplicatedEvent<E>> events) {
    replica.applied(events);
    return SyncStep.send(List.of(new SyncMessage.Acknowledgement<>(replica.vector())), List.of());
  }

  /** Returns the events that the peer is known to hold. */
  public VersionVector theirs() {
    return theirs;
  }
}
