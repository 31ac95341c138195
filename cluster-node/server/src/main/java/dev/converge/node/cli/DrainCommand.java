package dev.converge.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Drains a node and waits until it has stopped. */
@Command(
    name = "drain",
    description = {
      "Stop a node gracefully.",
      "The node fails its readiness check, moves clients to other nodes, replicates"
          + " pending writes, then exits, as it does on SIGTERM. The command returns when the"
          + " node has stopped. A process supervisor may restart the node. Requires exactly one"
          + " --url."
    },
    mixinStandardHelpOptions = true)
final class DrainCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(200);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException, InterruptedException {
    URI node = addresses.one();
    NodeClient client = addresses.client(Duration.ofSeconds(10));
    try {
      Response response = client.post(node, "/v1/drain", JsonNodeFactory.instance.objectNode());
      if (!response.isSuccess()) {
        throw new CommandFailedException("Drain failed: " + response.detail());
      }
    } catch (IOException e) {
      throw new CommandFailedException(node + " " + e.getMessage());
    }
    say(
        "Draining: the node fails its readiness check and keeps serving for"
            + " converge.node.drain-time.");
    while (isThere(client, node)) {
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }
    say("The node has stopped.");
    return 0;
  }

  /**
   * Returns whether the draining node is still running; one that is ready, or names another cause,
   * has been restarted.
   */
  private static boolean isThere(NodeClient client, URI node) {
    try {
      Response health = client.get(node, "/health/ready");
      return !health.isSuccess()
          && health.body().path("cause").asText("draining").equals("draining");
    } catch (IOException e) {
      return false;
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
