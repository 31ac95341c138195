package dev.converge.pekko.feed;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;

/**
 * An event's position in the total order of all events of all entities: by timestamp, then by
 * replica, then by log sequence number. Within one entity, this is the fold order.
 *
 * @param time the event's timestamp
 * @param origin the replica whose log contains the event
 * @param lsn the log sequence number, starting at 1
 */
public record FeedPlace(HybridTimestamp time, ReplicaId origin, long lsn)
    implements Comparable<FeedPlace> {
  @Override
  public int compareTo(FeedPlace other) {
    int order = time.compareTo(other.time);
    if (order == 0) {
      order = origin.compareTo(other.origin);
    }
    return order == 0 ? Long.compare(lsn, other.lsn) : order;
  }
}
