package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs printf")
class ChildProcessTest {
  @Test
  void aLongTraceLeavesItsCausesForTheTerminalAndAllOfItInTheLog(@TempDir Path folder)
      throws Exception {
    String frames = "\tat some.Class.method(Class.java:1)\n".repeat(30);
    String trace =
        "java.lang.Error: outer\n" + frames + "Caused by: inner\n" + frames + "\t... 9 more\n";
    Path log = folder.resolve("node.log");
    ChildProcess child =
        ChildProcess.start(new ProcessBuilder("printf", "%s", trace), "node-1", log, exit -> {});
    await().untilAsserted(() -> assertThat(log).hasContent(trace));
    assertThat(child.lastLines()).containsExactly("java.lang.Error: outer", "Caused by: inner");
  }
}
