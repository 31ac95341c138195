package dev.converge.node.store.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogWindowTest {
  @Test
  void beginsWithTheOldestRowThatNoSavedStateHas() {
    LogWindow log = new LogWindow();
    log.added(7, 1, 100);
    log.added(8, 2, 10);
    log.added(7, 3, 100);
    assertThat(log.start(4)).isEqualTo(1);
    log.saved(7);
    assertThat(log.start(4)).isEqualTo(2);
    assertThat(log.bytes()).isEqualTo(110);
    assertThat(log.unusedBytes()).isEqualTo(100);
    log.dropped();
    assertThat(log.unusedBytes()).isZero();
    log.added(7, 4, 1);
    assertThat(log.oldest(5)).containsExactly(8, 7);
    log.saved(8);
    log.saved(7);
    assertThat(log.start(5)).isEqualTo(5);
    assertThat(log.bytes()).isZero();
  }

  @Test
  void neverBeginsBehindARowThatCounts() {
    Random random = new Random(5);
    LogWindow log = new LogWindow();
    Map<Integer, Long> first = new HashMap<>();
    for (long number = 1; number < 20_000; number++) {
      int bucket = random.nextInt(50);
      log.added(bucket, number, 1 + random.nextInt(9));
      first.putIfAbsent(bucket, number);
      if (random.nextInt(3) == 0) {
        int saved = random.nextInt(50);
        log.saved(saved);
        first.remove(saved);
      }
      long expected = first.values().stream().min(Long::compare).orElse(number + 1);
      assertThat(log.start(number + 1)).isEqualTo(expected);
    }
  }
}
