package dev.converge.node.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.health.Cause;
import dev.converge.node.health.DiskSpace;
import dev.converge.node.health.Health;
import dev.converge.node.http.Described;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Router;
import dev.converge.node.http.server.OpenApi;
import dev.converge.node.members.ClusterView;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StatusRoutesTest {
  private static final ReplicaId SELF = ReplicaId.of("a");
  private static final EntitiesStatus ENTITIES =
      new EntitiesStatus(
          0,
          1,
          0,
          Map.of("cart/mine/1", "row 3"),
          Map.of("cart/new", 2L),
          Map.of("cart/odd", "hashes"),
          Map.of("cart/late", List.of("b:1")),
          1,
          Map.of("cart/hooked a:1", "away"));
  private static final NodeState STATE =
      new NodeState(
          SELF,
          new Health(
              Map.of(Cause.DATABASE_UNAVAILABLE, "no route to db.internal"),
              Optional.of(new DiskSpace(5, 100)),
              Map.of(),
              Optional.of("the store takes about 300 of 512 MiB of heap")),
          new ClusterView("a", null, List.of(), List.of("b")),
          VersionVector.empty(),
          ENTITIES,
          0,
          0,
          Map.of(
              "b",
              new PeerStatus(
                  "b",
                  true,
                  null,
                  VersionVector.empty(),
                  0,
                  1,
                  0,
                  false,
                  0,
                  0,
                  0,
                  0,
                  new PeerStatus.Saturation(100, 57.25))),
          List.of(new LinkReport(LinkReport.Kind.DAMAGED, "b", SELF, 1, "hash")),
          Optional.empty(),
          Optional.empty(),
          new TypesStatus(
              List.of(new TypesStatus.Difference("cart", "b", "revision 2", "revision 1")),
              Map.of("cart/old", "no migration")));

  @Test
  void alarmsNameTheirEntitiesAsFarAsTheTokenIsForThem() throws Exception {
    Router router = new Router();
    new StatusRoutes(
            () -> CompletableFuture.completedFuture(STATE),
            Set::of,
            new ReplicaNames(List.of(SELF)),
            () -> List.of("scopes are not required"),
            "")
        .addTo(router);
    OpenApi.addTo(router, new HostedTypes(List.of()), AccessRules.NONE);
    try (Requests requests = new Requests(router)) {
      JsonNode status = requests.call("GET", "/v1/status", "").body();
      new Described(requests.call("GET", OpenApi.PATH, "").body())
          .check("GET", "/v1/status", 200, status);
      assertThat(status.findValuesAsText("kind"))
          .containsExactly(
              "database-unavailable",
              "disk-low",
              "store-large",
              "damaged",
              "incompatible",
              "differing",
              "too-late",
              "parked",
              "link-narrow",
              "hook",
              "link-damaged");
      assertThat(status.at("/typeDifferences/0/there").asText()).isEqualTo("revision 1");
      assertThat(status.path("notReady").asText()).isEqualTo("database-unavailable");
      assertThat(status.toString()).contains("db.internal", "scopes are not required");
      assertThat(status.toString())
          .contains("wrote 100.0 rows per second and the link carried 57.3");

      requests.who =
          new Principal(
              "shop", Role.READ, new Scopes(List.of(), List.of("cart:mine")), Optional.empty());
      JsonNode narrow = requests.call("GET", "/v1/status", "").body();
      assertThat(narrow.toString()).doesNotContain("db.internal", "scopes are not required");
      assertThat(narrow.findValuesAsText("kind"))
          .containsExactly(
              "database-unavailable", "disk-low", "store-large", "damaged", "link-narrow");
      assertThat(narrow.at("/alarms/3"))
          .hasToString(
              "{\"kind\":\"damaged\",\"detail\":\"row 3\",\"type\":\"cart\",\"id\":\"mine/1\"}");
    }
  }

  @Test
  void anAlarmSaysThatTheJournalGrowsOnceANodeHasBeenAwayForMinutes() throws Exception {
    assertThat(alarmsAfter(Duration.ofMinutes(4))).noneMatch(text -> text.contains("journal"));
    assertThat(alarmsAfter(Duration.ofMinutes(90)))
        .filteredOn(text -> text.contains("journal"))
        .singleElement()
        .asString()
        .contains("90 minutes", "waiting for b", "grows on disk", "./converge retire");
  }

  private static List<String> alarmsAfter(Duration absence) throws Exception {
    ReplicaId away = ReplicaId.of("b");
    ReplicasStatus set =
        new ReplicasStatus(
            SELF,
            0,
            "active",
            null,
            List.of(),
            HybridTimestamp.ZERO,
            absence.toMillis(),
            List.of(away),
            List.of(),
            List.of(),
            List.of());
    NodeState state =
        new NodeState(
            SELF,
            new Health(Map.of(), Optional.empty()),
            STATE.cluster(),
            STATE.held(),
            ENTITIES,
            0,
            0,
            Map.of(),
            List.of(),
            Optional.of(set),
            Optional.empty(),
            STATE.types());
    Router router = new Router();
    new StatusRoutes(
            () -> CompletableFuture.completedFuture(state),
            Set::of,
            new ReplicaNames(List.of(SELF, away)),
            List::of,
            "")
        .addTo(router);
    try (Requests requests = new Requests(router)) {
      return requests.call("GET", "/v1/status", "").body().findValuesAsText("detail");
    }
  }
}
