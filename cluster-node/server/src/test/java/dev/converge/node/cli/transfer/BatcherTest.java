package dev.converge.node.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private static Step step(int number, String id, String group, int bytes) {
    return new Step(
        number, new Origin(number, List.of()), id, "{}", group, bytes, bytes, false, null);
  }

  private static List<List<Step>> batches(List<Step> steps, int batchSize) {
    Batcher batcher = new Batcher(batchSize);
    List<List<Step>> batches = new ArrayList<>();
    for (Step step : steps) {
      batcher.add(step);
      while (batcher.isFull()) {
        batches.add(batcher.take());
      }
    }
    while (!batcher.isEmpty()) {
      batches.add(batcher.take());
    }
    return batches;
  }

  @Test
  void each_step_is_sent_once_in_its_entitys_order_and_shares_a_batch_only_with_its_group() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        String group = List.of("", "free", "free", "row").get(random.nextInt(4));
        steps.add(step(i, "e" + random.nextInt(1 + seed), group, random.nextInt(200_000)));
      }
      Map<String, Long> latest = new HashMap<>();
      int sent = 0;
      for (List<Step> batch : batches(steps, 5)) {
        assertThat(batch).as("seed %d", seed).hasSizeBetween(1, 5);
        assertThat(batch.stream().mapToInt(Step::bytes).sum())
            .isLessThanOrEqualTo(Batcher.MAX_BATCH_BYTES);
        Map<String, String> groups = new HashMap<>();
        for (Step step : batch) {
          assertThat(step.number()).isGreaterThan(latest.getOrDefault(step.id(), -1L));
          latest.put(step.id(), step.number());
          String other = groups.put(step.id(), step.group());
          if (other != null) {
            assertThat(step.group()).as("seed %d", seed).isNotEmpty().isEqualTo(other);
          }
          sent++;
        }
      }
      assertThat(sent).isEqualTo(steps.size());
    }
  }

  @Test
  void rows_that_are_grouped_by_entity_still_fill_batches() {
    List<Step> steps =
        IntStream.range(0, 5_000).mapToObj(i -> step(i, "e" + i / 5, "", 100)).toList();
    assertThat(batches(steps, 100)).hasSize(50);
  }

  @Test
  void an_oversized_step_is_sent_alone() {
    List<Step> steps = List.of(step(0, "a", "", 1), step(1, "b", "", 1 << 20), step(2, "c", "", 1));
    assertThat(batches(steps, 10))
        .containsExactly(List.of(steps.get(0), steps.get(2)), List.of(steps.get(1)));
  }

  @Test
  void the_window_is_bounded_by_count_and_by_weight() {
    Batcher many = new Batcher(2);
    IntStream.range(0, 20).forEach(i -> many.add(step(i, "a", "", 1)));
    assertThat(many.isFull()).isTrue();
    Batcher heavy = new Batcher(1_000);
    IntStream.range(0, 3).forEach(i -> heavy.add(step(i, "a", "", 1 << 20)));
    assertThat(heavy.isFull()).isTrue();
    assertThat(heavy.take()).hasSize(1);
    assertThat(heavy.isFull()).isFalse();
  }
}
