package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.http.StaticFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the node's manual as files that a browser can open without a node, for the archive. For
 * Converge's own build; not part of the API.
 */
public final class ManualExport {
  private ManualExport() {}

  /** Takes the directory {@code docs}, which gives the files' names, and the output directory. */
  public static void main(String[] args) throws IOException {
    Path output = Files.createDirectories(Path.of(args[1]));
    List<String> names = new ArrayList<>(Manual.BUNDLED.redirects().keySet());
    names.add("CHANGELOG.md");
    try (Stream<Path> files = Files.walk(Path.of(args[0]))) {
      files.forEach(file -> names.add(file.toFile().getName()));
    }
    for (String source : names) {
      String name = source.replaceFirst("\\.md$", ".html");
      Optional<byte[]> file = Manual.BUNDLED.file(name);
      if (file.isPresent()) {
        Files.write(
            output.resolve(name), name.endsWith(".html") ? offline(file.get()) : file.get());
      }
    }
    for (String name : List.of("design.css", "manual.css", "logo.svg")) {
      Files.write(output.resolve(name), StaticFiles.resource("web/console/" + name).orElseThrow());
    }
  }

  private static byte[] offline(byte[] page) {
    return new String(page, UTF_8)
        .replaceFirst("<script .*\n", "") // Browsers load no modules from files.
        .replace(" href=\"/console/", " href=\"")
        .replace(" href=\"/\"", " href=\"README.html\"")
        .getBytes(UTF_8);
  }
}
