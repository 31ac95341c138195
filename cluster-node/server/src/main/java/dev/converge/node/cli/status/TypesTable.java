package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Shows where the nodes' entity types differ. */
final class TypesTable {
  private TypesTable() {}

  /**
   * Returns the lines to print; none if all nodes agree.
   *
   * @param statuses the nodes' responses to {@code GET /v1/status}
   */
  static List<String> lines(List<JsonNode> statuses) {
    List<String> lines = new ArrayList<>();
    for (JsonNode status : statuses) {
      String self = status.path("node").asText("?");
      for (JsonNode difference : status.path("typeDifferences")) {
        String type = difference.path("type").asText();
        String node = difference.path("node").asText();
        String there = difference.path("there").asText();
        if (type.equals("*")) {
          lines.add("  the types of " + node + " are " + there);
        } else {
          lines.add("  " + type + " at " + self + ": " + difference.path("here").asText());
          lines.add("  " + type + " at " + node + ": " + there);
        }
      }
    }
    List<String> shown = new ArrayList<>(lines.stream().distinct().sorted().toList());
    if (!shown.isEmpty()) {
      shown.add(0, "Compaction waits until all nodes have the same entity types:");
    }
    return shown;
  }
}
