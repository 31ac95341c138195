package dev.converge.node.sync;

import static dev.converge.node.sync.BrowserClientTest.LIMIT;
import static dev.converge.node.sync.BrowserClientTest.SCRIPTS;
import static dev.converge.node.sync.BrowserClientTest.assumeNpmPackages;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of {@code edge/js} that need neither a node nor a browser. */
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class JavaScriptUnitTest {
  @Test
  void the_client_passes_all_vectors_and_its_unit_tests(@TempDir Path folder) throws Exception {
    assumeNpmPackages();
    List<String> scripts;
    try (Stream<Path> files = Files.list(Path.of(SCRIPTS))) {
      scripts =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".test.js"))
              .sorted()
              .toList();
    }
    assertThat(scripts).contains("vectors.test.js");
    for (String script : scripts) {
      BrowserClientTest.run(folder, LIMIT, Map.of(), SCRIPTS + script);
    }
  }
}
