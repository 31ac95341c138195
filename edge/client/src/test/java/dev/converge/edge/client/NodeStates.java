package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import dev.converge.pekko.SessionToken;
import java.util.Base64;
import java.util.Map;

/** States as a gateway sends them, after a number of events at one node. */
final class NodeStates {
  private NodeStates() {}

  static String token(long events) {
    return events == 0
        ? SessionToken.EMPTY.text()
        : SessionToken.of(VersionVector.of(Map.of(ReplicaId.of("node-1"), events))).text();
  }

  static EntityState document(String type, String id, long events, Map<String, ?> fields) {
    ObjectNode form = Json.object().put("status", "LIVE");
    form.putArray("deletions");
    ObjectNode stored = form.putObject("fields");
    fields.forEach(
        (name, value) -> stored.putArray(name).add("node-1:" + events).add(Json.tree(value)));
    return encoded(type, id, events, form);
  }

  static EntityState absent(String type, String id) {
    ObjectNode form = Json.object().put("status", "ABSENT");
    form.putArray("deletions");
    form.putObject("fields");
    return encoded(type, id, 0, form);
  }

  static EntityState deleted(String type, String id, long events) {
    ObjectNode form = Json.object().put("status", "DELETED");
    form.putArray("deletions").add("node-1:" + events);
    form.putObject("fields");
    return encoded(type, id, events, form);
  }

  static EntityState text(String id, long events, JsonNode runs) {
    ObjectNode form = Json.object();
    form.set("runs", runs);
    form.putObject("deletions");
    return encoded("text", id, events, form);
  }

  private static EntityState encoded(String type, String id, long events, JsonNode form) {
    JsonNode bytes = Json.text(Base64.getEncoder().encodeToString(Json.write(form)));
    return new EntityState(type, id, token(events), events, bytes, 1, token(events), null);
  }
}
