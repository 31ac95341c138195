package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The trailer of a backup.
 *
 * @param at the time at which its journals were captured
 * @param partitions one for each partition, in order
 */
public record BackupEnd(Instant at, List<Logs> partitions) {

  /**
   * The positions in the logs of a partition.
   *
   * @param held {origin → LSN}: the logs that are in it
   * @param hooks {origin → LSN}: up to where hooks were called
   * @param hookProgress see {@link dev.converge.replica.entity.hooks.HookMarks#exact}
   */
  public record Logs(VersionVector held, VersionVector hooks, Optional<byte[]> hookProgress) {
    private void writeTo(ObjectNode json) {
      json.set("held", vector(held));
      json.set("hooks", vector(hooks));
      hookProgress.ifPresent(
          bytes -> json.put("hookProgress", Base64.getEncoder().encodeToString(bytes)));
    }

    private static Logs of(JsonNode json) {
      return new Logs(
          vector(json.path("held")),
          vector(json.path("hooks")),
          Optional.ofNullable(json.path("hookProgress").textValue())
              .map(Base64.getDecoder()::decode));
    }
  }

  /** Returns {origin → LSN} of the logs of all partitions; no two partitions share an origin. */
  public VersionVector held() {
    return partitions.stream().map(Logs::held).reduce(VersionVector.empty(), VersionVector::merge);
  }

  ObjectNode json() {
    return Sections.write(Json.object().put("at", at.toString()), partitions, Logs::writeTo);
  }

  static BackupEnd of(JsonNode json) {
    return new BackupEnd(Instant.parse(json.path("at").asText()), Sections.read(json, Logs::of));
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
