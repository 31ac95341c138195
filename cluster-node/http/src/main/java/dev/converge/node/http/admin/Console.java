package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Router;
import dev.converge.node.http.StaticFiles;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The web console: a page, ES modules and styles from the jar, and Preact from its WebJar. The page
 * calls only this node's API, and forbids the browser to load from elsewhere.
 */
final class Console {
  private static final String PAGE = "index.html";

  /** The version is that of {@code pom.xml} and {@code package.json}. */
  private static final String PREACT = "/META-INF/resources/webjars/preact/10.28.0/";

  private static final Map<String, String> LIBRARIES =
      Map.of(
          "preact.js", PREACT + "dist/preact.module.js",
          "preact-hooks.js", PREACT + "hooks/dist/hooks.module.js");
  private static final StaticFiles ROOT =
      StaticFiles.in("web", StaticFiles.ownOriginOnly(importMapHash()));

  private Console() {}

  static void addTo(Router router) {
    ROOT.addTo(router, "/console.js");
    ROOT.addTo(router, "/console.css");
    new StaticFiles(Console::file, StaticFiles.ownOriginOnly()).addTo(router, "/console/{file}");
    new StaticFiles(Manual.BUNDLED::file, StaticFiles.ownOriginOnly())
        .addTo(router, "/manual/{file}");
    HttpHeader contents = new HttpHeader("Location", "/manual/README.html");
    router.add(
        "GET",
        "/manual",
        Access.OPEN,
        call -> {
          call.onlyQuery();
          return CompletableFuture.completedFuture(
              HttpResponse.create().withStatus(302).addHeader(contents));
        });
  }

  private static Optional<byte[]> file(String name) {
    return StaticFiles.resource(LIBRARIES.getOrDefault(name, "web/console/" + name));
  }

  /** Hashes the page's only inline script: browsers take no import map from a file. */
  private static String importMapHash() {
    String page = new String(StaticFiles.resource("web/" + PAGE).orElseThrow(), UTF_8);
    String tag = "<script type=\"importmap\">";
    int start = page.indexOf(tag) + tag.length();
    String map = page.substring(start, page.indexOf("</script>", start));
    return "'sha256-" + Base64.getEncoder().encodeToString(Sha256.of(map.getBytes(UTF_8))) + "'";
  }

  /**
   * Distinguishes a browser, which wants the page, from a program, which accepts JSON or anything.
   */
  static boolean isWanted(Call call) {
    return call.prefers("text/html");
  }

  static CompletionStage<HttpResponse> page(Call call) {
    return CompletableFuture.completedFuture(ROOT.respond(call, PAGE));
  }
}
