package dev.converge.examples.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.node.cli.local.FreePorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the browser tests of a web example. */
public final class InChromium {
  private InChromium() {}

  /** Starts the example with new data in a directory, and asserts that the scripts' tests pass. */
  public static void run(WebExample example, Path directory, String... scripts) throws Exception {
    run(example, Map.of(), directory, scripts);
  }

  /** Does the same in Firefox, for scripts that support it. */
  public static void runInFirefox(WebExample example, Path directory, String... scripts)
      throws Exception {
    Optional<Path> firefox = program("firefox-esr", "firefox");
    assumeTrue(firefox.isPresent(), "needs Firefox on the PATH");
    run(example, Map.of("FIREFOX", firefox.orElseThrow().toString()), directory, scripts);
  }

  private static void run(
      WebExample example, Map<String, String> variables, Path directory, String... scripts)
      throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("../node_modules/playwright-core")),
        "needs Node.js, and 'npm ci' in the root of the repository");
    assumeTrue(chromium().isPresent(), "needs Chromium on the PATH");
    int port = FreePorts.row(3, new Random());
    try (Demo demo = Demo.start(example, port, directory.resolve("data"), List.of())) {
      Map<String, String> all = new HashMap<>(variables);
      all.put("APP_URL", demo.url().toString());
      for (String script : scripts) {
        assertPasses(script, all, directory);
      }
    }
  }

  /** Runs a script with further environment variables, and asserts that its tests pass. */
  public static void assertPasses(String script, Map<String, String> variables, Path directory)
      throws Exception {
    Path log = directory.resolve("node.js.log");
    ProcessBuilder builder = new ProcessBuilder("node", "--test-reporter=spec", script);
    builder.environment().putAll(variables);
    builder.environment().put("CHROMIUM", chromium().orElseThrow().toString());
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean passed = process.waitFor(8, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Returns the browser on the PATH. */
  public static Optional<Path> chromium() {
    return program(
        "chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "chrome");
  }

  private static Optional<Path> program(String... names) {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.of(names)
        .flatMap(name ->
            Pattern.compile(File.pathSeparator)
                .splitAsStream(path)
                .map(entry -> Path.of(entry, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
