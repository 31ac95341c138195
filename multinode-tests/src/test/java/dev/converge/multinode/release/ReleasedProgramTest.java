package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that use what the manual shows of the Java API, each written for one release. */
@Tag("integration")
class ReleasedProgramTest {
  static Stream<Arguments> programs() {
    return Stream.of(
        Arguments.of(Release.FIRST, "shop.Shop"),
        Arguments.of(Release.SECOND, "depot.Depot"),
        Arguments.of(Release.THIRD, "depot.Depot"),
        Arguments.of(Release.FOURTH, "depot.Depot"),
        Arguments.of(Release.FIFTH, "depot.Depot"),
        Arguments.of(Release.SIXTH, "depot.Depot"));
  }

  @TempDir Path folder;

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("programs")
  void runsAsItWasCompiled(Release release, String main) throws Exception {
    Path jar = release.program();
    Files.copy(jar, Files.createDirectory(folder.resolve("plugins")).resolve("program.jar"));
    try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
      classes
          .loadClass(main)
          .getMethod("run", Path.class, int.class)
          .invoke(null, folder, FreePorts.row(2, new Random()));
    }
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("programs")
  void compilesAsItWasWritten(Release release, String main) throws IOException {
    Programs.compile(release.file("program"), System.getProperty("java.class.path"), folder);
    assertThat(folder.resolve(main.replace('.', '/') + ".class")).exists();
  }
}
