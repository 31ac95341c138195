package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.time.Instant;

/**
 * The header of a backup.
 *
 * @param node the configured name of the node that wrote it
 * @param begun when that was
 * @param level the highest form in which something in it may be written, see {@code
 *     ReplicaState.level}
 * @param documents the node's first document settings, as it stores them; empty if it has none
 */
public record BackupHeader(String node, Instant begun, int level, String documents) {
  /** Creates a header without document settings. */
  public BackupHeader(String node, Instant begun, int level) {
    this(node, begun, level, "");
  }

  byte[] encode() {
    return Json.write(
        Json.object()
            .put("node", node)
            .put("begun", begun.toString())
            .put("level", level)
            .put("documents", documents));
  }

  static BackupHeader decode(byte[] bytes) {
    JsonNode json = Json.read(bytes);
    return new BackupHeader(
        json.path("node").asText(),
        Instant.parse(json.path("begun").asText()),
        json.path("level").asInt(1),
        json.path("documents").asText());
  }
}
