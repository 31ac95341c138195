package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints each node's view of the cluster. */
@Command(
    name = "status",
    description = {
      "Show cluster membership and replication status.",
      "Shows each node's readiness, its view of the other members, replication and"
          + " finality lag, stuck hooks, timers and projections, and differences between the nodes'"
          + " entity types. Exits with code 1"
          + " if a node is unreachable or not ready, or has a closed partition.",
      "For a worker, it also shows the workers of its region and the host of each partition, and"
          + " exits with code 1 if a worker is unreachable or a partition has no host."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  /** Includes connecting, and the 2 seconds for which a worker waits for a silent partition. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private Addresses addresses = new Addresses();

  @Option(
      names = "--fail-on-alarm",
      description = "Also exit with code 1 if a node has an alarm, such as a stuck timer.")
  private boolean failsOnAlarm;

  @Override
  public Integer call() throws CommandFailedException {
    NodeClient client = addresses.client(LIMIT);
    List<CompletableFuture<JsonNode>> statuses = getAll(client, "/v1/status");
    List<CompletableFuture<JsonNode>> regionViews = getAll(client, "/v1/region");
    List<NodeView> views = new NodeViews(client).fetch(addresses.all());
    List<JsonNode> regions = regionViews.stream().map(CompletableFuture::join).toList();
    List<JsonNode> reports = statuses.stream().map(CompletableFuture::join).toList();
    List<String> unknown = unknownAlarms(views, reports);
    RegionReports shown = new RegionReports(views, reports, regions);
    PrintWriter out = spec.commandLine().getOut();
    StatusTable.lines(shown.viewsByWorker()).forEach(out::println);
    for (List<String> section :
        List.of(
            WorkersTable.lines(shown.regions()),
            ReplicasTable.lines(shown.views()),
            PartitionsTable.lines(shown.statuses()),
            TypesTable.lines(reports),
            StatusTable.remarks(reports).stream().distinct().toList(),
            unknown)) {
      if (!section.isEmpty()) {
        out.println();
        section.forEach(out::println);
      }
    }
    out.flush();
    boolean isHealthy =
        views.stream().allMatch(NodeView::isHealthy)
            && PartitionsTable.areAllOpen(reports)
            && regions.stream().allMatch(WorkersTable::isHealthy);
    boolean hasAlarm = reports.stream().anyMatch(report -> !report.path("alarms").isEmpty());
    return isHealthy && !(failsOnAlarm && (hasAlarm || !unknown.isEmpty())) ? 0 : 1;
  }

  /** Names the nodes that look well in the first table, although their report is missing. */
  private static List<String> unknownAlarms(List<NodeView> views, List<JsonNode> reports) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < views.size(); i++) {
      if (views.get(i) instanceof NodeView.Responding node && reports.get(i).isMissingNode()) {
        lines.add(node.url() + " did not respond to /v1/status, so its alarms are unknown");
      }
    }
    return lines;
  }

  private List<CompletableFuture<JsonNode>> getAll(NodeClient client, String path) {
    return addresses.all().stream().map(node -> get(client, node, path)).toList();
  }

  private static CompletableFuture<JsonNode> get(NodeClient client, URI node, String path) {
    return client
        .getAsync(node, path)
        .handle((response, error) -> error == null ? response.body() : MissingNode.getInstance());
  }
}
