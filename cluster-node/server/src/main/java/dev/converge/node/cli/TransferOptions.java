package dev.converge.node.cli;

import dev.converge.edge.client.internal.shell.RedactedAddress;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.cli.transfer.Endpoint;
import dev.converge.node.cli.transfer.Terminal;
import dev.converge.node.cli.transfer.TransferException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments that import and export share, and their connection to a node. */
final class TransferOptions {
  @Parameters(
      index = "0",
      paramLabel = "TYPE",
      converter = EntityArgument.Segment.class,
      description = "Entity type, such as cart.")
  private String type = "";

  @Option(
      names = "--retry-for",
      paramLabel = "SECONDS",
      description = "How long to retry after a temporary failure. Default: ${DEFAULT-VALUE}.")
  private int retrySeconds = 60;

  /** An import or an export. */
  interface Transfer {
    /** Returns whether all rows or entities were transferred. */
    boolean run(Endpoint endpoint) throws IOException;
  }

  /**
   * Runs a transfer at the first node that responds, and returns the exit code.
   *
   * @param action the start of the message for a failure of a file
   */
  int run(CommandLine line, Addresses addresses, String action, Transfer transfer)
      throws CommandFailedException {
    if (retrySeconds < 0) {
      throw new ParameterException(line, "--retry-for must not be negative");
    }
    Terminal terminal =
        new Terminal(
            line.getOut(),
            line.getErr(),
            TerminalText::escape,
            Terminal.isStandardErrorInteractive());
    try {
      return transfer.run(connect(addresses, terminal)) ? 0 : 1;
    } catch (TransferException e) {
      throw failure(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw failure(action + ": " + e);
    } finally {
      terminal.clear();
    }
  }

  private Endpoint connect(Addresses addresses, Terminal terminal) throws CommandFailedException {
    NodeClient client = addresses.client(Endpoint.TIMEOUT);
    List<String> causes = new ArrayList<>();
    for (URI node : addresses.all()) {
      String shown = RedactedAddress.of(node.toString());
      Response response;
      try {
        response = client.get(node, "/v1/types/" + EntityArgument.encoded(type));
      } catch (IOException e) {
        causes.add(shown + " " + e.getMessage());
        continue;
      }
      if (response.status() >= 500 || response.status() == 429) {
        causes.add(shown + " responded: " + response.detail());
      } else if (!response.isSuccess()) {
        throw failure(shown + " responded: " + response.detail());
      } else if (!response.body().has("commands")) {
        throw failure("'" + type + "' is not an entity type; GET /v1/types lists them.");
      } else {
        Duration retryFor = Duration.ofSeconds(retrySeconds);
        return new Endpoint(
            client.builder(node).build(), shown, type, response.body(), retryFor, terminal);
      }
    }
    throw failure("No node is available: " + String.join("; ", causes) + ".");
  }

  private static CommandFailedException failure(String message) {
    return new CommandFailedException(TerminalText.escape(message));
  }
}
