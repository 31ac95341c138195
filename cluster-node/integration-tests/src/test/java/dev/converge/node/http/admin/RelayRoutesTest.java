package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.http.Access;
import dev.converge.node.http.DescribedResponses;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.auth.Listening;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The relay in front of a peer that writes down what it is asked. */
@Tag(DescribedResponses.STUBS)
@Tag("blocked-common-pool")
class RelayRoutesTest {
  private final Router router = new Router();
  private final Requests requests = new Requests(router);
  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "relay");
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final com.sun.net.httpserver.HttpServer peer;
  private volatile String answer = "{\"detail\":\"no\"}";

  RelayRoutesTest() throws IOException {
    peer =
        com.sun.net.httpserver.HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    peer.createContext("/", this::refuse);
    peer.start();
    Router.Handler here = call -> CompletableFuture.completedFuture(Responses.noContent());
    router
        .add("POST", "/v1/data/{key}", Access.WRITE, here)
        .add("POST", "/v1/replicas/introduce", Access.NODE, here);
    Endpoint http = new Endpoint("127.0.0.1", peer.getAddress().getPort());
    Optional<Peer> b = Optional.of(new Peer("b", http, http));
    new RelayRoutes(
            system,
            NodeConfig.builder("a").build(),
            AccessGuard.NONE,
            name -> b.filter(known -> known.name().equals(name)))
        .addTo(router);
  }

  private void refuse(HttpExchange exchange) throws IOException {
    try (exchange) {
      asked.add(
          exchange.getRequestURI()
              + " "
              + exchange.getRequestHeaders().getFirst("Authorization")
              + " "
              + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      exchange.sendResponseHeaders(403, 0);
      exchange.getResponseBody().write(answer.getBytes(UTF_8));
    }
  }

  @AfterEach
  void close() {
    peer.stop(0);
    system.terminate();
    requests.close();
  }

  @Test
  void thePeerGetsTheCallersTokenAndHasTheLastWord() throws Exception {
    try (Listening node = new Listening(router, NodeConfig.builder("a").build().httpAccess(), "")) {
      assertThat(
              node.send("POST", "/v1/nodes/b/data/..%2Fx%3F", "{}", "Authorization", "Bearer t")
                  .body())
          .isEqualTo(answer);
      assertThat(node.send("POST", "/v1/nodes/b/data/k", "{}").statusCode()).isEqualTo(403);
    }
    assertThat(asked).containsExactly("/v1/data/..%2Fx%3F Bearer t {}", "/v1/data/k null {}");
    assertThat(router.access("POST", "/v1/nodes/{node}/data/{key}")).hasValue(Access.WRITE);
  }

  @Test
  void nothingButListedRoutesOfConfiguredPeersLeavesTheNode() throws Exception {
    assertThat(post("a/data/k").status()).isEqualTo(204);
    assertThat(post("c/data/k").detail()).contains("add it to converge.peers");
    assertThat(post("b/replicas/introduce").status()).isEqualTo(404);
    assertThat(post("b/data/..").status()).isEqualTo(400);
    assertThat(post("b/data/k?write=all").status()).isEqualTo(400);
    assertThat(post("b/data/k", "Idempotency-Key", "once").detail()).contains("cannot be relayed");
    assertThat(asked).isEmpty();
  }

  @Test
  void aLargeAnswerIsNotHeldInMemory() throws Exception {
    answer = "x".repeat(3 << 20);
    assertThat(post("b/data/k").status()).isEqualTo(413);
  }

  private Answer post(String path, String... headers) throws Exception {
    return requests.call("POST", "/v1/nodes/" + path, "{}", headers);
  }
}
