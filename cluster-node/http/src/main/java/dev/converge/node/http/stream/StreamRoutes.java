package dev.converge.node.http.stream;

import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Router;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.entity.EntityHost;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.store.DistributedData;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * {@code GET /v1/stream}: a WebSocket, over which a client subscribes to many keys and entities. A
 * slow client gets only the newest state of each subscription.
 */
final class StreamRoutes {
  private final DistributedData store;
  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Connections connections;
  private final Executor executor;

  StreamRoutes(
      DistributedData store,
      EntityHost entities,
      HostedTypes types,
      RuleCheck rules,
      Connections connections,
      Executor executor) {
    this.store = store;
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.connections = connections;
    this.executor = executor;
  }

  void addTo(Router router) {
    router.add("GET", "/v1/stream", Access.READ, this::stream);
  }

  private CompletionStage<HttpResponse> stream(Call call) {
    call.onlyQuery();
    if (!call.request().isWebSocket()) {
      throw new Problem(
              ProblemType.UPGRADE_REQUIRED,
              "this route requires a WebSocket; connect with ws:// or wss://")
          .withHeader(new HttpHeader("Upgrade", "websocket"))
          .withHeader(new HttpHeader("Connection", "upgrade"));
    }
    boolean numbersAsText = NumbersAsText.isWanted(call);
    StreamSession session =
        new StreamSession(store, entities, types, rules, call.who(), call.share());
    return CompletableFuture.completedFuture(
        connections.webSocket(
            call,
            socket -> StreamSocket.start(socket, session, call.share(), numbersAsText, executor)));
  }
}
