package dev.converge.benchmarks;

import dev.converge.node.config.TlsConfig;
import dev.converge.node.security.NodeTls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBuilder;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.function.Function;

/**
 * The least that a server on Pekko HTTP can do, in a process of its own: answers a GET with JSON as
 * long as a node's answer to {@code GET /v1/data/{key}}, and a POST with its body. Reads neither
 * path nor JSON. What a node takes beyond it is the node's.
 */
final class PekkoEcho {
  private static final byte[] ANSWER =
      "{\"key\":\"read\",\"type\":\"gcounter\",\"value\":100}".getBytes(StandardCharsets.UTF_8);
  private static final long BODY_MILLIS = 10_000;

  private PekkoEcho() {}

  /**
   * Listens until its standard input ends. Arguments: the port; for TLS also the files of
   * certificate, key and authority.
   */
  public static void main(String[] args) throws Exception {
    ActorSystem system = ActorSystem.create("echo");
    Function<HttpRequest, CompletionStage<HttpResponse>> handler =
        request ->
            request.method().value().equals("GET")
                ? CompletableFuture.completedFuture(answer(ANSWER))
                : body(request, system).thenApply(body -> answer(body.getData().toArray()));
    ServerBuilder server = Http.get(system).newServerAt("127.0.0.1", Integer.parseInt(args[0]));
    if (args.length > 1) {
      NodeTls tls =
          NodeTls.of(
              new TlsConfig(
                  Path.of(args[1]),
                  Path.of(args[2]),
                  Path.of(args[3]),
                  Duration.ofHours(1),
                  Set.of()));
      server = server.enableHttps(ConnectionContext.httpsServer(tls::serverForAll));
    }
    server.bind(handler).toCompletableFuture().join();
    System.out.println("READY");
    while (System.in.read() >= 0) {
      // until the parent closes it
    }
    System.exit(0);
  }

  /**
   * Returns the body without waiting if it came with the request, as most do; waiting would cost a
   * thread each time.
   */
  private static CompletionStage<HttpEntity.Strict> body(HttpRequest request, ActorSystem system) {
    return request.entity() instanceof HttpEntity.Strict strict
        ? CompletableFuture.completedFuture(strict)
        : request.entity().toStrict(BODY_MILLIS, system);
  }

  private static HttpResponse answer(byte[] body) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body);
  }
}
