package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.ConflictingEventNeeds;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.snapshot.EntitySnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the author of a command had seen of an entity. The author's next command builds on it, so a
 * long queue of a device costs the same for each command.
 *
 * <p>If it ends among released events, it is folded beside the entity while the journal is read, so
 * its memory does not depend on how much the author missed. Single-threaded, without I/O.
 */
public final class AuthorPast<S, E> {
  /**
   * An author's position.
   *
   * @param seen {origin → LSN} of the state that the author had read
   * @param floor this replica's floor
   * @param own the author's requests since then
   */
  public record Author(VersionVector seen, VersionVector floor, OwnRequests own) {}

  /** Null until a command asks for the state, unless it was read from the journal. */
  private @Nullable IndexedFold<S, E> fold;

  private Author author;
  private CausalContext context;
  private long ownEvents;
  private boolean isStale;
  private boolean hasSeenMore;
  private boolean hasFailed;
  private int keptAfterOmitting;

  /** Creates a past to be {@linkplain #add read} from the journal. */
  public AuthorPast(
      String key, EntityModel<S, E> model, EntitySnapshot<S, E> start, Author author) {
    IndexedFold<S, E> fromStart =
        new IndexedFold<>(model, new FoldOptions(key, false), start.fold());
    // Its events come in order, so it need not retain them for an opaque state.
    fromStart
        .eviction()
        .rebuildWith((dots, _) -> {
          // Only an event that is set aside needs an earlier state.
          throw FoldException.relayed(
              Keys.shown(key)
                  + " has an event that is set aside, and a state that cannot be copied, so the state that an earlier reader saw is unavailable; make the state copyable",
              dots.next(dots.entries().keySet().iterator().next()),
              null);
        });
    this.author = author;
    this.fold = fromStart;
    this.context = CausalContext.of(start.fold().vector());
    this.isStale = !author.seen().covers(start.covered());
    if (start.omissions() != null) {
      fromStart.eviction().resume(start.omissions());
    }
  }

  /** Creates the past of an author who has read every released event. O(events in memory). */
  public AuthorPast(EntityMemory<S, E> memory, Author author) {
    this.author = author;
    VersionVector read = memory.positions().dotsUpTo(author.seen()).meet(memory.replica().vector());
    this.context = CausalContext.of(read);
    if (!author.own().isEmpty()) {
      for (ReplicatedEvent<E> event : memory.replica().fold().eventsInMemory()) {
        if (!read.contains(event.dot()) && author.own().has(event.dot(), event.originId())) {
          addOwn(event);
        }
      }
    }
    this.isStale = !context.covers(CausalContext.of(memory.positions().dotsUpTo(author.floor())));
  }

  private void addOwn(ReplicatedEvent<E> event) {
    hasSeenMore |= !context.vector().covers(event.context().vector());
    context = context.with(event.dot());
    ownEvents++;
  }

  /** Adds the entity's next events in the total order. */
  public void add(List<Schema.Read<E>> events, int window, ConflictingEventNeeds needs) {
    List<ReplicatedEvent<E>> seen = new ArrayList<>();
    for (Schema.Read<E> read : events) {
      ReplicatedEvent<E> event = Objects.requireNonNull(read.event());
      Dot dot = event.dot();
      if (read.row().lsn() <= author.seen().get(dot.replica())) {
        context = context.with(dot);
        seen.add(event);
      } else if (author.own().has(dot, event.originId())) {
        addOwn(event);
        seen.add(event);
      } else {
        isStale |= read.row().lsn() <= author.floor().get(dot.replica());
      }
    }
    if (!seen.isEmpty()) {
      fold(seen, window, needs);
    }
  }

  private void fold(List<ReplicatedEvent<E>> events, int window, ConflictingEventNeeds needs) {
    if (fold == null || isStale || hasFailed) {
      return;
    }
    fold.insert(events);
    try {
      fold.eviction().evict(fold.size());
      if (Trimmer.isOmissionDue(fold.kept(), keptAfterOmitting, window)) {
        fold.eviction().omit(Trimmer.before(fold.releasedVector(), window), needs);
        keptAfterOmitting = fold.kept();
      }
    } catch (FoldException e) {
      hasFailed = true; // state() reports it, if the command handler asks at all
    }
  }

  /** Returns the number of events that it keeps as conflicting events. */
  public int kept() {
    return fold == null ? 0 : fold.kept();
  }

  /** Drops all conflicting events, which the author's next events have seen. */
  public void finish() {
    if (fold != null) {
      fold.eviction().drop(fold.releasedVector(), new ConflictingEventNeeds());
    }
  }

  /** Adds the events of the author's request, which the author's next request builds on. */
  public void wrote(@Nullable OriginId request, List<ReplicatedEvent<E>> events) {
    List<Dot> dots = events.stream().map(ReplicatedEvent::dot).toList();
    events.forEach(this::addOwn);
    OwnRequests own = new OwnRequests.Builder(author.own()).add(request, dots).build();
    author = new Author(author.seen(), author.floor(), own);
    fold(events, 0, new ConflictingEventNeeds());
    finish();
  }

  Author author() {
    return author;
  }

  /** Returns the events up to the author's read, and those of the author's requests since. */
  public CausalContext context() {
    return context;
  }

  /** Returns the number of the author's events beyond the read. */
  public long ownEvents() {
    return ownEvents;
  }

  /** Returns whether one of the author's events depends on events beyond the {@link #context}. */
  public boolean hasSeenMore() {
    return hasSeenMore;
  }

  public boolean hasState() {
    return fold != null;
  }

  /** Folds the state from an entity's memory, whose released events are all in the context. */
  public void foldFrom(IndexedFold<S, E> entity) {
    fold = entity.seenBy(context);
    fold(List.of(), 0, new ConflictingEventNeeds());
    finish();
  }

  /** Returns whether the author missed an event that is below the floor or compacted. */
  public boolean isStale() {
    return isStale;
  }

  /** See {@link dev.converge.engine.internal.fold.Eviction#missed}. */
  public ConflictingEventNeeds missed() {
    return Objects.requireNonNull(fold).eviction().missed();
  }

  /** Returns the state that the author saw, if it {@linkplain #hasState is folded}. */
  public S state() {
    return Objects.requireNonNull(fold).state();
  }
}
