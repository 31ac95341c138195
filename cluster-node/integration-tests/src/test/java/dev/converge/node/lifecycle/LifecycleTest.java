package dev.converge.node.lifecycle;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.SoundFastPaths;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Ninety days of real nodes, databases and devices with the default retention: see {@link
 * Lifecycle}.
 */
@Tag("integration")
@Tag("any-partitions")
@ExtendWith(SoundFastPaths.class)
class LifecycleTest {
  private static final long FIRST = Long.getLong("converge.seed", 1);
  private static final long SEEDS_IN_CI =
      Integer.getInteger("converge.partitions.count", 1) > 1 || Boolean.getBoolean("tests.quick")
          ? 1
          : 3;
  private static final long SEEDS =
      Long.getLong("converge.seeds", Boolean.getBoolean("tests.full") ? 20 : SEEDS_IN_CI);

  static LongStream seeds() {
    return LongStream.range(FIRST, FIRST + SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyNodeAndDeviceFollowsTheNaiveFold(long seed, @TempDir Path folder) throws Exception {
    play(seed, folder, Lifecycle.SQLITE);
  }

  @Test
  @Tag("full")
  void theSameHoldsOnPostgresql(@TempDir Path folder) throws Exception {
    play(FIRST, folder, LifecycleTest::newDatabase);
  }

  @Test
  @Tag("full")
  void theSameHoldsInThreeRegionsOfTwoWorkers(@TempDir Path folder) throws Exception {
    play(FIRST, folder, LifecycleTest::newDatabase, Lifecycle::useRegions);
  }

  static DatabaseConfig newDatabase() {
    return new DatabaseConfig(
        DatabaseConfig.Kind.POSTGRESQL,
        TestPostgres.newDatabase(),
        "postgres",
        "",
        DatabaseConfig.Durability.POWER);
  }

  private static void play(long seed, Path folder, Supplier<DatabaseConfig> databases)
      throws Exception {
    play(seed, folder, databases, lifecycle -> {});
  }

  private static void play(
      long seed, Path folder, Supplier<DatabaseConfig> databases, Consumer<Lifecycle> setup)
      throws Exception {
    try (Lifecycle lifecycle = new Lifecycle(seed, folder, databases)) {
      setup.accept(lifecycle);
      try {
        lifecycle.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "Replay with -Dconverge.seed=%s -Dconverge.seeds=1. %s%nSteps:%n%s"
                .formatted(seed, e.getMessage(), lifecycle.log()),
            e);
      }
      System.out.println("seed " + seed + ": " + lifecycle.summary());
    }
  }
}
