package dev.converge.node.actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;

class ActorSystemInfoTest {
  private static ActorSystemInfo seat(String node, boolean isMember, String founder) {
    return new ActorSystemInfo(
        node, new Address("pekko", "actors", node, 25_000), isMember, founder);
  }

  @Test
  void members_are_joined_wherever_there_are_some() {
    ActorSystemInfo self = seat("a", false, "a");
    ActorSystemInfo other = seat("b", false, "a");
    ActorSystemInfo member = seat("c", true, "a");
    assertThat(self.toJoin(List.of(other, member), 3)).containsExactly(member.address());
  }

  @Test
  void the_lowest_name_founds_a_cluster_once_a_majority_sees_it_so() {
    ActorSystemInfo self = seat("a", false, "a");
    assertThat(self.toJoin(List.of(), 1)).containsExactly(self.address());
    assertThat(self.toJoin(List.of(), 3)).isEmpty();
    assertThat(self.toJoin(List.of(seat("b", false, "a")), 3)).containsExactly(self.address());
    assertThat(self.toJoin(List.of(seat("b", false, "a")), 4)).isEmpty();
    assertThat(seat("b", false, "a").toJoin(List.of(self, seat("c", false, "a")), 3)).isEmpty();
  }

  @Test
  void two_that_do_not_see_each_other_do_not_both_found_one() {
    ActorSystemInfo between = seat("c", false, "a");
    assertThat(seat("a", false, "a").toJoin(List.of(between), 3)).hasSize(1);
    assertThat(seat("b", false, "b").toJoin(List.of(between), 3)).isEmpty();
  }

  @Test
  void what_is_said_is_read_and_what_is_no_seat_is_refused() {
    ActorSystemInfo seat = seat("node-1", true, "node-0");
    assertThat(ActorSystemInfo.of(seat.toBytes())).isEqualTo(seat);
    assertThatThrownBy(() -> ActorSystemInfo.of("hello".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
