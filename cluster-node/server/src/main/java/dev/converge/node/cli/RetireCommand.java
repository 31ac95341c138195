package dev.converge.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Permanently removes replicas from the replica set, through a node that remains in it. */
@Command(
    name = "retire",
    description = {
      "Permanently remove nodes from the replica set.",
      "Finality stops waiting for retired nodes. List all lost nodes in one command. The"
          + " remaining replicas must all respond and form a majority. A retired node that is"
          + " still running rejoins automatically as a new incarnation, with the writes that"
          + " only it acknowledged.",
      "With several partitions, repeat the command if it succeeds only in some of them."
    },
    mixinStandardHelpOptions = true)
final class RetireCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "1..*",
      paramLabel = "NODE",
      description = "Name of a node to retire, such as node-3.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--force",
      description =
          "Retire without a majority, for example one of two nodes. UNSAFE if the retired"
              + " node is still running, because it can cause a split brain. Stop that node"
              + " first. On a node in phase checking, it also accepts the loss of what only the retired"
              + " nodes have, and resumes writes. On a suspended node, list all active nodes; it then"
              + " founds a new replica set with its own data.")
  private boolean force;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    NodeClient client = addresses.client(LIMIT);
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("force", force);
    names.forEach(body.putArray("replicas")::add);
    URI node = remainingNode(client);
    Response response;
    try {
      response = client.post(node, "/v1/replicas/retire", body);
    } catch (IOException e) {
      throw new CommandFailedException(
          node
              + " "
              + e.getMessage()
              + "; the retirement may still take effect, check with: converge status");
    }
    if (!response.isSuccess()) {
      throw new CommandFailedException("Retirement failed: " + response.detail());
    }
    List<String> members = new ArrayList<>();
    response.body().path("members").forEach(member -> members.add(member.path("replica").asText()));
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "Retired. The replicas are now "
            + String.join(", ", members)
            + (" (epoch " + response.body().path("epoch").asLong() + ")."));
    out.flush();
    return 0;
  }

  private URI remainingNode(NodeClient client) throws CommandFailedException {
    List<String> failures = new ArrayList<>();
    for (URI node : addresses.all()) {
      try {
        Response response = client.get(node, "/v1/replicas");
        if (!response.isSuccess()) {
          failures.add(node + ": " + response.detail());
        } else if (!names.contains(response.body().path("self").asText())) {
          return node;
        }
      } catch (IOException e) {
        failures.add(node + " " + e.getMessage());
      }
    }
    throw new CommandFailedException(
        "No remaining node is available"
            + (failures.isEmpty() ? "." : ": " + String.join("; ", failures) + "."));
  }
}
