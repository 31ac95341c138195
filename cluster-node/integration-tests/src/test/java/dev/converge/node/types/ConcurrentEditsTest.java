package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.ClusterTestKit;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the default settings, concurrent writes that do not conflict are all kept. */
@Tag("integration")
class ConcurrentEditsTest {
  private ClusterTestKit cluster;

  @Test
  void bothSidesOfANetworkPartitionKeepTheirFieldsIncrementsAndInsertions() throws Exception {
    try (var started = ClusterTestKit.builder(2).settings("converge.documents.order {}").start()) {
      cluster = started;
      send(1, "order/a", "{'command':'patch','fields':{'paid':false,'n':10}}");
      cluster.awaitConverged();
      cluster.partition(2);
      send(1, "order/a", "{'command':'patch','fields':{'paid':true}}");
      send(2, "order/a", "{'command':'patch','fields':{'address':'Rome'}}");
      String tea = "{'command':'splice','index':0,'elements':['tea']}";
      for (int node = 1; node <= 2; node++) {
        send(
            node,
            "order/a",
            "{'command':'edit','edits':[{'op':'increment','path':'n','value':1}]}");
        send(node, "list/plain", tea);
        send(node, "list/keyed", tea, "Idempotency-Key", "request-" + node);
        send(node, "list/retried", tea, "Idempotency-Key", "request");
        // This refers to the node's own execution of the request, of which only one counts.
        send(node, "list/retried", "{'command':'splice','index':1,'elements':['cup']}");
      }
      cluster.heal();
      cluster.awaitConverged();

      for (int node = 1; node <= 2; node++) {
        assertThat(send(node, "order/a", "").path("fields"))
            .hasToString("{\"address\":\"Rome\",\"n\":12,\"paid\":true}");
        assertThat(elements(node, "plain")).isEqualTo("['tea','tea']");
        assertThat(elements(node, "keyed")).isEqualTo("['tea','tea']");
        assertThat(elements(node, "retried")).isEqualTo("['tea','cup','cup']");
      }
    }
  }

  private String elements(int node, String id) throws Exception {
    return send(node, "list/" + id, "").path("elements").toString().replace('"', '\'');
  }

  private JsonNode send(int node, String entity, String body, String... headers) throws Exception {
    String method = body.isEmpty() ? "GET" : "POST";
    var response =
        Requests.text(cluster.uri(node), method, "/v1/entities/" + entity, body, headers);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Json.read(response.body().getBytes(StandardCharsets.UTF_8)).path("state");
  }
}
