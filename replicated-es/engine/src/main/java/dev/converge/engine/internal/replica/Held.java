package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.engine.internal.sync.EventLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log and its fold, both released up to the same vector, with checks for whether an event needs
 * the released part.
 */
final class Held<S, E> {
  private EventLog<E> log;
  private IndexedFold<S, E> fold;

  /** The vector that every future event counts as seen, wherever it is made. */
  private VersionVector floor = VersionVector.empty();

  private final List<Dot> withoutTail = new ArrayList<>();

  Held(EntityModel<S, E> model, FoldOptions options, FoldCheckpoint<S, E> start) {
    this.log = new EventLog<>(start.vector(), start.time());
    this.fold = new IndexedFold<>(model, options, start);
  }

  EventLog<E> log() {
    return log;
  }

  IndexedFold<S, E> fold() {
    return fold;
  }

  List<Dot> withoutTail() {
    return List.copyOf(withoutTail);
  }

  /** Takes note of how far all replicas are, and gives what became final by it. */
  List<Folded<E>> advance(EntityFrontier frontier, List<CausalContext> onTheirWay) {
    List<Folded<E>> finals = fold.finalUpTo(frontier.finalTime());
    floor = floor.merge(frontier.floor());
    fold.release(frontier.stable(), onTheirWay, floor);
    log.release(fold.releasedVector());
    return finals;
  }

  /** Returns the released history that a new event would need, or null. */
  @Nullable TailNeeded lackedBy(ReplicatedEvent<E> event) {
    return fold.needsTail(event, floor) ? needed(event, floor) : null;
  }

  boolean lackedBy(CausalContext context) {
    return fold.needsTail(context, floor);
  }

  /** Throws if a new event needs released history. */
  void requireTail(ReplicatedEvent<E> event) {
    require(lackedBy(event));
  }

  /**
   * Throws if a stored event needs released history. Ignores the floor, which is newer than the
   * event.
   */
  void requireTailOfStored(ReplicatedEvent<E> event) {
    require(fold.needsTail(event, VersionVector.empty()) ? neededByStored(event) : null);
  }

  private static void require(@Nullable TailNeeded lacked) {
    if (lacked != null) {
      throw new TailNeededException(lacked);
    }
  }

  void noteIfTailMissing(ReplicatedEvent<E> event) {
    if (fold.needsTail(event, VersionVector.empty())) {
      withoutTail.add(event.dot());
    }
  }

  void restore(FoldCheckpoint<S, E> older, Collection<ReplicatedEvent<E>> rows) {
    EventLog<E> longer = log.from(older.vector(), older.time(), rows);
    for (ReplicatedEvent<E> event : fold.unservedBy(older, longer.events())) {
      if (!withoutTail.contains(event.dot())) {
        throw new TailNeededException(neededByStored(event));
      }
    }
    fold = fold.from(older, longer.events());
    log = longer;
  }

  private static <E> TailNeeded neededByStored(ReplicatedEvent<E> event) {
    return needed(event, VersionVector.empty());
  }

  private static <E> TailNeeded needed(ReplicatedEvent<E> event, VersionVector counted) {
    return new TailNeeded(
        event.dot(), event.time(), event.context().merge(CausalContext.of(counted)));
  }
}
