package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Runs {@link FirewalledUpgrade} in a network namespace in which only the nodes' remote and HTTP
 * ports are open. The machine's own firewall is not changed.
 */
@Tag("integration")
class FirewalledUpgradeTest {
  private static final int FIRST_PORT = 8551;
  private static final int LIMIT_MINUTES = 8;

  @Test
  void nodesTakeWritesAndConvergeThereAndBackWithOnlyTwoPortsOpen(@TempDir Path folder)
      throws Exception {
    Release.SECOND.requireJars();
    Path log = folder.resolve("scenario.log");
    try (Namespaces network = network()) {
      network.openOnly(1, FIRST_PORT, FIRST_PORT + Members.PORTS - 1);
      List<String> command =
          network.inside(
              1,
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              FirewalledUpgrade.class.getName(),
              folder.toString(),
              Integer.toString(FIRST_PORT));
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
      builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      Process scenario = builder.start();
      try {
        boolean hasPassed =
            scenario.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) && scenario.exitValue() == 0;
        assertThat(hasPassed).as("the scenario passes:%n%s", Files.readString(log)).isTrue();
      } finally {
        scenario.descendants().forEach(ProcessHandle::destroyForcibly);
        scenario.destroyForcibly().onExit().join();
      }
    }
  }

  private static Namespaces network() {
    try {
      return Namespaces.of(1);
    } catch (IOException e) {
      throw new TestAbortedException("network namespaces are unavailable: " + e.getMessage(), e);
    }
  }
}
