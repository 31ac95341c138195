package dev.converge.replica.peer;

import static dev.converge.replica.peer.TestRows.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.peer.PeerSession.State;
import dev.converge.replica.wire.PeerMessage.Hello;
import dev.converge.replica.wire.PeerMessage.Progress;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PeerSessionTest {
  private static final long MINE = 77;

  private final PeerSession peering =
      new PeerSession(LinkSettings.DEFAULT, new SplittableRandom(1));
  private long number;

  private Hello hello(long answers) {
    Progress state = new Progress(++number, 0, VersionVector.empty(), true, Map.of(), 0);
    return new Hello(answers, true, 5, state, null, new byte[0]);
  }

  private void up(long now) {
    assertThat(peering.hello(A, 1, hello(MINE), MINE, now)).isTrue();
    peering.answers();
    peering.up(now);
  }

  @Test
  void attempts_go_on_for_ever_at_longer_and_longer_pauses_with_jitter() {
    long attempts = 0;
    for (long now = 0; now < 1_000_000; now++) {
      attempts += peering.helloIsDue(now) ? 1 : 0;
    }
    assertThat(attempts).isBetween(100L, 215L);
  }

  @Test
  void aLateHelloOfAnEarlierProcessDoesNotLockTheRunningOneOut() {
    up(0);
    assertThat(peering.hello(A, 2, hello(0), MINE, 1)).as("the earlier process").isTrue();
    assertThat(peering.hello(A, 1, hello(0), MINE, 2)).isFalse();
    long later = 1 + LinkSettings.DEFAULT.timing().lostAfter();
    assertThat(peering.isLost(later)).isTrue();
    assertThat(peering.hello(A, 1, hello(0), MINE, later)).isTrue();
  }

  @Test
  void the_states_follow_the_table() {
    assertThat(peering.state()).isEqualTo(State.DOWN);
    assertThat(peering.isReachable(0)).isFalse();
    peering.hello(A, 1, hello(0), MINE, 100);
    assertThat(peering.state()).isEqualTo(State.GREETING);
    assertThat(peering.wantsAnswer()).isTrue();
    up(200);
    assertThat(peering.isUp()).isTrue();
    assertThat(peering.helloIsDue(1_000_000)).as("who is up is not greeted").isFalse();
    peering.hello(A, 1, hello(MINE), MINE, 300);
    assertThat(peering.isUp()).as("it only lacks an answer").isTrue();
    peering.hello(A, 1, hello(0), MINE, 400);
    assertThat(peering.state()).as("it forgot me").isEqualTo(State.GREETING);
    up(500);
    peering.hello(A, 2, hello(0), MINE, 600);
    assertThat(peering.state()).as("it began anew").isEqualTo(State.GREETING);
    assertThat(peering.hello(A, 1, hello(MINE), MINE, 700)).as("its former life").isFalse();
    assertThat(peering.isLost(5_599)).isFalse();
    assertThat(peering.isLost(5_600)).isTrue();
    assertThat(peering.state()).isEqualTo(State.DOWN);
    assertThat(peering.endMet()).isTrue();
    assertThat(peering.endMet()).isFalse();
    assertThat(peering.replica()).isEqualTo(A);
  }

  @Test
  void another_incarnation_is_another_replica() {
    up(0);
    ReplicaId reborn = new ReplicaId("a", 2);
    peering.hello(reborn, 2, hello(0), MINE, 100);
    assertThat(peering.replica()).isEqualTo(reborn);
    assertThat(peering.isUp()).isFalse();
    assertThat(peering.heard(A, 1, 200)).isFalse();
    assertThat(peering.heard(reborn, 2, 200)).isTrue();
  }

  @Test
  void doubled_and_late_greetings_and_news_are_passed_over() {
    Hello first = hello(MINE);
    assertThat(peering.hello(A, 1, first, MINE, 0)).isTrue();
    assertThat(peering.hello(A, 1, first, MINE, 1)).isFalse();
    Progress later = new Progress(9, 0, VersionVector.of(Map.of(A, 3L)), true, Map.of(), 0);
    Progress earlier = new Progress(8, 0, VersionVector.of(Map.of(A, 2L)), true, Map.of(), 0);
    assertThat(peering.progress(later)).isTrue();
    assertThat(peering.progress(earlier)).isFalse();
    assertThat(peering.held()).isEqualTo(later.held());
  }

  @Test
  void who_speaks_as_if_it_knew_me_is_greeted_soon_but_not_at_each_word() {
    long now = 0;
    for (; now < 100_000; now++) {
      peering.helloIsDue(now);
    }
    int greetings = 0;
    for (; now < 102_000; now++) {
      assertThat(peering.heard(A, 1, now)).isFalse();
      greetings += peering.helloIsDue(now) ? 1 : 0;
    }
    assertThat(greetings).isBetween(5, 11);
  }

  @Test
  void who_can_be_reached_by_another_way_is_greeted_at_once() {
    long now = 0;
    for (; now < 100_000; now++) {
      peering.helloIsDue(now);
    }
    peering.newWay(now);
    assertThat(peering.helloIsDue(now)).as("after long pauses").isTrue();
    up(now);
    peering.newWay(now);
    assertThat(peering.helloIsDue(now)).as("whose last words may be lost").isTrue();
    assertThat(peering.wantsAnswer()).isTrue();
  }

  /** The peer's connection can come up first, so that the comparison's request is dropped. */
  @Test
  void a_new_route_restarts_a_comparison_instead_of_waiting_for_its_timeout() {
    peering.hello(A, 1, hello(MINE), MINE, 0);
    peering.answers();
    peering.newWay(100);
    assertThat(peering.helloIsDue(100)).isTrue();
    assertThat(peering.wantsAnswer()).isTrue();
  }

  @Test
  void heartbeats_come_when_nothing_else_was_told() {
    up(0);
    assertThat(peering.heartbeatIsDue(999)).isFalse();
    assertThat(peering.heartbeatIsDue(1_000)).isTrue();
    peering.progressSent(1_000);
    assertThat(peering.heartbeatIsDue(1_999)).isFalse();
  }

  @Test
  void a_clock_that_is_off_is_said_once_and_the_way_does_not_count() {
    ClockWatch watch = new ClockWatch(2_000, 1_000);
    assertThat(watch.skew()).isEmpty();
    assertThat(sample(watch, 10_000, 10_300)).isFalse();
    assertThat(sample(watch, 11_000, 11_010)).isFalse();
    assertThat(watch.skew()).hasValue(-10);
    assertThat(sample(watch, 20_000, 17_000)).isTrue();
    assertThat(watch.isOff()).isTrue();
    assertThat(sample(watch, 21_000, 18_000)).isFalse();
    for (int i = 0; i < 7; i++) {
      assertThat(sample(watch, 22_000, 22_001)).isFalse();
    }
    assertThat(sample(watch, 23_000, 23_001)).as("right again").isTrue();
    for (int i = 0; i < 8; i++) {
      sample(watch, 0, 50_000);
    }
    assertThat(watch.isOff()).as("behind").isTrue();
    assertThat(sample(watch, Long.MIN_VALUE, 50_000)).isFalse();
  }

  @Test
  void first_messages_that_waited_for_a_node_that_starts_say_nothing_of_clocks() {
    ClockWatch watch = new ClockWatch(2_000, 1_000);
    for (int i = 1; i < 8; i++) {
      assertThat(sample(watch, 10_000, 17_000)).as("message %d", i).isFalse();
    }
    assertThat(sample(watch, 18_000, 18_001)).isFalse();
    assertThat(watch.isOff()).isFalse();
  }

  @Test
  void queueing_is_not_taken_for_a_wrong_clock() {
    ClockWatch watch = new ClockWatch(2_000, 1_000);
    LinkLoad distant = new LinkLoad(false, false, false, false, 600, 600);
    LinkLoad congested = new LinkLoad(false, false, false, false, 5_600, 600);
    long now = 0;
    for (; now < 10_000; now += 1_000) {
      watch.sample(now - 300, now, distant, now);
    }
    assertThat(watch.skew()).hasValue(0);
    for (int i = 0; i < 100; i++) {
      assertThat(watch.sample(now - 4_000, now, distant, now)).as("a burst of late ones").isFalse();
    }
    for (; now < 60_000; now += 1_000) {
      assertThat(watch.sample(now - 5_300, now, congested, now)).as("a lasting queue").isFalse();
    }
    assertThat(watch.sample(now - 5_300, now, distant, now)).as("no queue explains it").isTrue();
  }

  private long heartbeats;

  private boolean sample(ClockWatch watch, long theirs, long mine) {
    return watch.sample(theirs, mine, LinkLoad.IDLE, 1_000 * heartbeats++);
  }
}
