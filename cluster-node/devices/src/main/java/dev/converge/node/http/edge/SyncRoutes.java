package dev.converge.node.http.edge;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.internal.Compression;
import dev.converge.node.http.Accept;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.http.message.RequestContent;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.Gateway;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * {@code /v1/sync}: messages of devices by POST, over a WebSocket, or as Server-Sent Events; see
 * {@code edge/protocol/PROTOCOL.md}. An anonymous caller could claim to be any device, so it is
 * served only from the same machine.
 */
final class SyncRoutes {
  private static final String SESSION = "X-Session-Id";

  private final Gateway gateway;
  private final Connections connections;
  private final int maxConnections;
  private final SyncMetrics metrics;
  private final SyncSocket sockets;
  private final SyncEvents events;

  SyncRoutes(
      Gateway gateway,
      Connections connections,
      int maxConnections,
      CallerQuota bytes,
      SyncMetrics metrics,
      ActorSystem<?> system) {
    this.gateway = gateway;
    this.connections = connections;
    this.maxConnections = maxConnections;
    this.metrics = metrics;
    this.sockets = new SyncSocket(gateway, connections, bytes, metrics, system);
    this.events = new SyncEvents(gateway, metrics);
  }

  void addTo(Router router) {
    // The gateway refuses a reader's writes one by one.
    router.add("POST", RoutePaths.SYNC, Access.READ, this::respond);
    router.add("GET", RoutePaths.SYNC, Access.READ, this::openStream);
  }

  private CompletionStage<HttpResponse> respond(Call call) {
    call.onlyQuery();
    admit(call);
    long length = call.request().content().length();
    metrics.bytes("up", "sent", length == RequestContent.UNKNOWN ? call.body().length : length);
    boolean takesGzip = Accept.takesGzip(call.request());
    return connections
        .deviceRequest(gateway.respond(call.header(SESSION), call.who(), call.body()))
        .thenApply(message -> {
          byte[] sent = takesGzip ? Compression.pack(message) : message;
          metrics.sent(message.length, sent.length);
          HttpResponse response = HttpResponse.create().withBody(MediaTypes.JSON, sent);
          return Compression.isPacked(sent) ? response.addHeader(HttpHeader.GZIP) : response;
        });
  }

  private CompletionStage<HttpResponse> openStream(Call call) {
    admit(call);
    connections.checkRoom(call.share().caller());
    return call.request().isWebSocket() ? completedFuture(sockets.accept(call)) : events.open(call);
  }

  private void admit(Call call) {
    if (call.who().isAnybody() && !isFromHere(call.request())) {
      throw new Problem(
          ProblemType.LOCAL_ONLY,
          "syncing from another machine requires a token; create one with ./converge token create");
    }
    int limit = connections.limitFor(call.share().caller(), maxConnections);
    if (connections.devices() >= limit) {
      throw Problem.tooMany(
          limit
              + " devices are already connected to this node; use another node or raise"
              + " converge.edge.max-connections");
    }
  }

  static boolean isFromHere(HttpRequest request) {
    return request.address().filter(address -> address.isLoopbackAddress()).isPresent();
  }
}
