package dev.converge.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Makes a node whose data is an old backup rejoin as a new incarnation. */
@Command(
    name = "rejoin",
    description = {
      "Rejoin a node whose data was rolled back.",
      "Use it after a node's files or database were replaced with an old backup. The"
          + " running node rejoins as a new incarnation, fetches all data from its peers, and"
          + " contributes the events that only it holds. Requires exactly one --url, and a reachable peer.",
      "If the node's configured peers belong to another replica set (alarm foreign-peer), it moves to that set.",
      "This command does not read a backup file; see converge restore-from."
    },
    mixinStandardHelpOptions = true)
final class RejoinCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    URI node = addresses.one();
    try {
      Response response =
          addresses
              .client(Duration.ofSeconds(30))
              .post(node, "/v1/replicas/restore", JsonNodeFactory.instance.objectNode());
      if (!response.isSuccess()) {
        throw new CommandFailedException("Rejoin failed: " + response.detail());
      }
    } catch (IOException e) {
      throw new CommandFailedException(node + " " + e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("Rejoin started. To follow its progress: converge status --url " + node);
    out.flush();
    return 0;
  }
}
