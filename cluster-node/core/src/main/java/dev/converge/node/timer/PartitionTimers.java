package dev.converge.node.timer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.Partition;
import dev.converge.pekko.peer.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * An open partition as the timers see it: its members, and whether it has caught up with them. A
 * node that fired at once after an outage would repeat every firing that it missed, and ignore
 * every cancellation. Used on the timer thread only.
 */
final class PartitionTimers {
  private static final Duration CATCH_UP = Duration.ofSeconds(10);

  /** After this, firing on an old state is better than a broken link that stops all timers. */
  private static final Duration GIVE_UP = Duration.ofMinutes(5);

  final Partition partition;

  /** Whether a read of the indexes is in flight. */
  boolean isReading;

  /** Whether the last read missed an index, for example during its rebuild. */
  boolean lacksIndex;

  private final long connectMillis;
  private final Executor thread;
  private long writableSince;
  private boolean isCatchingUp;
  private boolean isCaughtUp;

  /**
   * Creates the view of a partition that has just opened.
   *
   * @param connectMillis how long to wait for members that are not connected yet
   */
  PartitionTimers(Partition partition, long connectMillis, Executor thread, long nowMillis) {
    this.partition = partition;
    this.connectMillis = connectMillis;
    this.thread = thread;
    this.writableSince = nowMillis;
  }

  int number() {
    return partition.id().number();
  }

  String self() {
    return partition.entities().self().name();
  }

  List<String> reachablePeers() {
    Map<String, PeerStatus> status = partition.link().status();
    return peers().stream().filter(name -> isUp(status, name)).toList();
  }

  private static boolean isUp(Map<String, PeerStatus> status, String name) {
    PeerStatus peer = status.get(name);
    return peer != null && peer.isUp();
  }

  /** Returns the other members or, until a replica set has formed, the configured peers. */
  private List<String> peers() {
    ReplicaSet set = partition.replicas().set();
    if (set == null) {
      return List.copyOf(partition.link().peers());
    }
    String self = self();
    return set.voters().stream().map(ReplicaId::name).filter(name -> !name.equals(self)).toList();
  }

  /** Returns whether timers may fire, and takes the next step towards that. */
  boolean prepare(long nowMillis) {
    if (partition.replicas().refusesWrites() != null) {
      writableSince = nowMillis;
      isCaughtUp = false;
    } else if (!isCaughtUp && !isCatchingUp) {
      long waited = nowMillis - writableSince;
      if (waited >= connectMillis || reachablePeers().size() == peers().size()) {
        catchUp(waited);
      }
    }
    return isCaughtUp;
  }

  private void catchUp(long waitedMillis) {
    if (partition.replicas().set() == null || waitedMillis >= GIVE_UP.toMillis()) {
      isCaughtUp = true;
      return;
    }
    isCatchingUp = true;
    partition
        .replicas()
        .catchUp(CATCH_UP)
        .whenCompleteAsync(
            (done, error) -> {
              isCatchingUp = false;
              isCaughtUp = error == null;
            },
            thread);
  }
}
