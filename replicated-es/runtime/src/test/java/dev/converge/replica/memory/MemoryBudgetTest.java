package dev.converge.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.memory.MemoryBudget.Cache;
import dev.converge.replica.memory.MemoryBudget.Share;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private final MemoryBudget budget = new MemoryBudget(800_000);

  @Test
  void the_shares_add_up_to_the_budget_and_the_caches_to_their_share() {
    assertThat(Stream.of(Share.values()).mapToLong(budget::bytes).sum()).isEqualTo(budget.bytes());
    assertThat(Stream.of(Cache.values()).mapToLong(budget::bytes).sum())
        .isEqualTo(budget.bytes(Share.CACHES));
  }
}
