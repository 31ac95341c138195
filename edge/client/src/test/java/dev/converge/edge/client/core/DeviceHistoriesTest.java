package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories of devices and gateways: loss, doubling, reordering, cuts, kills between any two
 * effects, disks that are put back or full, clocks anywhere, suspends, unacceptable writes,
 * narrowed scopes, restores of the cluster, upgrades of a type, and round-robin balancers. {@code
 * -Dconverge.seed=N} plays one again, and {@code -Dconverge.histories=N} as many.
 */
class DeviceHistoriesTest {
  private static final int HISTORIES =
      Integer.getInteger(
          "converge.histories",
          Boolean.getBoolean("tests.full")
              ? 10_000
              : Boolean.getBoolean("tests.quick") ? 400 : 2_000);

  @Test
  void each_write_counts_once_in_its_place_and_all_see_the_same() {
    Long only = Long.getLong("converge.seed");
    if (only != null) {
      play(only, Set.of());
      return;
    }
    long first = 20_261_220_000_000L;
    // The common pool is blocked in these tests.
    new ForkJoinPool().submit(() -> playAll(first)).join();
  }

  private void playAll(long first) {
    LongStream.range(first, first + HISTORIES)
        .parallel()
        .forEach(seed -> {
          try {
            play(seed, Set.of());
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                "replay with -Dconverge.seed=" + seed + ": " + e.getMessage(), e);
          }
        });
  }

  @Test
  void a_queue_gets_through_that_is_longer_than_any_connection_lasts() {
    World world = new World(1, Set.of());
    world.wearOut(450, 3); // a greeting and two batches of a hundred
    world.checkEnd();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  @Tag("integration")
  void each_planted_mistake_is_found(Fault fault) {
    int found = 0;
    for (long seed = 1; seed <= 3_000 && found == 0; seed++) {
      try {
        play(seed, EnumSet.of(fault));
      } catch (AssertionError | RuntimeException e) {
        found++;
      }
    }
    assertThat(found).as("histories that show it").isPositive();
  }

  private static void play(long seed, Set<Fault> faults) {
    World world = new World(seed, faults);
    world.live();
    world.checkEnd();
  }
}
