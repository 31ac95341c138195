package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.frontier.Retention;
import dev.converge.pekko.journal.CheckpointRule;
import dev.converge.pekko.journal.StoredCheckpoint;
import dev.converge.pekko.snapshot.CheckpointHeader;
import dev.converge.pekko.wire.WireException;
import java.util.List;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides, in one round of compaction, which checkpoint may replace an entity's old events.
 *
 * @param bounds the frontiers and the retention of this round
 * @param release a veto, asked with an entity's key and a journal position
 */
record CompactionRule(Entities entities, Retention bounds, BiPredicate<String, Long> release)
    implements CheckpointRule {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionRule.class);

  /** No write needs the old events of an entity that ignores contexts, so it has no floor. */
  @Override
  public Retention retentionOf(String key, Retention general) {
    return entities.usesContext(key)
        ? general
        : new Retention(
            general.finalTime(), general.stable(), general.stable(), general.keepFrom());
  }

  /**
   * A write within the offline horizon may have missed any event above the floor, and needs a
   * checkpoint before it. The header tells, since a checkpoint can cover rows beyond its position.
   */
  @Override
  public boolean isCandidate(String key, StoredCheckpoint checkpoint) {
    try {
      return retentionOf(key, bounds)
          .floor()
          .covers(CheckpointHeader.read(checkpoint.bytes()).covered());
    } catch (WireException e) {
      LOG.warn("a checkpoint of {} cannot be read: {}", key, e.getMessage());
      return false;
    }
  }

  @Override
  public boolean mayStartFrom(String key, StoredCheckpoint checkpoint, List<Dot> aboveFloor) {
    return entities.mayCompactTo(key, checkpoint) && release.test(key, checkpoint.position());
  }
}
