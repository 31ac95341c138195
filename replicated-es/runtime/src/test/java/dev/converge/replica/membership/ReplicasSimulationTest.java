package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whole nodes' sets of replicas over simulated journals, links and time: they crash at any point,
 * lose disks, retire each other, join, and come back. {@code -Dconverge.seed=N} runs one history,
 * {@code -Dconverge.seeds=N} so many.
 */
class ReplicasSimulationTest {
  /** {@link MembershipScenariosTest} scripts the deadlocks that these seeds found. */
  @ParameterizedTest
  @ValueSource(longs = {32, 72, 850})
  void seedsThatOnceFailedConverge(long seed) {
    new SimRun(seed, SimFault.NONE).run();
  }

  @Test
  @Tag("integration")
  void theSameHoldsWhenServersFailOverToStandbysThatLackTheLastCommits() {
    int failovers = 0;
    for (long seed = 1; seed <= Long.getLong("converge.seeds", 25); seed++) {
      failovers += new SimRun(seed, SimFault.NONE, true).run().powerLosses;
    }
    assertThat(failovers).isPositive();
  }

  @Test
  @Tag("integration")
  void theSameHoldsWhenAServerFailsOverWhileAnotherNodeIsDown() {
    int successions = 0;
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 10); seed++) {
      successions += new SimRun(seed, SimFault.NONE, true, true).run().predecessors.size();
    }
    assertThat(successions).isPositive();
  }

  @Test
  @Tag("integration")
  void theSameHoldsWhenAnotherNodeIsDownWhileOneReboots() {
    int successions = 0;
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 25); seed++) {
      successions += new SimRun(seed, SimFault.NONE, false, true).run().predecessors.size();
    }
    System.out.println(successions + " successions");
    assertThat(successions).isPositive();
  }

  @Test
  void oneSetEverywhereWhateverHappensAndNothingAcknowledgedOrFinalIsLost() {
    int retirements = 0;
    int joins = 0;
    int comebacks = 0;
    int carried = 0;
    int acknowledged = 0;
    int powerLosses = 0;
    Long one = Long.getLong("converge.seed");
    long seeds = Long.getLong("converge.seeds", Boolean.getBoolean("tests.quick") ? 8 : 25);
    for (long seed = one == null ? 1 : one; seed <= (one == null ? seeds : one); seed++) {
      SimBooks books = new SimRun(seed, SimFault.NONE).run();
      retirements += books.retirements;
      joins += books.joins;
      comebacks += books.comebacks;
      carried += books.carried;
      acknowledged += books.size();
      powerLosses += books.powerLosses;
    }
    System.out.printf(
        "%s retired, %s joined, %s came back, %s events carried over, %s acknowledged,"
            + " %s times power was lost%n",
        retirements, joins, comebacks, carried, acknowledged, powerLosses);
    if (one == null && seeds >= 25) {
      assertThat(retirements).isPositive();
      assertThat(joins).isPositive();
      assertThat(comebacks).isPositive();
      assertThat(carried).isPositive();
      assertThat(powerLosses).isPositive();
    }
  }
}
