package dev.converge.examples.feedtomqtt;

import dev.converge.edge.client.mqtt.Broker;
import dev.converge.edge.client.mqtt.BrokerClients;
import dev.converge.examples.NodeClient;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A {@link FeedCopier} for a broker of your own, or a demonstration of it. */
@Command(
    name = "feed-to-mqtt",
    description =
        "The feed is copied to an MQTT broker in order, each event once, though the copier is killed.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class FeedToMqtt implements ExampleMain {
  private static final int MOST_KILLS = 40;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--broker",
      paramLabel = "URL",
      description =
          "Copy to this broker until stopped. Without it, a node and Mosquitto are started for a demonstration.")
  private @Nullable String broker;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "With --broker: a node's HTTP API; once for each node.")
  private List<URI> urls = List.of(URI.create("http://127.0.0.1:8551"));

  @Option(
      names = "--from",
      paramLabel = "CURSOR",
      description = "With --broker, for the first run only: start, end, or an event's cursor.")
  private @Nullable String from;

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "How often the demonstration kills the copier.")
  private int kills = 3;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException {
    PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
    if (broker != null) {
      copyTo(broker, out);
      return 1;
    }
    if (from != null || spec.commandLine().getParseResult().hasMatchedOption("--url")) {
      throw new ParameterException(spec.commandLine(), "--url and --from need --broker");
    }
    if (kills < 0 || kills > MOST_KILLS) {
      throw new ParameterException(spec.commandLine(), "--kills is 0 to " + MOST_KILLS);
    }
    try (LocalBroker own = LocalBroker.start();
        NodesInJvm cluster = NodesInJvm.start(1, List.of())) {
      return new KilledCopier(own.url(), cluster.clients().get(0), out).run(kills) ? 0 : 1;
    }
  }

  private void copyTo(String address, PrintWriter out) throws InterruptedException {
    HttpClient http = NodeClient.newHttpClient();
    List<NodeClient> nodes = urls.stream().map(url -> new NodeClient(url, http)).toList();
    try {
      new FeedCopier(Broker.parse(address), nodes, out).run(Optional.ofNullable(from));
    } catch (RuntimeException e) {
      spec.commandLine().getErr().println("The copier stops: " + BrokerClients.reason(e));
    }
  }
}
