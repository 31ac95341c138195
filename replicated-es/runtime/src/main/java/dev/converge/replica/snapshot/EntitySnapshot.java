package dev.converge.replica.snapshot;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.Omissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An entity's snapshot, with its log positions.
 *
 * @param fold the result of folding the covered events
 * @param covered {origin → LSN} of the last event that it covers from each origin
 * @param position a position in this node's journal that precedes all rows of the entity that it
 *     does not cover
 * @param offsets the LSNs of covered events that the state names, as far as they are known
 * @param omissions the conflicting events that it lacks; null only if it is final and lacks none
 * @param <S> the state type
 * @param <E> the event type
 */
public record EntitySnapshot<S, E>(
    FoldCheckpoint<S, E> fold,
    VersionVector covered,
    long position,
    Map<Dot, Long> offsets,
    @Nullable Omissions omissions) {
  /** Copies the offsets. */
  public EntitySnapshot {
    offsets = Map.copyOf(offsets);
  }

  /** Creates a checkpoint without offsets. */
  public EntitySnapshot(FoldCheckpoint<S, E> fold, VersionVector covered, long position) {
    this(fold, covered, position, Map.of());
  }

  /** Creates a final checkpoint. */
  public EntitySnapshot(
      FoldCheckpoint<S, E> fold, VersionVector covered, long position, Map<Dot, Long> offsets) {
    this(fold, covered, position, offsets, null);
  }

  /** Returns this checkpoint in the format that older versions do not take for a final one. */
  public EntitySnapshot<S, E> tentative() {
    return omissions != null
        ? this
        : new EntitySnapshot<>(fold, covered, position, offsets, Omissions.NONE);
  }

  /**
   * Returns this checkpoint in the format of final ones, once its events are final and stable. What
   * was omitted counts as dropped, so an event that has not seen it needs an older checkpoint.
   */
  public EntitySnapshot<S, E> confirmed() {
    if (omissions == null) {
      return this;
    }
    VersionVector dropped = fold.dropped().merge(omissions.upTo());
    return new EntitySnapshot<>(
        new FoldCheckpoint<>(
            fold.state(),
            fold.size(),
            fold.time(),
            fold.last(),
            fold.vector(),
            dropped,
            fold.kept().stream().filter(one -> !dropped.contains(one.dot())).toList(),
            fold.requests(),
            fold.conflicts(),
            fold.repeated(),
            fold.numbered()),
        covered,
        position,
        offsets);
  }
}
