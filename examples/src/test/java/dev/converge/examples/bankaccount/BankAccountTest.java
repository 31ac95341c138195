package dev.converge.examples.bankaccount;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class BankAccountTest {
  @Test
  void oneTypeGivesUpItsInvariantAndTheOtherItsAvailability() {
    Run run = Run.of(new BankAccount());

    assertThat(String.join("\n", run.lines()))
        .containsSubsequence(
            "With concurrentWriters()",
            "node-1 withdraws 70: done, the balance is 30",
            "node-3 withdraws 70: done, the balance is 30",
            "The final balance is -40.",
            "With linearizable()",
            "node-1 withdraws 70: timed out",
            "node-3 withdraws 70: timed out",
            "The final balance is 30.")
        .containsOnlyOnce("refused, insufficient funds");
    assertThat(run.exit()).isZero();
  }
}
