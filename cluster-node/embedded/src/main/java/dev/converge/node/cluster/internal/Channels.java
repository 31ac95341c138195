package dev.converge.node.cluster.internal;

import dev.converge.replica.connection.PartitionTransport;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.partition.PartitionId;

/** The channel numbers of the peer connections. They are part of the wire format. */
public final class Channels {
  /** Entity logs, membership and requests between nodes, with one partition. */
  public static final int ENTITIES = 0;

  /** The key-value store. */
  public static final int STORE = 1;

  /** Announcements of joining nodes. */
  static final int INTRODUCTIONS = 2;

  // Channel 3 is used by the connections themselves.

  private Channels() {}

  /** Returns the transport for one opening of a partition. Close it when the partition closes. */
  public static PartitionTransport entities(PeerConnections connections, PartitionId partition) {
    return connections.channel(partition, ENTITIES);
  }

  /** Works like {@link #entities} for a partition's share of the store. */
  public static PartitionTransport store(PeerConnections connections, PartitionId partition) {
    return connections.channel(partition, STORE);
  }
}
