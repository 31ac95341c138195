package dev.converge.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoreClassPathTest {
  private static final int MAX_JARS = 50;
  private static final long MAX_BYTES = 50_000_000;

  /** Written by the dependency plugin. */
  private static String classPath() throws IOException {
    return Files.readString(Path.of("target/core.classpath")).strip();
  }

  private static List<Path> entries() throws IOException {
    return Stream.of(classPath().split(File.pathSeparator)).map(Path::of).toList();
  }

  @Test
  void theCoreAndItsDependenciesStayWithinTheirBudget() throws IOException {
    List<Path> entries = entries();
    long bytes = 0;
    for (Path entry : entries) {
      bytes += Files.isDirectory(entry) ? sizeAsJar(entry) : Files.size(entry);
    }

    assertThat(entries).hasSizeLessThanOrEqualTo(MAX_JARS);
    assertThat(bytes).as("bytes of %s", entries).isLessThanOrEqualTo(MAX_BYTES);
  }

  /** Before the package phase, Maven represents a module by its directory of classes. */
  private static long sizeAsJar(Path directory) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Stream<Path> files = Files.walk(directory);
        ZipOutputStream jar = new ZipOutputStream(bytes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        jar.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
        Files.copy(file, jar);
      }
    }
    return bytes.size();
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
    Path output = directory.resolve("output.txt");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath() + File.pathSeparator + "target/test-classes",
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
