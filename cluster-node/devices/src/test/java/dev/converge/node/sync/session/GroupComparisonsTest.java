package dev.converge.node.sync.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.changes.KeySelection;
import org.junit.jupiter.api.Test;

class GroupComparisonsTest {
  @Test
  void anEntityThatCannotBeRememberedMakesSumsDue() {
    GroupComparisons comparisons = new GroupComparisons();
    comparisons.compared(KeySelection.NOTHING, 1);
    for (int i = 0; i < 128; i++) {
      comparisons.sent("card|" + i, true);
    }
    comparisons.sent("card|0", true);
    assertThat(comparisons.isDue(KeySelection.NOTHING, 1)).isFalse();

    comparisons.sent("card|128", true);
    assertThat(comparisons.isDue(KeySelection.NOTHING, 1)).isTrue();
  }
}
