package dev.converge.examples.edgetelemetry;

import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.MqttConfig;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Syncs readings from two sensors to two nodes, with a network outage at one sensor. */
@Command(
    name = "edge-telemetry",
    description = "Sync sensor readings through a network outage, without loss or duplicates.",
    mixinStandardHelpOptions = true)
public final class EdgeTelemetryExample implements ExampleMain {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--mqtt", description = "Start Mosquitto and sync over MQTT.")
  private boolean overMqtt;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException {
    PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
    return (overMqtt ? overBroker(out) : direct(out)) ? 0 : 1;
  }

  private static boolean overBroker(PrintWriter out)
      throws StartupException, InterruptedException, IOException {
    try (LocalBroker broker = LocalBroker.start()) {
      out.println(
          "Starting two nodes. The sensors connect only to the broker at " + broker.url() + ".");
      EdgeConfig edge = EdgeConfig.DEFAULT.withMqtt(new MqttConfig(broker.url(), true));
      try (NodesInJvm cluster = NodesInJvm.start(2, List.of(), node -> node.edge(edge))) {
        URI address = URI.create(broker.url());
        return new TwoSensors(cluster.clients(), out).run(address, address);
      }
    }
  }

  private static boolean direct(PrintWriter out)
      throws StartupException, InterruptedException, IOException {
    out.println("Starting two nodes, one gateway for each sensor.");
    try (NodesInJvm cluster = NodesInJvm.start(2, List.of())) {
      List<URI> gateways = cluster.urls();
      return new TwoSensors(cluster.clients(), out).run(gateways.get(0), gateways.get(1));
    }
  }
}
