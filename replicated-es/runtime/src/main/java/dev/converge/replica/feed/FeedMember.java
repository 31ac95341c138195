package dev.converge.replica.feed;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.Partition;
import dev.converge.replica.feed.rows.EventIndex;
import dev.converge.replica.feed.rows.FeedPartition;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** An open partition, as the feed across partitions uses it. Thread-safe; nothing blocks. */
public final class FeedMember implements FeedPartition {
  private final Partition partition;
  private final ReplicaFeed feed;
  private final EventIndex index;

  // Guarded by this.
  private VersionVector held = VersionVector.empty();
  private VersionVector stable = VersionVector.empty();
  private HybridTimestamp newest = HybridTimestamp.ZERO;

  FeedMember(Partition partition) {
    this.partition = partition;
    this.feed = partition.entities().feed().replica();
    this.index = feed.newIndex();
  }

  public PartitionId id() {
    return partition.id();
  }

  /** Judges a cursor of the merged feed. It names one log, which only its own partition knows. */
  public boolean hasGivenUp(FeedCursor cursor) {
    return !partition.id().own(cursor.rows()).isEmpty() && feed.isGivenUp(cursor);
  }

  public ReplicaFeed feed() {
    return feed;
  }

  public EventIndex index() {
    return index;
  }

  @Override
  public HybridTimestamp finalTime() {
    return feed.frontier().finalTime();
  }

  /**
   * Uses the clock, so that a write costs nothing here. The clock sees a peer's event shortly after
   * it is stored, so it is read again when the event has become stable.
   */
  @Override
  public synchronized HybridTimestamp newest() {
    VersionVector heldNow = partition.database().held();
    VersionVector stableNow = feed.frontier().stable();
    if (!heldNow.equals(held) || !stableNow.equals(stable)) {
      held = heldNow;
      stable = stableNow;
      newest = feed.clock().now();
    }
    return newest;
  }

  @Override
  public void requestFinality(HybridTimestamp time) {
    unreachable()
        .thenAccept(down -> {
          // Without all members nothing becomes final, and the others would write in vain.
          if (down.isEmpty()) {
            // The clock of the partition that wrote may be ahead of this one.
            feed.clock().observe(time);
            partition.replicas().requestFinality();
          }
        });
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return feed.heldBackBy().thenApply(all -> all.stream().map(this::nodeOf).toList());
  }

  @Override
  public CompletionStage<List<ReplicaId>> unreachable() {
    return partition
        .replicas()
        .status()
        .thenApply(status ->
            status.members().stream()
                .filter(member -> !member.reachable() && !member.suspended())
                .map(ReplicasStatus.Member::replica)
                .map(this::nodeOf)
                .toList())
        .exceptionally(_ -> List.of());
  }

  private ReplicaId nodeOf(ReplicaId replica) {
    return ReplicaId.of(partition.id().nodeName(replica.name()));
  }
}
