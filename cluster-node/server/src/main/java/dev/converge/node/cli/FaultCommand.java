package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.shell.RedactedAddress;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.cli.probe.ProbeCommand;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Injects and heals network partitions, and delays links. */
@Command(
    name = "fault",
    description = {
      "Simulate a network partition or distant sites.",
      "The nodes need converge.faults.enabled = on, which converge local sets."
    },
    subcommands = {FaultCommand.Isolate.class, FaultCommand.Heal.class, FaultCommand.Delay.class},
    mixinStandardHelpOptions = true)
final class FaultCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Command(
      name = "isolate",
      description = {
        "Block all replication between one node and its peers.",
        "Clients can still reach every node. The network partition lasts until converge fault heal,"
            + " or until the isolated node restarts."
      },
      mixinStandardHelpOptions = true)
  static final class Isolate implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private Addresses addresses = new Addresses();

    @Parameters(paramLabel = "NODE", description = "Name of a node or a region, such as node-3.")
    private String name = "";

    @Override
    public Integer call() throws CommandFailedException {
      NodeClient client = addresses.client(TIMEOUT);
      List<String> found = new ArrayList<>();
      for (URI node : addresses.all()) {
        JsonNode view;
        try {
          view = checked(client.get(node, "/v1/cluster")).body();
        } catch (IOException e) {
          found.add(failure(node, e));
          continue;
        }
        if (view.path("self").asText().equals(name)) {
          isolate(client, node, view);
          return 0;
        }
        found.add(view.path("self").asText());
      }
      throw new CommandFailedException(
          TerminalText.escape("Cannot find " + name + " among: " + String.join(", ", found))
              + ". Check the name, or pass that node's address with --url.");
    }

    private void isolate(NodeClient client, URI node, JsonNode view) throws CommandFailedException {
      Set<String> peers = peersIn(view);
      if (peers.isEmpty()) {
        throw new CommandFailedException(
            name + " has no peers to be isolated from. Start a cluster of several nodes.");
      }
      try {
        JsonNode body = Json.object().set("from", Json.tree(peers));
        requireFaults(client.post(node, "/v1/faults/partition", body));
      } catch (IOException e) {
        throw new CommandFailedException("Cannot isolate " + name + ": " + failure(node, e));
      }
      print(
          spec.commandLine().getOut(),
          (name + " is isolated from " + String.join(", ", peers))
              + ". To reconnect it: converge fault heal");
    }
  }

  @Command(
      name = "heal",
      description = {
        "Remove the simulated network partitions.",
        "Each node removes those that were created on it, so pass the URLs of all isolated nodes."
      },
      mixinStandardHelpOptions = true)
  static final class Heal implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private Addresses addresses = new Addresses();

    @Override
    public Integer call() throws CommandFailedException {
      NodeClient client = addresses.client(TIMEOUT);
      List<URI> nodes = addresses.all();
      int healed = 0;
      for (URI node : nodes) {
        try {
          requireFaults(client.delete(node, "/v1/faults"));
          healed++;
        } catch (IOException e) {
          print(spec.commandLine().getErr(), "Not healed: " + failure(node, e));
        }
      }
      print(
          spec.commandLine().getOut(),
          "Healed the network partitions on " + healed + " of " + nodes.size() + " nodes.");
      return healed == nodes.size() ? 0 : 1;
    }
  }

  @Command(
      name = "delay",
      description = {
        "Add a round trip to the links between nodes, as if they were distant sites.",
        "Example: converge fault delay 80ms",
        "Each node delays what it receives by half of that time, so pass the URLs of all nodes. Its"
            + " part of the delay ends when it restarts."
      },
      mixinStandardHelpOptions = true)
  static final class Delay implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Addresses addresses = new Addresses();

    @Parameters(
        index = "0",
        paramLabel = "TIME",
        description = "Round trip of at most 1s, or 0 to remove the delay.")
    private String time = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NODE",
        description = "Delay only the links of this node or region. Default: all links.")
    private @Nullable String name;

    @Override
    public Integer call() throws CommandFailedException {
      long millis = roundTrip().toMillis() / 2;
      NodeClient client = addresses.client(TIMEOUT);
      List<URI> nodes = addresses.all();
      int changed = 0;
      Set<String> ends = new TreeSet<>();
      Set<String> reached = new TreeSet<>();
      for (URI node : nodes) {
        try {
          JsonNode view = checked(client.get(node, "/v1/cluster")).body();
          boolean hasAll = name == null || view.path("self").asText().equals(name);
          JsonNode body =
              Json.object()
                  .put("millis", millis)
                  .set("from", Json.tree(hasAll ? peersIn(view) : Set.of(name)));
          requireFaults(client.post(node, "/v1/faults/delay", body));
          changed++;
          ends.addAll(peersIn(view));
          reached.add(view.path("self").asText());
        } catch (IOException e) {
          print(spec.commandLine().getErr(), "Not changed: " + failure(node, e));
        }
      }
      print(
          spec.commandLine().getOut(),
          "Set a round trip of "
              + 2 * millis
              + " ms on "
              + changed
              + " of "
              + nodes.size()
              + " nodes.");
      ends.removeAll(reached);
      if (!ends.isEmpty()) {
        print(
            spec.commandLine().getErr(),
            "The links to "
                + String.join(", ", ends)
                + " have changed in one direction only; pass their addresses with --url too.");
      }
      return changed == nodes.size() ? 0 : 1;
    }

    private Duration roundTrip() {
      try {
        Duration given =
            time.matches("0(m?s)?") ? Duration.ZERO : new ProbeCommand.Times().convert(time);
        if (given.compareTo(Duration.ofSeconds(1)) <= 0) {
          return given;
        }
      } catch (TypeConversionException e) {
        // Reported below.
      }
      throw new ParameterException(
          spec.commandLine(),
          TerminalText.escape("TIME must be a duration of at most 1s, such as 80ms, not " + time));
    }
  }

  private static Set<String> peersIn(JsonNode view) {
    Set<String> peers = new TreeSet<>();
    view.path("members").forEach(member -> peers.add(member.path("replica").asText()));
    view.path("absent").forEach(absent -> peers.add(absent.asText()));
    peers.remove(view.path("self").asText());
    return peers;
  }

  private static void requireFaults(Response response) throws IOException {
    if (response.status() == 404) {
      throw new IOException(
          "has fault injection disabled; set converge.faults.enabled = on, but never in production");
    }
    checked(response);
  }

  private static Response checked(Response response) throws IOException {
    if (!response.isSuccess()) {
      throw new IOException("responded: " + response.detail());
    }
    return response;
  }

  private static String failure(URI node, IOException e) {
    return TerminalText.escape(RedactedAddress.of(node.toString()) + " " + e.getMessage());
  }

  private static void print(PrintWriter to, String line) {
    to.println(TerminalText.escape(line));
    to.flush();
  }
}
