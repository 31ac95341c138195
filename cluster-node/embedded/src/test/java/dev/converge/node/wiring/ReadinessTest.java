package dev.converge.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadinessTest {
  private long now = 1_000_000;
  private boolean isAlone = true;
  private boolean hasMetPeers;

  private Readiness begin(boolean hasPeers) {
    return new Readiness(hasPeers, () -> isAlone, () -> hasMetPeers, () -> now);
  }

  @Test
  void a_node_without_peers_is_ready_at_once() {
    assertThat(begin(false).isReached()).isTrue();
  }

  @Test
  void it_is_ready_when_its_store_has_what_a_peer_had_and_stays_so() {
    Readiness readiness = begin(true);
    assertThat(readiness.isReached()).isFalse();
    hasMetPeers = true;
    assertThat(readiness.isReached()).isTrue();
    hasMetPeers = false;
    assertThat(readiness.isReached()).isTrue();
  }

  @Test
  void who_meets_nobody_waits_less_than_who_is_given_much() {
    Readiness readiness = begin(true);
    isAlone = false;
    now += Readiness.PEER_TIMEOUT;
    assertThat(readiness.isReached()).isFalse();
    now += Readiness.SYNC_TIMEOUT - Readiness.PEER_TIMEOUT;
    assertThat(readiness.isReached()).isTrue();

    isAlone = true;
    Readiness lonely = begin(true);
    now += Readiness.PEER_TIMEOUT - 1;
    assertThat(lonely.isReached()).isFalse();
    now += 1;
    assertThat(lonely.isReached()).isTrue();
  }
}
