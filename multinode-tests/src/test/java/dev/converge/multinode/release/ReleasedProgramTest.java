package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that uses what the latest release's manual shows of the Java API. */
@Tag("integration")
class ReleasedProgramTest {
  @TempDir Path folder;

  @Test
  void runsAsItWasCompiled() throws Exception {
    Path jar = Release.LATEST.program();
    try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
      classes
          .loadClass("depot.Depot")
          .getMethod("run", Path.class, int.class)
          .invoke(null, folder, FreePorts.row(2, new Random()));
    }
  }

  @Test
  void compilesAsItWasWritten() throws IOException {
    Path sources = Release.LATEST.programSources();
    Programs.compile(sources, System.getProperty("java.class.path"), folder);
    assertThat(folder.resolve("depot/Depot.class")).exists();
  }
}
