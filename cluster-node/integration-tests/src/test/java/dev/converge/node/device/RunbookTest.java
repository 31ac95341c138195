package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static dev.converge.node.device.OneGateway.settle;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.json.Json;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of {@code docs/fleets.md} for devices that are too old or stuck, with real clients. */
@Tag("integration")
class RunbookTest {
  private static final JsonNode INCREMENT = Json.object().put("command", "increment");
  private static OneGateway gateway;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    gateway = new OneGateway(folder);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static String listed(String device) throws Exception {
    return gateway.call("GET", "/v1/devices/" + device, "").toString().replace("\"", "");
  }

  private static int count(String id) throws Exception {
    return gateway.call("GET", "/v1/entities/counter/" + id, "").at("/state/value").asInt();
  }

  private static EdgeConfig enrolVan(String scopes) throws Exception {
    String body = "{'device':'van'," + scopes + "}";
    return gateway
        .device("van")
        .credential(
            gateway.call("POST", "/v1/devices", body.replace('\'', '"')).get("token").asText());
  }

  private static void awaitError(EdgeClient device, String part) {
    await(() -> String.valueOf(device.sync().join().error()).contains(part));
  }

  @Test
  void an_old_application_is_prompted_and_its_writes_go_out_after_the_upgrade() throws Exception {
    EdgeConfig old = gateway.device("till-3").client("till/2.3.1");
    try (EdgeClient till = EdgeClient.open(old)) {
      await(() -> till.stopped().isPresent());
      assertThat(till.stopped().orElseThrow().detail())
          .isEqualTo("Install till 2.4 or newer; your changes are kept.");
      till.entity("counter", "sales").write(INCREMENT);
      till.resume();
      await(() -> till.stopped().isPresent());
    }
    assertThat(listed("till-3"))
        .contains("client:till/2.3.1", "code:upgrade-required", "pending:1");
    assertThat(count("sales")).isZero();
    try (EdgeClient till = EdgeClient.open(old.client("till/2.4"))) {
      settle(till);
    }
    assertThat(listed("till-3")).contains("client:till/2.4", "pending:0").doesNotContain("problem");
    assertThat(count("sales")).isOne();
  }

  @Test
  void a_device_with_a_replaced_token_or_narrow_scopes_goes_on_when_it_is_enrolled_again()
      throws Exception {
    EdgeConfig replaced = enrolVan("'types':['counter']");
    EdgeConfig narrow = enrolVan("'types':['note']");
    try (EdgeClient van = EdgeClient.open(replaced)) {
      van.entity("counter", "stops").write(INCREMENT);
      awaitError(van, "returned 401");
    }
    assertThat(listed("van")).doesNotContain("lastSeen");
    try (EdgeClient van = EdgeClient.open(narrow)) {
      settle(van);
    }
    assertThat(listed("van")).contains("lastRefusal:{code:not-allowed", "stops", "pending:0");
    try (EdgeClient van = EdgeClient.open(enrolVan("'types':['counter']"))) {
      van.queue().again(van.queue().all().get(0).number());
      settle(van);
    }
    assertThat(count("stops")).isOne();
  }
}
