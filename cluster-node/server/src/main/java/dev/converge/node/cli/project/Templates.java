package dev.converge.node.cli.project;

import dev.converge.node.cli.common.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** The templates' files. They are in the examples' jar, which embedded nodes do not need. */
final class Templates {
  private Templates() {}

  /** Copies the files of a template into a directory. */
  static void copy(String name, Path target) throws IOException, CommandFailedException {
    URI source = URI.create(locate(name).toString());
    if (source.getScheme().equals("jar")) {
      try (FileSystem jar = FileSystems.newFileSystem(source, Map.of())) {
        copyTree(jar.provider().getPath(source), target);
      }
    } else {
      copyTree(Path.of(source), target);
    }
  }

  static byte[] read(String name) throws IOException, CommandFailedException {
    try (InputStream stream = locate(name).openStream()) {
      return stream.readAllBytes();
    }
  }

  private static URL locate(String name) throws CommandFailedException {
    URL url = Templates.class.getResource("/dev/converge/templates/" + name);
    if (url == null) {
      throw new CommandFailedException(
          ("The template " + name + " is missing, because converge-examples is not on the class")
              + " path. Use the converge script of a checkout or a package.");
    }
    return url;
  }

  private static void copyTree(Path source, Path target) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(source.relativize(file).toString()).toAbsolutePath();
        Files.createDirectories(copy.getParent());
        Files.write(copy, Files.readAllBytes(file));
      }
    }
  }
}
