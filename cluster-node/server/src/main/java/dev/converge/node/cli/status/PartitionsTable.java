package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.status.NodeView.Replica;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Renders the partitions in responses of {@code /v1/status}: a row for each on each node. Pure. */
final class PartitionsTable {
  private static final int HOST_COLUMN = 2;

  private PartitionsTable() {}

  /** Returns the lines to print; none for nodes with one partition. */
  static List<String> lines(List<JsonNode> statuses) {
    boolean hasWorkers = statuses.stream().anyMatch(status -> status.has("worker"));
    Map<Integer, List<List<String>>> byPartition = new TreeMap<>();
    for (JsonNode status : statuses) {
      for (JsonNode partition : status.path("partitions")) {
        List<String> row = new ArrayList<>(row(status.path("node").asText("?"), partition));
        if (hasWorkers) {
          row.add(HOST_COLUMN, partition.path("host").asText("-"));
        }
        byPartition
            .computeIfAbsent(partition.path("partition").asInt(), _ -> new ArrayList<>())
            .add(row);
      }
    }
    if (byPartition.isEmpty()) {
      return List.of();
    }
    List<List<String>> rows = new ArrayList<>();
    List<String> header =
        new ArrayList<>(
            List.of(
                "PARTITION",
                "NODE",
                "EPOCH",
                "PHASE",
                "ROWS",
                "FINAL UP TO",
                "NOT FINAL",
                "REPLICAS"));
    if (hasWorkers) {
      header.add(HOST_COLUMN, "HOST");
    }
    rows.add(header);
    byPartition.values().forEach(rows::addAll);
    return Columns.lines(rows);
  }

  /** Returns whether no node reports a closed partition. */
  static boolean areAllOpen(List<JsonNode> statuses) {
    for (JsonNode status : statuses) {
      for (JsonNode partition : status.path("partitions")) {
        if (!partition.path("open").asBoolean()) {
          return false;
        }
      }
    }
    return true;
  }

  private static List<String> row(String node, JsonNode partition) {
    String number = partition.path("partition").asText();
    if (!partition.path("open").asBoolean()) {
      return List.of(number, node, "-", "closed: " + partition.path("reason").asText());
    }
    List<String> members = new ArrayList<>();
    for (JsonNode member : partition.path("members")) {
      members.add(
          ReplicasTable.shown(
              new Replica(
                  member.path("node").asText("?"),
                  member.path("reachable").asBoolean(),
                  member.path("rowsBehind").asLong(),
                  member.path("suspended").asBoolean())));
    }
    long epoch = partition.path("epoch").asLong(-1);
    return List.of(
        number,
        node,
        epoch < 0 ? "-" : Long.toString(epoch),
        partition.path("phase").asText("?"),
        partition.path("rows").asText("-"),
        time(partition.path("finalTime").asText()),
        ReplicasTable.lag(partition.path("finalityLagMillis").asLong()),
        members.isEmpty() ? "-" : String.join(", ", members));
  }

  /** Formats a hybrid timestamp, which is milliseconds and a counter, in UTC. */
  private static String time(String timestamp) {
    if (!timestamp.matches("[1-9][0-9]{0,14}\\.[0-9]+")) {
      return "-";
    }
    long millis = Long.parseLong(timestamp.substring(0, timestamp.indexOf('.')));
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
