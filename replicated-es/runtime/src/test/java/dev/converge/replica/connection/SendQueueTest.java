package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.peer.Traffic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SendQueueTest {
  private final SendQueue queue = new SendQueue(1 << 20);

  private boolean offer(int channel, byte[] message) {
    return queue.offer(channel, message, Traffic.ofLength(message.length), 0);
  }

  private List<Kind> nextKinds() {
    byte[] next = Objects.requireNonNull(queue.next(Frame.MAX_PAYLOAD, null));
    assertThat(next.length).isLessThanOrEqualTo(64 << 10);
    ByteBuffer bytes = ByteBuffer.wrap(next);
    List<Kind> kinds = new ArrayList<>();
    FrameReader reader = new FrameReader();
    for (Frame f = reader.next(bytes, 1 << 16); f != null; f = reader.next(bytes, 1 << 16)) {
      kinds.add(f.kind());
    }
    return kinds;
  }

  /** Empties the queue, and returns the channel of each message in the order of completion. */
  private List<Integer> drainChannels() {
    List<Integer> channels = new ArrayList<>();
    FrameReader reader = new FrameReader();
    for (byte[] next = queue.next(Frame.MAX_PAYLOAD, null);
        next != null;
        next = queue.next(Frame.MAX_PAYLOAD, null)) {
      ByteBuffer bytes = ByteBuffer.wrap(next);
      for (Frame f = reader.next(bytes, 1 << 16); f != null; f = reader.next(bytes, 1 << 16)) {
        if (f.kind() != Kind.PART) {
          channels.add(f.channel());
        }
      }
    }
    assertThat(queue.bytes()).isZero();
    return channels;
  }

  @Test
  void rows_keep_their_order_and_share_the_link_with_bulk_in_slices() {
    queue.offer(0, new byte[3_000], Traffic.BULK, 0);
    queue.offer(0, new byte[2_000], Traffic.ROWS, 0);
    queue.offer(0, new byte[10], Traffic.ROWS, 0);
    List<Kind> kinds = new ArrayList<>();
    for (byte[] next = queue.next(1_400, null); next != null; next = queue.next(1_400, null)) {
      assertThat(next.length).isLessThanOrEqualTo(Frame.HEADER + 1_400);
      kinds.add(new FrameReader().next(ByteBuffer.wrap(next), 1_400).kind());
    }
    assertThat(kinds)
        .containsExactly(
            Kind.ROWS_PART, Kind.PART, Kind.ROWS_LAST, Kind.PART, Kind.WHOLE, Kind.LAST);
    assertThat(queue.bytes()).isZero();
  }

  @Test
  void a_few_rows_of_one_partition_do_not_wait_for_the_long_message_of_another() {
    queue.offer(64, new byte[100_000], Traffic.ROWS, 0);
    queue.offer(64, new byte[10], Traffic.ROWS, 0);
    queue.offer(65, new byte[100_000], Traffic.ROWS, 0);
    assertThat(nextKinds()).containsExactly(Kind.ROWS_PART);
    queue.offer(66, new byte[10], Traffic.ROWS, 0);
    queue.offer(66, new byte[10], Traffic.ROWS, 0);

    assertThat(nextKinds()).containsExactly(Kind.WHOLE);
    assertThat(nextKinds()).as("nor does that starve").containsExactly(Kind.ROWS_LAST);
    queue.dropRows(65);
    assertThat(drainChannels()).containsExactly(64, 66);
  }

  @Test
  void partitions_and_the_node_take_turns_with_small_and_with_large_messages() {
    for (int size : new int[] {10, 100_000}) {
      for (int channel : new int[] {64, 64, 64, 127, 127, 1}) {
        assertThat(offer(channel, new byte[size])).isTrue();
      }
      assertThat(drainChannels()).containsExactly(64, 127, 1, 64, 127, 64);
    }
  }

  @Test
  void all_partitions_share_one_bound_and_each_keeps_its_share() {
    for (int channel = 64; channel < 128; channel++) {
      for (int i = 0; i < 300; i++) {
        offer(channel, new byte[4_096 - Frame.HEADER]);
        assertThat(queue.bytes()).isLessThanOrEqualTo(1 << 20);
      }
    }
    List<Integer> sent = drainChannels();
    assertThat(sent).hasSize(256);
    for (int channel = 64; channel < 128; channel++) {
      assertThat(Collections.frequency(sent, channel)).isBetween(3, 5);
    }
  }

  @Test
  void a_message_that_is_partly_written_is_never_dropped_for_another_partition() {
    assertThat(offer(64, new byte[900_000])).isTrue();
    assertThat(offer(64, new byte[148_000])).isTrue();
    assertThat(nextKinds()).containsExactly(Kind.PART);
    assertThat(offer(65, new byte[100_000])).as("displaces the waiting one").isTrue();
    assertThat(offer(66, new byte[100_000])).isFalse();
    assertThat(drainChannels()).containsExactly(64, 65);
  }

  @Test
  void small_messages_wait_for_no_more_than_a_part_of_a_large_one() {
    offer(0, new byte[200_000]);
    assertThat(nextKinds()).containsExactly(Kind.PART);
    offer(1, new byte[10]);
    offer(1, new byte[20]);
    assertThat(nextKinds()).containsExactly(Kind.WHOLE, Kind.WHOLE);
    for (int i = 0; i < 4 * 32 + 1; i++) {
      offer(1, new byte[2_044]);
    }
    List<Kind> turns = new ArrayList<>();
    while (queue.bytes() > 0) {
      turns.add(nextKinds().get(0));
    }
    assertThat(turns.subList(0, 5)).as("nor does the large one starve").contains(Kind.PART);
    assertThat(turns).endsWith(Kind.LAST);
    assertThat(queue.next(Frame.MAX_PAYLOAD, null)).isNull();
    assertThat(queue.bytes()).isZero();
  }

  @Test
  void what_does_not_fit_is_refused_until_something_is_written() {
    int size = 300_000;
    assertThat(offer(0, new byte[size])).isTrue();
    assertThat(offer(0, new byte[size])).isTrue();
    assertThat(offer(0, new byte[size])).isTrue();
    assertThat(offer(0, new byte[size])).isFalse();
    for (int i = 0; i < 5; i++) {
      nextKinds();
    }
    assertThat(offer(0, new byte[size])).isTrue();
  }
}
