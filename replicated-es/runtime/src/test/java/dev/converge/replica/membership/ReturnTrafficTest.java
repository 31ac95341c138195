package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.state.MajorityReads;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a returning member sends and is sent, in the membership simulation. */
class ReturnTrafficTest extends SimScript {
  @BeforeEach
  void form() {
    form(3, Duration.ofSeconds(1));
  }

  @Test
  void noRowsArePushedToOrByAMemberWithATail() {
    isolate("n3");
    write("n3");
    write("n1");
    ReplicaId suspended = world.node("n3").disk().id;
    SimLink near = world.node("n1").process().link();
    SimLink distant = world.node("n3").process().link();
    near.pushedTo.clear();
    distant.pushedTo.clear();

    world.heal();
    SimRun.converge(world, faults);

    assertThat(distant.pushedTo).isEmpty();
    assertThat(near.pushedTo).doesNotContain(suspended).contains(world.node("n3").disk().id);
  }

  @Test
  void aMemberBehindAFullLinkAsksForPositionsOnlyOftenEnoughToKeepThemValid() {
    isolate("n3");
    for (int i = 0; i < 3_000; i++) {
      write("n1");
    }
    SimLink link = world.node("n3").process().link();
    link.isBacklogged = true;
    long start = now();
    world.heal();
    await("the return", () -> isBack("n3"));
    long retries = (now() - start) / SimProcess.RETRY_INTERVAL.toMillis();

    assertThat(retries).isGreaterThan(12);
    assertThat(link.asked).filteredOn(MajorityReads.TOPIC::equals).hasSizeLessThan((int) retries);
    SimRun.converge(world, faults);
  }
}
