package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The watermarks of other replicas that may be relayed, because their logs are stored here up to
 * them. Of the others, each replica's oldest and newest wait, so that some watermark is always
 * relayed under steady load. Single-threaded, mutable.
 */
public final class RelayedWatermarks {
  private final Map<ReplicaId, Promise> relayed = new TreeMap<>();
  private final Map<ReplicaId, Promise> oldest = new HashMap<>();
  private final Map<ReplicaId, Promise> newest = new HashMap<>();

  /** Records a watermark, whichever peer relayed it. */
  public void add(ReplicaId replica, Promise promise, VersionVector held) {
    Promise known = relayed.get(replica);
    if (known != null && promise.time().compareTo(known.time()) <= 0) {
      return;
    }
    if (promise.lsn() <= held.get(replica)) {
      relayed.put(replica, promise);
    } else {
      oldest.putIfAbsent(replica, promise);
      newest.merge(replica, promise, (a, b) -> a.time().compareTo(b.time()) >= 0 ? a : b);
    }
  }

  /** Accepts the watermarks whose logs are now held. */
  public void stored(VersionVector held) {
    for (ReplicaId replica : oldest.keySet().toArray(new ReplicaId[0])) {
      Promise first = oldest.get(replica);
      Promise last = newest.get(replica);
      if (first == null || first.lsn() > held.get(replica)) {
        continue;
      }
      oldest.remove(replica);
      add(replica, first, held);
      if (last != null) {
        newest.remove(replica);
        add(replica, last, held);
      }
    }
  }

  /** Returns each replica's newest watermark whose log is held. */
  public Map<ReplicaId, Promise> relayable() {
    return relayed;
  }

  /**
   * Returns each replica's newest watermark, whether or not its log is held: its latest known clock
   * reading.
   */
  public Map<ReplicaId, Promise> newest() {
    Map<ReplicaId, Promise> all = new TreeMap<>(relayed);
    newest.forEach((replica, promise) ->
        all.merge(replica, promise, (a, b) -> a.time().compareTo(b.time()) >= 0 ? a : b));
    return all;
  }
}
