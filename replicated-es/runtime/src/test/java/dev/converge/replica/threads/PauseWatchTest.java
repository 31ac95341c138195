package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseWatchTest {
  private final AtomicLong nanos = new AtomicLong();
  private final PauseWatch watch = new PauseWatch(Duration.ofSeconds(8), nanos::get);

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
      watch.tick();
    }
  }

  @Test
  void a_confirmation_lasts_through_a_database_outage() {
    long confirmed = watch.now();
    run(3_600);
    assertThat(watch.hasRunSince(confirmed)).isTrue();
  }

  @Test
  void a_pause_voids_earlier_confirmations_before_and_after_the_next_tick() {
    long confirmed = watch.now();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(8));
    assertThat(watch.hasRunSince(confirmed)).isFalse();
    assertThat(watch.hasRunSince(watch.now())).isTrue();
    run(1);
    long again = watch.now();
    run(60);
    assertThat(watch.hasRunSince(confirmed)).isFalse();
    assertThat(watch.hasRunSince(again)).isTrue();
  }
}
