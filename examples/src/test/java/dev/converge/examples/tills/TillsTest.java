package dev.converge.examples.tills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.examples.web.InChromium;
import dev.converge.node.cli.local.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TillsTest {
  @Test
  void twoTillsShareOrdersWithoutTheUplinkInChromium(@TempDir Path directory) throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("../node_modules/playwright-core")),
        "needs Node.js, and 'npm ci' in the root of the repository");
    assumeTrue(InChromium.chromium().isPresent(), "needs Chromium on the PATH");
    int port = FreePorts.row(3, new Random());
    StringWriter out = new StringWriter();
    CommandLine line =
        new CommandLine(new Tills()).setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
    Thread example =
        new Thread(() -> line.execute("--port=" + port, "--data=" + directory), "tills");
    example.start();
    try {
      while (example.isAlive() && !out.toString().contains("Open http://")) {
        example.join(100);
      }
      assertThat(out.toString()).contains("Open http://");
      Map<String, String> urls =
          Map.of(
              "APP_URL",
              "http://127.0.0.1:" + port,
              "CONVERGE_URL",
              "http://127.0.0.1:" + (port + 1));
      InChromium.assertPasses("tills/test/e2e.js", urls, directory);
    } finally {
      // The example ends with its hub.
      ProcessHandle.current()
          .children()
          .filter(child -> child.info().commandLine().orElse("").contains(directory.toString()))
          .forEach(ProcessHandle::destroy);
      example.join();
    }
  }
}
