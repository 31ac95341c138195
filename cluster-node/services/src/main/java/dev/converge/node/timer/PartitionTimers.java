package dev.converge.node.timer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.Partition;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.peer.PeerStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An open partition as the timers see it: its members, and whether it has caught up with them. A
 * node that fired at once after an outage would repeat every firing that it missed, and ignore
 * every cancellation. Its own state is confined to the timer thread.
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

  /**
   * The ids of the indexes whose {@linkplain IdleTimers#MARK marks} were read, or are being read.
   */
  final Set<String> marksRead = new HashSet<>();

  /** Set if the timers are expiries and purges. */
  @Nullable WriteWatch writes;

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
    ReplicaSet set = partition.replicas().activeSet();
    if (set == null) {
      return List.copyOf(partition.link().peers());
    }
    String self = self();
    return set.voters().stream().map(ReplicaId::name).filter(name -> !name.equals(self)).toList();
  }

  ClockVote vote() {
    return partition.entities().clock().vote();
  }

  /** Explains why a vote does not confirm this node's clock. */
  String doubt(ClockVote vote) {
    return vote.doubt(partition.id()::nodeName);
  }

  /** Returns the members that are neither reachable nor released, by their nodes' names. */
  List<String> missingMembers() {
    ReplicaSet set = partition.replicas().set();
    Map<String, PeerStatus> status = partition.link().status();
    return set == null
        ? List.of()
        : set.voters().stream()
            .map(ReplicaId::name)
            .filter(name -> !name.equals(self()) && !isUp(status, name))
            .filter(name -> !partition.replicas().isReleased(name))
            .map(partition.id()::nodeName)
            .toList();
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
            (_, error) -> {
              isCatchingUp = false;
              isCaughtUp = error == null;
            },
            thread);
  }
}
