package dev.converge.node.http.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.internal.Compression;
import dev.converge.node.http.Accept;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Router;
import dev.converge.node.http.StaticFiles;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import java.util.Optional;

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
    return call.request().target().path().endsWith("/")
        ? PAGE.respond(call, "index.html")
        : HttpResponse.create().withStatus(301).addHeader(new HttpHeader("Location", "notes/"));
  }

  private static HttpResponse module(Call call) {
    call.onlyQuery();
    HttpResponse response =
        (Accept.takesGzip(call.request()) ? PACKED : PLAIN)
            .respond(call, call.path().getOrDefault("file", ""))
            .addHeader(new HttpHeader("Vary", "Accept-Encoding"));
    boolean isPacked =
        response.body() instanceof Body.Strict body && Compression.isPacked(body.data());
    return isPacked ? response.addHeader(HttpHeader.GZIP) : response;
  }
}
