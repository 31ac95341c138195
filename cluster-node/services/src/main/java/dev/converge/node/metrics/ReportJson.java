package dev.converge.node.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import dev.converge.replica.peer.PeerStatus.Saturation;
import dev.converge.replica.wire.Forms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The encoding of a {@link PartitionReport} between workers. Unknown fields are ignored, so a later
 * release can add some. Pure.
 */
final class ReportJson {
  /** The entities and faults of each kind in a report; the status shows far fewer. */
  static final int MOST_OF_A_KIND = 100;

  private ReportJson() {}

  static byte[] write(PartitionReport report) {
    ReplicaSample sample = report.sample();
    ObjectNode json =
        Json.object().put("self", sample.self().toString()).put("conflicts", sample.conflicts());
    json.set("held", byReplica(sample.held().entries()));
    json.set("entities", entities(sample.entities()));
    ArrayNode peers = json.putArray("peers");
    sample.peers().values().forEach(peer -> peers.add(peer(peer)));
    ArrayNode faults = json.putArray("faults");
    for (LinkReport fault : sample.reports().stream().limit(MOST_OF_A_KIND).toList()) {
      faults
          .addObject()
          .put("kind", fault.kind().name())
          .put("peer", fault.peer())
          .put("origin", fault.origin().toString())
          .put("lsn", fault.lsn())
          .put("detail", fault.detail());
    }
    ArrayNode differences = json.putArray("differences");
    for (TypesStatus.Difference it : sample.types().differences()) {
      differences.addArray().add(it.type()).add(it.node()).add(it.here()).add(it.there());
    }
    json.set("incompatible", first(sample.types().incompatible()));
    report.replicas().ifPresent(status -> json.set("replicas", replicas(status)));
    report.problem().ifPresent(problem -> json.put("problem", problem));
    return Json.write(json);
  }

  static PartitionReport read(byte[] bytes) {
    JsonNode json = Json.read(bytes);
    Map<String, PeerStatus> peers = new HashMap<>();
    list(json.path("peers"), ReportJson::readPeer).forEach(peer -> peers.put(peer.name(), peer));
    ReplicaSample sample =
        new ReplicaSample(
            id(json.path("self")),
            vector(json.path("held")),
            readEntities(json.path("entities")),
            json.path("conflicts").asInt(),
            peers,
            list(json.path("faults"), ReportJson::readFault),
            new TypesStatus(
                list(json.path("differences"), ReportJson::readDifference),
                map(json.path("incompatible"), JsonNode::asText)));
    return new PartitionReport(
        sample,
        Optional.ofNullable(json.get("replicas")).map(ReportJson::readReplicas),
        Optional.ofNullable(json.path("problem").textValue()));
  }

  private static LinkReport readFault(JsonNode json) {
    return new LinkReport(
        LinkReport.Kind.valueOf(json.path("kind").asText()),
        json.path("peer").asText(),
        id(json.path("origin")),
        json.path("lsn").asLong(),
        json.path("detail").asText());
  }

  private static TypesStatus.Difference readDifference(JsonNode json) {
    List<String> parts = texts(json);
    return new TypesStatus.Difference(parts.get(0), parts.get(1), parts.get(2), parts.get(3));
  }

  private static ObjectNode entities(EntitiesStatus status) {
    ObjectNode json =
        Json.object()
            .put("live", status.live())
            .put("maxLive", status.maxLive())
            .put("notSettled", status.notSettled())
            .put("hooksWaiting", status.hooksWaiting());
    json.set("damaged", first(status.damaged()));
    json.set("parked", first(status.parked()));
    json.set("differing", first(status.differing()));
    json.set("tooLate", first(status.cameTooLate()));
    json.set("hookFailures", first(status.hookFailures()));
    return json;
  }

  private static EntitiesStatus readEntities(JsonNode json) {
    return new EntitiesStatus(
        json.path("live").asInt(),
        json.path("maxLive").asInt(),
        json.path("notSettled").asInt(),
        map(json.path("damaged"), JsonNode::asText),
        map(json.path("parked"), JsonNode::asLong),
        map(json.path("differing"), JsonNode::asText),
        map(json.path("tooLate"), ReportJson::texts),
        json.path("hooksWaiting").asLong(),
        map(json.path("hookFailures"), JsonNode::asText));
  }

  private static ObjectNode peer(PeerStatus peer) {
    ObjectNode json =
        Json.object()
            .put("name", peer.name())
            .put("up", peer.isUp())
            .put("acknowledged", peer.acknowledged())
            .put("roundTrip", peer.roundTripMillis())
            .put("clockSkew", peer.clockSkewMillis())
            .put("clockOff", peer.clockIsOff())
            .put("sent", peer.rowsSent())
            .put("received", peer.rowsReceived())
            .put("resends", peer.resends())
            .put("converged", peer.convergedMillis());
    if (!peer.saturation().equals(Saturation.NONE)) {
      json.put("written", peer.saturation().written())
          .put("delivered", peer.saturation().delivered());
    }
    json.set("held", byReplica(peer.held().entries()));
    ReplicaId replica = peer.replica();
    return replica == null ? json : json.put("replica", replica.toString());
  }

