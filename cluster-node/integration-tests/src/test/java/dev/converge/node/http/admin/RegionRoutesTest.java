package dev.converge.node.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.RegionView;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.replica.remote.Region.WorkerState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegionRoutesTest {
  private static final RegionView ONE_IS_DOWN =
      RegionView.of(
          "eu",
          "eu-1",
          2,
          List.of(
              new WorkerState("eu-1", 1, "Up", true, List.of(0), Map.of()),
              new WorkerState("eu-2", 2, "Up", false, List.of(1), Map.of())));

  private static Requests requests(Optional<RegionView> view) {
    Router router = new Router();
    new RegionRoutes(() -> view).addTo(router);
    return new Requests(router);
  }

  private static String quoted(JsonNode json) {
    return json.toString().replace('"', '\'');
  }

  @Test
  void aNodeThatIsNotAWorkerSaysSo() throws Exception {
    try (Requests requests = requests(Optional.empty())) {
      Requests.Answer response = requests.call("GET", "/v1/region", "");

      assertThat(response.status()).isEqualTo(404);
      assertThat(response.detail()).contains("not a worker", "converge.region.name");
    }
  }

  @Test
  void aLostWorkerIsListedAndOnlyATokenWithoutScopesSeesReasons() throws Exception {
    try (Requests requests = requests(Optional.of(ONE_IS_DOWN))) {
      JsonNode region = requests.call("GET", "/v1/region", "").body();
      assertThat(quoted(region.at("/workers/1")))
          .isEqualTo("{'worker':'eu-2','status':'Up','reachable':false,'partitions':[1]}");
      assertThat(region.findValuesAsText("health")).containsExactly("available", "unhosted");
      assertThat(region.at("/partitions/1/reason").asText()).contains("eu-2 is unreachable");

      requests.who =
          new Principal(
              "shop", Role.READ, new Scopes(List.of(), List.of("cart:mine")), Optional.empty());
      assertThat(quoted(requests.call("GET", "/v1/region", "").body().at("/partitions/1")))
          .isEqualTo("{'partition':1,'host':null,'health':'unhosted'}");
    }
  }

  @Test
  void theStatusNamesTheHosts() {
    ObjectNode status = Json.object();
    status.putArray("partitions").addObject().put("partition", 0);
    status.withArrayProperty("partitions").addObject().put("partition", 1);

    RegionRoutes.addToStatus(status, ONE_IS_DOWN);

    assertThat(quoted(status.path("partitions")))
        .isEqualTo("[{'partition':0,'host':'eu-1'},{'partition':1}]");
  }
}
