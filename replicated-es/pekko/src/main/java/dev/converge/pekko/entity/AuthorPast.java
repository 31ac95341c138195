package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.FoldOptions;
import dev.converge.engine.fold.IndexedFold;
import dev.converge.engine.fold.RivalNeeds;
import dev.converge.pekko.snapshot.EntityCheckpoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * What the author of a command had seen of an entity, when that ends among released events. It is
 * folded beside the entity while the journal is read, so its memory does not depend on how much the
 * author missed. Single-threaded, without I/O.
 */
final class AuthorPast<S, E> {
  /**
   * An author's position.
   *
   * @param seen {origin → LSN} of the state that the author had read
   * @param floor this replica's floor
   * @param own the events of the author's requests since then
   */
  record Author(VersionVector seen, VersionVector floor, Set<Dot> own) {}

  private final IndexedFold<S, E> fold;
  private Author author;
  private VersionVector dots;
  private boolean isStale;
  private boolean hasFailed;
  private int keptAfterOmitting;

  AuthorPast(String key, EntityModel<S, E> model, EntityCheckpoint<S, E> start, Author author) {
    this.author = author;
    this.fold = new IndexedFold<>(model, new FoldOptions(key, false), start.fold());
    this.dots = start.fold().vector();
    this.isStale = !author.seen().covers(start.covered());
    if (start.omissions() != null) {
      fold.eviction().resume(start.omissions());
    }
  }

  /** Takes in the entity's next events in the total order. */
  void add(List<Schema.Read<E>> events, int window, RivalNeeds needs) {
    List<ReplicatedEvent<E>> seen = new ArrayList<>();
    for (Schema.Read<E> read : events) {
      Dot dot = read.record().dot();
      if (read.row().lsn() <= author.seen().get(dot.replica())) {
        dots = dots.with(dot.replica(), dot.sequence());
        seen.add(Objects.requireNonNull(read.event()));
      } else if (author.own().contains(dot)) {
        seen.add(Objects.requireNonNull(read.event()));
      } else {
        isStale |= read.row().lsn() <= author.floor().get(dot.replica());
      }
    }
    if (!isStale && !seen.isEmpty()) {
      fold(seen, window, needs);
    }
  }

  private void fold(List<ReplicatedEvent<E>> events, int window, RivalNeeds needs) {
    if (hasFailed) {
      return;
    }
    fold.insert(events);
    try {
      fold.eviction().evict(fold.size());
      if (fold.kept() > keptAfterOmitting + Math.max(keptAfterOmitting / 2, window)) {
        fold.eviction().omit(Trimmer.before(fold.releasedVector(), window), needs);
        keptAfterOmitting = fold.kept();
      }
    } catch (FoldException e) {
      hasFailed = true; // state() reports it, if the command handler asks at all
    }
  }

  /** Returns the number of events that it keeps as rivals. */
  int kept() {
    return fold.kept();
  }

  /** Drops all rivals, which the author's next events have seen. */
  void finish() {
    fold.eviction().drop(fold.releasedVector(), new RivalNeeds());
  }

  /** Adds the events of the author's request, which the author's next request builds on. */
  void wrote(List<ReplicatedEvent<E>> events) {
    Set<Dot> own = new HashSet<>(author.own());
    events.forEach(event -> own.add(event.dot()));
    author = new Author(author.seen(), author.floor(), own);
    fold(events, 0, new RivalNeeds());
    finish();
  }

  Author author() {
    return author;
  }

  /** Returns the events up to the author's read. */
  VersionVector dots() {
    return dots;
  }

  /** Returns whether the author missed an event that is below the floor or compacted. */
  boolean isStale() {
    return isStale;
  }

  /** See {@link dev.converge.engine.fold.Eviction#missed}. */
  RivalNeeds missed() {
    return fold.eviction().missed();
  }

  /** Returns the state that the author saw. */
  S state() {
    return fold.state();
  }
}
