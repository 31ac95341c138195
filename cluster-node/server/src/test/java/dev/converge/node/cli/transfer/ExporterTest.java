package dev.converge.node.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.converge.client.ConvergeClient;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An export that finds no entities must say so if the token is the reason. */
class ExporterTest {
  private static final JsonNode NO_ENTITIES = Json.object().set("entities", Json.array());

  private final StringWriter output = new StringWriter();

  @Test
  void scopesAlsoApplyToAUserWithThousandsOfGroups() {
    ObjectNode user = Json.object().put("role", "write");
    user.putArray("types").add("note");
    for (int group = 0; group < 10_000; group++) {
      user.withArray("groups").add("team:" + group);
    }
    assertThatThrownBy(() -> export(Map.of("/v1/session", user, "/v1/entities", NO_ENTITIES)))
        .hasMessageContaining("the token has only the scopes [note]");
  }

  @Test
  void behindAProxyThatHidesTheSessionTheExportSaysThatItMayBeLimited() throws IOException {
    export(Map.of("/v1/entities", NO_ENTITIES));
    assertThat(output.toString()).contains("may be limited by the token's access");
  }

  private void export(Map<String, JsonNode> routes) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    routes.forEach((path, body) ->
        server.createContext(
            path,
            exchange -> {
              exchange.sendResponseHeaders(200, 0);
              exchange.getResponseBody().write(Json.write(body));
              exchange.close();
            }));
    server.start();
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (ConvergeClient client = ConvergeClient.of(url)) {
      Endpoint endpoint =
          new Endpoint(
              client,
              "the node",
              "cart",
              Fixtures.description(new CartType()),
              Duration.ZERO,
              Fixtures.terminal(output, true));
      new Exporter(endpoint, "", Optional.empty())
          .writeTo(new StringWriter(), FileFormat.JSONL, false);
    } finally {
      server.stop(0);
    }
  }
}
