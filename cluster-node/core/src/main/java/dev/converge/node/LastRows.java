package dev.converge.node;

import dev.converge.pekko.peer.PeerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees that others have what a node wrote, before it stops: what has reached nobody cannot be read
 * until it is back. Thread-safe.
 */
final class LastRows {
  private static final Logger LOG = LoggerFactory.getLogger(LastRows.class);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(20);

  private final String self;
  private final LongSupplier written;
  private final Supplier<Set<String>> members;
  private final Supplier<Map<String, PeerStatus>> peers;

  /** The deadline of the wait; 0 before the wait begins. */
  private long limit;

  /**
   * Tracks the rows of one node.
   *
   * @param written the end of its own log
   * @param members the names of the present set of replicas, {@code self} among them
   * @param peers how its peers stand, by name
   */
  LastRows(
      String self,
      LongSupplier written,
      Supplier<Set<String>> members,
      Supplier<Map<String, PeerStatus>> peers) {
    this.self = self;
    this.written = written;
    this.members = members;
    this.peers = peers;
  }

  /**
   * Waits until a majority has all that is written now: for some seconds, all calls together, and
   * only for those that can be reached.
   */
  synchronized void await() throws InterruptedException {
    long end = written.getAsLong();
    limit = limit == 0 ? System.nanoTime() + LIMIT.toNanos() : limit;
    while (isWorthWaiting(end) && limit - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }
  }

  /** Says so if it was in vain. */
  void report() {
    if (!isWithMajority(written.getAsLong())) {
      LOG.warn(
          "some writes of {} are not replicated to a majority; they will be replicated when"
              + " {} is running again",
          self,
          self);
    }
  }

  private boolean isWorthWaiting(long end) {
    return !isWithMajority(end)
        && peers.get().values().stream()
            .anyMatch(peer -> peer.isUp() && isMember(peer) && peer.acknowledged() < end);
  }

  private boolean isWithMajority(long end) {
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
