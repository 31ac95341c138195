package dev.converge.examples.feedtomqtt;

import dev.converge.client.ConvergeClient;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.BrokerClients;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a {@link FeedCopier} against an existing broker, or runs a self-contained demo. */
@Command(
    name = "feed-to-mqtt",
    description = "Publish the feed to an MQTT broker, in order and exactly once across crashes.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class FeedToMqtt implements ExampleMain {
  private static final int MOST_KILLS = 40;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--broker",
      paramLabel = "URL",
      description =
          "Publish to this broker until stopped. If omitted, start a node and Mosquitto and run a demo.")
  private @Nullable String broker;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "URL of a node's HTTP API. Repeat for each node. Requires --broker.")
  private List<URI> urls = List.of(URI.create("http://127.0.0.1:8551"));

  @Option(
      names = "--from",
      paramLabel = "CURSOR",
      description =
          "Initial feed position: start, oldest, end or an event's cursor. Use on the first run only. Requires --broker.")
  private @Nullable String from;

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Number of times that the demo kills the copier process.")
  private int kills = 3;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException {
    PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
    if (broker != null) {
      copyTo(broker, out);
      return 1;
    }
    if (from != null || spec.commandLine().getParseResult().hasMatchedOption("--url")) {
      throw new ParameterException(spec.commandLine(), "--url and --from require --broker");
    }
    if (kills < 0 || kills > MOST_KILLS) {
      throw new ParameterException(spec.commandLine(), "--kills must be from 0 to " + MOST_KILLS);
    }
    try (LocalBroker own = LocalBroker.start();
        NodesInJvm cluster = NodesInJvm.start(1, List.of())) {
      KilledCopier demo =
          new KilledCopier(own.url(), cluster.urls().get(0), cluster.clients().get(0), out);
      return demo.run(kills) ? 0 : 1;
    }
  }

  private void copyTo(String address, PrintWriter out) throws InterruptedException {
    try (ConvergeClient cluster = ConvergeClient.builder().nodes(urls).build()) {
      new FeedCopier(Broker.parse(address), cluster, out).run(Optional.ofNullable(from));
    } catch (RuntimeException e) {
      spec.commandLine().getErr().println("The copier failed: " + BrokerClients.reason(e));
    }
  }
}