  private static PeerStatus readPeer(JsonNode json) {
    return new PeerStatus(
        json.path("name").asText(),
        json.path("up").asBoolean(),
        json.has("replica") ? id(json.path("replica")) : null,
        vector(json.path("held")),
        json.path("acknowledged").asLong(),
        json.path("roundTrip").asLong(),
        json.path("clockSkew").asLong(),
        json.path("clockOff").asBoolean(),
        json.path("sent").asLong(),
        json.path("received").asLong(),
        json.path("resends").asLong(),
        json.path("converged").asLong(),
        new Saturation(json.path("written").asDouble(), json.path("delivered").asDouble()));
  }

  private static ObjectNode replicas(ReplicasStatus status) {
    ObjectNode json =
        Json.object()
            .put("self", status.self().toString())
            .put("epoch", status.epoch())
            .put("phase", status.phase())
            .put("refusesWrites", status.refusesWrites())
            .put("finalTime", status.finalTime().packed())
            .put("finalityLag", status.finalityLagMillis())
            .put("formatWritten", Forms.CURRENT); // a 0.7.0 worker reads it
    ArrayNode members = json.putArray("members");
    for (ReplicasStatus.Member member : status.members()) {
      ObjectNode shown =
          members
              .addObject()
              .put("replica", member.replica().toString())
              .put("reachable", member.reachable())
              .put("watermarkAge", member.promiseAgeMillis())
              .set("lag", byReplica(member.lagRows()));
      if (member.suspended()) {
        shown.put("suspended", true);
      }
      if (member.released()) {
        shown.put("released", true);
      }
    }
    json.set("heldBackBy", ids(status.heldBackBy()));
    json.set("fenced", ids(status.fenced()));
    json.set("proposals", Json.tree(status.open()));
    json.set("notes", Json.tree(status.notes()));
    return json;
  }

  private static ReplicasStatus readReplicas(JsonNode json) {
    return new ReplicasStatus(
        id(json.path("self")),
        json.path("epoch").asLong(),
        json.path("phase").asText(),
        json.path("refusesWrites").textValue(),
        list(json.path("members"), ReportJson::readMember),
        HybridTimestamp.ofPacked(json.path("finalTime").asLong()),
        json.path("finalityLag").asLong(),
        list(json.path("heldBackBy"), ReportJson::id),
        list(json.path("fenced"), ReportJson::id),
        texts(json.path("proposals")),
        texts(json.path("notes")));
  }

  private static ReplicasStatus.Member readMember(JsonNode json) {
    return new ReplicasStatus.Member(
        id(json.path("replica")),
        json.path("reachable").asBoolean(),
        readByReplica(json.path("lag"), JsonNode::asLong),
        json.path("watermarkAge").asLong(),
        json.path("suspended").asBoolean(),
        json.path("released").asBoolean());
  }

  private static <V> ObjectNode first(Map<String, V> values) {
    ObjectNode json = Json.object();
    values.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .limit(MOST_OF_A_KIND)
        .forEach(entry -> json.set(entry.getKey(), Json.tree(entry.getValue())));
    return json;
  }

  private static ObjectNode byReplica(Map<ReplicaId, ? extends Number> values) {
    ObjectNode json = Json.object();
    values.forEach((replica, value) -> json.put(replica.toString(), value.longValue()));
    return json;
  }

  private static <V> Map<ReplicaId, V> readByReplica(JsonNode json, Function<JsonNode, V> reader) {
    Map<ReplicaId, V> values = new HashMap<>();
    map(json, reader).forEach((replica, value) -> values.put(ReplicaId.parse(replica), value));
    return values;
  }

  private static VersionVector vector(JsonNode json) {
    return VersionVector.of(readByReplica(json, JsonNode::asLong));
  }

  private static JsonNode ids(List<ReplicaId> replicas) {
    return Json.tree(replicas.stream().map(ReplicaId::toString).toList());
  }

  private static ReplicaId id(JsonNode json) {
    return ReplicaId.parse(json.asText());
  }

  private static List<String> texts(JsonNode json) {
    return list(json, JsonNode::asText);
  }

  private static <V> List<V> list(JsonNode json, Function<JsonNode, V> reader) {
    List<V> values = new ArrayList<>();
    json.forEach(element -> values.add(reader.apply(element)));
    return values;
  }

  private static <V> Map<String, V> map(JsonNode json, Function<JsonNode, V> reader) {
    Map<String, V> values = new HashMap<>();
    json.properties().forEach(field -> values.put(field.getKey(), reader.apply(field.getValue())));
    return values;
  }
}
