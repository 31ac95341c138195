package dev.converge.examples.edgetelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.examples.Run;
import dev.converge.node.cli.local.LocalBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class EdgeTelemetryExampleTest {
  @Test
  void bothNodesHaveEachReadingOnceThoughASensorLostItsNetwork() {
    assertNumbersFit(Run.of(new EdgeTelemetryExample()));
  }

  @Test
  void theSameOverMqtt() {
    assumeTrue(LocalBroker.isInstalled(), "Mosquitto is not installed");
    assertNumbersFit(Run.of(new EdgeTelemetryExample(), "--mqtt"));
  }

  private static void assertNumbersFit(Run run) {

    assertThat(run.lines())
        .containsSubsequence(
            "   roof recorded 3500; node-1 has 3500 (alarms: 0); node-2 has 3500 (alarms: 0)",
            "   cellar recorded 3503; node-1 has 1001 (alarms: 1); node-2 has 1001 (alarms: 1)",
            "   cellar recorded 3503; node-1 has 3503 (alarms: 2); node-2 has 3503 (alarms: 2)");
    assertThat(run.exit()).isZero();
  }
}
