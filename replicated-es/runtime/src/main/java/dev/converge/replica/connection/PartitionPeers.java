package dev.converge.replica.connection;

import dev.converge.replica.partition.PartitionId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Keeps a peer until every partition has removed it. A closed partition has removed nothing, so it
 * finds its peers connected when it opens again. Thread-safe.
 */
final class PartitionPeers {
  private final BiConsumer<String, String> connect;
  private final Consumer<String> disconnect;

  /** The numbers of the partitions that have removed a node, by the node's name. */
  private final Map<String, BitSet> removedBy = new HashMap<>();

  PartitionPeers(BiConsumer<String, String> connect, Consumer<String> disconnect) {
    this.connect = connect;
    this.disconnect = disconnect;
  }

  synchronized void set(PartitionId partition, String node, String address) {
    BitSet removed = removedBy.get(node);
    if (removed != null) {
      removed.clear(partition.number());
    }
    connect.accept(node, address);
  }

  synchronized void remove(PartitionId partition, String node) {
    BitSet removed = removedBy.computeIfAbsent(node, _ -> new BitSet());
    removed.set(partition.number());
    if (removed.cardinality() == partition.count()) {
      removedBy.remove(node);
      disconnect.accept(node);
    }
  }
}
