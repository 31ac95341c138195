package dev.converge.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulation is worth its time only if it notices a protocol that is broken. */
@Tag("integration")
class MutationTest {
  private record Caught(long seed, String message) {}

  /** The first seed in which one of these invariants does not hold; others may fail before. */
  private static Caught caught(Mutation mutation, long offset, int seeds, String... messages) {
    for (long seed = 1; seed <= seeds; seed++) {
      try {
        Simulation.run(offset + seed, mutation);
      } catch (RuntimeException | AssertionError e) {
        String message = String.valueOf(e.getMessage());
        if (Arrays.stream(messages).anyMatch(message::contains)) {
          return new Caught(seed, message);
        }
      }
    }
    return fail(mutation + " was not noticed in " + seeds + " histories");
  }

  static long firstCaught(Mutation mutation, int seeds) {
    return caught(mutation, 0, seeds, "").seed();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SKIP_CAUSAL_CHECK       |   50 | which follows
          SKIP_REFOLD             |   50 | one set of events, two states
          RELEASE_ONE_STEP_EARLY  |   50 | lets go of
          PROMISE_BEFORE_COMMIT   |  600 | were final
          JOIN_WITHOUT_RECORD     |  600 | were final
          RETIRE_WITHOUT_MAJORITY |  200 | what was final changed
          DOT_REUSED              |   50 | two contents; more of its own log
          ORIGIN_ID_IGNORED       |   50 | acts twice
          DROP_RELAY              |  200 | not well again
          REPLY_BEFORE_STORED     |   50 | was acknowledged before it was stored
          TAIL_NOT_READ_AGAIN     |   50 | one set of events, two states; without what they
          NO_CARRY_OVER           |  200 | was acknowledged, and no disk has it
          FENCE_IGNORED           |  200 | its log is closed
          FINAL_WITHOUT_MAJORITY  |  600 | what was final changed; were final
          """)
  void eachFaultOfTheProtocolIsCaught(Mutation mutation, int seeds, String messages) {
    Caught caught = caught(mutation, 0, seeds, messages.split("; "));
    System.out.println(
        mutation
            + " is caught by seed "
            + caught.seed()
            + ": "
            + caught.message().lines().findFirst().orElse(""));
    assertThat(caught.seed()).isBetween(1L, (long) seeds);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          FENCE_IGNORED            | 200 | its log is closed; beyond a cut-off
          SUSPEND_WITHOUT_MAJORITY | 200 | two sets of replicas; beyond a cut-off
          SUSPENDED_NOT_AWAITED    | 200 | lets go of
          SUSPENDED_FINALIZES      | 200 | what was final changed; were final
          SUSPENDED_ADDS_TO_BASE   | 400 | beyond a cut-off
          RETURN_WITH_TAIL         | 200 | beyond a cut-off; what was final changed
          RETURN_BEFORE_RECORD     | 400 | before its join record; were final
          NO_SECOND_SPONSOR        | 600 | not well again
          NO_CARRY_OVER            | 200 | was acknowledged, and no disk has it
          """)
  void eachRuleOfSuspensionIsNeeded(Mutation mutation, int seeds, String messages) {
    Caught caught = caught(mutation, Settings.SUSPENDING, seeds, messages.split("; "));
    System.out.println(mutation + " is caught by seed " + caught.seed() + " with suspensions");
    assertThat(caught.seed()).isBetween(1L, (long) seeds);
  }

  @ParameterizedTest
  @CsvSource({
    "LOSERS_APPLIED, 50",
    "REFUSAL_AT_ONCE, 50",
    "NO_BARRIER, 200",
    "RECOVERED_BY_CONTEXT, 600"
  })
  void eachRuleOfLinearizableEntitiesIsNeeded(Mutation mutation, int seeds) {
    Caught caught = caught(mutation, Settings.LINEARIZABLE, seeds, "is not linearizable");
    System.out.println(mutation + " is caught by seed " + caught.seed());
    assertThat(caught.seed()).isBetween(1L, (long) seeds);
  }

  @ParameterizedTest
  @CsvSource({"LOSERS_APPLIED, 50", "REFUSAL_IN_LOST_GROUP, 200"})
  void eachRuleOfGroupsIsNeeded(Mutation mutation, int seeds) {
    Caught caught = caught(mutation, Settings.GROUPS, seeds, "is not linearizable");
    System.out.println(mutation + " is caught by seed " + caught.seed() + " with groups");
    assertThat(caught.seed()).isBetween(1L, (long) seeds);
  }
}
