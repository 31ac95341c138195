package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.Entities;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.SnapshotRule;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.slf4j.Logger;

/**
 * Decides, in one round of compaction, which snapshot may replace an entity's old events.
 *
 * @param release a veto, asked with an entity's key and a journal position
 * @param lifetimes the names of the types that have a lifetime
 * @param frontier read before the round
 */
record CompactionRule(
    Entities entities,
    ReplicaLog log,
    BiPredicate<String, Long> release,
    Set<String> lifetimes,
    Frontier frontier)
    implements SnapshotRule {
  private static final Logger LOG = Loggers.of(CompactionRule.class);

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
   * snapshot before it. The header tells, since a snapshot can cover rows beyond its position.
   */
  @Override
  public boolean isCandidate(String key, StoredSnapshot checkpoint, Retention retention) {
    try {
      VersionVector covered = SnapshotHeader.read(checkpoint.bytes()).covered();
      return retention.floor().covers(covered) && !isRetained(covered, retention);
    } catch (WireException e) {
      LOG.warn("cannot read a snapshot of {}: {}", key, e.getMessage());
      return false;
    }
  }

  @Override
  public boolean mayStartFrom(String key, StoredSnapshot checkpoint) {
    return entities.mayCompactTo(key, checkpoint) && release.test(key, checkpoint.position());
  }

  @Override
  public boolean hasLifetime(String key) {
    return lifetimes.contains(Keys.typeOf(key));
  }

  @Override
  public boolean areLifetimesAgreed() {
    return lifetimes.stream().allMatch(entities::isAgreed);
  }

  @Override
  public Optional<StoredSnapshot> snapshotOfAll(String key) {
    return entities.snapshotOfAll(key, frontier).filter(it -> release.test(key, it.position()));
  }

  /**
   * Returns whether any of these rows is within the retention period. An event's outcome is folded
   * from an earlier snapshot, so compacting to one that covers it would hide the event from the
   * history and from readers of the feed, although its row stays.
   */
  private boolean isRetained(VersionVector rows, Retention retention) {
    return rows.entries().entrySet().stream()
        .flatMap(last -> log.row(last.getKey(), last.getValue()).stream())
        .anyMatch(row ->
            row.entry() instanceof LogEntry.Event event
                && EventRecordCodec.timeOf(event.encoded()).compareTo(retention.keepFrom()) >= 0);
  }
}
