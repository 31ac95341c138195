package dev.converge.sharding;

import static dev.converge.sharding.RolloutAllocation.toMove;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RolloutAllocationTest {
  private static final List<String> NONE = List.of();

  @Test
  void aNewWorkerGetsItsShareFromTheBusiestOldOnes() {
    List<List<String>> older = List.of(List.of("0", "1"), List.of("2", "3", "4", "5", "6", "7"));

    assertThat(toMove(older, List.of(NONE))).containsExactlyInAnyOrder("2", "3");
    assertThat(toMove(List.of(List.of("0")), List.of(NONE))).containsExactly("0");
  }

  @Test
  void nothingMovesOnceTheNewWorkersHaveTheirShareOrTheOldOnesHaveNothing() {
    assertThat(toMove(List.of(List.of("0", "1"), List.of("2")), List.of(List.of("3")))).isEmpty();
    assertThat(toMove(List.of(NONE), List.of(List.of("0", "1", "2", "3"), NONE))).isEmpty();
  }
}
