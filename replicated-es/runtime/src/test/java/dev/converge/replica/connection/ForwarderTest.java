package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.remote.CallException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwarderTest {
  private static final int MIB = 1 << 20;

  private final MemoryRegion region = new MemoryRegion("eu");
  private final MemoryRegion.Worker worker = region.join();
  private final Forwarder forwarder = new Forwarder(worker, 8);

  private void forward(int partition, int times, int bytes) {
    for (int i = 0; i < times; i++) {
      forwarder.forward(partition, "us", "us-2:1", new Message(128 + partition, new byte[bytes]));
    }
  }

  @Test
  void a_partition_without_a_host_takes_bounded_memory_and_leaves_room_for_the_others() {
    List<String> received = new ArrayList<>();
    forwarder.serve((peer, address, message) ->
        received.add(
            "%s %s %s %s".formatted(peer, address, message.channel(), message.bytes().length)));
    region.hosts.put(1, worker);

    forward(0, 100, MIB);
    assertThat(region.pending).hasSize(4);
    forward(1, 1, Connection.QUEUE_BYTES);
    assertThat(received).containsExactly("us us-2:1 129 " + Connection.QUEUE_BYTES);

    region.pending.forEach(call -> call.completeExceptionally(CallException.unanswered("late")));
    forward(0, 100, MIB);
    assertThat(region.pending).hasSize(8);
  }

  @Test
  void all_partitions_together_are_bounded_even_if_their_messages_are_empty() {
    for (int partition = 0; partition < 8; partition++) {
      forward(partition, 5_000, 0);
    }
    assertThat(region.pending).hasSize(16_384);
  }
}
