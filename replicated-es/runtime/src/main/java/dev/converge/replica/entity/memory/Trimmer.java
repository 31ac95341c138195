package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.fold.ConflictingEventNeeds;
import dev.converge.engine.internal.fold.Eviction;
import dev.converge.engine.internal.fold.IndexedFold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of an entity's events and conflicting events stay in memory, by their estimated
 * size. Single-threaded, without I/O.
 */
public final class Trimmer<S, E> {
  /** The heap of an event in the fold and its indexes, without its payload. */
  private static final int EVENT_BYTES = 700;

  /** The heap of a decoded payload for each of its encoded bytes. */
  private static final int EXPANSION = 6;

  /**
   * The most heap for the conflicting events that one replica's events keep only for the history's
   * display.
   */
  private static final long WINDOW_BYTES = 4 << 20;

  private final IndexedFold<S, E> fold;
  private final Eviction<S, E> eviction;
  private final ConflictingEventNeeds needs = new ConflictingEventNeeds();
  private int window;

  /** True if user code has asked this entity for conflicting events that omitting removes. */
  private boolean asksForOmitted;

  private boolean isLive;
  private double averagePayload;
  private int keptAfterTrim;

  Trimmer(IndexedFold<S, E> fold, int window) {
    this.fold = fold;
    this.eviction = fold.eviction();
    this.window = window;
  }

  /** Retains the conflicting events that a need names, from now on. */
  public void meet(RefoldNeed wanted) {
    if (wanted.conflictingEvents() != null) {
      needs.add(wanted.conflictingEvents());
      asksForOmitted |= wanted.isForDecision();
    }
  }

  /** Narrows the window for large events; called before anything is omitted. */
  public void expect(long rowBytes) {
    averagePayload = rowBytes;
    if (window < Integer.MAX_VALUE) {
      window = (int) Math.min(window, WINDOW_BYTES / eventBytes());
    }
  }

  /** Marks the end of the fold of the journal: an inexact fold would now be an interruption. */
  public void goLive() {
    isLive = true;
  }

  /**
   * Records the size of an event that is about to enter the fold.
   *
   * @param index the number of those that enter it together with this one, and before it
   */
  void added(int payloadBytes, int index) {
    averagePayload += (payloadBytes - averagePayload) / (fold.size() + index + 1);
  }

  /** Returns the estimated heap of one event. */
  public long eventBytes() {
    return EVENT_BYTES + EXPANSION * (long) averagePayload;
  }

  /**
   * Returns the estimated encoded size of the events in memory, without those kept as conflicting
   * events.
   */
  public long payloadBytes() {
    return (long) (averagePayload * fold.size());
  }

  /**
   * Returns the estimated heap of the events in memory, including those kept as conflicting events.
   */
  public long bytes() {
    return eventBytes() * (fold.size() + fold.kept());
  }

  /**
   * Returns the omitted conflicting events that an event should get back before it is judged, or
   * null.
   */
  public @Nullable RefoldNeed wantedBy(CausalContext context, HybridTimestamp time) {
    VersionVector omitted = eviction.omitted();
    if (omitted.isEmpty() || context.vector().covers(omitted)) {
      return null;
    }
    ConflictingEventNeeds wanted = new ConflictingEventNeeds();
    omitted.forEach((replica, last) -> {
      long seen = context.vector().get(replica);
      if (seen < last && fold.releasedVector().get(replica) - seen <= window) {
        wanted.addAllAfter(replica, seen, time);
      } else if (seen < last && isLive && asksForOmitted) {
        wanted.addEnds(context, replica);
      }
    });
    return needs.covers(wanted) ? null : RefoldNeed.of(wanted, asksForOmitted);
  }

  /**
   * Returns the released events that neither the events in memory nor those with these contexts
   * list as conflicting, because they have seen them or have missed more than the window.
   */
  VersionVector unlisted(List<CausalContext> contexts) {
    List<CausalContext> all = new ArrayList<>(contexts);
    fold.eventsInMemory().forEach(event -> all.add(event.context()));
    VersionVector unlisted = VersionVector.empty();
    for (Map.Entry<ReplicaId, Long> last : fold.releasedVector().entries().entrySet()) {
      long upTo = last.getValue();
      for (CausalContext context : all) {
        long seen = context.vector().get(last.getKey());
        upTo = last.getValue() - seen <= window ? Math.min(upTo, seen) : upTo;
      }
      unlisted = unlisted.with(last.getKey(), upTo);
    }
    return unlisted;
  }

  /** Returns how many events must leave so that the others fit; half of them, to do it rarely. */
  public int excess(long tailBytes) {
    long fit = tailBytes / eventBytes();
    return Math.max(eviction.late(), fold.size() <= fit ? 0 : (int) (fold.size() - fit / 2));
  }

  /** Omits the conflicting events that a live entity's events in memory do not have. */
  void trimConflictingEvents(long tailBytes, boolean hasEvicted) {
    long fit = tailBytes / eventBytes();
    if (hasEvicted || fold.kept() > 2L * keptAfterTrim + fit) {
      needs.keepOnlyEnds();
      VersionVector released = fold.releasedVector();
      eviction.omit(eviction.seenByAll().merge(before(released, window)), needs);
      if (fold.kept() > fit + window) {
        eviction.drop(released, needs);
      }
      keptAfterTrim = fold.kept();
    }
  }

  /**
   * Omits conflicting events while the journal is folded, when the events to come are unknown.
   *
   * @param mayDrop what every event to come is expected to have seen; null for everything
   */
  public void trimConflictingEventsAhead(long maxBytes, @Nullable VersionVector mayDrop) {
    if (isOmissionDue(fold.kept(), keptAfterTrim, window)) {
      VersionVector old = before(fold.releasedVector(), window);
      eviction.omit(old, needs);
      if (bytes() > maxBytes / 8) {
        eviction.drop(mayDrop == null ? old : old.meet(mayDrop), needs);
      }
      keptAfterTrim = fold.kept();
    }
  }

  /**
   * Returns whether the conflicting events have grown enough since the last omission to pay for
   * another.
   */
  static boolean isOmissionDue(int kept, int keptAfterLast, int window) {
    return kept > keptAfterLast + Math.max(keptAfterLast / 2, window);
  }

  /** Returns a vector without the last events of each replica. */
  static VersionVector before(VersionVector dots, int last) {
    VersionVector earlier = VersionVector.empty();
    for (Map.Entry<ReplicaId, Long> one : dots.entries().entrySet()) {
      earlier = earlier.with(one.getKey(), Math.max(0, one.getValue() - last));
    }
    return earlier;
  }

  public int window() {
    return window;
  }

  public ConflictingEventNeeds needs() {
    return needs;
  }
}
