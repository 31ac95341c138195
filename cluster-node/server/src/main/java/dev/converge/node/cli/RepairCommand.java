package dev.converge.node.cli;

import static dev.converge.node.cli.EntityArgument.encoded;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes nodes replace the damaged rows of entities and refold their states. */
@Command(
    name = "repair",
    description = {
      "Repair an entity's damaged rows from other replicas.",
      "Each node replaces damaged rows with copies from other nodes and rebuilds the"
          + " entity's state. If no node has an intact copy of a row, nothing is changed and the"
          + " output lists what would be lost. Exits with code 1 if a repair fails on any node."
    },
    mixinStandardHelpOptions = true)
final class RepairCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "TYPE", description = "Entity type, such as cart.")
  private String type = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "Entity id. Default: every entity of the type.")
  private @Nullable String id;

  @Option(
      names = "--from",
      paramLabel = "NODE",
      description =
          "Make each node adopt the state of this node, such as node-1. Use it for"
              + " compacted entities that differ between nodes.")
  private @Nullable String from;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    NodeClient client = addresses.client(Duration.ofMinutes(1));
    PrintWriter out = spec.commandLine().getOut();
    boolean isIntact = true;
    for (URI node : addresses.all()) {
      try {
        isIntact &= id == null ? repairAll(client, node, out) : repairOne(client, node, id, out);
      } catch (IOException e) {
        isIntact = false;
        out.println(node + " " + e.getMessage());
      }
      out.flush();
    }
    return isIntact ? 0 : 1;
  }

  private Response repair(NodeClient client, URI node, String entity) throws IOException {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    if (from != null) {
      body.put("from", from);
    }
    return client.post(node, entities() + "/" + encoded(entity) + "/repair", body);
  }

  private String entities() {
    return "/v1/entities/" + encoded(type);
  }

  private boolean repairOne(NodeClient client, URI node, String entity, PrintWriter out)
      throws IOException {
    Response response = repair(client, node, entity);
    print(out, node.toString(), response);
    return response.isSuccess();
  }

  /** Prints only the entities that changed or failed; a failure does not stop the others. */
  private boolean repairAll(NodeClient client, URI node, PrintWriter out) throws IOException {
    long checked = 0;
    long repaired = 0;
    long failed = 0;
    for (String query = ""; query != null; ) {
      Response page = client.get(node, entities() + query);
      if (!page.isSuccess()) {
        out.println(node + " " + page.detail());
        return false;
      }
      for (JsonNode entity : page.body().path("ids")) {
        Response response = repair(client, node, entity.asText());
        checked++;
        if (!response.isSuccess() || !response.body().path("repaired").isEmpty()) {
          failed += response.isSuccess() ? 0 : 1;
          repaired += response.isSuccess() ? 1 : 0;
          print(out, node + " " + entity.asText() + ":", response);
          out.flush();
        }
      }
      JsonNode next = page.body().path("next");
      query = next.isTextual() ? "?after=" + encoded(next.asText()) : null;
    }
    out.println(
        node
            + " "
            + checked
            + " entities checked, "
            + repaired
            + " repaired, "
            + failed
            + " failed");
    return failed == 0;
  }

  private static void print(PrintWriter out, String where, Response response) {
    JsonNode body = response.body();
    if (!response.isSuccess()) {
      out.println(where + " " + response.detail());
      body.path("lost").forEach(row -> out.println("  would be lost: " + row.asText()));
      return;
    }
    out.println(
        where
            + " "
            + body.path("checked").asLong()
            + " rows checked, "
            + (body.path("repaired").isEmpty()
                ? "all intact"
                : body.path("repaired").size() + " repaired"));
    body.path("repaired").forEach(row -> out.println("  repaired: " + row.asText()));
  }
}
