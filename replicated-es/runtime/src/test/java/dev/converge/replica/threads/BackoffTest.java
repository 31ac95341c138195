package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff = new Backoff(10, 50);

  @Test
  void pauses_double_up_to_the_longest() {
    assertThat(IntStream.range(0, 5).mapToLong(backoff::pause))
        .containsExactly(10L, 20L, 40L, 50L, 50L);
    assertThat(LongStream.iterate(0, backoff::after).limit(6))
        .containsExactly(0L, 10L, 20L, 40L, 50L, 50L);
  }

  @Test
  void many_attempts_do_not_overflow() {
    assertThat(IntStream.range(3, 200).mapToLong(backoff::pause)).containsOnly(50L);
  }

  @Test
  void jitter_takes_up_to_half_of_a_pause_away() {
    Random random = new Random(1);
    assertThat(LongStream.generate(() -> backoff.jittered(0, random)).limit(200))
        .containsOnly(5L, 6L, 7L, 8L, 9L, 10L);
  }
}
