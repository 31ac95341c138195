package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.replica.partition.PartitionLayout;
import java.time.Instant;
import java.util.List;

/**
 * The header of a backup.
 *
 * @param node the configured name of the node that wrote it
 * @param begun when that was
 * @param layout the node's layout; a file records the key only if there are several partitions
 * @param partitions one for each partition, in order
 */
public record BackupHeader(
    String node, Instant begun, PartitionLayout layout, List<Settings> partitions) {

  /**
   * What is needed to interpret the events of a partition.
   *
   * <p>Its components define a message format between workers.
   *
   * @param level the highest cluster format version in which something in it may be written
   * @param documents the first document settings, as they are stored; empty if there are none
   */
  public record Settings(int level, String documents) {
    private void writeTo(ObjectNode json) {
      json.put("level", level).put("documents", documents);
    }

    private static Settings of(JsonNode json) {
      return new Settings(json.path("level").asInt(1), json.path("documents").asText());
    }
  }

  byte[] encode() {
    ObjectNode json = Json.object().put("node", node).put("begun", begun.toString());
    if (layout.isPartitioned()) {
      json.put("keySegments", layout.keySegments());
    }
    return Json.write(Sections.write(json, partitions, Settings::writeTo));
  }

  /**
   * Reads a header.
   *
   * @throws IllegalArgumentException if it has no valid layout
   */
  static BackupHeader decode(byte[] bytes) {
    JsonNode json = Json.read(bytes);
    List<Settings> partitions = Sections.read(json, Settings::of);
    return new BackupHeader(
        json.path("node").asText(),
        Instant.parse(json.path("begun").asText()),
        new PartitionLayout(partitions.size(), json.path("keySegments").asInt(0)),
        partitions);
  }
}
