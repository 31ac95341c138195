package dev.converge.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.ExampleMain;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ExamplesTest {
  /** The examples that start their own nodes. */
  private static final Set<String> WITH_NODES =
      Set.of(
          "auction",
          "bank-account",
          "boards",
          "edge-notes",
          "order-numbers",
          "parcels",
          "pekko-cluster",
          "plug-in",
          "read-model",
          "replicated-counter",
          "side-by-side",
          "take-over",
          "edge-telemetry",
          "tills",
          "work-orders");

  @Test
  void everyExampleHasANameAndALineAndThoseThatSpeakHttpTakeAUrl() {
    ServiceLoader<ExampleMain> examples = ServiceLoader.load(ExampleMain.class);

    assertThat(examples)
        .extracting(example -> new CommandLine(example).getCommandName())
        .contains(
            "auction",
            "bank-account",
            "boards",
            "edge-fleet",
            "edge-notes",
            "order-numbers",
            "parcels",
            "pekko-cluster",
            "online-retail",
            "plug-in",
            "read-model",
            "replicated-counter",
            "shopping-cart-orset",
            "side-by-side",
            "take-over",
            "tills",
            "work-orders");
    for (ExampleMain example : examples) {
      CommandLine line = new CommandLine(example);
      assertThat(line.getCommandSpec().usageMessage().description()).hasSize(1);
      assertThat(line.getCommandSpec().optionsMap()).containsKey("--help");
      if (!WITH_NODES.contains(line.getCommandName())) {
        assertThat(line.getCommandSpec().optionsMap()).containsKey("--url");
      }
    }
  }
}
