package dev.converge.node.cli.project;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds Converge's jars in a package or a checkout, including those that the server does not run.
 */
final class Libraries {
  private final List<Path> directories = new ArrayList<>();

  /** Searches the installation that contains the server's jar. */
  Libraries(Path serverJar) {
    Path home = serverJar.resolve("..").normalize();
    if (home.endsWith(Path.of("cluster-node", "server", "target"))) {
      for (Path module : subdirectories(home.resolve("../../..").normalize())) {
        directories.add(module.resolve("target"));
        subdirectories(module).forEach(nested -> directories.add(nested.resolve("target")));
      }
    } else {
      directories.addAll(List.of(home, home.resolveSibling("sdk")));
    }
  }

  static Libraries ofThisInstallation() throws IOException {
    try {
      return new Libraries(
          Path.of(Libraries.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    } catch (URISyntaxException e) {
      throw new IOException("cannot locate Converge's jars", e);
    }
  }

  Optional<Path> find(String file) {
    return directories.stream()
        .map(in -> in.resolve(file))
        .filter(Files::isRegularFile)
        .findFirst();
  }

  /** Treats an unreadable directory, such as another user's data, as empty. */
  private static List<Path> subdirectories(Path directory) {
    File[] found = directory.toFile().listFiles(File::isDirectory);
    return found == null ? List.of() : Stream.of(found).map(File::toPath).sorted().toList();
  }
}
