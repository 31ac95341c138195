package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base of the commands that read and write entities or keys. Standard output carries only data;
 * notices and errors go to standard error.
 */
abstract class DataCommand implements Callable<Integer> {
  /** The entries in one request. Only one page is in memory at a time. */
  static final int PAGE = 500;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print JSON, one object per line.")
  private boolean json;

  @Mixin private Addresses addresses = new Addresses();

  final DataClient connect() throws CommandFailedException {
    return connect(Duration.ZERO);
  }

  /** Returns a client for requests that may let a node wait that long for other nodes. */
  final DataClient connect(Duration wait) throws CommandFailedException {
    return new DataClient(addresses.client(TIMEOUT.plus(wait)), addresses.all());
  }

  final Output output() {
    return new Output(spec.commandLine().getOut());
  }

  final boolean isJson() {
    return json;
  }

  /** Renders an entry as JSON or with {@code readable}, as the user has chosen. */
  final String render(JsonNode entry, Function<JsonNode, String> readable) {
    return json ? TerminalText.json(entry) : readable.apply(entry);
  }

  /** Prints the entity in a response, with its ETag if it has one. */
  final void printEntity(DataClient.Response response) throws CommandFailedException {
    JsonNode entity = EntityText.withTag(response.body(), response.etag());
    Output out = output();
    out.line(render(entity, EntityText::details));
    out.flush();
  }

  final void notice(String message) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(TerminalText.escape(message));
    err.flush();
  }

  final ParameterException invalid(String message) {
    return new ParameterException(spec.commandLine(), TerminalText.escape(message));
  }
}
