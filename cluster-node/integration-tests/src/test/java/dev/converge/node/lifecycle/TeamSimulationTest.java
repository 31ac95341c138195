package dev.converge.node.lifecycle;

import dev.converge.node.testing.SoundFastPaths;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real nodes and Java devices under access rules: see {@link TeamSimulation}. */
@Tag("integration")
@Tag("any-partitions")
@ExtendWith(SoundFastPaths.class)
class TeamSimulationTest {
  private static final long FIRST = Long.getLong("converge.seed", 1);
  private static final long SEEDS =
      Long.getLong("converge.seeds", Boolean.getBoolean("tests.full") ? 20 : 1);

  static LongStream seeds() {
    return LongStream.range(FIRST, FIRST + SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyDeviceEndsWithExactlyWhatItsUserMayRead(long seed, @TempDir Path folder)
      throws Exception {
    try (TeamSimulation simulation = new TeamSimulation(seed, folder)) {
      try {
        simulation.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "Replay with -Dconverge.seed=%s -Dconverge.seeds=1. %s%nSteps:%n%s"
                .formatted(seed, e.getMessage(), simulation.log()),
            e);
      }
      System.out.println("seed " + seed + ": " + simulation.summary());
    }
  }
}
