package dev.converge.engine.fold;

import static dev.converge.crdt.platform.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The fold of a growing set of events: the answers of {@link NaiveFold}, without starting from the
 * beginning each time. Single-threaded, mutable.
 *
 * <p>An event later than all others costs one call of the handler. A late one goes to its place,
 * and the fold is redone from the nearest checkpoint before it; a whole batch is put in first and
 * folded once. A re-fold ends early at a checkpoint whose state came out as before, and goes on
 * only at the next event that could see a difference: one that is new, or shares a conflict key
 * with an event whose decision is new. With n events held and d of them later than a late one, that
 * costs at most 1.25 · d + 16 calls of the handler and O(n) moves of references. A model that
 * {@linkplain EntityModel#commutes commutes} is not folded again at all, unless an origin id moved.
 *
 * <p>Memory: all events that were not {@linkplain #release released}, and O(log n) states; of those
 * released, what {@link FoldCheckpoint} lists.
 *
 * @param <S> the type of states
 * @param <E> the type of payloads
 */
public final class IndexedFold<S, E> {
  private final EntityModel<S, E> model;
  private final FoldOptions options;
  private final Map<Dot, Entry<S, E>> byDot = new HashMap<>();
  private final ConflictIndex<S, E> conflicts;
  private final OriginIndex<S, E> origins;
  private final Repeated repeated;
  private final Resolutions<S, E> resolutions;
  private final Judge<S, E> judge;
  private final Released<S, E> released;
  private final Tail<S, E> tail;

  /** The number of final entries at the start of the tail. */
  private int finals;

  private HybridTimestamp finalTime = HybridTimestamp.ZERO;
  private final List<Dot> tooLate = new ArrayList<>();

  /** Creates a fold of no events. */
  public IndexedFold(EntityModel<S, E> model) {
    this(model, FoldOptions.DEFAULT);
  }

  /** Creates a fold of no events. */
  public IndexedFold(EntityModel<S, E> model, FoldOptions options) {
    this(model, options, FoldCheckpoint.empty(model));
  }

  /** Creates a fold that goes on from a checkpoint. */
  public IndexedFold(EntityModel<S, E> model, FoldOptions options, FoldCheckpoint<S, E> start) {
    this.model = model;
    this.options = options;
    Caller<S, E> user = new Caller<>(model, options);
    this.conflicts = new ConflictIndex<>(user.resolver().seesDiscarded());
    this.repeated = new Repeated(!model.commutes());
    this.origins = new OriginIndex<>(model.rememberRequestsMillis(), repeated);
    start.repeated().forEach(one -> repeated.put(one.dot(), one.counted()));
    start.requests().forEach(origins::remember);
    origins.remember(start.numbered());
    this.resolutions = new Resolutions<>(conflicts, byDot::get);
    start.conflicts().forEach(resolutions::hold);
    this.judge = new Judge<>(user, conflicts, resolutions, repeated);
    this.released = new Released<>(start);
    this.tail =
        new Tail<>(start.state(), released.kept(), model.commutes(), conflicts, resolutions, judge);
    tail.settle();
  }

  /**
   * Takes in a whole batch, then folds once. Events held already, or released, are passed over. If
   * the handler or the resolver throws, the events are held all the same, and {@link #state} says
   * so.
   *
   * @param batch in any order; with what is held, it has everything that it depends on, and later
   *     events of a replica have later times. None that {@linkplain #needsTail needs} more than is
   *     in memory, or what it lacks is gone for good
   * @throws IllegalArgumentException if an event contradicts one that is held; nothing is changed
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
    if (repeated.mayMatter()) {
      tail.see(repeated, fresh.get(0));
    }
    tail.settle();
  }

  /**
   * Returns whether an event, not held yet, could meet something that was dropped from memory: its
   * place is before what was released, or its context is ignorant of an event that was dropped.
   * Then it must not be inserted before a fold {@linkplain #from from an older checkpoint} has
   * taken the place of this one. Costs O(replicas + cloud), and a call of the resolver for the
   * event's keys.
   *
   * @param floor what every event to come counts as seen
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
   * Returns whether an own event with this context could meet something that was dropped from
   * memory.
   */
  public boolean needsTail(CausalContext context, VersionVector floor) {
    return !model.commutes() && !released.isSeenBy(context, floor);
  }

  /**
   * Lets final events that every replica has leave memory: their effect stays, and of themselves
   * only what {@link FoldCheckpoint} lists. Answers stay those of a fold that keeps all, except
   * that {@link #history} and {@link #find(Dot)} no longer reach them. Costs O(events held), and at
   * most one call of the handler for each event released.
   *
   * @param stable the events that every replica has
   * @param others the contexts of events that are on their way into this fold
   * @throws FoldException if the handler or the resolver threw; nothing is released then
   */
  public void release(VersionVector stable, Collection<CausalContext> others) {
    release(stable, others, VersionVector.empty());
  }

  /**
   * Works like {@link #release(VersionVector, Collection)}, and also forgets a duplicate's original
   * once every context has it, and a numbered request's event once the request cannot be repeated.
   *
   * @param floor what every event to come counts as seen
   */
  public void release(VersionVector stable, Collection<CausalContext> others, VersionVector floor) {
    tail.requireFolded();
    int count = 0;
    while (count < finals && stable.contains(tail.get(count).event.dot())) {
      count++;
    }
    if (count > 0) {
      releaseFirst(count);
    }
    // A replica that lacks evicted events still writes events that have them as rivals.
    if (!released.isTentative) {
      conflicts.drop(released.drop(seenByAll(released.vector(), others, Entry::meetsOthers)));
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
    for (Entry<S, E> entry : tail.removeFirst(count)) {
      resolutions.release(entry);
      origins.release(entry);
      byDot.remove(entry.event.dot());
      released.add(entry);
    }
    origins.forget(released.time());
  }

  /** Returns the operations that bound this fold's memory. Internal to a node. */
  public Eviction<S, E> eviction() {
    return new Eviction<>(this, tail, released, conflicts);
  }

  /** Returns a fold of the released events alone. */
  IndexedFold<S, E> ofReleased() {
    IndexedFold<S, E> copy = new IndexedFold<>(model, options, checkpoint());
    if (released.isTentative || !released.omitted().isEmpty()) {
      copy.eviction().resume(eviction().omissions());
    }
    return copy;
  }

  /**
   * Keeps only the numbers of the released, numbered requests up to a time, without waiting for the
   * floor. Costs O(numbered requests that are remembered in full) when the time has changed.
   *
   * @param time no event that this fold lacks repeats a request that counted at or before it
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
    VersionVector seen = wanted;
    for (CausalContext context : others) {
      seen = seen.meet(context.vector());
    }
    for (int i = 0; i < tail.size(); i++) {
      Entry<S, E> entry = tail.get(i);
      if (chosen.test(entry)) {
        seen = seen.meet(entry.event.context().vector());
      }
    }
    return seen;
  }

  /** Returns a checkpoint of the released events, for storage. Costs O(what it lists). */
  public FoldCheckpoint<S, E> checkpoint() {
    return released.checkpoint(
        tail.base(),
        origins.released(),
        resolutions.held(),
        repeated.of(released.vector()),
        origins.settled());
  }

  /** Returns those of the events that need an older checkpoint than {@code start}. */
  public List<ReplicatedEvent<E>> unservedBy(
      FoldCheckpoint<S, E> start, Collection<ReplicatedEvent<E>> events) {
    IndexedFold<S, E> fold = new IndexedFold<>(model, options, start);
    return listOf(
        events.stream()
            .filter(event -> !start.vector().contains(event.dot()))
            .filter(event -> fold.needsTail(event, VersionVector.empty())));
  }

  /**
   * Returns a fold of the same events that starts earlier, so that more of them are in memory.
   *
   * @param older a checkpoint from before this fold's, that {@linkplain FoldCheckpoint#serves
   *     serves} each of the events
   * @param events all after that checkpoint that this fold has had, in any order; those that the
   *     checkpoint covers are passed over
   */
  public IndexedFold<S, E> from(FoldCheckpoint<S, E> older, Collection<ReplicatedEvent<E>> events) {
    IndexedFold<S, E> fold = new IndexedFold<>(model, options, older);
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
   * @throws FoldException if the handler or the resolver threw
   */
  public S state() {
    return tail.state();
  }

  /**
   * Returns the state as seen from the given context. Costs a fold of the events in memory.
   *
   * @param seen has at least all {@linkplain #releasedVector events that were released}
   * @throws FoldException if the handler or the resolver throws
   */
  public S stateSeenBy(CausalContext seen) {
    return seenBy(seen).state();
  }

  /** Works like {@link #stateSeenBy}, and returns the fold, which can go on. Internal to a node. */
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
   * Returns the events {@code from} to {@code from + limit} in the order of the fold, with what
   * became of them. Those that were released are not in memory: a page starts behind them at the
   * earliest, as {@link HistoryPage#from} says.
   *
   * @param from a position, from 0; beyond the end the page is empty
   * @param limit how many at most, from 1
   * @throws FoldException if the handler or the resolver threw
   * @throws IllegalArgumentException if an argument is out of range
   */
  public HistoryPage<E> history(int from, int limit) {
    HistoryPage<E> page = historySoFar(from, limit);
    tail.requireFolded();
    return page;
  }

  /**
   * Works like {@link #history}, also if the handler or the resolver threw. The events that are not
   * folded then appear as held and not final, with the failure as the reason.
   */
  public HistoryPage<E> historySoFar(int from, int limit) {
    if (from < 0 || limit < 1) {
      throw new IllegalArgumentException(
          "a page of history starts at 0 or later and has room for 1 or more: from "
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
   * @throws FoldException if the handler or the resolver threw
   */
  public Optional<Folded<E>> find(Dot dot) {
    tail.requireFolded();
    return Optional.ofNullable(byDot.get(dot)).map(this::folded);
  }

  /**
   * Returns the events that wait for a person, in the order of the fold. Costs O(escalated), and
   * the sides of those about which something was decided.
   *
   * @throws FoldException if the handler or the resolver threw
   */
  public List<Folded<E>> escalated() {
    tail.requireFolded();
    return resolutions.openEvents(this::folded);
  }

  /**
   * Returns the conflicts that wait for a person, in the order of the fold, with their sides. Costs
   * O(escalated · sides).
   *
   * @throws FoldException if the handler or the resolver threw
   */
  public List<Escalation> openConflicts() {
    tail.requireFolded();
    return resolutions.open();
  }

  /**
   * Returns the status of a conflict, open or settled; empty if it left memory after being settled.
   *
   * @param id the dot of the escalated event
   * @throws FoldException if the handler or the resolver threw
   */
  public Optional<Escalation> conflict(Dot id) {
    tail.requireFolded();
    return resolutions.find(id);
  }

  /**
   * Returns the events of a conflict's sides, in dot order, with their outcomes; empty if it is not
   * known, or left memory settled. Costs O(sides).
   *
   * @param id the dot of the escalated event
   * @throws FoldException if the handler or the resolver threw
   */
  public List<Judged<E>> sides(Dot id) {
    tail.requireFolded();
    return resolutions.sides(id);
  }

  /**
   * Marks events at or before {@code time} as final: no future event can precede them, so their
   * outcomes are fixed. An earlier time than before changes nothing. Costs O(log n), and what is
   * newly final.
   *
   * @return the events that have become final by this, with their outcome, in the order of the fold
   * @throws FoldException if the handler or the resolver threw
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
   * Returns the events that came although they are ordered before what was final: some replica did
   * not keep its promise. They are folded like all others, as an event is never refused; to be
   * reported.
   */
  public List<Dot> cameTooLate() {
    return List.copyOf(tooLate);
  }

  /** Works like {@link dev.converge.engine.replica.EntityView#find(OriginId)}. O(1). */
  public Optional<Dot> find(OriginId originId) {
    return Optional.ofNullable(origins.last(originId));
  }

  /**
   * Returns dots whose presence in a state implies the request's counted event. Usually that is the
   * event itself, as from {@link #find(OriginId)}; for an old {@linkplain NumberedRequests
   * numbered} request, its author's last events. Empty if the request is unknown.
   */
  public List<Dot> standsFor(OriginId originId) {
    return origins.found(originId);
  }

  /**
   * Returns the events that count for a request, in their order, or as {@link #standsFor}; none if
   * it is not known. O(events).
   */
  public List<Dot> events(OriginId request) {
    return origins.events(request);
  }

  /**
   * Returns the events that count for the chosen requests, except those of which only the number is
   * left. O(requests that are remembered). Internal to a node.
   */
  public List<Dot> eventsOfRequests(Predicate<OriginId> chosen) {
    return origins.eventsOfRequests(chosen);
  }

  /**
   * Returns the {@linkplain dev.converge.engine.event.EventFields#commandHash hash} of the command
   * that counts for a request, if its events have one. O(1).
   */
  public Optional<Long> commandHash(OriginId request) {
    return Optional.ofNullable(origins.commandHash(request));
  }

  /** Returns the work done so far. */
  public FoldCounters counters() {
    return tail.counters();
  }
}
