package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.DataClient.Response;
import dev.converge.node.cli.DataClient.UnavailableException;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.cli.probe.ProbeCommand;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads and updates the keys of the store. */
@Command(
    name = "data",
    description = "Read and update the CRDTs of the key-value store.",
    subcommands = {StoreCommand.Get.class, StoreCommand.Update.class, StoreCommand.Listing.class},
    mixinStandardHelpOptions = true)
final class StoreCommand {
  private abstract static class KeyCommand extends DataCommand {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        converter = EntityArgument.Segment.class,
        description = "Key, without URL encoding. Put -- before a key that starts with a dash.")
    private String key = "";

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        converter = ProbeCommand.Times.class,
        description =
            "Time for which the node waits for the consistency level, at most 60s. Default: 2s.")
    private @Nullable Duration timeout;

    final RequestPath path() {
      return new RequestPath("/v1/data/" + EntityArgument.encoded(key))
          .with("timeout", timeout == null ? null : timeout.toMillis() + "ms");
    }

    final DataClient client() throws CommandFailedException {
      return connect(timeout == null ? Duration.ZERO : timeout);
    }

    final int print(Response response) throws CommandFailedException {
      Output out = output();
      out.line(render(response.body(), entry -> TerminalText.json(entry.path("value"))));
      out.flush();
      return 0;
    }
  }

  @Command(
      name = "get",
      description = "Print the value of a key as JSON.",
      mixinStandardHelpOptions = true)
  static final class Get extends KeyCommand {
    @Option(
        names = "--read",
        paramLabel = "LEVEL",
        description = "Consistency level: local, majority or all. Default: local.")
    private @Nullable String level;

    @Override
    public Integer call() throws CommandFailedException {
      return print(client().read(path().with("read", level)));
    }
  }

  @Command(
      name = "update",
      description = {
        "Apply an operation to a key and print its new value.",
        "Example: converge data update visits gcounter increment by:=3",
        "The first operation creates the key and sets its type."
      },
      mixinStandardHelpOptions = true)
  static final class Update extends KeyCommand {
    @Parameters(
        index = "1",
        paramLabel = "TYPE",
        description = "CRDT type, such as gcounter, pncounter, orset or lwwregister.")
    private String type = "";

    @Parameters(
        index = "2",
        paramLabel = "OPERATION",
        description = "Operation of that type, such as increment, add or set.")
    private String operation = "";

    @Parameters(
        index = "3..*",
        paramLabel = "FIELD",
        description = "NAME=STRING, or NAME:=JSON for other values. Dots nest objects.")
    private List<String> fields = new ArrayList<>();

    @Option(
        names = "--write",
        paramLabel = "LEVEL",
        description = "Consistency level: local, majority or all. Default: local.")
    private @Nullable String level;

    @Option(
        names = "--key",
        paramLabel = "RETRY_KEY",
        description =
            "Idempotency key that an update with an unknown outcome has printed. Only the node that received that update executes the retry.")
    private @Nullable String retry;

    @Override
    public Integer call() throws CommandFailedException {
      if (retry != null && !retry.matches(StoreRequestKey.FORMAT)) {
        throw invalid("--key must be the key that the failed update has printed");
      }
      StoreRequestKey request = new StoreRequestKey(retry);
      Response response;
      try {
        response = client().postOnce(path().with("write", level), request, body());
      } catch (UnavailableException e) {
        throw new CommandFailedException(
            e.mayBeCommitted()
                ? "The outcome is unknown. " + e.explanation() + request.remedy()
                : "The update was not applied. " + e.explanation());
      }
      if (response.isCommitted()) {
        throw new CommandFailedException(
            "The update was committed, so do not repeat it. The node reports: "
                + response.detail());
      }
      return print(response.orFail());
    }

    private JsonNode body() {
      ObjectNode body = Json.object();
      try {
        fields.forEach(field -> FieldArguments.add(body, field));
      } catch (IllegalArgumentException e) {
        throw invalid(String.valueOf(e.getMessage()));
      }
      if (body.has("type") || body.has("op")) {
        throw invalid(
            "The fields 'type' and 'op' are reserved for TYPE and OPERATION; remove them");
      }
      return body.put("type", type).put("op", operation);
    }
  }

  @Command(
      name = "list",
      description = "List the keys with their types.",
      mixinStandardHelpOptions = true)
  static final class Listing extends DataCommand {
    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "Include only the keys that start with this string.")
    private @Nullable String prefix;

    @Option(names = "--values", description = "Print each key's value after its type.")
    private boolean values;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Print at most this many keys. Default: no limit.")
    private @Nullable Long limit;

    @Override
    public Integer call() throws CommandFailedException {
      long left = limit == null ? Long.MAX_VALUE : limit;
      if (left < 1) {
        throw invalid("--limit must be at least 1, not " + left);
      }
      RequestPath query = new RequestPath("/v1/data").with("prefix", prefix).flag("values", values);
      DataClient client = connect();
      Output out = output();
      String after = null;
      do {
        JsonNode page =
            client.read(query.with("limit", Math.min(PAGE, left)).with("after", after)).body();
        page.path("keys").forEach(entry -> out.line(render(entry, Listing::listed)));
        left -= page.path("keys").size();
        after = page.path("next").textValue();
      } while (out.flush() && after != null && left > 0);
      return 0;
    }

    private static String listed(JsonNode entry) {
      return TerminalText.name(entry.path("key").asText())
          + (TerminalText.GAP + TerminalText.escape(entry.path("type").asText()))
          + (entry.has("value") ? TerminalText.GAP + TerminalText.json(entry.path("value")) : "");
    }
  }
}
