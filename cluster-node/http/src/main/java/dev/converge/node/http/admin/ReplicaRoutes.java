package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.cluster.internal.PeerHttp;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.ReplicaNames;
import dev.converge.replica.connection.Secret;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.wire.Forms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/replicas}: the replica set, its replication lag, and operators' actions on it.
 */
final class ReplicaRoutes {
  private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(15);

  private final ReplicaHost replicas;
  private final ReplicaNames names;
  private final Secret secret;

  ReplicaRoutes(ReplicaHost replicas, ReplicaNames names, Secret secret) {
    this.secret = secret;
    this.replicas = replicas;
    this.names = names;
  }

  void addTo(Router router) {
    router
        .add("GET", "/v1/replicas", Access.READ, this::view)
        .add("POST", "/v1/replicas/introduce", Access.NODE, this::introduce)
        .add("POST", "/v1/replicas/retire", Access.OPERATE, this::retire)
        .add("POST", "/v1/replicas/restore", Access.OPERATE, this::restore);
  }

  private CompletionStage<HttpResponse> view(Call call) {
    call.onlyQuery();
    return view();
  }

  private CompletionStage<HttpResponse> view() {
    return replicas
        .report()
        .thenApply(report ->
            Responses.json(
                PartitionJson.addTo(shown(report.status(), names), report.partitions())));
  }

  /** Registers the address of a node that is not configured here, so that it can join. */
  private CompletionStage<HttpResponse> introduce(Call call) {
    call.onlyQuery();
    Fields fields = call.fields();
    String name = fields.text("name");
    String remote = fields.text("remote");
    fields.end();
    if (!name.matches("[A-Za-z0-9._-]{1,64}") || !remote.matches("[^\\s/]{1,255}:\\d{1,5}")) {
      throw Problem.badRequest(
          "field 'name' must be a valid node name, and field 'remote' must be host:port");
    }
    if (!secret.accepts(name + " " + remote, call.header(PeerHttp.SIGNATURE_HEADER).orElse(""))) {
      throw new Problem(
          ProblemType.NODES_ONLY,
          "the join request from '"
              + name
              + "' is not signed with this node's converge.link.secret");
    }
    replicas.introduce(name, remote);
    return view();
  }

  private CompletionStage<HttpResponse> retire(Call call) {
    call.onlyQuery("timeout");
    Duration limit = call.duration("timeout", DEFAULT_LIMIT);
    Fields fields = call.fields();
    List<String> wanted = fields.texts("replicas");
    boolean force = fields.flag("force", false);
    fields.end();
    if (wanted.isEmpty()) {
      throw Problem.badRequest("field 'replicas' must name at least one replica");
    }
    return replicas
        .status()
        .thenCompose(status ->
            replicas.retire(members(status, wanted), force, limit).thenCompose(_ -> view()));
  }

  /** Returns the ids of the members with these display names or configured names. */
  private Set<String> members(ReplicasStatus status, List<String> wanted) {
    Set<String> found = new TreeSet<>();
    for (String name : wanted) {
      ReplicaId member = member(status, name);
      if (member.equals(status.self())) {
        throw Problem.conflict(
            "a replica cannot retire itself; use one of the remaining nodes to retire " + name);
      }
      found.add(member.toString());
    }
    return found;
  }

  private ReplicaId member(ReplicasStatus status, String name) {
    List<ReplicaId> byConfiguredName = new ArrayList<>();
    for (ReplicasStatus.Member member : status.members()) {
      if (names.display(member.replica()).equals(name)) {
        return member.replica();
      }
      if (member.replica().name().equals(name)) {
        byConfiguredName.add(member.replica());
      }
    }
    if (byConfiguredName.size() == 1) {
      return byConfiguredName.get(0);
    }
    if (ReplicaId.isValidName(name) && replicas.mayResumeRetirement(name)) {
      return ReplicaId.of(name);
    }
    throw Problem.notFound(
        "replica '"
            + name
            + "' not found in the current replica set; members: "
            + status.members().stream().map(each -> names.display(each.replica())).toList());
  }

  /** Responds once the rejoin has begun; the node then continues as a new incarnation. */
  private CompletionStage<HttpResponse> restore(Call call) {
    call.onlyQuery();
    if (call.body().length > 0) {
      call.fields().end();
    }
    return replicas
        .restored()
        .thenApply(_ ->
            Responses.json(
                    Json.object()
                        .put(
                            "detail",
                            "the local data is now treated as an outdated backup: this node rejoins as"
                                + " a new incarnation and fetches all data from its peers; GET /v1/replicas"
                                + " shows the progress"))
                .withStatus(202));
  }

  static ObjectNode shown(ReplicasStatus status, ReplicaNames names) {
    ObjectNode node =
        Json.object()
            .put("self", names.display(status.self()))
            .put("epoch", status.epoch())
            .put("phase", status.phase())
            .put("refusesWrites", status.refusesWrites());
    ArrayNode members = node.putArray("members");
    for (ReplicasStatus.Member member : status.members()) {
      ObjectNode shown =
          members
              .addObject()
              .put("replica", names.display(member.replica()))
              .put("id", member.replica().toString())
              .put("reachable", member.reachable());
      if (member.suspended()) {
        shown.put("suspended", true);
      }
      if (member.released()) {
        shown.put("released", true);
      }
      ObjectNode lag = shown.putObject("lag");
      member.lagRows().entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(row -> lag.put(names.display(row.getKey()), row.getValue()));
      shown.put(
          "promiseAgeMillis", member.promiseAgeMillis() < 0 ? null : member.promiseAgeMillis());
    }
    node.put("finalTime", status.finalTime().toString())
        .put("finalityLagMillis", status.finalityLagMillis());
    node.set("heldBackBy", shown(status.heldBackBy(), names));
    node.set("fenced", shown(status.fenced(), names));
    node.set("proposals", Json.tree(status.open()));
    // Notes that name entities appear only as alarms, which respect the scopes of a token.
    node.set(
        "notes",
        Json.tree(
            status.notes().stream()
                .filter(note -> !note.contains(ReplicasStatus.UNRECOVERED))
                .toList()));
    node.putObject("forms").put("written", Forms.CURRENT);
    return node;
  }

  private static JsonNode shown(Collection<ReplicaId> ids, ReplicaNames names) {
    return Json.tree(ids.stream().map(names::display).toList());
  }
}
