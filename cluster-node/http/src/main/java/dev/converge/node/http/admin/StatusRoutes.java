package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Access;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.Alarms;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.metrics.StuckWork;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.peer.PeerStatus;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code GET /v1/status}: a node's links, lag and alarms in one document. It names the entities
 * that the metrics only count.
 */
final class StatusRoutes {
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
    addTo(router, new Alarms(new StuckWork()), _ -> {});
  }

  /**
   * Adds the route.
   *
   * @param amend extends each response
   */
  void addTo(Router router, Alarms alarms, Consumer<ObjectNode> amend) {
    router.add(
        "GET",
        "/v1/status",
        Access.READ,
        call -> {
          call.onlyQuery();
          return states
              .get()
              .thenApply(state -> {
                ObjectNode status = shown(state, call.who().scopes());
                status.set("alarms", alarms.of(state, call.who().scopes(), names::display));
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
    return node.set("warnings", Json.tree(scopes.isAll() ? warnings.get() : List.of()));
  }
}
