package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * The trailer of a backup.
 *
 * @param at the moment whose journal it has
 * @param held {origin → LSN}: the logs that are in it
 * @param hooks {origin → LSN}: up to where hooks were called
 */
public record BackupEnd(Instant at, VersionVector held, VersionVector hooks) {
  ObjectNode json() {
    ObjectNode json = Json.object().put("at", at.toString());
    json.set("held", vector(held));
    json.set("hooks", vector(hooks));
    return json;
  }

  static BackupEnd of(JsonNode json) {
    return new BackupEnd(
        Instant.parse(json.path("at").asText()),
        vector(json.path("held")),
        vector(json.path("hooks")));
  }

  private static ObjectNode vector(VersionVector vector) {
    ObjectNode json = Json.object();
    vector.forEach((origin, lsn) -> json.put(origin.toString(), lsn));
    return json;
  }

  private static VersionVector vector(JsonNode json) {
    Map<ReplicaId, Long> entries = new TreeMap<>();
    json.properties()
        .forEach(entry -> entries.put(ReplicaId.parse(entry.getKey()), entry.getValue().asLong()));
    return VersionVector.of(entries);
  }
}
