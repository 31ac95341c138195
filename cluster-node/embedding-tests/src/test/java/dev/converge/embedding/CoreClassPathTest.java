package dev.converge.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoreClassPathTest {
  /** Each application that embeds a node gets these, so add one only if it cannot be optional. */
  private static final String PERMITTED =
      """
      HikariCP caffeine commonmark commonmark-ext-gfm-tables commonmark-ext-heading-anchor config
      jackson-annotations jackson-core jackson-databind jackson-dataformat-cbor
      jackson-datatype-jdk8 jackson-datatype-jsr310 jspecify lucene-analysis-common lucene-core
      netty-buffer netty-codec-base
      netty-codec-compression netty-codec-http netty-common netty-handler netty-resolver
      netty-transport netty-transport-native-unix-common opentelemetry-api opentelemetry-common
      opentelemetry-context pekko-actor-typed_2.13 pekko-actor_2.13 pekko-persistence_2.13
      pekko-protobuf-v3_2.13 pekko-slf4j_2.13 pekko-stream_2.13 prometheus-metrics-config
      prometheus-metrics-core prometheus-metrics-exposition-textformats
      prometheus-metrics-instrumentation-jvm prometheus-metrics-model
      prometheus-metrics-tracer-common prometheus-metrics-tracer-initializer reactive-streams
      scala-library slf4j-api sqlite-jdbc ssl-config-core_2.13
      """;

  /** Written by the dependency plugin. */
  private static String classPath() throws IOException {
    return Files.readString(Path.of("target/core.classpath")).strip();
  }

  private static List<Path> entries() throws IOException {
    return Stream.of(classPath().split(File.pathSeparator)).map(Path::of).toList();
  }

  @Test
  void theCoreDependsOnlyOnPermittedLibraries() throws IOException {
    // Before the package phase, Maven represents our modules by their directories of classes.
    List<Path> jars = entries().stream().filter(Files::isRegularFile).toList();
    long bytes = jars.stream().mapToLong(jar -> jar.toFile().length()).sum();
    System.out.printf(
        Locale.ROOT, "The core's class path has %d jars and %.1f MB.%n", jars.size(), bytes / 1e6);

    assertThat(jars.stream().map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", "")))
        .filteredOn(name -> !name.startsWith("converge-"))
        .containsExactlyInAnyOrder(PERMITTED.split("\\s+"));
  }

  @Test
  void theCoreBringsNoLoggingBackEnd() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path entry : entries()) {
      urls.add(entry.toUri().toURL());
    }
    try (URLClassLoader core = new URLClassLoader(urls.toArray(URL[]::new), null)) {
      assertThat(core.findResource("dev/converge/node/ConvergeNode.class")).isNotNull();
      assertThat(core.findResource("META-INF/services/org.slf4j.spi.SLF4JServiceProvider"))
          .isNull();
      assertThat(core.findResource("org/slf4j/impl/StaticLoggerBinder.class")).isNull();
    }
  }

  @Test
  @Tag("integration")
  void nodesReplicateAndServeHttpOnExactlyThatClassPath(@TempDir Path directory) throws Exception {
    runTwoNodes(classPath(), directory);
  }

  @Test
  @Tag("integration")
  void aShadedJarWithoutServiceFilesStillServesHttp(@TempDir Path directory) throws Exception {
    Path shaded = directory.resolve("shaded.jar");
    try (FileSystem jar =
        FileSystems.newFileSystem(shaded, Map.of("create", true, "noCompression", true))) {
      for (Path entry : entries()) {
        try (FileSystem zip = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry)) {
          shade(zip == null ? entry : zip.getPath("/"), jar);
        }
      }
    }
    runTwoNodes(shaded.toString(), directory);
  }

  /** Concatenates the configuration files, as Pekko requires. */
  private static void shade(Path root, FileSystem jar) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = jar.getPath("/" + root.relativize(file));
        Files.createDirectories(copy.getParent());
        if (copy.toString().endsWith(".conf") && Files.exists(copy)) {
          Files.writeString(copy, Files.readString(copy) + "\n" + Files.readString(file));
        } else if (!copy.startsWith("/META-INF/services")) {
          Files.write(copy, Files.readAllBytes(file));
        }
      }
    }
  }

  private static void runTwoNodes(String classPath, Path directory) throws Exception {
    Path output = directory.resolve("output.txt");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath + File.pathSeparator + "target/test-classes",
                TwoNodes.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean hasEnded = program.waitFor(3, TimeUnit.MINUTES);

      assertThat(Files.readString(output))
          .contains("entity at a: 5", "store at a: true")
          .contains(TwoNodes.ROUTES.stream().map(route -> "GET " + route + ": 200").toList())
          .doesNotContain("NoClassDefFoundError", "ClassNotFoundException");
      assertThat(hasEnded).isTrue();
      assertThat(program.exitValue()).isZero();
    } finally {
      program.destroyForcibly().waitFor();
    }
  }
}
