package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.ConflictingEventNeeds;
import dev.converge.engine.internal.fold.Eviction;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.engine.internal.replica.EntityFrontier;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.AdmitResult;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.wire.EventOrder;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An entity's events in a node's memory: the engine's replica, the log and journal positions of
 * each event, and the parked events. Single-threaded, without I/O.
 *
 * <p>Rows may arrive in any order that a journal can have, and duplicates are ignored. They are
 * applied in the total order, which extends causality.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class EntityMemory<S, E> {
  private static final Logger LOG = Loggers.of(EntityMemory.class);

  /** The estimated heap of a live entity without state or events: actor, inbox and indexes. */
  public static final long BASE_BYTES = 6 << 10;

  /** The capacity of the causal buffer, which within a node stays empty. */
  private static final int BUFFER = 10_000;

  private static final int MAX_PASTS = 8;

  private final String entity;
  private final ReplicaId self;
  private final Schema<E> schema;
  private final EntityReplica<S, E> replica;
  private final ParkedEvents parked = new ParkedEvents();
  private final NamedOffsets offsets = new NamedOffsets();
  private final EventPositions positions;
  private final Existence existence;
  private final Trimmer<S, E> trimmer;

  /** Returns the events that a state names; null unless the entity decides stale commands. */
  private final @Nullable Function<S, Collection<Dot>> named;

  private final DeferredEvents deferred = new DeferredEvents();
  private final StateSize stateSize = new StateSize();
  private final ArrayDeque<AuthorPast<S, E>> pasts = new ArrayDeque<>(0);

  /** Of each replica, the first event that was folded without one of its properties. */
  private Map<ReplicaId, Long> firstPartial = Map.of();

  /** The released events that are known to be final, even if later ones are not. */
  private VersionVector finalDots = VersionVector.empty();

  /** The number of events that the newest final snapshot covered at load time, or -1. */
  private long coveredAtLoad;

  /** The start of this fold, if the journal has no older one. */
  private @Nullable EntitySnapshot<S, E> earliest;

  private boolean acceptsWithoutTail;
  private boolean requiresOrder;
  private long lateEvents;
  private long lastPosition;

  /**
   * Creates the memory of an entity whose first events are in a snapshot.
   *
   * @param entity names it in errors
   */
  public EntityMemory(
      String entity,
      ReplicaId self,
      EntityKind<?, E, S> kind,
      EntitySnapshot<S, E> start,
      FoldLimits limits) {
    this.entity = entity;
    this.self = self;
    this.schema = kind.schema();
    this.replica =
        new EntityReplica<>(
            self,
            kind.model(),
            BUFFER,
            SyncLimits.events(Integer.MAX_VALUE),
            new FoldOptions(entity, false),
            start.fold());
    this.positions = new EventPositions(start.fold().vector(), start.covered(), start.position());
    this.existence = new Existence(start.fold().size() > 0);
    this.trimmer = new Trimmer<>(replica.fold(), limits.window());
    this.named = kind.staleCommands() == null ? null : kind.staleCommands()::namedEvents;
    offsets.addAll(start.offsets());
    if (start.omissions() != null) {
      eviction().resume(start.omissions());
    }
    this.coveredAtLoad = start.omissions() == null ? start.fold().size() : -1;
  }

  private Eviction<S, E> eviction() {
    return replica.fold().eviction();
  }

  /** Records the entity's newest final snapshot. */
  public void knowsFinal(FoldCheckpoint<S, E> snapshot) {
    finalDots = snapshot.vector();
    coveredAtLoad = coveredAtLoad < 0 ? snapshot.size() : coveredAtLoad;
  }

  /** Returns the number of events that the newest final snapshot covered at load time. */
  public long coveredAtLoad() {
    return Math.max(0, coveredAtLoad);
  }

  /** Records that no fold can start before this one did. */
  public void startedAtEarliest(EntitySnapshot<S, E> start) {
    earliest = start;
  }

  /** Returns whether the journal is known to have lost what a need asks for. */
  public boolean cannotMeet(RefoldNeed wanted) {
    return earliest != null && wanted.needed() != null && !wanted.isMetBy(earliest);
  }

  /** Sets whether events are folded even if they need compacted ones, which is an alarm. */
  public void acceptWithoutTail(boolean accepts) {
    acceptsWithoutTail = accepts;
  }

  /** Defers late events even of a commuting model, so that the history's order is right. */
  public void requireOrder() {
    requiresOrder = true;
  }

  /** Returns the LSN of an event that is in memory or named by the state; 0 if it is not known. */
  public long lsnOf(Dot event) {
    return Math.max(positions.lsnOf(event), offsets.of(event));
  }

  /** Returns the snapshot before any event. */
  public static <S, E> EntitySnapshot<S, E> nothing(EntityModel<S, E> model) {
    return new EntitySnapshot<>(FoldCheckpoint.empty(model), VersionVector.empty(), 0);
  }

  /**
   * Decodes the new rows and sorts them in the total order; for known rows only the position is
   * recorded.
   */
  private List<Schema.Read<E>> sorted(List<LoggedEvent> rows) {
    List<Schema.Read<E>> fresh = new ArrayList<>(rows.size());
    for (LoggedEvent row : rows) {
      lastPosition = Math.max(lastPosition, row.position());
      // All later events of an origin follow its deferred one, so they are not even decoded.
      if (positions.knows(row.origin(), row.lsn(), row.position(), self)
          || (row.origin() != null && deferred.hasOf(row.origin()))) {
        continue;
      }
      Schema.Read<E> read = schema.read(entity, row);
      Dot dot = read.record().dot();
      if (replica.vector().contains(dot)) {
        positions.learned(dot, row.lsn(), row.position());
        warnIfOther(read);
      } else {
        fresh.add(read);
      }
    }
    fresh.sort((a, b) -> EventOrder.OF_RECORDS.compare(a.record(), b.record()));
    for (int i = fresh.size() - 1; i > 0; i--) {
      if (fresh.get(i).record().dot().equals(fresh.get(i - 1).record().dot())) {
        fresh.remove(i);
      }
    }
    return fresh;
  }

  private void warnIfOther(Schema.Read<E> read) {
    Dot dot = read.record().dot();
    try {
      replica
          .eventByDot(dot)
          .filter(held -> !Arrays.equals(held.event().hash().bytes(), read.record().hash()))
          .ifPresent(held ->
              LOG.error(
                  "two events of {} have the dot {}: keeping {} and ignoring the one in {}",
                  entity,
                  dot,
                  held.event(),
                  read.row().where()));
    } catch (FoldException e) {
      LOG.debug(
          "skipping the comparison of duplicate events because {} cannot be folded", entity, e);
    }
  }

  /** Returns whether an event can be folded now; parks or defers it otherwise. */
  private boolean isFoldable(Schema.Read<E> read) {
    ReplicatedEvent<E> event = read.event();
    EventRecord record = read.record();
    if (event == null || parked.isBefore(record)) {
      parked.add(record.dot(), record.time(), read.row().position());
      return false;
    }
    boolean follows = deferred.isBefore(record);
    RefoldNeed wanted = follows ? null : wantedBy(event);
    if (follows || wanted != null) {
      deferred.add(read, wanted);
      return false;
    }
    return true;
  }

  private @Nullable RefoldNeed wantedBy(ReplicatedEvent<E> event) {
    boolean isLate = eviction().isLate(event);
    if (!acceptsWithoutTail
        && ((isLate && requiresOrder) || replica.fold().needsTail(event, VersionVector.empty()))) {
      return RefoldNeed.of(new TailNeeded(event.dot(), event.time(), event.context()));
    }
    lateEvents += isLate ? 1 : 0;
    return trimmer.wantedBy(event.context(), event.time());
  }

  private void notePartial(Schema.Read<E> read) {
    if (read.isPartial()) {
      Dot dot = read.record().dot();
      firstPartial = new HashMap<>(firstPartial);
      firstPartial.merge(dot.replica(), dot.sequence(), Math::min);
    }
  }

  /**
   * Returns whether a {@link #snapshot} may be stored. One that covers a partly read event would
   * keep its wrong effect after the code that reads all of it is deployed.
   */
  public boolean mayStoreSnapshot() {
    VersionVector released = replica.fold().releasedVector();
    return missed() == null
        && !existence.isVoid(released)
        && firstPartial.entrySet().stream()
            .allMatch(first -> released.get(first.getKey()) < first.getValue());
  }

  /**
   * Returns the version that callers get for a prefix of the total order. It is empty if the entity
   * does not {@linkplain Existence exist} there, which is how all of them test that.
   */
  public VersionVector shown(VersionVector prefix) {
    return existence.isVoid(prefix) ? VersionVector.empty() : prefix;
  }

  /** Returns whether the folded events make the entity {@linkplain Existence exist}. */
  public boolean exists() {
    return !shown(replica.vector()).isEmpty();
  }

  /** Returns whether the state cannot be copied, so that each earlier one costs a whole fold. */
  public boolean isOpaque() {
    return replica.fold().isOpaque();
  }

  /**
   * Adds rows that were committed. Those that need released events are {@linkplain #hasDeferred
   * deferred}.
   *
   * @return the events that were folded, in the total order
   * @throws UnreadableException if a row is not what was written, or one is missing
   */
  public List<Schema.Read<E>> take(List<LoggedEvent> rows) {
    List<Schema.Read<E>> fresh = new ArrayList<>();
    List<ReplicatedEvent<E>> events = new ArrayList<>();
    for (Schema.Read<E> read : sorted(rows)) {
      if (isFoldable(read)) {
        fresh.add(read);
        events.add(Objects.requireNonNull(read.event()));
        notePartial(read);
        existence.add(read.record().dot(), read.record().time(), read.record().fields());
        added(read.record().payload(), events.size() - 1);
      } else {
        positions.passed(read.row().position());
      }
    }
    int taken = replica.takeStored(events);
    if (taken < events.size()) {
      admit(events.subList(taken, events.size()));
    }
    for (Schema.Read<E> read : fresh) {
      positions.add(
          read.record().dot(), read.record().time(), read.row().lsn(), read.row().position());
    }
    return fresh;
  }

  /**
   * Defers all further events of the replicas whose rows were dropped. The first dropped row may be
   * a known one, so its time and positions are only lower bounds.
   */
  public void deferDropped(Collection<LoggedEvent> firstDropped, long lastDropped) {
    lastPosition = Math.max(lastPosition, lastDropped);
    for (LoggedEvent row : firstDropped) {
      EventRecord record = schema.read(entity, row).record();
      deferred.add(replica.vector().next(record.dot().replica()), record.time(), row);
    }
  }

  private void admit(List<ReplicatedEvent<E>> events) {
    AdmitResult<E> result = replica.admitWithoutTail(events); // isFoldable has checked the tail
    if (!result.refused().isEmpty()) {
      throw incomplete(result.refused().get(0).detail());
    }
    if (!result.waiting().isEmpty()) {
      throw incomplete(
          "event "
              + result.waiting().get(0)
              + " depends on "
              + replica.gaps()
              + ", which no row contains");
    }
    replica.applied(result.toPersist());
  }

  private UnreadableException incomplete(String why) {
    return new UnreadableException("the journal of " + entity + " is incomplete: " + why, null);
  }

  private void added(byte[] payload, int index) {
    int payloadBytes = DecodedSize.of(payload);
    trimmer.added(payloadBytes, index);
    stateSize.added(payloadBytes);
  }

  /** Applies newly minted local events; their log positions {@linkplain #take arrive later}. */
  public void minted(List<ReplicatedEvent<E>> events, List<byte[]> payloads) {
    for (int i = 0; i < payloads.size(); i++) {
      added(payloads.get(i), i);
    }
    replica.applied(events);
    for (ReplicatedEvent<E> event : events) {
      positions.add(event.dot(), event.time(), 0, 0);
      existence.add(event.dot(), event.time(), event.fields());
    }
  }

  /** Returns whether no event is parked, and none was folded without one of its properties. */
  public boolean isComplete() {
    return parked.count() == 0 && firstPartial.isEmpty();
  }

  /** Returns whether stored events are left out until the journal is folded again. */
  public boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /** Returns the highest journal position of the rows that it was given. */
  public long lastPosition() {
    return lastPosition;
  }

  /**
   * Returns the omitted conflicting events that a decision needed; unless null, this memory is
   * wrong.
   */
  public @Nullable RefoldNeed missed() {
    ConflictingEventNeeds missed = eviction().missed();
    return missed.isEmpty() ? null : RefoldNeed.of(missed, true);
  }

  /** Keeps an author's past for that author's commands, in place of an earlier one. */
  public void remember(AuthorPast<S, E> past) {
    pasts.removeIf(other -> other.author().own().sharesAuthor(past.author().own()));
    if (pasts.size() == MAX_PASTS) {
      pasts.removeFirst();
    }
    pasts.add(past);
  }

  /** Keeps the pasts of other authors over a new fold, or two queues would refold in turn. */
  public void inheritPasts(EntityMemory<S, E> former) {
    for (AuthorPast<S, E> past : former.pasts) {
      OwnRequests own = past.author().own();
      if (!own.upTo().isEmpty()
          && pasts.size() < MAX_PASTS
          && pasts.stream().noneMatch(other -> other.author().own().sharesAuthor(own))) {
        pasts.addFirst(past);
      }
    }
  }

  /** Returns an author's past, or null if it is not in memory. */
  public @Nullable AuthorPast<S, E> pastOf(AuthorPast.Author author) {
    for (AuthorPast<S, E> past : pasts) {
      if (past.author().equals(author)) {
        return past;
      }
    }
    return null;
  }

  /** Releases the first events, final or not. */
  public void evict(int count) {
    if (count > 0) {
      if (!isTentative()) {
        finalDots = replica.fold().releasedVector();
      }
      replica.evict(count);
      released();
    }
  }

  /** Evicts the late events of a commuting model, so that the released ones are a prefix again. */
  public void evictLate() {
    evict(eviction().late());
  }

  /** Evicts events and omits conflicting events until about {@code tailBytes} of them are left. */
  public void trim(long tailBytes) {
    int excess = trimmer.excess(tailBytes);
    evict(excess);
    trimmer.trimConflictingEvents(tailBytes, excess > 0);
  }

  /** Returns whether some released events are not known to be final and stable. */
  public boolean isTentative() {
    return eviction().isTentative();
  }

  /** Returns the number of events that were folded although they precede released ones. */
  public long lateEvents() {
    return lateEvents;
  }

  /** Returns the time from which these events are all final; null if one of them is not here. */
  public @Nullable HybridTimestamp finalFrom(VersionVector dots) {
    HybridTimestamp time = positions.latest(dots);
    VersionVector evicted = dots.meet(replica.fold().releasedVector());
    return time != null && isTentative() && !finalDots.covers(evicted)
        ? time.max(eviction().time())
        : time;
  }

  /** Returns the last evicted event's time, with an evicted event that is not stable if any. */
  public EventPositions.Head evicted(VersionVector stable) {
    HybridTimestamp time = eviction().time();
    EventPositions.Head[] head = {null};
    positions
        .covered()
        .forEach((origin, lsn) -> {
          if (head[0] == null || lsn > stable.get(origin)) {
            head[0] = new EventPositions.Head(origin, time, lsn);
          }
        });
    return head[0] != null ? head[0] : new EventPositions.Head(self, time, 0);
  }

  /** Caps a final time to just before the first event that is stored but not folded. */
  public HybridTimestamp heldBack(HybridTimestamp finalTime) {
    return deferred.heldBack(parked.heldBack(finalTime));
  }

  /** Returns the estimated heap of the state and the events. */
  public long bytes() {
    long states = 1;
    for (AuthorPast<S, E> past : pasts) {
      states += past.hasState() ? 1 : 0;
    }
    return trimmer.bytes() + stateSize.bytes() * states;
  }

  /**
   * Applies a new frontier.
   *
   * @param ownHold local events after this LSN stay in memory regardless of the frontier
   * @param retainedAfter events after these LSNs also stay, unless they are below the floor
   */
  public void advance(Frontier frontier, long ownHold, @Nullable VersionVector retainedAfter) {
    HybridTimestamp finalTime = heldBack(frontier.finalTime());
    evictLate();
    if (eviction().time().compareTo(finalTime) <= 0
        && frontier.stable().covers(positions.covered())) {
      eviction().confirm();
    }
    VersionVector stable = capped(frontier.stable(), ownHold);
    if (retainedAfter != null) {
      stable = stable.meet(retainedAfter.merge(frontier.floor()));
    }
    // Mark first, so that no outcomes are listed: hooks ask for theirs.
    replica.fold().markFinal(finalTime);
    replica.advance(
        new EntityFrontier(
            finalTime, positions.stableUpTo(stable), positions.dotsUpTo(frontier.floor())));
    if (parked.isEmpty() && deferred.isEmpty()) {
      replica.fold().settleRequests(frontier.unrepeatable());
    }
    released();
  }

  private void released() {
    VersionVector released = replica.fold().releasedVector();
    Function<S, Collection<Dot>> namedByState = named;
    if (namedByState != null) {
      offsets.addAll(positions.leaving(released));
      offsets.pruneIfLarge(() -> namedByState.apply(replica.checkpoint().state()));
    }
    positions.release(released);
  }

  private VersionVector capped(VersionVector stable, long ownHold) {
    if (stable.get(self) <= ownHold) {
      return stable;
    }
    VersionVector[] capped = {VersionVector.empty().with(self, ownHold)};
    stable.forEach(
        (origin, lsn) -> capped[0] = origin.equals(self) ? capped[0] : capped[0].with(origin, lsn));
    return capped[0];
  }

  /**
   * Returns a snapshot of the released events; every row that it does not cover comes after its
   * position. It may be stored as a final one unless this memory {@linkplain #isTentative is
   * tentative}.
   */
  public EntitySnapshot<S, E> snapshot() {
    return snapshot(replica.fold(), Long.MAX_VALUE).confirmed();
  }

  /**
   * Returns a snapshot that omits the conflicting events which the events in memory do not have.
   *
   * @param unread a position before every row that was not taken in
   */
  public EntitySnapshot<S, E> thinSnapshot(long unread) {
    return snapshot(eviction().thinCopy(trimmer.needs()), unread);
  }

  /** Works like {@link #thinSnapshot}, also for events to come that have these contexts. */
  public EntitySnapshot<S, E> summary(long unread, List<CausalContext> contexts) {
    return snapshot(eviction().thinCopy(trimmer.unlisted(contexts), trimmer.needs()), unread);
  }

  private EntitySnapshot<S, E> snapshot(IndexedFold<S, E> of, long unread) {
    long waiting = Math.min(parked.firstPosition(), deferred.firstPosition());
    FoldCheckpoint<S, E> fold = of.checkpoint();
    return new EntitySnapshot<>(
        fold,
        positions.covered(),
        Math.min(Math.min(unread, positions.startPosition()), Math.max(0, waiting - 1)),
        named == null ? Map.of() : offsets.prune(named.apply(fold.state())),
        of.eviction().omitted().isEmpty() ? null : of.eviction().omissions());
  }

  public Trimmer<S, E> trimmer() {
    return trimmer;
  }

  public StateSize stateSize() {
    return stateSize;
  }

  public DeferredEvents deferred() {
    return deferred;
  }

  public EntityReplica<S, E> replica() {
    return replica;
  }

  public EventPositions positions() {
    return positions;
  }

  public ParkedEvents parked() {
    return parked;
  }
}
