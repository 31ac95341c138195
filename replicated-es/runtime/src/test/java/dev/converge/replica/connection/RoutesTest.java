package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.partition.PartitionLayout;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RoutesTest {
  private final Routes routes = new Routes();

  @Test
  void frames_go_to_the_worker_from_which_their_partition_last_spoke() {
    routes.connected("a");
    routes.connected("b");
    assertThat(routes.heard(7, "b")).as("the first route is no move").isFalse();
    assertThat(routes.heard(7, "b")).isFalse();
    assertThat(LongStream.range(0, 4).mapToObj(i -> routes.select(7, i * Routes.TURN)))
        .containsOnly("b");
    assertThat(routes.heard(7, "a")).isTrue();
    assertThat(routes.select(7, 1_000)).isEqualTo("a");
  }

  @Test
  void without_a_connected_host_the_other_workers_take_turns_but_not_within_a_burst() {
    assertThat(routes.select(0, 0)).isNull();
    routes.connected("a");
    routes.connected("b");
    routes.heard(0, "behind a load balancer");
    String first = routes.select(0, 0);
    assertThat(routes.select(0, Routes.TURN - 1)).isEqualTo(first);
    assertThat(routes.select(0, Routes.TURN)).isIn("a", "b").isNotEqualTo(first);
  }

  @Test
  void a_connection_affects_only_the_partitions_that_may_have_lost_frames() {
    assertThat(affected(routes.connected("a"))).containsExactly(0, 1, 2);
    assertThat(affected(routes.connected("b"))).isEmpty();
    routes.heard(0, "a");
    routes.heard(1, "b");
    assertThat(affected(routes.disconnected("b"))).containsExactly(1, 2);
    assertThat(routes.select(1, 0)).isEqualTo("a");
    assertThat(affected(routes.disconnected("a"))).containsExactly(0, 1, 2);
  }

  @Test
  void the_channel_numbers_of_partitions_are_fixed() {
    PartitionLayout most = new PartitionLayout(64, 1);
    assertThat(ChannelNumbers.of(most.id(63), 0)).isEqualTo(127);
    assertThat(ChannelNumbers.of(most.id(63), 1)).isEqualTo(191);
    assertThat(ChannelNumbers.of(PartitionLayout.SINGLE.id(0), 1)).isEqualTo(1);
    PartitionLayout two = new PartitionLayout(2, 1);
    assertThat(channelsOf(1, two)).containsExactly(65, 129);
    assertThat(channelsOf(ChannelNumbers.NODE, two)).hasSize(256 - 4);
    assertThat(channelsOf(0, PartitionLayout.SINGLE)).containsExactly(0, 1);
  }

  private static int[] channelsOf(int partition, PartitionLayout layout) {
    return IntStream.range(0, 256)
        .filter(channel -> ChannelNumbers.partitionOf(channel, layout) == partition)
        .toArray();
  }

  private static int[] affected(IntPredicate partitions) {
    return IntStream.range(0, 3).filter(partitions).toArray();
  }
}
