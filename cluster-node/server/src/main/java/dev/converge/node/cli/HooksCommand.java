package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists, retries and skips failing hooks. Each node calls its own, so all nodes are asked. */
@Command(
    name = "hooks",
    description = {
      "List, retry or skip failing hooks and reactions.",
      "Exits with code 1 if a node does not respond, if the list is not empty, or if the"
          + " specified entity has no failing hook."
    },
    mixinStandardHelpOptions = true)
final class HooksCommand implements Callable<Integer> {
  enum Action {
    LIST,
    RETRY,
    SKIP;

    /** Shell completion offers this spelling. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description =
          "list shows the entities whose hook is failing. retry calls the hook now, for"
              + " one entity or for all. skip permanently skips an entity's failing event."
              + " Default: list.")
  private Action action = Action.LIST;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TYPE",
      description = "Entity type, for retry and skip.")
  private @Nullable String type;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "ID",
      description = "Entity id, for retry and skip.")
  private @Nullable String id;

  @Option(names = "--all", description = "With skip: skip all pending events of the entity.")
  private boolean all;

  @Option(
      names = "--reaction",
      paramLabel = "NAME",
      description = "Apply only to this reaction. Default: all hooks and reactions.")
  private @Nullable String reaction;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    String path =
        path() + (reaction == null ? "" : "?reaction=" + URLEncoder.encode(reaction, UTF_8));
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    NodeClient client = addresses.client(Duration.ofSeconds(30));
    PrintWriter out = spec.commandLine().getOut();
    boolean allResponded = true;
    long count = 0;
    for (URI node : addresses.all()) {
      try {
        Response response =
            action == Action.LIST
                ? client.get(node, path)
                : client.post(node, path, all ? body.put("all", true) : body);
        if (!response.isSuccess()) {
          throw new IOException(response.detail());
        }
        count += print(out, node, response.body());
      } catch (IOException e) {
        allResponded = false;
        out.println(node + " " + e.getMessage());
      }
    }
    out.flush();
    boolean isExpected = action == Action.LIST ? count == 0 : type == null || count > 0;
    return allResponded && isExpected ? 0 : 1;
  }

  private String path() {
    if ((all && action != Action.SKIP) || (type != null && action == Action.LIST)) {
      throw new ParameterException(
          spec.commandLine(),
          "--all applies only to skip; TYPE and ID apply only to retry and skip");
    }
    if (type != null && id != null) {
      return "/v1/hooks/"
          + EntityArgument.segments(type, id)
          + (action == Action.SKIP ? "/skip" : "/retry");
    }
    if (type != null || action == Action.SKIP) {
      throw new ParameterException(spec.commandLine(), "Specify the entity with both TYPE and ID");
    }
    return action == Action.LIST ? "/v1/hooks" : "/v1/hooks/retry";
  }

  /** Prints a node's response; returns the number of listed, retried or skipped items. */
  private long print(PrintWriter out, URI node, JsonNode body) {
    if (action != Action.LIST) {
      long count = body.path(action == Action.SKIP ? "skipped" : "retried").asLong();
      out.println(
          node + (action == Action.SKIP ? " events skipped: " : " entities retried: ") + count);
      return count;
    }
    long total = body.path("total").asLong();
    out.printf(
        "%s failing entities: %s, waiting events: %s%n",
        node, total, body.path("waiting").asLong());
    if (body.has("heldBackBy")) {
      List<String> nodes = body.get("heldBackBy").valueStream().map(JsonNode::asText).toList();
      out.println("  Finality waits for " + String.join(", ", nodes) + ".");
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TYPE", "ID", "REACTION", "EVENT", "WAITING", "SINCE", "ERROR"));
    body.path("failing").forEach(failure -> rows.add(row(failure)));
    if (total > 0) {
      Columns.lines(rows).forEach(line -> out.println("  " + line));
    }
    return total;
  }

  private static List<String> row(JsonNode failure) {
    JsonNode dot = failure.path("dot");
    return List.of(
        failure.path("type").asText(),
        failure.path("id").asText(),
        failure.path("reaction").asText("-"),
        dot.isObject() ? dot.path("replica").asText() + ":" + dot.path("seq").asLong() : "-",
        failure.path("waiting").asText(),
        failure.path("since").asText(),
        failure.path("error").asText().replaceAll("\\p{Cntrl}+", " "));
  }
}
