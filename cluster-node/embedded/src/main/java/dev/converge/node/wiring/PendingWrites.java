package dev.converge.node.wiring;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.Partition;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.peer.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Waits for peers to replicate a node's writes before it stops, because a write that no peer has
 * cannot be read until the node returns. Thread-safe.
 */
final class PendingWrites {
  private static final Logger LOG = Loggers.of(PendingWrites.class);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(20);

  private final String self;
  private final Supplier<List<Log>> logs;

  /** The deadline of the wait; 0 before the wait begins. */
  private long limit;

  /**
   * The node's own log in one partition.
   *
   * @param end its last LSN at one moment
   * @param members the names in the current replica set, including this node's
   * @param peers the status of its peers, by name
   */
  record Log(long end, Supplier<Set<String>> members, Supplier<Map<String, PeerStatus>> peers) {
    static Log of(Partition partition) {
      return new Log(
          partition.database().held().get(partition.database().self()),
          () -> names(partition.replicas().set()),
          () -> partition.link().status());
    }

    private static Set<String> names(@Nullable ReplicaSet set) {
      return set == null
          ? Set.of()
          : set.members().stream().map(ReplicaId::name).collect(Collectors.toSet());
    }

    private boolean isWorthWaiting() {
      return !isWithMajority()
          && peers.get().values().stream()
              .anyMatch(peer -> peer.isUp() && isMember(peer) && peer.acknowledged() < end);
    }

    private boolean isWithMajority() {
      long have =
          1
              + peers.get().values().stream()
                  .filter(peer -> isMember(peer) && peer.acknowledged() >= end)
                  .count();
      return have > members.get().size() / 2;
    }

    private boolean isMember(PeerStatus peer) {
      return members.get().contains(peer.name());
    }
  }

  /**
   * Tracks the rows of one node.
   *
   * @param logs its logs in the open partitions, as they are at the time of the call
   */
  PendingWrites(String self, Supplier<List<Log>> logs) {
    this.self = self;
    this.logs = logs;
  }

  /**
   * Waits until a majority has everything written so far. It waits only for reachable peers, and
   * all calls share one timeout of a few seconds.
   */
  synchronized void await() throws InterruptedException {
    List<Log> written = logs.get();
    limit = limit == 0 ? System.nanoTime() + LIMIT.toNanos() : limit;
    while (written.stream().anyMatch(Log::isWorthWaiting) && limit - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }
  }

  /** Logs a warning if some writes have not reached a majority. */
  void report() {
    if (!logs.get().stream().allMatch(Log::isWithMajority)) {
      LOG.warn(
          "some writes of {} are not replicated to a majority; they will be replicated when"
              + " {} is running again",
          self,
          self);
    }
  }
}
