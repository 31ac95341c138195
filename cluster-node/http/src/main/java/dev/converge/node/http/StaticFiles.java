package dev.converge.node.http;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The files of a web page, open to everybody. Browsers revalidate them by their ETag at each use,
 * so an upgraded node never runs with cached scripts of an older one.
 */
public final class StaticFiles {
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,64}(\\.\\w{1,16}){1,2}");
  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html; charset=UTF-8",
          "js",
          "application/javascript; charset=UTF-8",
          "css",
          "text/css; charset=UTF-8",
          "png",
          "image/png",
          "svg",
          "image/svg+xml");

  private final Function<String, Optional<byte[]>> contents;
  private final List<HttpHeader> headers;

  /**
   * Serves files.
   *
   * @param contents finds a file by its name, which never contains a path
   * @param policy their {@code Content-Security-Policy}
   */
  public StaticFiles(Function<String, Optional<byte[]>> contents, String policy) {
    this.contents = contents;
    this.headers =
        List.of(
            new HttpHeader("Cache-Control", "no-cache"),
            new HttpHeader("Vary", "Accept"),
            new HttpHeader("X-Content-Type-Options", "nosniff"),
            new HttpHeader("Referrer-Policy", "no-referrer"),
            new HttpHeader("Content-Security-Policy", policy));
  }

  /**
   * Serves one directory of the class path, relative to this package, without its subdirectories.
   */
  public static StaticFiles in(String directory, String policy) {
    return new StaticFiles(name -> resource(directory + "/" + name), policy);
  }

  /** Returns a policy that allows the node's own files and API, and inline scripts by hash. */
  public static String ownOriginOnly(String... scriptHashes) {
    return "default-src 'none'; "
        + ("script-src 'self' " + String.join(" ", scriptHashes)).strip()
        + "; style-src 'self'; connect-src 'self'; img-src 'self' data:; base-uri 'none';"
        + " form-action 'none'; frame-ancestors 'none'";
  }

  /** Reads a resource of the class path. */
  public static Optional<byte[]> resource(String path) {
    try (InputStream file = StaticFiles.class.getResourceAsStream(path)) {
      return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(path + " cannot be read", e);
    }
  }

  /** Adds a route whose last segment is the name of a file, or {@code {file}} for any. */
  public void addTo(Router router, String pattern) {
    String last = pattern.substring(pattern.lastIndexOf('/') + 1);
    router.add(
        "GET",
        pattern,
        Access.OPEN,
        call -> {
          call.onlyQuery();
          return CompletableFuture.completedFuture(
              respond(call, call.path().getOrDefault("file", last)));
        });
  }

  /**
   * Responds with a file, or with 304 if the browser has it.
   *
   * @throws Problem 404 if there is no such file
   */
  public HttpResponse respond(Call call, String name) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || !NAME.matcher(name).matches()) {
      throw missing(name);
    }
    byte[] bytes = contents.apply(name).orElseThrow(() -> missing(name));
    HttpHeader tag = Caching.tag(DocumentId.of(bytes));
    HttpResponse response = HttpResponse.create().addHeaders(headers).addHeader(tag);
    return Caching.isKnown(call.request(), tag.value())
        ? response.withStatus(304)
        : response.withBody(type, bytes);
  }

  private static Problem missing(String name) {
    return Problem.notFound("file '" + name + "' not found");
  }
}
