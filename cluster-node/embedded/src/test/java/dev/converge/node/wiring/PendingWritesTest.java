package dev.converge.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.peer.PeerStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whom a node waits for that stops. Each of these would wait for seconds if it were wrong. */
@Timeout(4)
class PendingWritesTest {
  private static final long WRITTEN = 7;

  private final Map<String, PeerStatus> peers = new ConcurrentHashMap<>();

  private void peer(String name, boolean isUp, long has) {
    ReplicaId replica = ReplicaId.of(name);
    peers.put(
        name,
        new PeerStatus(name, isUp, replica, VersionVector.empty(), has, 1, 0, false, 0, 0, 0, 0));
  }

  private PendingWrites rows(String... members) {
    // The first partition has nothing to wait for, so the second one decides.
    return new PendingWrites(
        "node-1",
        () ->
            List.of(
                new PendingWrites.Log(0, () -> Set.of("node-1"), Map::of),
                new PendingWrites.Log(WRITTEN, () -> Set.of(members), () -> peers)));
  }

  @Test
  void aNodeAloneWaitsForNobody() throws Exception {
    rows("node-1").await();
    rows().await();
  }

  @Test
  void oneOfTwoOthersIsEnough() throws Exception {
    peer("node-2", true, WRITTEN);
    peer("node-3", true, 0);
    rows("node-1", "node-2", "node-3").await();
  }

  @Test
  void nobodyIsWaitedForWhoIsAwayOrDoesNotCount() throws Exception {
    peer("node-2", false, 0);
    peer("node-3", true, 0);
    rows("node-1", "node-2").await();
  }

  @Test
  void itIsOverAsSoonAsAMajorityHasAll() throws Exception {
    peer("node-2", true, WRITTEN - 1);
    CountDownLatch isThrough = new CountDownLatch(1);
    Thread waiting =
        new Thread(() -> {
          try {
            rows("node-1", "node-2").await();
            isThrough.countDown();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    waiting.start();
    while (waiting.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertThat(isThrough.getCount()).isEqualTo(1);
    peer("node-2", true, WRITTEN);
    waiting.join();
    assertThat(isThrough.getCount()).isZero();
  }
}
