package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PipelineTest {
  @Test
  void tasksStartInOrderAndAGroupWaitsForAllOfTheOneBefore() {
    Pipeline pipeline = new Pipeline(3);
    List<Integer> started = new ArrayList<>();
    List<CompletableFuture<Integer>> ends = new ArrayList<>();
    List<CompletableFuture<Integer>> results = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      int task = i;
      ends.add(new CompletableFuture<>());
      assertThat(pipeline.wouldWait()).isEqualTo(task >= 3);
      results.add(
          pipeline.add(
              false,
              () -> {
                started.add(task);
                return ends.get(task);
              }));
    }
    ends.get(2).complete(2);
    ends.get(0).complete(0);
    assertThat(started).containsExactly(0, 1, 2);
    assertThat(results.get(2)).isCompletedWithValue(2);

    ends.get(1).complete(1);
    assertThat(started).containsExactly(0, 1, 2, 3, 4, 5);
  }
}
