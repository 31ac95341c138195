package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.Judged;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An incremental fold of a growing set of events. It produces the same results as {@link NaiveFold}
 * without starting from the beginning each time. Mutable and not thread-safe.
 *
 * <p>An event that is later than all others costs one event handler call. A late event is inserted
 * at its position, and the fold is recomputed from the nearest preceding intermediate state; a
 * batch is inserted completely and then folded once. When a re-fold reaches an intermediate state
 * that is unchanged, it skips to the next event that may be affected: one that is new, or that
 * shares a conflict key with an event whose decision changed. With n events in memory, of which d
 * follow the late event, this costs at most 1.25 · d + 16 handler calls and O(n) reference moves. A
 * model that {@linkplain EntityModel#commutes commutes} needs no re-fold, unless a different event
 * now takes effect for an origin id.
 *
 * <p>The fold keeps all events that have not been {@linkplain #release released}, O(log n) states,
 * and the contents of a {@link FoldCheckpoint} for the released events.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class IndexedFold<S, E> {
  private final EntityModel<S, E> model;
  private final FoldOptions options;
  private final Map<Dot, Entry<S, E>> byDot = new HashMap<>();
  private final ConflictIndex<S, E> conflicts;
  private final OriginIndex<S, E> origins;
  private final DuplicateEvents repeated;
  private final Resolutions<S, E> resolutions;
  private final Judge<S, E> judge;
  private final Released<S, E> released;
  private final Tail<S, E> tail;

  /** The number of final entries at the start of the tail. */
  private int finals;

  private HybridTimestamp finalTime = HybridTimestamp.ZERO;
  private final List<Dot> tooLate = new ArrayList<>();

  /** See {@link Eviction#rebuildWith}. */
  Eviction.@Nullable Journal<S, E> journal;

  /** See {@link Eviction#expireRequestsBy}. */
  LongSupplier wallMillis = () -> Long.MAX_VALUE;

  /** Creates an empty fold. */
  public IndexedFold(EntityModel<S, E> model) {
    this(model, FoldOptions.DEFAULT);
  }

  /** Creates an empty fold. */
  public IndexedFold(EntityModel<S, E> model, FoldOptions options) {
    this(model, options, FoldCheckpoint.empty(model));
  }

  /** Creates a fold that starts from a snapshot. */
  public IndexedFold(EntityModel<S, E> model, FoldOptions options, FoldCheckpoint<S, E> start) {
    this(model, options, start, Base.of(model, start.state()));
  }

  private IndexedFold(
      EntityModel<S, E> model, FoldOptions options, FoldCheckpoint<S, E> start, Base<S, E> base) {
    this.model = model;
    this.options = options;
    Caller<S, E> user = new Caller<>(model, options);
    this.conflicts = new ConflictIndex<>(user.resolver().seesDiscarded());
    this.repeated = new DuplicateEvents(!model.commutes());
    this.origins = new OriginIndex<>(model.rememberRequestsMillis(), repeated);
    start.repeated().forEach(one -> repeated.put(one.dot(), one.counted()));
    start.requests().forEach(origins::remember);
    origins.remember(start.numbered());
    this.resolutions = new Resolutions<>(conflicts, byDot::get);
    start.conflicts().forEach(resolutions::hold);
    this.judge =
        new Judge<>(
            user, conflicts, resolutions, repeated, origins, this::isConcurrent, this::lostChanged);
    this.released = new Released<>(start);
    this.tail = new Tail<>(base, released.kept(), model.commutes(), conflicts, resolutions, judge);
    tail.settle();
  }

  /**
   * Inserts a batch and then folds once. Events that are already present or released are ignored.
   * If the event handler or the resolver throws, the events are still inserted. The event is set
   * aside, with the others of its command, if it follows one that its author had not seen;
   * otherwise {@link #state} reports the failure.
   *
   * @param batch events in any order. Their dependencies must be in the batch or in the fold, and
   *     each replica's events must have increasing times, except within a command. No event may
   *     {@linkplain #needsTail need} events that have left memory, unless those are permanently
   *     unavailable
   * @throws IllegalArgumentException if an event contradicts an existing one; the fold is then
   *     unchanged
   */
  public void insert(Collection<ReplicatedEvent<E>> batch) {
    if (batch.size() != 1 || !append(batch.iterator().next())) {
      merge(batch);
    }
  }

  /**
   * Folds the usual event: new, the latest, and no part of a repeated request. False for others.
   */
  private boolean append(ReplicatedEvent<E> event) {
    Entry<S, E> entry = new Entry<>(event);
    if (event.originId() != null
        || !repeated.isEmpty()
        || entry.time <= finalTime.packed()
        || !tail.canAppend(entry)
        || released.vector().contains(event.dot())
        || byDot.putIfAbsent(event.dot(), entry) != null) {
      return false;
    }
    tail.append(entry);
    return true;
  }

  private void merge(Collection<ReplicatedEvent<E>> batch) {
    Map<Dot, Entry<S, E>> added = new HashMap<>();
    for (ReplicatedEvent<E> event : batch) {
      Entry<S, E> held = byDot.getOrDefault(event.dot(), added.get(event.dot()));
      if (held == null && !released.vector().contains(event.dot())) {
        added.put(event.dot(), new Entry<>(event));
      } else if (held != null && !held.event.hash().equals(event.hash())) {
        throw new IllegalArgumentException(
            "two events have the dot " + event.dot() + ": " + held.event + " and " + event);
      }
    }
    if (added.isEmpty()) {
      return;
    }
    List<Entry<S, E>> fresh = new ArrayList<>(added.values());
    Collections.sort(fresh);
    byDot.putAll(added);
    tail.insert(fresh);
    for (Entry<S, E> entry : fresh) {
      if (entry.event.time().compareTo(finalTime) <= 0) {
        tooLate.add(entry.event.dot());
        finals++;
      }
      origins.add(entry).forEach(tail::judgeLater);
    }
    fresh.stream()
        .filter(entry -> MissedFirings.isFiring(entry.event.originId()))
        .findFirst()
        .ifPresent(tail::checkAgainst);
    if (repeated.mayMatter()) {
      tail.see(repeated, fresh.get(0));
    }
    tail.settle();
  }

  /**
   * Returns whether a new event may depend for its outcome on events that have left memory, because
   * it is ordered before a released event or has not observed a dropped one. If so, replace this
   * fold with one {@linkplain #from from an older snapshot} before inserting it. Costs O(replicas +
   * cloud) and one resolver call for the event's keys.
   *
   * @param floor the events that every future event is considered to have observed
   */
  public boolean needsTail(ReplicatedEvent<E> event, VersionVector floor) {
    if (released.isEmpty()) {
      return false;
    }
    if (model.commutes()) {
      return released.isTentative && !released.isBefore(event) && mayRepeatReleased(event);
    }
    return !released.isBefore(event)
        || (!released.isSeenBy(event.context(), floor) && judge.meetsOthers(event));
  }

  /** Returns whether an evicted event may have counted for a request that a late one repeats. */
  private boolean mayRepeatReleased(ReplicatedEvent<E> late) {
    OriginId id = late.originId();
    return id != null
        && (!origins.found(id.request()).isEmpty()
            || !OriginIndex.remembers(
                model.rememberRequestsMillis(), late.time(), released.time()));
  }

  /**
   * Returns whether a local event with this context may conflict with events that have left memory.
   */
  public boolean needsTail(CausalContext context, VersionVector floor) {
    return !model.commutes() && !released.isSeenBy(context, floor);
  }

  /**
   * Releases from memory the final events that every replica has stored. Only their effect and the
   * data in {@link FoldCheckpoint} remain. Results do not change, except that {@link #history} and
   * {@link #find(Dot)} no longer return these events. Costs O(events in memory) and at most one
   * event handler call per released event.
   *
   * @param stable the events that every replica has stored
   * @param others the contexts of the events that are about to be inserted
   * @throws FoldException if the event handler or the resolver has failed; nothing is released then
   */
  public void release(VersionVector stable, Collection<CausalContext> others) {
    release(stable, others, VersionVector.empty());
  }

  /**
   * Works like {@link #release(VersionVector, Collection)}, and also discards the link from a
   * duplicate to its original once every context includes it, and the event of a numbered request
   * once the request can no longer be duplicated.
   *
   * @param floor the events that every future event is considered to have observed
   */
  public void release(VersionVector stable, Collection<CausalContext> others, VersionVector floor) {
    tail.requireFolded();
    int count = 0;
    while (count < finals && stable.contains(tail.get(count).event.dot())) {
      count++;
    }
    count = tail.wholeCommands(count);
    if (count > 0) {
      releaseFirst(count);
    }
    // A replica that lacks evicted events still writes events that have them as rivals.
    if (!released.isTentative) {
      VersionVector seen =
          seenByAll(released.vector(), others, Entry::meetsOthers, released.dropped());
      conflicts.drop(released.drop(seen));
    }
    resolutions.forget(released.dropped());
    if (!repeated.isEmpty() || origins.hasNumbered()) {
      VersionVector seen = seenByAll(floor, others, entry -> true);
      repeated.forget(seen);
      origins.settle(seen, resolutions::openSides);
    }
  }

  void releaseFirst(int count) {
    finals = Math.max(0, finals - count);
    Base<S, E> after = baseAfter(count);
    for (Entry<S, E> entry : tail.removeFirst(count, after)) {
      if (entry.misfit != null && after.state() == null) {
        judge.knownMisfits.put(entry.event.dot(), entry.misfit);
      }
      resolutions.release(entry);
      entry.misfit = null;
      origins.release(entry);
      byDot.remove(entry.event.dot());
      released.add(entry);
    }
    long passed = Math.max(0, Math.min(released.time().millis(), wallMillis.getAsLong()));
    origins.forget(new HybridTimestamp(passed, 0));
  }

  private Base<S, E> baseAfter(int count) {
    S state = tail.reusableAfter(count);
    if (state != null) {
      return Base.of(model, state);
    }
    Eviction.Journal<S, E> refold = journal;
    if (refold != null) {
      VersionVector dots = released.vector();
      for (int i = 0; i < count; i++) {
        Dot dot = tail.get(i).event.dot();
        dots = dots.with(dot.replica(), dot.sequence());
      }
      VersionVector upTo = dots;
      // Otherwise each event that the new fold sets aside would start a further one.
      Map<Dot, FoldException> misfits = judge.knownMisfits;
      return Base.rebuiltBy(
          () -> refold.fold(upTo, fresh -> fresh.judge.knownMisfits.putAll(misfits)).tail.finish());
    }
    List<Folded<E>> events = history(0, count).events();
    return tail.base()
        .then(
            Reapplication.of(
                model,
                options,
                events,
                released.size(),
                Reapplication.duplicatesFor(this, events)));
  }

  /** Returns the operations that bound this fold's memory. Internal to a node. */
  public Eviction<S, E> eviction() {
    return new Eviction<>(this, tail, released, conflicts);
  }

  DuplicateEvents repeated() {
    return repeated;
  }

  /** Returns a fold of the released events alone. */
  IndexedFold<S, E> ofReleased() {
    // An opaque base is passed on as it is, because only rebuilding it would give its state.
    S known = tail.base().state();
    FoldCheckpoint<S, E> start = checkpoint(known != null ? known : model.emptyState());
    IndexedFold<S, E> copy = new IndexedFold<>(model, options, start, tail.base());
    if (released.isTentative || !released.omitted().isEmpty()) {
      copy.eviction().resume(eviction().omissions());
    }
    return copy;
  }

  /**
   * Compacts the released, numbered requests up to a time to their numbers, without waiting for the
   * floor. If the time has changed, this costs O(numbered requests that are stored in full).
   *
   * @param time a time such that no event missing from this fold duplicates a request that took
   *     effect at or before it
   */
  public void settleRequests(HybridTimestamp time) {
    if (origins.hasNumbered()) {
      origins.settleUpTo(time, resolutions::openSides);
    }
  }

  /**
   * Returns the part of {@code wanted} covered by all given contexts and by those of the chosen
   * entries.
   */
  VersionVector seenByAll(
      VersionVector wanted, Collection<CausalContext> others, Predicate<Entry<S, E>> chosen) {
    return seenByAll(wanted, others, chosen, VersionVector.empty());
  }

  /**
   * Stops as soon as the result lies within {@code known}, and may then return more of {@code
   * known} than was seen. An entity that waits for its hooks tries to release events after each
   * call, and must not scan its backlog each time.
   */
  private VersionVector seenByAll(
      VersionVector wanted,
      Collection<CausalContext> others,
      Predicate<Entry<S, E>> chosen,
      VersionVector known) {
    VersionVector seen = wanted;
    for (CausalContext context : others) {
      seen = seen.meet(context.vector());
    }
    boolean isKnown = known.covers(seen);
    for (int i = 0; i < tail.size() && !isKnown; i++) {
      Entry<S, E> entry = tail.get(i);
      if (chosen.test(entry) && !entry.event.context().vector().covers(seen)) {
        seen = seen.meet(entry.event.context().vector());
        isKnown = known.covers(seen);
      }
    }
    return seen;
  }

  /** Returns a snapshot of the released events, for storage. Costs O(size of the snapshot). */
  public FoldCheckpoint<S, E> checkpoint() {
    return checkpoint(tail.base().stateFor(model));
  }

  private FoldCheckpoint<S, E> checkpoint(S state) {
    return released.checkpoint(
        state,
        origins.released(),
        resolutions.held(),
        repeated.of(released.vector()),
        origins.settled());
  }

  /** Returns those of the events that need a snapshot older than {@code start}. */
  public List<ReplicatedEvent<E>> unservedBy(
      FoldCheckpoint<S, E> start, Collection<ReplicatedEvent<E>> events) {
    IndexedFold<S, E> fold = new IndexedFold<>(model, options, start);
    return listOf(
        events.stream()
            .filter(event -> !start.vector().contains(event.dot()))
            .filter(event -> fold.needsTail(event, VersionVector.empty())));
  }

  /**
   * Returns a fold of the same events that starts from an older snapshot, so that more events are
   * in memory.
   *
   * @param older a snapshot older than this fold's, which {@linkplain FoldCheckpoint#serves serves}
   *     each of the events
   * @param events all events of this fold after that snapshot, in any order; events that the
   *     snapshot covers are ignored
   */
  public IndexedFold<S, E> from(FoldCheckpoint<S, E> older, Collection<ReplicatedEvent<E>> events) {
    IndexedFold<S, E> fold = new IndexedFold<>(model, options, older);
    fold.wallMillis = wallMillis;
    fold.insert(events);
    fold.tooLate.addAll(tooLate);
    // After a start nothing is known of frontiers; but what a checkpoint covers, is final.
    fold.finalTime = finalTime.max(released.time());
    while (fold.finals < fold.tail.size() && wasFinal(fold.tail.get(fold.finals).event)) {
      fold.finals++;
    }
    return fold;
  }

  private boolean wasFinal(ReplicatedEvent<E> event) {
    return event.time().compareTo(finalTime) <= 0 || released.vector().contains(event.dot());
  }

  /** Lets a request count another of its executions, all of which follow this entry. */
  private void lostChanged(Entry<S, E> entry) {
    origins.reconsider(entry).forEach(tail::judgeLater);
    if (repeated.takeChange()) {
      tail.see(repeated, entry);
    }
  }

  private boolean isConcurrent(Entry<S, E> entry) {
    return EventContext.isConcurrent(model, entry.event, released.size() + tail.position(entry));
  }

  private Folded<E> folded(Entry<S, E> entry) {
    return new Folded<>(
        entry.event,
        entry.decision(),
        judge.concurrentWith(entry),
        entry.duplicateOf(),
        entry.event.time().compareTo(finalTime) <= 0);
  }

  /**
   * Returns the state after all events. O(1).
   *
   * @throws FoldException if the event handler or the resolver has failed
   */
  public S state() {
    return tail.state();
  }

  /**
   * Returns whether the state is {@linkplain Lineage#isOpaque opaque}. Each earlier state then
   * costs a fold of all events, including the released ones. Internal to a node.
   */
  public boolean isOpaque() {
    return tail.isOpaque();
  }

  /**
   * Returns a lineage on which further events can be tried without affecting this fold. Internal to
   * a node.
   */
  public Lineage<S, E> trial() {
    return tail.after(tail.size());
  }

  /**
   * Returns the state immediately after an event, or empty if the event is not in memory. This
   * applies the events since the nearest preceding intermediate state.
   *
   * @throws FoldException if the event handler or the resolver has failed
   */
  public Optional<S> stateAfter(Dot dot) {
    return Optional.ofNullable(byDot.get(dot)).map(tail::stateAfter);
  }

  /**
   * Returns the state after only the events in the given context. This refolds the events in
   * memory.
   *
   * @param seen a context that includes all {@linkplain #releasedVector released events}
   * @throws FoldException if the event handler or the resolver throws
   */
  public S stateSeenBy(CausalContext seen) {
    return seenBy(seen).state();
  }

  /**
   * Works like {@link #stateSeenBy}, but returns a fold that accepts further events. Internal to a
   * node.
   */
  public IndexedFold<S, E> seenBy(CausalContext seen) {
    IndexedFold<S, E> then = ofReleased();
    List<ReplicatedEvent<E>> events = eventsInMemory();
    events.removeIf(event -> !seen.contains(event.dot()));
    then.insert(events);
    conflicts.missed().add(then.conflicts.missed());
    return then;
  }

  /** Returns a copy of the list of the events in memory, in the total order. Internal to a node. */
  public List<ReplicatedEvent<E>> eventsInMemory() {
    List<ReplicatedEvent<E>> events = new ArrayList<>(tail.size());
    for (int i = 0; i < tail.size(); i++) {
      events.add(tail.get(i).event);
    }
    return events;
  }

  /** Returns the number of events in memory. */
  public int size() {
    return tail.size();
  }

  /** Returns the dots of the events that were released. */
  public VersionVector releasedVector() {
    return released.vector();
  }

  /** Returns the number of released events. */
  public long released() {
    return released.size();
  }

  /**
   * Returns the number of distinct conflict keys of the events in memory, including those kept as
   * rivals.
   */
  public int indexedKeys() {
    return conflicts.size();
  }

  /** Returns the number of released events that are kept as rivals. */
  public int kept() {
    return released.kept().size();
  }

  /**
   * Returns up to {@code limit} events with their outcomes, in the total order. Released events are
   * not available, so the page may start after {@code from}; see {@link HistoryPage#from}.
   *
   * @param from the zero-based position of the first event; beyond the end, the page is empty
   * @param limit the maximum number of events, at least 1
   * @throws FoldException if the event handler or the resolver has failed
   * @throws IllegalArgumentException if an argument is out of range
   */
  public HistoryPage<E> history(int from, int limit) {
    HistoryPage<E> page = historySoFar(from, limit);
    tail.requireFolded();
    return page;
  }

  /**
   * Works like {@link #history}, even if the event handler or the resolver has failed. Events that
   * could not be folded then appear as escalated, not applied and not final, with the failure as
   * the reason.
   */
  public HistoryPage<E> historySoFar(int from, int limit) {
    if (from < 0 || limit < 1) {
      throw new IllegalArgumentException(
          "a history page requires from >= 0 and limit >= 1, but got from "
              + from
              + ", limit "
              + limit);
    }
    int gone = Math.toIntExact(released.size());
    int start = Math.min(Math.max(from, gone), gone + tail.size());
    int end = (int) Math.min((long) start + limit, (long) gone + tail.size());
    List<Folded<E>> page = new ArrayList<>(end - start);
    int folded = tail.folded();
    for (int i = start - gone; i < end - gone; i++) {
      page.add(i < folded ? folded(tail.get(i)) : notFolded(tail.get(i)));
    }
    return new HistoryPage<>(page, start, gone + tail.size());
  }

  private Folded<E> notFolded(Entry<S, E> entry) {
    String reason = "not folded: " + Objects.requireNonNull(tail.failure()).getMessage();
    return new Folded<>(entry.event, Decision.escalateAndHold(reason), List.of(), null, false);
  }

  /**
   * Returns an event with its outcome.
   *
   * @throws FoldException if the event handler or the resolver has failed
   */
  public Optional<Folded<E>> find(Dot dot) {
    tail.requireFolded();
    return Optional.ofNullable(byDot.get(dot)).map(this::folded);
  }

  /**
   * Returns why an event in memory is set aside; empty if it is not. Internal to a node and the
   * test kits.
   */
  public Optional<FoldException> misfit(Dot dot) {
    return Optional.ofNullable(byDot.get(dot)).map(entry -> entry.misfit);
  }

  /**
   * Returns the events that await manual resolution, in the total order. Costs O(escalated events),
   * plus the sides of conflicts that have resolutions.
   *
   * @throws FoldException if the event handler or the resolver has failed
   */
  public List<Folded<E>> escalated() {
    tail.requireFolded();
    return resolutions.openEvents(this::folded);
  }

  /**
   * Returns the conflicts that await manual resolution, with their sides, in the total order. Costs
   * O(escalated · sides).
   *
   * @throws FoldException if the event handler or the resolver has failed
   */
  public List<Escalation> openConflicts() {
    tail.requireFolded();
    return resolutions.open();
  }

  /**
   * Returns the status of an open or settled conflict; empty if it was settled and has left memory.
   *
   * @param id the dot of the escalated event
   * @throws FoldException if the event handler or the resolver has failed
   */
  public Optional<Escalation> conflict(Dot id) {
    tail.requireFolded();
    return resolutions.find(id);
  }

  /**
   * Returns the events of a conflict's sides with their outcomes, in dot order. The list is empty
   * if the conflict is unknown, or was settled and has left memory. Costs O(sides).
   *
   * @param id the dot of the escalated event
   * @throws FoldException if the event handler or the resolver has failed
   */
  public List<Judged<E>> sides(Dot id) {
    tail.requireFolded();
    return resolutions.sides(id);
  }

  /**
   * Marks events at or before {@code time} as final: no future event can precede them, so their
   * outcomes are fixed. A time earlier than in a previous call has no effect. Costs O(log n) plus
   * the number of newly final events.
   *
   * @return the newly final events with their outcomes, in the total order
   * @throws FoldException if the event handler or the resolver has failed
   */
  public List<Folded<E>> finalUpTo(HybridTimestamp time) {
    int before = finals;
    markFinal(time);
    List<Folded<E>> fresh = new ArrayList<>();
    for (int i = before; i < finals; i++) {
      fresh.add(folded(tail.get(i)));
    }
    return fresh;
  }

  /** Works like {@link #finalUpTo}, without listing the events. */
  public void markFinal(HybridTimestamp time) {
    tail.requireFolded();
    finalTime = finalTime.max(time);
    while (finals < tail.size() && tail.get(finals).time <= finalTime.packed()) {
      finals++;
    }
  }

  /**
   * Returns the events that arrived with a position before events that were already final, which
   * means that a replica violated its watermark. Such events are folded normally and never
   * rejected, but the caller should report them.
   */
  public List<Dot> cameTooLate() {
    return List.copyOf(tooLate);
  }

  /** Works like {@link dev.converge.engine.internal.replica.EntityView#find(OriginId)}. O(1). */
  public Optional<Dot> find(OriginId originId) {
    return Optional.ofNullable(origins.last(originId));
  }

  /**
   * Returns dots whose presence in a state implies that the request has taken effect. Usually this
   * is the request's event, as returned by {@link #find(OriginId)}. For an old {@linkplain
   * NumberedRequests numbered} request, it is the last events recorded for such requests. Empty if
   * the request is unknown.
   */
  public List<Dot> standsFor(OriginId originId) {
    return origins.found(originId);
  }

  /**
   * Returns the events that took effect for a request, in order, or the result of {@link
   * #standsFor} if only its number remains. Empty if the request is unknown. O(events).
   */
  public List<Dot> events(OriginId request) {
    return origins.events(request);
  }

  /**
   * Returns the events that took effect for the selected requests, except for requests of which
   * only the number remains. O(remembered requests). Internal to a node.
   */
  public List<Dot> eventsOfRequests(Predicate<OriginId> chosen) {
    return origins.eventsOfRequests(chosen);
  }

  /**
   * Returns the {@linkplain dev.converge.engine.event.EventFields#commandHash hash} of the command
   * that took effect for a request, if its events have one. O(1).
   */
  public Optional<Long> commandHash(OriginId request) {
    return Optional.ofNullable(origins.commandHash(request));
  }

  /** Returns the work done so far. */
  public FoldCounters counters() {
    return tail.counters();
  }
}
