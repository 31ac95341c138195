package dev.converge.pekko.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.pekko.EarlierRequestMissingException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Relates what a command's author had seen to an entity's events. It is valid until the entity
 * changes. Single-threaded, without I/O.
 */
final class AuthorView<S, E> {
  private final EntityMemory<S, E> memory;
  private final VersionVector floor;
  private final VersionVector seen;

  /** The events of the author's earlier requests. */
  private final Set<Dot> own = new HashSet<>();

  /** False if only the number of an earlier request is left, so that its events are unknown. */
  private boolean isOwnExact = true;

  /** What the author saw, if that ends among released events and was folded for this. */
  private final @Nullable AuthorPast<S, E> past;

  /**
   * Creates the view of an author.
   *
   * @param seen {origin → LSN} of the state that the author had read
   * @param earlier the author's requests since then
   * @throws EarlierRequestMissingException if one of them does not count here
   */
  AuthorView(
      EntityMemory<S, E> memory, VersionVector seen, List<OriginId> earlier, VersionVector floor) {
    this.floor = floor;
    this.memory = memory;
    this.seen = seen;
    for (OriginId request : earlier) {
      List<Dot> events = memory.replica().fold().events(request);
      if (events.isEmpty()) {
        throw new EarlierRequestMissingException(request);
      }
      own.addAll(events);
      isOwnExact &=
          request.author() == null || memory.replica().fold().commandHash(request).isPresent();
    }
    this.past = coversReleased() ? null : memory.pastOf(position());
  }

  private AuthorPast.Author position() {
    return new AuthorPast.Author(seen, floor, own);
  }

  /** Returns whether the author had read every event that has left memory. */
  private boolean coversReleased() {
    return seen.covers(memory.places().covered());
  }

  /**
   * Returns whether the author has missed an event below the floor. Other replicas may have
   * compacted that event, so a write cannot be concurrent with it.
   *
   * @throws TailWantedException if events that have left memory are needed to tell
   */
  boolean isStale() {
    for (Map.Entry<ReplicaId, Long> last : memory.places().covered().entries().entrySet()) {
      if (seen.get(last.getKey()) < last.getValue()
          && last.getValue() <= floor.get(last.getKey())) {
        return true;
      }
    }
    if (past != null) {
      return past.isStale();
    }
    if (!coversReleased()) {
      throw new TailWantedException(TailWanted.of(position()));
    }
    return !exact().covers(CausalContext.of(memory.places().dotsUpTo(floor)));
  }

  /**
   * Returns the author's context. Returns null, which stands for everything here, if it is that or
   * lacks an event that has left memory or is below the floor.
   */
  @Nullable CausalContext context() {
    if ((past == null && !coversReleased()) || isStale()) {
      return null;
    }
    CausalContext context = exact();
    return context.vector().equals(memory.replica().vector()) ? null : context;
  }

  private CausalContext exact() {
    VersionVector read = past == null ? memory.places().dotsUpTo(seen) : past.dots();
    CausalContext context = CausalContext.of(read.meet(memory.replica().vector()));
    for (Dot event : own) {
      context = context.with(event);
    }
    return context;
  }

  /** Returns the state that the author saw, given the author's {@link #context}. */
  S state(CausalContext context) {
    return past == null ? memory.replica().fold().stateSeenBy(context) : past.state();
  }

  /** Records the events of the author's request, which were written with the author's context. */
  void wrote(List<ReplicatedEvent<E>> events) {
    if (past != null) {
      past.wrote(events);
    }
  }

  /** Returns whether the author had seen an event; empty if that is no longer known. */
  Optional<Boolean> saw(Dot event) {
    long upTo = seen.get(event.replica());
    long lsn = memory.lsnOf(event);
    boolean isReleased = memory.replica().fold().releasedVector().contains(event);
    if (lsn > 0
        ? lsn <= upTo
        : isReleased && upTo >= memory.places().covered().get(event.replica())) {
      return Optional.of(true);
    }
    boolean isLater = lsn > 0 || upTo == 0 || !isReleased;
    return isLater && isOwnExact ? Optional.of(own.contains(event)) : Optional.empty();
  }
}
