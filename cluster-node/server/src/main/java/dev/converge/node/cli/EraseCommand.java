package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import picocli.CommandLine.Spec;

/** Erases an entity and its history through the first node that responds. */
@Command(
    name = "erase",
    description = {
      "Permanently erase an entity and its history.",
      "The entity is erased on all nodes. Only a tombstone with the time, the erasing node"
          + " and the reason remains. The id cannot be reused."
    },
    mixinStandardHelpOptions = true)
final class EraseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private EntityArgument entity = new EntityArgument();

  @Option(
      names = "--reason",
      required = true,
      paramLabel = "TEXT",
      description = "Reason for the erasure. It is stored permanently, so omit personal data.")
  private String reason = "";

  @Option(
      names = "--descendants",
      description =
          "Also erase the entity's descendants. Run it again to continue after a failure.")
  private boolean hasDescendants;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    NodeClient client = addresses.client(Duration.ofSeconds(30));
    String path = entity.path("erase") + (hasDescendants ? "?descendants=true" : "");
    PrintWriter out = spec.commandLine().getOut();
    long descendants = 0;
    boolean isUnused = false;
    List<String> failures = new ArrayList<>();
    for (URI node : addresses.all()) {
      Response response;
      try {
        do {
          response =
              client.post(node, path, JsonNodeFactory.instance.objectNode().put("reason", reason));
          isUnused |= response.body().path("unused").asBoolean();
          descendants += response.body().at("/descendants/erased").asLong();
        } while (response.isSuccess() && response.body().at("/descendants/more").asBoolean());
      } catch (IOException e) {
        failures.add(node + " " + e.getMessage());
        continue;
      }
      if (!response.isSuccess()) {
        throw new CommandFailedException("Erase failed" + after(descendants) + response.detail());
      }
      JsonNode erased = response.body().path("erased");
      out.println(
          "Erased at "
              + erased.path("at").asText()
              + " by "
              + erased.path("by").asText()
              + ": "
              + erased.path("reason").asText());
      if (hasDescendants) {
        out.println("Erased " + descendants + " descendants.");
      }
      out.flush();
      if (isUnused) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(
            "Warning: the node had no events of this entity. Check the type and the id; if one of them is wrong, the intended entity still exists.");
        err.flush();
      }
      return 0;
    }
    throw new CommandFailedException(
        "No node is reachable" + after(descendants) + String.join("; ", failures) + ".");
  }

  private static String after(long descendants) {
    return descendants == 0 ? ": " : " after " + descendants + " descendants were erased: ";
  }
}
