package dev.converge.node.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The jars of all modules' packages, from their source directories. */
class PackagesTest {
  private static final Path ROOT = Path.of("../..");
  private static final String SOURCES = "/src/main/java/";
  private static final Set<String> NOT_SOURCES = Set.of("target", "node_modules", "data", "test");

  /** The directories with source files, by their paths from the root. */
  private static final Set<String> DIRECTORIES = new TreeSet<>();

  @BeforeAll
  static void find() throws IOException {
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = directory.getFileName().toString();
            boolean isSkipped =
                !directory.equals(ROOT)
                    && !path(directory).contains(SOURCES)
                    && (name.startsWith(".") || NOT_SOURCES.contains(name));
            return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".java") && path(file.getParent()).contains(SOURCES)) {
              DIRECTORIES.add(path(file.getParent()));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    assertThat(DIRECTORIES).contains("crdt" + SOURCES + "dev/converge/crdt");
  }

  private static String path(Path directory) {
    return ROOT.relativize(directory).toString().replace('\\', '/');
  }

  /** ARCHITECTURE.md names the released classes that force these. */
  @Test
  void only_the_packages_of_released_api_span_two_jars() {
    Set<String> seen = new HashSet<>();
    Set<String> split = new TreeSet<>();
    for (String directory : DIRECTORIES) {
      String name = directory.substring(directory.indexOf(SOURCES) + SOURCES.length());
      if (!seen.add(name)) {
        split.add(name.replace('/', '.'));
      }
    }
    assertThat(split).containsExactly("dev.converge.node.entity", "dev.converge.pekko");
  }

  /** Returns the packages of docs/api.txt. */
  static List<String> api() throws IOException {
    return Files.readAllLines(ROOT.resolve("docs/api.txt")).stream()
        .filter(line -> line.matches("dev[.a-z]+"))
        .toList();
  }

  @Test
  void each_package_says_whether_it_is_api() throws IOException {
    List<String> api = api();
    for (String directory : DIRECTORIES) {
      String name =
          directory.substring(directory.indexOf(SOURCES) + SOURCES.length()).replace('/', '.');
      if (name.matches(".*\\.(internal|replica)\\b.*")) {
        assertThat(api).doesNotContain(name);
      } else if (!directory.matches("(examples|benchmarks|language-tests)/.*|.*runtime.*/pekko")) {
        // The entity module describes the package that it shares with the runtime.
        assertThat(ROOT.resolve(directory).resolve("package-info.java"))
            .content(UTF_8)
            .contains(
                api.contains(name)
                    ? "This package is part of the API."
                    : "This package is internal.");
      }
    }
  }
}
