package dev.converge.examples.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.cli.local.DevUsers.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The committed build in {@code dist} next to the class {@code application}. */
record ApplicationFiles(Class<?> application, URI node) {
  /** The node's URL in the build's {@code index.html}. */
  private static final Pattern DEFAULT_NODE = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

  private static final String INDEX = "/index.html";
  private static final Pattern FILE = Pattern.compile("/[\\w-]+\\.(\\w+)");
  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  Optional<Response> find(String path) {
    Matcher name = FILE.matcher(path.equals("/") ? INDEX : path);
    if (!name.matches()) {
      return Optional.empty();
    }
    try (InputStream stream = application.getResourceAsStream("dist" + name.group())) {
      if (stream == null) {
        return Optional.empty();
      }
      String content = new String(stream.readAllBytes(), UTF_8);
      if (name.group().equals(INDEX)) {
        content = DEFAULT_NODE.matcher(content).replaceFirst(node.toString());
      }
      return Optional.of(
          new Response(200, MEDIA_TYPES.getOrDefault(name.group(1), "text/plain"), content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
