package dev.converge.node.http.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Compression;
import dev.converge.node.http.Accept;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Router;
import dev.converge.node.http.StaticFiles;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.ContentEncoding;
import org.apache.pekko.http.javadsl.model.headers.HttpEncodings;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The files of {@code edge/js}: the client for browsers, and the page {@code /notes/}. */
final class NotesRoutes {
  private static final String POLICY = StaticFiles.ownOriginOnly();
  private static final StaticFiles PAGE = StaticFiles.in("edge/notes", POLICY);
  private static final StaticFiles PLAIN = new StaticFiles(NotesRoutes::clientModule, POLICY);
  private static final StaticFiles PACKED =
      new StaticFiles(name -> clientModule(name).map(Compression::pack), POLICY);

  private NotesRoutes() {}

  static void addTo(Router router) {
    router.add("GET", "/client/{file}", Access.OPEN, call -> completedFuture(module(call)));
    router.add("GET", "/notes", Access.OPEN, call -> completedFuture(page(call)));
    PAGE.addTo(router, "/notes/{file}");
  }

  /** Returns a module as esbuild built it, or its source if it is a part of {@code index.js}. */
  static Optional<byte[]> clientModule(String name) {
    return StaticFiles.resource("edge/bundle/" + name)
        .or(() -> StaticFiles.resource("edge/client/" + name));
  }

  /** Redirects to the final slash, which relative links and the service worker's scope need. */
  private static HttpResponse page(Call call) {
    call.onlyQuery();
    return call.request().getUri().path().endsWith("/")
        ? PAGE.respond(call, "index.html")
        : HttpResponse.create()
            .withStatus(StatusCodes.MOVED_PERMANENTLY)
            .addHeader(RawHeader.create("Location", "notes/"));
  }

  private static HttpResponse module(Call call) {
    call.onlyQuery();
    HttpResponse response =
        (Accept.takesGzip(call.request()) ? PACKED : PLAIN)
            .respond(call, call.path().getOrDefault("file", ""))
            .addHeader(RawHeader.create("Vary", "Accept-Encoding"));
    boolean isPacked =
        response.entity() instanceof HttpEntity.Strict body
            && Compression.isPacked(body.getData().toArray());
    return isPacked ? response.addHeader(ContentEncoding.create(HttpEncodings.GZIP)) : response;
  }
}
