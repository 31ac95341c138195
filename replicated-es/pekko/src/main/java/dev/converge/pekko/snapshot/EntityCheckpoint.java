package dev.converge.pekko.snapshot;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldCheckpoint;
import dev.converge.engine.fold.Omissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint of an entity, with where it stands in the logs.
 *
 * @param fold what the events that it covers come to
 * @param covered {origin → LSN}: of each origin the last event that it covers
 * @param position every row of the entity that is not covered is behind this place of this node's
 *     journal
 * @param offsets the LSNs of covered events that the state names, as far as they are known
 * @param omissions the rivals that it lacks; null only if it is final and lacks none
 * @param <S> the states
 * @param <E> the events
 */
public record EntityCheckpoint<S, E>(
    FoldCheckpoint<S, E> fold,
    VersionVector covered,
    long position,
    Map<Dot, Long> offsets,
    @Nullable Omissions omissions) {
  /** Copies the offsets. */
  public EntityCheckpoint {
    offsets = Map.copyOf(offsets);
  }

  /** Creates a checkpoint without offsets. */
  public EntityCheckpoint(FoldCheckpoint<S, E> fold, VersionVector covered, long position) {
    this(fold, covered, position, Map.of());
  }

  /** Creates a final checkpoint. */
  public EntityCheckpoint(
      FoldCheckpoint<S, E> fold, VersionVector covered, long position, Map<Dot, Long> offsets) {
    this(fold, covered, position, offsets, null);
  }

  /** Returns this checkpoint in the format that older versions do not take for a final one. */
  public EntityCheckpoint<S, E> tentative() {
    return omissions != null
        ? this
        : new EntityCheckpoint<>(fold, covered, position, offsets, Omissions.NONE);
  }

  /**
   * Returns this checkpoint in the format of final ones, once its events are final and stable. What
   * was omitted counts as dropped, so an event that has not seen it needs an older checkpoint.
   */
  public EntityCheckpoint<S, E> confirmed() {
    if (omissions == null) {
      return this;
    }
    VersionVector dropped = fold.dropped().merge(omissions.upTo());
    return new EntityCheckpoint<>(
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
