package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Renders responses of {@code /v1/region}: a row for each worker. Pure. */
final class WorkersTable {
  private WorkersTable() {}

  /** Returns the lines to print, given one response for each region; none without regions. */
  static List<String> lines(List<JsonNode> regions) {
    if (regions.isEmpty()) {
      return List.of();
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("REGION", "WORKER", "STATE", "HTTP", "HEAP", "PARTITIONS"));
    List<String> remarks = new ArrayList<>();
    for (JsonNode region : regions) {
      String name = region.path("region").asText();
      region.path("workers").forEach(worker -> rows.add(row(name, worker)));
      List<String> unhosted = unhosted(region);
      if (!unhosted.isEmpty()) {
        remarks.add(
            name
                + " has no host for "
                + (unhosted.size() == 1 ? "partition " : "partitions ")
                + String.join(", ", unhosted));
      }
    }
    List<String> lines = new ArrayList<>(Columns.lines(rows));
    lines.addAll(remarks);
    return lines;
  }

  /** Returns whether all workers of a region are reachable, and every partition has a host. */
  static boolean isHealthy(JsonNode region) {
    for (JsonNode worker : region.path("workers")) {
      if (!worker.path("reachable").asBoolean()) {
        return false;
      }
    }
    return unhosted(region).isEmpty();
  }

  private static List<String> unhosted(JsonNode region) {
    List<String> numbers = new ArrayList<>();
    for (JsonNode partition : region.path("partitions")) {
      if (!partition.path("host").isTextual()) {
        numbers.add(partition.path("partition").asText());
      }
    }
    return numbers;
  }

  private static List<String> row(String region, JsonNode worker) {
    List<String> partitions = new ArrayList<>();
    worker.path("partitions").forEach(number -> partitions.add(number.asText()));
    long used = worker.path("heapUsedBytes").asLong() >> 20;
    long max = worker.path("heapMaxBytes").asLong() >> 20;
    return List.of(
        region,
        worker.path("worker").asText("?"),
        state(worker),
        worker.path("http").asText("-"),
        max == 0 ? "-" : used + " of " + max + " MiB",
        partitions.isEmpty() ? "-" : String.join(", ", partitions));
  }

  private static String state(JsonNode worker) {
    String status = worker.path("status").asText("?").toLowerCase(Locale.ROOT);
    if (!worker.path("reachable").asBoolean()) {
      return status + " (unreachable)";
    }
    return worker.has("notReady")
        ? status + " (not ready: " + worker.path("notReady").asText() + ")"
        : status;
  }
}
