package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.clock.ClockVote.Verdict;
import dev.converge.replica.clock.PeerClock;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClockVoteTest {
  private static final long NOW = 1_800_000_000_000L;

  /** Returns the vote of the peers whose clocks are ahead by so many seconds. */
  private static ClockVote vote(int members, long... leads) {
    Map<String, PeerClock> heard = new HashMap<>();
    for (long lead : leads) {
      long time = NOW + lead * 1_000;
      heard.put("n" + heard.size(), new PeerClock(time, time, 0, 0));
    }
    return ClockVote.of(NOW, members, heard);
  }

  @Test
  void aMajorityOfAllMembersConfirmsAndOneOfTheReachableOutvotes() {
    assertThat(vote(1).verdict()).isEqualTo(Verdict.CONFIRMED);
    assertThat(vote(3, 5, 60).verdict()).isEqualTo(Verdict.CONFIRMED);
    assertThat(vote(2).verdict()).isEqualTo(Verdict.UNHEARD);
    assertThat(vote(4, 0).verdict()).isEqualTo(Verdict.UNHEARD);
    assertThat(vote(2, 6).verdict()).isEqualTo(Verdict.DISPUTED);
    assertThat(vote(3, -60, 60).verdict()).isEqualTo(Verdict.DISPUTED);
    assertThat(vote(4, -60, -60, 0).verdict()).isEqualTo(Verdict.DISPUTED);
    assertThat(vote(3, -6, -60).verdict()).isEqualTo(Verdict.OUTVOTED);
    assertThat(vote(5, 60, 60).verdict()).isEqualTo(Verdict.OUTVOTED);
  }

  @Test
  void anOutvotedClockStaysSoUntilItIsConfirmed() {
    ClockVote outvoted = vote(3, -60, -60);
    assertThat(vote(3).after(outvoted).doubt(name -> name))
        .startsWith("its clock is 60 seconds ahead of the clocks of n0, n1; correct it");
    assertThat(vote(3, -60).after(outvoted).isOutvoted()).isTrue();
    assertThat(vote(3, 0).after(outvoted).isConfirmed()).isTrue();
  }

  @Test
  void trueTimeIsBetweenTheClocksOfTwoNodesAndAtTheMedianOfThree() {
    assertThat(vote(2, -4)).extracting("earliest", "latest").containsExactly(NOW - 4_000, NOW);
    assertThat(vote(3, 2, 3_600))
        .extracting("earliest", "latest")
        .containsExactly(NOW + 2_000, NOW + 2_000);
    assertThat(vote(3).proves(0)).isFalse();
  }
}
