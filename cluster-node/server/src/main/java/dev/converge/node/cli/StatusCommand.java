package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Asks each node what it sees. */
@Command(
    name = "status",
    description = {
      "Show cluster membership and replication status.",
      "Shows each node's readiness, its view of the other members, replication and"
          + " finality lag, and differences between the nodes' entity types. Exits with code 1"
          + " if a node is unreachable or not ready, or has a closed partition."
    },
    mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    NodeClient client = addresses.client(LIMIT);
    List<CompletableFuture<JsonNode>> statuses =
        addresses.all().stream().map(node -> status(client, node)).toList();
    List<NodeView> views = new NodeViews(client).ask(addresses.all());
    PrintWriter out = spec.commandLine().getOut();
    StatusTable.lines(views).forEach(out::println);
    List<JsonNode> reports = statuses.stream().map(CompletableFuture::join).toList();
    for (List<String> section :
        List.of(
            ReplicasTable.lines(views),
            PartitionsTable.lines(reports),
            TypesTable.lines(reports),
            StatusTable.remarks(reports))) {
      if (!section.isEmpty()) {
        out.println();
        section.forEach(out::println);
      }
    }
    out.flush();
    boolean isWell =
        views.stream().allMatch(NodeView::isWell) && PartitionsTable.areAllOpen(reports);
    return isWell ? 0 : 1;
  }

  /** A node that does not respond is already shown in the first table. */
  private static CompletableFuture<JsonNode> status(NodeClient client, URI node) {
    return client
        .getAsync(node, "/v1/status")
        .handle((answer, error) -> error == null ? answer.body() : MissingNode.getInstance());
  }
}
