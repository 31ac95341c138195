package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.health.Health;
import dev.converge.node.http.Access;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.TypesStatus;
import dev.converge.pekko.connection.LayoutMismatch;
import dev.converge.pekko.entity.LinearizableOptions;
import dev.converge.pekko.membership.ReplicasStatus;
import dev.converge.pekko.peer.LinkReport;
import dev.converge.pekko.peer.PeerStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code GET /v1/status}: a node's links, lag and alarms in one document. It names the entities
 * that the metrics only count.
 */
final class StatusRoutes {
  private static final int ALARMS_OF_A_KIND = 20;

  /** Longer than a restart or a rolling upgrade holds finality back. */
  private static final Duration FINALITY_ALARM = Duration.ofMinutes(5);

  private final Supplier<CompletionStage<NodeState>> states;
  private final Supplier<Set<String>> cutOff;
  private final ReplicaNames names;
  private final Supplier<List<String>> warnings;

  /** The hash of the access rules; empty without rules. */
  private final String rulesHash;

  StatusRoutes(
      Supplier<CompletionStage<NodeState>> states,
      Supplier<Set<String>> cutOff,
      ReplicaNames names,
      Supplier<List<String>> warnings,
      String rulesHash) {
    this.warnings = warnings;
    this.rulesHash = rulesHash;
    this.states = states;
    this.cutOff = cutOff;
    this.names = names;
  }

  void addTo(Router router) {
    addTo(router, List::of, status -> {});
  }

  /**
   * Adds the route.
   *
   * @param stuck returns the alarms of timers, projections and lost commits
   * @param amend extends each response
   */
  void addTo(Router router, Supplier<List<JsonNode>> stuck, Consumer<ObjectNode> amend) {
    router.add(
        "GET",
        "/v1/status",
        Access.READ,
        call -> {
          call.onlyQuery();
          return states
              .get()
              .thenApply(
                  state -> {
                    ObjectNode status = shown(state, call.who().scopes());
                    if (call.who().scopes().isAll()) { // An error may name any entity.
                      status.withArrayProperty("alarms").addAll(stuck.get());
                    }
                    amend.accept(status);
                    return Responses.json(status);
                  });
        });
  }

  private ObjectNode shown(NodeState state, Scopes scopes) {
    ObjectNode node =
        Json.object()
            .put("node", state.cluster().self())
            .put("replica", names.display(state.self()))
            .put("ready", state.health().isReady())
            .put("keys", state.storeKeys())
            .put("conflicts", state.conflicts());
    state.health().cause().ifPresent(cause -> node.put("notReady", cause.code()));
    Set<String> nodes = new TreeSet<>(state.cluster().absent());
    state.cluster().members().forEach(member -> nodes.add(member.name()));
    state.replicas().ifPresent(set -> set.members().forEach(it -> nodes.add(it.replica().name())));
    node.set("nodes", Json.tree(nodes));
    node.set("held", Json.tree(names.display(state.held())));
    node.set("cutOff", Json.tree(new TreeSet<>(cutOff.get())));
    ArrayNode peers = node.putArray("peers");
    for (PeerStatus peer : new TreeMap<>(state.peers()).values()) {
      peers
          .addObject()
          .put("node", peer.name())
          .put("up", peer.isUp())
          .put("rowsBehind", state.rowsBehind(peer))
          .put("roundTripMillis", peer.roundTripMillis() < 0 ? null : peer.roundTripMillis())
          .put("clockSkewMillis", peer.clockSkewMillis())
          .put("clockOff", peer.clockIsOff());
    }
    state.replicas().ifPresent(set -> node.set("replicas", ReplicaRoutes.shown(set, names)));
    PartitionJson.addTo(node, state.partitions());
    state.tls().ifPresent(tls -> node.put("certificateExpires", tls.expires().toString()));
    if (!rulesHash.isEmpty()) {
      node.put("accessRules", rulesHash);
    }
    ArrayNode differences = node.putArray("typeDifferences");
    if (scopes.isAll()) { // They name every type.
      for (TypesStatus.Difference one : state.types().differences()) {
        differences
            .addObject()
            .put("type", one.type())
            .put("node", one.node())
            .put("here", one.here())
            .put("there", one.there());
      }
    }
    node.set("warnings", Json.tree(scopes.isAll() ? warnings.get() : List.of()));
    return node.set("alarms", alarms(state, scopes));
  }

  private ArrayNode alarms(NodeState state, Scopes scopes) {
    ArrayNode alarms = Json.array();
    addHealth(alarms, state.health(), scopes);
    for (LayoutMismatch mismatch : state.layoutMismatches()) {
      add(alarms, "layout-mismatch", mismatch.message()).put("peer", mismatch.peer());
    }
    addMismatches(alarms, state.types(), scopes);
    EntitiesStatus entities = state.entities();
    addEntities(alarms, "damaged", entities.damaged(), scopes);
    addEntities(alarms, "incompatible", state.types().incompatible(), scopes);
    addEntities(alarms, "differing", entities.differing(), scopes);
    addEntities(alarms, "too-late", entities.cameTooLate(), scopes);
    addEntities(alarms, "parked", entities.parked(), scopes);
    state
        .replicas()
        .filter(set -> set.finalityLagMillis() > FINALITY_ALARM.toMillis())
        .ifPresent(set -> add(alarms, "journal-growing", journalGrowing(set)));
    state.replicas().ifPresent(set -> addNotes(alarms, set, scopes));
    state.replicas().ifPresent(set -> addSuspended(alarms, set));
    for (PeerStatus peer : new TreeMap<>(state.peers()).values()) {
      if (peer.saturation().fallsBehind()) {
        add(alarms, "link-narrow", linkNarrow(peer)).put("peer", peer.name());
      }
    }
    if (scopes.isAll()) { // The texts of these may name any entity.
      new TreeMap<>(entities.hookFailures())
          .entrySet().stream()
              .limit(ALARMS_OF_A_KIND)
              .forEach(hook -> add(alarms, "hook", hook.getKey() + ": " + hook.getValue()));
      for (LinkReport report : state.reports().stream().limit(ALARMS_OF_A_KIND).toList()) {
        add(alarms, "link-" + report.kind().name().toLowerCase(Locale.ROOT), report.detail())
            .put("peer", report.peer());
      }
    }
    return alarms;
  }

