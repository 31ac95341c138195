package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.ReplicaId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The finality of one partition, as the merged feed reports it. Thread-safe; nothing blocks. */
public interface FeedPartition extends LowestFinalTime.Member {
  /** Returns the nodes that delay this partition's own events. */
  CompletionStage<List<ReplicaId>> heldBackBy();

  /** Returns the nodes of the members that cannot be reached. */
  CompletionStage<List<ReplicaId>> unreachable();
}
