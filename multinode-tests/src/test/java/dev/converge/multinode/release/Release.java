package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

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

/** A former release's preserved data, and its jars, which {@code release-jars} provides. */
final class Release {
  /** The first one, by its commit. */
  static final Release FIRST = new Release("3b84951");

  /** The first one with devices. */
  static final Release WITH_DEVICES = new Release("a01615c7");

  static final Release SECOND = new Release("5a07fdc5");

  static final Release THIRD = new Release("bf356546");

  static final Release FOURTH = new Release("64047ab4");

  static final Release FIFTH = new Release("2e80fa0c");

  static final Release SIXTH = new Release("9c1ad218");

  /** {@code .ci/api} takes the last of these for the latest release. */
  static final Release SEVENTH = new Release("a7f59282");

  /** The only release that can be in a cluster with this version. */
  static final Release LATEST = SEVENTH;

  /** The exit code of {@code release-jars} in a copy without the git history. */
  private static final int NO_HISTORY = 77;

  private final Path home;
  private final Path folder;
  private final Path lib;

  private Release(String name) {
    this(resources().resolve(name));
  }

  private Release(Path home) {
    this(home, home, Path.of("target/release", "" + home.getFileName(), "lib").toAbsolutePath());
  }

  private Release(Path home, Path folder, Path lib) {
    this.home = home;
    this.folder = folder;
    this.lib = lib;
  }

  private static Path resources() {
    try {
      return Path.of(Release.class.getResource("/release").toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the release that is kept in a folder. */
  static Release at(Path folder) {
    return new Release(folder);
  }

  /** Returns this release with the files of a subfolder, such as {@code region}. */
  Release part(String subfolder) {
    return new Release(home, folder.resolve(subfolder), lib);
  }

  /** Returns one of the release's files. */
  Path file(String path) {
    return folder.resolve(path);
  }

  /** Returns the plugin and program, which has the entity types of all releases' fixtures. */
  Path program() {
    return home.resolveSibling("program.jar");
  }

  Path programSources() {
    return home.resolveSibling("program");
  }

  /** Returns the JavaScript client's npm package. */
  Path client() {
    return home.resolve("client.tgz");
  }

  /** Returns whether the fixtures have {@link FourthFeatures}, as they do from release 4 on. */
  boolean hasFourthFeatures() {
    return Stream.of(FIRST, SECOND, THIRD).noneMatch(older -> older.home.equals(home));
  }

  /**
   * Returns the folder of the release's jars. Aborts the test in a copy without the git history, so
   * call it first if another thread or process starts the release.
   */
  Path requireJars() {
    if (!Files.isDirectory(lib)) {
      try {
        Process script =
            new ProcessBuilder("./release-jars", toString()).redirectErrorStream(true).start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        int status = script.onExit().join().exitValue();
        assumeFalse(status == NO_HISTORY, output);
        assertThat(status).as("%s", output).isZero();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return lib;
  }

  private List<Path> jars() {
    try (Stream<Path> files = Files.list(requireJars())) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a test class on the release's jars, and returns its output. Fails if the program does. */
  String run(Path folder, Class<?> main, String... arguments) throws Exception {
    Path output = Files.createTempFile(folder, main.getSimpleName(), ".log");
    Process process = start(output, main, arguments);
    try {
      if (process.waitFor() != 0) {
        throw new AssertionError(main.getSimpleName() + " failed:\n" + Files.readString(output));
      }
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Starts a test class on the release's jars. */
  Process start(Path output, Class<?> main, String... arguments) throws Exception {
    Path tests = Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> command = Stream.concat(Stream.of(main.getName()), Stream.of(arguments)).toList();
    return java(output, List.of(tests), command);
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
    command.addAll(
        List.of(
            "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m", "-Xmx384m"));
    command.addAll(arguments);
    ProcessBuilder process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    process.environment().put("CLASSPATH", classPath(more));
    return process.start();
  }

  @Override
  public String toString() {
    return home.getFileName().toString();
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
