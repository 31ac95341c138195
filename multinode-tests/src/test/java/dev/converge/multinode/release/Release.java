package dev.converge.multinode.release;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A former release's preserved jars and data. */
final class Release {
  /** The first one, by its commit. */
  static final Release FIRST = new Release("3b84951");

  /** The first one with devices. */
  static final Release WITH_DEVICES = new Release("a01615c7");

  /** The last one. */
  static final Release LAST = new Release("5a07fdc5");

  private final String name;
  private final @Nullable Path lib;

  Release(String name) {
    this(name, null);
  }

  private Release(String name, @Nullable Path lib) {
    this.name = name;
    this.lib = lib;
  }

  /** Returns a version of which nothing is kept, but whose jars are in a folder. */
  static Release in(Path lib) {
    return new Release(lib.toString(), lib);
  }

  /** Returns one of the release's files. */
  Path file(String path) {
    try {
      return Path.of(Release.class.getResource("/release/" + name + "/" + path).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the release's own jars. */
  List<Path> jars() {
    try (Stream<Path> files = Files.list(lib == null ? file("lib") : lib)) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a test class on the release's jars, and returns its output. Fails if the program does. */
  String run(Path folder, Class<?> main, String... arguments) throws Exception {
    Path output = Files.createTempFile(folder, main.getSimpleName(), ".log");
    Path tests = Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> command = Stream.concat(Stream.of(main.getName()), Stream.of(arguments)).toList();
    Process process = java(output, List.of(tests), command);
    try {
      if (process.waitFor() != 0) {
        throw new AssertionError(main.getSimpleName() + " failed:\n" + Files.readString(output));
      }
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Starts {@code java} with the release's jars, the libraries of others from this test's class
   * path, and {@code more}. The test kit stays out: it is of another version of Pekko, and a node
   * refuses to start with two.
   *
   * @param arguments the main class and its arguments
   */
  Process java(Path output, List<Path> more, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx384m"));
    command.addAll(arguments);
    ProcessBuilder process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    process.environment().put("CLASSPATH", classPath(more));
    return process.start();
  }

  String classPath(List<Path> more) {
    Stream<String> libraries =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar"))
            .filter(entry -> !entry.matches(".*/(converge|pekko-multi-node-testkit)[^/]*"));
    // These two add services and settings that need libraries which a node does not have.
    Stream<Path> own =
        jars().stream().filter(jar -> !jar.toString().matches(".*-(spring|distributed)-[^/]*"));
    return Stream.concat(Stream.concat(own, more.stream()).map(Path::toString), libraries)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
