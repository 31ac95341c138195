package dev.converge.node.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The web console: a page, scripts and styles from the jar. The page asks this node's own API and
 * nothing else, and forbids the browser to load anything from elsewhere.
 */
final class Console {
  private static final StaticFiles ROOT = StaticFiles.in("web", StaticFiles.ownOriginOnly());

  private Console() {}

  static void addTo(Router router) {
    ROOT.addTo(router, "/console.js");
    ROOT.addTo(router, "/console.css");
    StaticFiles.in("web/console", StaticFiles.ownOriginOnly()).addTo(router, "/console/{file}");
  }

  /** Tells a browser, which wants the page, from a program, which accepts JSON or anything. */
  static boolean isWanted(Call call) {
    return call.prefers("text/html");
  }

  static CompletionStage<HttpResponse> page(Call call) {
    return CompletableFuture.completedFuture(ROOT.answer(call, "index.html"));
  }
}
