package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.causal.CausalBuffer;
import dev.converge.engine.internal.causal.DotRange;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.engine.internal.sync.AdmitResult;
import dev.converge.engine.internal.sync.SyncBatch;
import dev.converge.engine.internal.sync.SyncLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one entity on one replica. Mutable and not thread-safe. It performs no I/O;
 * the caller stores and sends events.
 *
 * <p>The caller must follow this protocol:
 *
 * <ol>
 *   <li>On startup, {@link #load} all stored events in the order in which they were stored.
 *   <li>For a local event, advance the clock past {@link #latestTime}, call {@link #mint}, store
 *       the event, and call {@link #applied}. Only then respond and replicate, so that the dot is
 *       durable before it becomes visible.
 *   <li>For a batch from a peer, call {@link #admit}, store {@link AdmitResult#toPersist} in order,
 *       and call {@link #applied}. Only then acknowledge the batch.
 *   <li>Store and confirm events in the order in which {@link #mint} and {@link #admit} returned
 *       them.
 *   <li>On {@link AdmitResult#tailNeeded} or a {@link TailNeededException}, {@link #restore} from
 *       the journal and retry.
 *   <li>If storing fails, discard this object and load a new one from storage. Events that were
 *       created but not stored were never visible, so their dots can be reused.
 * </ol>
 *
 * <table>
 *   <caption>Event state transitions</caption>
 *   <tr><th>State</th><th>Input</th><th>Result</th></tr>
 *   <tr><td>absent</td><td>mint</td><td>in flight</td></tr>
 *   <tr><td>absent</td><td>admit, a dependency is missing</td><td>waiting</td></tr>
 *   <tr><td>absent</td><td>admit, no dependency is missing</td><td>in flight</td></tr>
 *   <tr><td>waiting</td><td>admit of the last missing dependency</td><td>in flight</td></tr>
 *   <tr><td>in flight</td><td>applied</td><td>held in the log, vector and fold</td></tr>
 *   <tr><td>held</td><td>advance, the event is final and stable</td><td>released; only its
 *       effect is kept</td></tr>
 *   <tr><td>released</td><td>restore from an earlier snapshot</td><td>held</td></tr>
 *   <tr><td>any</td><td>this object is lost before the event is stored</td><td>absent</td></tr>
 * </table>
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class EntityReplica<S, E> implements EntityView<S, E> {
  private final Held<S, E> held;

  /** Counts what is in flight as delivered: it is stored before anything that follows it. */
  private final CausalBuffer<E> buffer;

  private final InFlight<E> inFlight = new InFlight<>();
  private final Minting<S, E> minting;
  private final IncomingEvents<S, E> incoming;

  /**
   * Creates an entity without events.
   *
   * @param self the id of this replica
   * @param bufferCapacity the maximum number of events waiting for their dependencies
   * @param batchLimits the limits above which batches are rejected
   */
  public EntityReplica(
      ReplicaId self, EntityModel<S, E> model, int bufferCapacity, SyncLimits<E> batchLimits) {
    this(self, model, bufferCapacity, batchLimits, FoldOptions.DEFAULT);
  }

  /**
   * Creates an entity without events.
   *
   * @param self the id of this replica
   * @param bufferCapacity the maximum number of events waiting for their dependencies
   * @param batchLimits the limits above which batches are rejected
   * @param options the fold options, including the entity's name for error messages
   */
  public EntityReplica(
      ReplicaId self,
      EntityModel<S, E> model,
      int bufferCapacity,
      SyncLimits<E> batchLimits,
      FoldOptions options) {
    this(self, model, bufferCapacity, batchLimits, options, FoldCheckpoint.empty(model));
  }

  /**
   * Creates an entity from a snapshot. Call {@link #load} with the events that follow it.
   *
   * @param self the id of this replica
   * @param bufferCapacity the maximum number of events waiting for their dependencies
   * @param batchLimits the limits above which batches are rejected
   * @param options the fold options, including the entity's name for error messages
   * @param start a snapshot returned by {@link #checkpoint}
   */
  public EntityReplica(
      ReplicaId self,
      EntityModel<S, E> model,
      int bufferCapacity,
      SyncLimits<E> batchLimits,
      FoldOptions options,
      FoldCheckpoint<S, E> start) {
    this(
        self,
        model,
        batchLimits,
        options,
        start,
        known -> new CausalBuffer<>(bufferCapacity, start.vector(), start.time(), known));
  }

  /** Creates a replica with a custom buffer, which tests break on purpose. */
  EntityReplica(
      ReplicaId self,
      EntityModel<S, E> model,
      SyncLimits<E> batchLimits,
      FoldOptions options,
      FoldCheckpoint<S, E> start,
      Function<Function<Dot, @Nullable ReplicatedEvent<E>>, CausalBuffer<E>> newBuffer) {
    this.held = new Held<>(model, options, start);
    this.buffer = newBuffer.apply(this::known);
    this.minting = new Minting<>(self, held, buffer, inFlight);
    this.incoming = new IncomingEvents<>(held, buffer, inFlight, batchLimits);
  }

  private @Nullable ReplicatedEvent<E> known(Dot dot) {
    ReplicatedEvent<E> flying = inFlight.get(dot);
    return flying != null ? flying : held.log().get(dot);
  }

  /**
   * Loads stored events and folds once. It can be called repeatedly, page by page, before any other
   * method. Events that the snapshot covers are ignored.
   *
   * @param stored the events in the order in which they were stored
   * @throws IllegalStateException if the events are not a valid log: there is a gap, a missing
   *     dependency, or a dot with two different contents
   * @throws TailNeededException if the snapshot is too recent for one of the events, which happens
   *     after a crash between a {@link #restore} and the next snapshot. Start from an older
   *     snapshot
   */
  public void load(Collection<ReplicatedEvent<E>> stored) {
    incoming.load(stored);
  }

  /**
   * Works like {@link #load} when no snapshot is old enough for all events, because the history
   * that an event needed had already been removed when it arrived; see {@link #admitWithoutTail}.
   */
  public void loadWithoutTail(Collection<ReplicatedEvent<E>> stored) {
    incoming.loadWithoutTail(stored);
  }

  /**
   * Creates a local event that depends on all held and previously created events. See the class
   * documentation for the required protocol.
   */
  public ReplicatedEvent<E> mint(
      E payload,
      byte[] payloadBytes,
      HybridTimestamp time,
      int schemaVersion,
      @Nullable OriginId originId) {
    return mint(payload, payloadBytes, time, schemaVersion, originId, context());
  }

  /** Creates a local event with an explicit context and no fields; see the next overload. */
  public ReplicatedEvent<E> mint(
      E payload,
      byte[] payloadBytes,
      HybridTimestamp time,
      int schemaVersion,
      @Nullable OriginId originId,
      CausalContext context) {
    return mint(payload, payloadBytes, time, schemaVersion, originId, EventFields.NONE, context);
  }

  /**
   * Creates a local event with an explicit context, for an author that had observed only some
   * events, such as a client that read from another replica. Events below the {@linkplain
   * #raiseFloor floor} always count as observed.
   *
   * @param context the events that the author had observed; a subset of {@link #context}
   * @throws IllegalArgumentException if the time is not later than {@link #latestTime}, or the
   *     context includes events that this replica does not have
   * @throws TailNeededException if the event may conflict with events that have left memory; no
   *     event is created then. Use {@link #needsTail} to check in advance
   */
  public ReplicatedEvent<E> mint(
      E payload,
      byte[] payloadBytes,
      HybridTimestamp time,
      int schemaVersion,
      @Nullable OriginId originId,
      EventFields fields,
      CausalContext context) {
    return minting.mint(payload, payloadBytes, time, schemaVersion, originId, fields, context);
  }

  /**
   * Returns whether a local event with this context may conflict with events that have left memory.
   * If so, call {@link #restore} before creating it. This is never true for {@link #context}, nor
   * for a context raised to the floor if all released events are below the floor. O(replicas).
   */
  public boolean needsTail(CausalContext context) {
    return minting.needsTail(context);
  }

  /**
   * Validates and classifies a batch from a peer; see the class documentation for the required
   * protocol. If an event may conflict with events that have left memory, {@link
   * AdmitResult#tailNeeded} is set and nothing is admitted. Call {@link #restore}, then admit the
   * batch again.
   */
  public AdmitResult<E> admit(List<ReplicatedEvent<E>> batch) {
    return incoming.admit(batch);
  }

  /**
   * Works like {@link #admit} when the history that an event needs has also been removed from the
   * journal. This cannot happen if all replicas respect their watermarks and floors. The event is
   * folded with the remaining rivals instead of being rejected, and is reported by {@link
   * #ignorant} or {@link IndexedFold#cameTooLate}. Raise an alert in that case, because other
   * replicas may resolve the event differently.
   */
  public AdmitResult<E> admitWithoutTail(List<ReplicatedEvent<E>> batch) {
    return incoming.admitAnyway(batch);
  }

  /**
   * Applies created or admitted events after they are stored, in one fold. Events that were already
   * applied are ignored.
   *
   * @throws IllegalArgumentException if an event was not returned by {@code mint} or {@code admit}
   */
  public void applied(List<ReplicatedEvent<E>> stored) {
    incoming.applied(stored);
  }

  /**
   * Admits and applies stored events in one step, stopping at the first event that is not new or
   * has a missing dependency.
   *
   * @param stored the events in the total order
   * @return the number of events applied; pass the rest to {@link #admit} and {@link #applied}
   */
  public int takeStored(List<ReplicatedEvent<E>> stored) {
    return incoming.takeStored(stored);
  }

  /**
   * Records the progress of all replicas. Events become final, and those that are final and stable
   * are released from memory. Costs O(events in memory) and at most one event handler call per
   * released event. A frontier that is behind an earlier one has no effect.
   *
   * @return the newly final events with their outcomes, in the total order. After a restart, events
   *     that follow the snapshot are returned again, so process them idempotently by dot
   * @throws FoldException if the event handler or the resolver has failed
   */
  public List<Folded<E>> advance(EntityFrontier frontier) {
    if (buffer.size() == 0 && inFlight.isEmpty()) {
      return held.advance(frontier, List.of());
    }
    List<CausalContext> onTheirWay = new ArrayList<>(buffer.contexts());
    onTheirWay.addAll(inFlight.contexts());
    return held.advance(frontier, onTheirWay);
  }

  /**
   * Releases the first {@code count} events, even if they are not final; see {@link
   * IndexedFold#eviction}. Internal to a node.
   *
   * @throws FoldException if the event handler or the resolver has failed; nothing is released then
   */
  public void evict(int count) {
    held.fold().eviction().evict(count);
    held.log().release(held.fold().releasedVector());
  }

  /**
   * Makes future local events count as having observed {@code seen}, regardless of the client's
   * context. The floor never decreases. The caller must then announce it to the other replicas in
   * the log.
   *
   * @throws IllegalArgumentException if {@code seen} includes events that this replica does not
   *     have
   */
  public void raiseFloor(VersionVector seen) {
    minting.raiseFloor(seen);
  }

  /**
   * Returns a snapshot of the released events, for storage. The snapshot and the journal's events
   * beyond its vector are sufficient to restore this entity. Costs O(size of the snapshot).
   */
  public FoldCheckpoint<S, E> checkpoint() {
    return held.fold().checkpoint();
  }

  /**
   * Reloads events into memory, starting from an older snapshot. States and decisions do not
   * change, and final events are not reported again. Store a new {@link #checkpoint} soon
   * afterwards, because the previous one is too recent for the events admitted next. Costs as much
   * as a startup.
   *
   * @param older a snapshot that satisfies {@link TailNeeded#isMetBy}, or {@link
   *     FoldCheckpoint#empty} if the journal is complete
   * @param rows the journal's events after that snapshot, in any order. Events in memory may be
   *     omitted, and events not yet applied to this replica are ignored
   * @throws IllegalArgumentException if events are missing; nothing is changed then
   * @throws TailNeededException if an event in memory or in {@code rows} needs an even older
   *     snapshot; nothing is changed then
   */
  public void restore(FoldCheckpoint<S, E> older, Collection<ReplicatedEvent<E>> rows) {
    held.restore(older, rows);
  }

  /**
   * Returns the events that were admitted although some of their rivals may have been removed; see
   * {@link #admitWithoutTail}.
   */
  public List<Dot> ignorant() {
    return held.withoutTail();
  }

  /** Returns this replica's id. */
  public ReplicaId self() {
    return minting.self();
  }

  /** Returns the vector of stored and folded events. */
  public VersionVector vector() {
    return held.log().vector();
  }

  /** Returns the default context of a local event: all held and locally created events. */
  public CausalContext context() {
    return minting.context();
  }

  /** Returns the dot of the next local event. */
  public Dot nextDot() {
    return minting.nextDot();
  }

  /** Returns the latest time of any held or in-flight event. The next local event must be later. */
  public HybridTimestamp latestTime() {
    return minting.latestTime();
  }

  /**
   * Returns the next batch of events that a peer is missing. If they have left memory, {@link
   * SyncBatch#fromJournal} lists them.
   */
  public SyncBatch<E> missingFor(VersionVector theirs, SyncLimits<E> limits) {
    return held.log().missingFor(theirs, limits);
  }

  /** Returns the ranges of missing dots on which waiting events depend. */
  public List<DotRange> gaps() {
    return buffer.gaps();
  }

  /** Returns the number of events waiting for their dependencies. */
  public int waiting() {
    return buffer.size();
  }

  /**
   * Returns {@link #state} with the local events that are still being stored applied on top. Use it
   * to handle the next command, but never expose it, because those events are not yet committed.
   */
  public S runningState() {
    return minting.runningState();
  }

  /**
   * Returns the events in memory that are concurrent with {@code dot}, whether or not they share a
   * conflict key. The result is for display, not for conflict resolution. It is in dot order, and
   * empty if the event is not in memory. Costs O(n).
   *
   * @param limit the maximum number of events
   */
  public List<Dot> concurrentWith(Dot dot, int limit) {
    return held.log()
        .find(dot)
        .map(event -> held.log().concurrentWith(event, limit))
        .orElse(List.of());
  }

  @Override
  public IndexedFold<S, E> fold() {
    return held.fold();
  }
}
