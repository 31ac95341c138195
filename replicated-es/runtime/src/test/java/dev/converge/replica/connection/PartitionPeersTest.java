package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.partition.PartitionId;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionPeersTest {
  private final Map<String, String> connected = new HashMap<>();
  private final PartitionPeers peers = new PartitionPeers(connected::put, connected::remove);

  @Test
  void a_peer_stays_until_every_partition_has_removed_it() {
    PartitionId first = new PartitionId(0, 2);
    PartitionId second = new PartitionId(1, 2);
    peers.set(first, "b", "host:1");
    peers.remove(first, "b");
    peers.remove(first, "b");
    assertThat(connected).containsEntry("b", "host:1");

    peers.set(first, "b", "host:2");
    peers.remove(second, "b");
    assertThat(connected).containsEntry("b", "host:2");

    peers.remove(first, "b");
    assertThat(connected).isEmpty();
  }

  @Test
  void the_only_partition_removes_a_peer_at_once() {
    peers.set(PartitionId.WHOLE, "b", "host:1");
    peers.remove(PartitionId.WHOLE, "b");
    assertThat(connected).isEmpty();
  }
}
