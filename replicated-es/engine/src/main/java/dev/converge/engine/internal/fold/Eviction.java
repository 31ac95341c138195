package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Bounds the memory of an {@link IndexedFold} while its events cannot become final, as during an
 * outage. Single-threaded; internal to a node. Rule 13 of replicated-es/PROOFS.md has the proof.
 *
 * <p>An <em>evicted</em> event is released although an earlier one may still arrive. That one then
 * {@linkplain IndexedFold#needsTail needs} a fold from an older snapshot.
 *
 * <p>An <em>omitted</em> event has also left the index of conflicting events. Of each conflict key,
 * kind and replica the first and the last event stay, which satisfies most queries of most
 * resolvers. A query that an omitted event might have answered makes the fold {@linkplain #missed
 * inexact}.
 *
 * @param <S> the type of states
 * @param <E> the type of payloads
 */
public final class Eviction<S, E> {
  private final IndexedFold<S, E> fold;
  private final Tail<S, E> tail;
  private final Released<S, E> released;
  private final ConflictIndex<S, E> conflicts;

  /** The source of released events. */
  public interface Journal<S, E> {
    /**
     * Returns a new fold of exactly the given events.
     *
     * @param prepare must be called with that fold before it gets an event
     */
    IndexedFold<S, E> fold(VersionVector dots, Consumer<IndexedFold<S, E>> prepare);
  }

  Eviction(
      IndexedFold<S, E> fold,
      Tail<S, E> tail,
      Released<S, E> released,
      ConflictIndex<S, E> conflicts) {
    this.fold = fold;
    this.tail = tail;
    this.released = released;
    this.conflicts = conflicts;
  }

  /**
   * Releases the first events, final or not. A command is never divided: all its events are
   * released, or none while its last one is missing. Use {@code EntityReplica.evict} for a
   * replica's fold.
   *
   * @throws FoldException if the handler or the resolver threw; nothing is released then
   */
  public void evict(int count) {
    tail.requireFolded();
    int whole = tail.throughCommand(count);
    if (whole > 0) {
      fold.releaseFirst(whole);
      released.isTentative = true;
    }
  }

  /**
   * Names the source of released events. Without one, a fold whose state is {@linkplain
   * Lineage#isOpaque opaque} retains them, because it needs them for each earlier state.
   */
  public void rebuildWith(Journal<S, E> journal) {
    fold.journal = journal;
  }

  /**
   * Keeps released requests until they have also expired by a wall clock, so that a node still
   * recognizes a retry after event time has jumped ahead. No decision of the fold depends on that.
   */
  public void expireRequestsBy(LongSupplier wallMillis) {
    fold.wallMillis = wallMillis;
  }

  /** Returns whether a released event may not be final and stable. */
  public boolean isTentative() {
    return released.isTentative;
  }

  /** Records that every released event is final and stable. */
  public void confirm() {
    released.isTentative = false;
  }

  /** Returns the time of the last released event. */
  public HybridTimestamp time() {
    return released.time();
  }

  /** Returns whether an event is ordered before a released one. */
  public boolean isLate(ReplicatedEvent<E> event) {
    return !released.isBefore(event);
  }

  /** Returns the number of events in memory that are late, as only a commuting model allows. */
  public int late() {
    int count = 0;
    while (count < tail.size() && isLate(tail.get(count).event)) {
      count++;
    }
    return count;
  }

  /** Returns the released events that no event in memory has as a rival. O(events in memory). */
  public VersionVector seenByAll() {
    return fold.seenByAll(released.vector(), List.of(), Entry::meetsOthers);
  }

  /**
   * Omits released events up to a vector, except those that are needed, or that the events in
   * memory may ask for again. O(events in the index).
   */
  public void omit(VersionVector upTo, ConflictingEventNeeds needs) {
    tail.requireFolded();
    VersionVector limit =
        fold.seenByAll(
            needs.cap(upTo.meet(released.vector()), released.time()),
            List.of(),
            entry -> entry.listsRivals);
    if (released.kept().stream().noneMatch(entry -> limit.contains(entry.event.dot()))) {
      return;
    }
    ConflictingEventNeeds all = new ConflictingEventNeeds();
    all.add(needs);
    for (int i = 0; i < tail.size(); i++) {
      Entry<S, E> entry = tail.get(i);
      if (!entry.keys.isEmpty() && !entry.event.context().vector().covers(limit)) {
        limit.forEach((replica, last) -> all.addEnds(entry.seeing().context(), replica));
      }
    }
    Set<Entry<S, E>> gone = conflicts.thin(released.kept(), limit, all);
    released.omit(gone);
  }

  /**
   * Drops released events up to a vector from the index without a trace, unless they are needed or
   * an event in memory has not seen them. An event that has not seen them then needs an older
   * checkpoint. This is for resolvers with so many conflict keys that omitting saves nothing.
   */
  public void drop(VersionVector upTo, ConflictingEventNeeds needs) {
    conflicts.drop(released.drop(needs.cap(upTo.meet(seenByAll()), released.time())));
  }

  /**
   * Returns what queries have missed because it was omitted. Unless that is empty, decisions and
   * states may be wrong, and the fold must be replaced by one that retains it.
   */
  public ConflictingEventNeeds missed() {
    return conflicts.missed();
  }

  /** Returns the last omitted event of each replica. */
  public VersionVector omitted() {
    return released.omitted();
  }

  /** Returns what a checkpoint of the fold must be stored with. O(events in the index). */
  public Omissions omissions() {
    return new Omissions(released.omitted(), conflicts.gaps());
  }

  /**
   * Completes a fold that was just created from a checkpoint that may be tentative.
   *
   * @throws IllegalArgumentException if the resolver has other keys or kinds than it had
   * @throws FoldException if the resolver threw
   */
  public void resume(Omissions omissions) {
    tail.requireFolded();
    omissions.gaps().forEach(conflicts::addGap);
    released.resume(omissions.upTo());
  }

  /**
   * Returns a fold of the released events alone, which omits those that the events in memory have
   * seen. Its checkpoint is small even while this fold retains many rivals for events to come.
   */
  public IndexedFold<S, E> thinCopy(ConflictingEventNeeds needs) {
    return thinCopy(seenByAll(), needs);
  }

  /** Works like {@link #thinCopy(ConflictingEventNeeds)}, but omits the events up to a vector. */
  public IndexedFold<S, E> thinCopy(VersionVector upTo, ConflictingEventNeeds needs) {
    IndexedFold<S, E> copy = fold.ofReleased();
    copy.eviction().omit(upTo, needs);
    return copy;
  }
}
