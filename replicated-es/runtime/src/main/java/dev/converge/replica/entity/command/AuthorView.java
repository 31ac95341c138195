package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.replica.entity.memory.AuthorPast;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.OwnRequests;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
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
  /** Beyond this, a command that ignores its context gets none: an event lists each such dot. */
  private static final int MOST_OWN_EVENTS = 100;

  private final EntityMemory<S, E> memory;
  private final VersionVector floor;
  private final VersionVector seen;

  private final OwnRequests own;

  /** The events of the author's earlier requests; null until {@link #saw} needs them. */
  private @Nullable Set<Dot> ownEvents;

  /** False if only the number of an earlier request is left, so that its events are unknown. */
  private boolean isOwnExact = true;

  /** What the author saw; null if that ends among released events and was not folded yet. */
  private final @Nullable AuthorPast<S, E> past;

  /**
   * The context in which a command is decided.
   *
   * @param isStale whether the author has missed an event below the floor
   * @param seen the events that the author had seen; null for all events here
   * @param isCostly whether {@code seen} lists many dots or ends among released events
   */
  record Context(boolean isStale, @Nullable CausalContext seen, boolean isCostly) {
    static final Context ALL = new Context(false, null, false);
    static final Context STALE = new Context(true, null, false);
  }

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
    OwnRequests.Builder named = new OwnRequests.Builder(OwnRequests.NONE);
    for (OriginId request : earlier) {
      List<Dot> events = memory.replica().fold().events(request);
      if (events.isEmpty()) {
        throw new EarlierRequestMissingException(request);
      }
      named.add(request, events);
      isOwnExact &=
          request.author() == null || memory.replica().fold().commandHash(request).isPresent();
    }
    this.own = named.build();
    AuthorPast<S, E> found = memory.pastOf(position());
    if (found == null && coversReleased()) {
      found = new AuthorPast<>(memory, position());
      if (!own.isEmpty()) {
        memory.remember(found);
      }
    }
    this.past = found;
  }

  private AuthorPast.Author position() {
    return new AuthorPast.Author(seen, floor, own);
  }

  /** Returns whether the author had read every event that has left memory. */
  private boolean coversReleased() {
    return seen.covers(memory.positions().covered());
  }

  /**
   * Returns whether the author has missed an event below the floor that has left memory. Other
   * replicas may have compacted that event, so a write cannot be concurrent with it.
   */
  private boolean missedReleased() {
    for (Map.Entry<ReplicaId, Long> last : memory.positions().covered().entries().entrySet()) {
      if (seen.get(last.getKey()) < last.getValue()
          && last.getValue() <= floor.get(last.getKey())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the context for the author's command.
   *
   * @param isUsed false if the command ignores its context. It is then never stale, loads no old
   *     events, and gets no costly context
   * @throws RefoldNeededException if events that have left memory are needed to tell
   */
  Context context(boolean isUsed) {
    if (missedReleased() || (past != null && past.isStale())) {
      return isUsed ? Context.STALE : Context.ALL;
    }
    if (past == null) {
      if (isUsed) {
        throw new RefoldNeededException(RefoldNeed.of(position()));
      }
      return Context.ALL;
    }
    CausalContext context = past.context();
    boolean isCostly = past.ownEvents() > MOST_OWN_EVENTS || !hasReleased(context);
    return context.vector().equals(memory.replica().vector()) || (isCostly && !isUsed)
        ? Context.ALL
        : new Context(false, context, isCostly);
  }

  private boolean hasReleased(CausalContext context) {
    return context.vector().covers(memory.replica().fold().releasedVector());
  }

  /**
   * Returns the state that the author saw, given the author's {@link #context}.
   *
   * @throws RefoldNeededException if events that have left memory are needed for it
   */
  S state(CausalContext context) {
    if (past != null && past.hasState()) {
      return past.state();
    }
    if (!hasReleased(context)) {
      throw new RefoldNeededException(RefoldNeed.of(position()));
    }
    if (past == null || own.isEmpty()) {
      return memory.replica().fold().stateSeenBy(context);
    }
    past.foldFrom(memory.replica().fold());
    return past.state();
  }

  /** Returns the author's state if {@link AuthorPast#hasSeenMore} holds. */
  Optional<S> continued() {
    return past != null && past.hasSeenMore() && !past.isStale() && !missedReleased()
        ? Optional.of(state(past.context()))
        : Optional.empty();
  }

  /** Records the events of the author's request. */
  void wrote(@Nullable OriginId request, List<ReplicatedEvent<E>> events) {
    if (past != null && (past.hasState() || !own.isEmpty())) {
      past.wrote(request, events);
    }
  }

  private boolean isOwn(Dot event) {
    if (ownEvents == null) {
      ownEvents = new HashSet<>(own.others());
      if (!own.upTo().isEmpty()) {
        ownEvents.addAll(memory.replica().fold().eventsOfRequests(own::has));
      }
    }
    return ownEvents.contains(event);
  }

  /** Returns whether the author had seen an event; empty if that is no longer known. */
  Optional<Boolean> saw(Dot event) {
    long upTo = seen.get(event.replica());
    long lsn = memory.lsnOf(event);
    boolean isReleased = memory.replica().fold().releasedVector().contains(event);
    if (lsn > 0
        ? lsn <= upTo
        : isReleased && upTo >= memory.positions().covered().get(event.replica())) {
      return Optional.of(true);
    }
    boolean isLater = lsn > 0 || upTo == 0 || !isReleased;
    return isLater && isOwnExact ? Optional.of(isOwn(event)) : Optional.empty();
  }
}