  private static void addHealth(ArrayNode alarms, Health health, Scopes scopes) {
    health
        .causes()
        .forEach(
            (cause, detail) -> {
              if (cause.refusesWrites()) {
                // A database's error may name its host or any key.
                add(alarms, cause.code(), scopes.isAll() ? detail : cause.summary());
              }
            });
    health
        .unavailablePartitions()
        .forEach(
            (number, cause) -> {
              String detail = "partition " + number + " is unavailable";
              add(alarms, "partition-unavailable", scopes.isAll() ? detail + ": " + cause : detail)
                  .put("partition", number);
            });
    if (health.isDiskLow()) {
      add(
          alarms,
          "disk-low",
          health.disk().orElseThrow() + "; free up space before writes are rejected");
    }
    health.largeStore().ifPresent(detail -> add(alarms, "store-large", detail));
  }

  private static void addMismatches(ArrayNode alarms, TypesStatus types, Scopes scopes) {
    types.differences().stream()
        .filter(LinearizableOptions::isMismatch)
        .limit(ALARMS_OF_A_KIND)
        .forEach(
            it ->
                add(
                        alarms,
                        "linearizable-mismatch",
                        ("%s is %s, so its commands are refused unless that"
                                + " node is suspended; deploy the same option on all nodes")
                            .formatted(
                                scopes.isAll()
                                    ? "entity type '" + it.type() + "'"
                                    : "an entity type",
                                LinearizableOptions.describe(it)))
                    .put("peer", it.node()));
  }

  private static void addNotes(ArrayNode alarms, ReplicasStatus set, Scopes scopes) {
    Map<String, Set<String>> byKind = new TreeMap<>();
    for (String note : set.notes()) {
      String kind = ReplicasStatus.alarmOf(note);
      if (kind != null) {
        boolean isHidden = !scopes.isAll() && note.contains(ReplicasStatus.UNRECOVERED);
        byKind
            .computeIfAbsent(kind, it -> new LinkedHashSet<>())
            .add(isHidden ? ReplicasStatus.UNRECOVERED + "some entities" : note);
      }
    }
    byKind.forEach(
        (kind, notes) ->
            notes.stream().limit(ALARMS_OF_A_KIND).forEach(it -> add(alarms, kind, it)));
  }

  private static void addSuspended(ArrayNode alarms, ReplicasStatus set) {
    for (ReplicasStatus.Member member : set.members()) {
      if (member.suspended()) {
        String name = member.replica().name();
        long rows = member.lagRows().values().stream().mapToLong(Long::longValue).sum();
        String state =
            member.reachable()
                ? "is returning, "
                    + rows
                    + " rows behind; if that lasts, check whether it can commit"
                : member.released()
                    ? "released; compaction continues, but the cluster tolerates one failure less until it returns or you replace it"
                    : "unreachable; compaction waits until it returns or you retire it";
        add(alarms, "member-suspended", name + " is suspended and " + state).put("peer", name);
      }
    }
  }

  private static String linkNarrow(PeerStatus peer) {
    return String.format(
        Locale.ROOT,
        "the link to %s is too narrow: in the last minute, this node wrote %.1f rows per second and"
            + " the link carried %.1f, so the peer falls behind; add bandwidth or write less",
        peer.name(),
        peer.saturation().written(),
        peer.saturation().delivered());
  }

  private String journalGrowing(ReplicasStatus set) {
    String awaited =
        set.heldBackBy().stream().map(names::display).collect(Collectors.joining(", "));
    return "no events have become final for "
        + Duration.ofMillis(set.finalityLagMillis()).toMinutes()
        + " minutes"
        + (awaited.isEmpty() ? "" : " (waiting for " + awaited + ")")
        + ", so the journal cannot be compacted and grows on disk. Start or reconnect the missing"
        + " nodes, or retire those that are permanently lost with ./converge retire";
  }

  private static void addEntities(
      ArrayNode alarms, String kind, Map<String, ?> details, Scopes scopes) {
    details.keySet().stream()
        .sorted()
        .map(EntityKey::of)
        .filter(key -> scopes.hasEntity(key.type(), key.id()))
        .limit(ALARMS_OF_A_KIND)
        .forEach(
            key ->
                add(alarms, kind, String.valueOf(details.get(key.toString())))
                    .put("type", key.type())
                    .put("id", key.id()));
  }

  private static ObjectNode add(ArrayNode alarms, String kind, String detail) {
    return alarms.addObject().put("kind", kind).put("detail", detail);
  }
}
