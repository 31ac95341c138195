package dev.converge.examples.edgetelemetry;

import dev.converge.examples.NodeClient;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Two nodes, two sensors, and a cable that is pulled. */
@Command(
    name = "edge-telemetry",
    description = "Two sensors record readings, one of them without a network; each counts once.",
    mixinStandardHelpOptions = true)
public final class EdgeTelemetryExample implements ExampleMain {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException {
    PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
    out.println("Two nodes start, one as the gateway of each sensor.");
    try (NodesInJvm cluster = NodesInJvm.start(2, List.of())) {
      List<NodeClient> nodes = cluster.clients();
      TwoSensors sensors = new TwoSensors(nodes, NodeClient.newHttpClient(), out);
      return sensors.run(nodes.get(0).url(), nodes.get(1).url()) ? 0 : 1;
    }
  }
}
