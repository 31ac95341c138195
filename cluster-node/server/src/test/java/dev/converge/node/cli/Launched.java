package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process of {@link FakeMain}, leader of a process group of its own, with what it prints. */
final class Launched implements AutoCloseable {
  /** For waits that include the start of a JVM, which on a busy machine takes over 15 seconds. */
  private static final Duration START = Duration.ofMinutes(3);

  private static final Duration STOP = Duration.ofSeconds(30);
  private static final Pattern STARTED = Pattern.compile("([a-z]+-\\d+) started, process (\\d+)");

  private final Process process;
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Thread reader;
  private final Duration stopLimit;
  private boolean isSignalled;

  private Launched(Process process, Duration stopLimit) {
    this.stopLimit = stopLimit;
    this.process = process;
    this.reader = new Thread(() -> process.inputReader().lines().forEach(lines::add), "launched");
    reader.setDaemon(true);
    reader.start();
  }

  static Launched run(String... args) throws IOException {
    return launch(FakeMain.class, " -Dconverge.node.stop-timeout=2s", STOP, args);
  }

  /** Runs the real command line, whose nodes take longer to stop. */
  static Launched runReal(String... args) throws IOException {
    return launch(Main.class, "", Duration.ofMinutes(3), args);
  }

  private static Launched launch(Class<?> main, String options, Duration stopLimit, String... args)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "setsid",
                // A shell starts what it puts into the background with SIGINT ignored, and all
                // that is started from there ignores it too.
                "env",
                "--default-signal=INT",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                main.getName()));
    command.addAll(List.of(args));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("CONVERGE_JAVA_OPTS", "-XX:TieredStopAtLevel=1" + options);
    return new Launched(builder.start(), stopLimit);
  }

  List<String> lines() {
    return lines;
  }

  Launched awaitLine(String part) {
    await().atMost(START).untilAsserted(() -> assertThat(String.join("\n", lines)).contains(part));
    return this;
  }

  /** Returns the process id that the launcher has given last for {@code node}. */
  ProcessHandle child(String node) {
    ProcessHandle last = null;
    for (String line : lines) {
      Matcher m = STARTED.matcher(line);
      if (m.matches() && m.group(1).equals(node)) {
        last = ProcessHandle.of(Long.parseLong(m.group(2))).orElse(null);
      }
    }
    assertThat(last).as("process of %s in %s", node, lines).isNotNull();
    return java.util.Objects.requireNonNull(last);
  }

  List<ProcessHandle> children() {
    return lines.stream()
        .map(STARTED::matcher)
        .filter(Matcher::matches)
        .flatMap(m -> ProcessHandle.of(Long.parseLong(m.group(2))).stream())
        .toList();
  }

  void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  void signal(String signal) throws IOException, InterruptedException {
    isSignalled = true;
    kill(signal, Long.toString(process.pid()));
  }

  void signalGroup(String signal) throws IOException, InterruptedException {
    isSignalled = true;
    kill(signal, "-" + process.pid());
  }

  static void kill(String signal, String target) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("kill", "-s", signal, "--", target).inheritIO().start();
    assertThat(kill.waitFor()).isZero();
  }

  int awaitExit() throws InterruptedException {
    Duration limit = isSignalled ? stopLimit : START;
    assertThat(process.waitFor(limit.toSeconds(), TimeUnit.SECONDS))
        .as("the process should end; it printed %s", lines)
        .isTrue();
    reader.join(STOP.toMillis());
    return process.exitValue();
  }

  static void awaitGone(List<ProcessHandle> processes) {
    await("the end of " + processes)
        .atMost(STOP)
        .until(() -> processes.stream().noneMatch(ProcessHandle::isAlive));
  }

  @Override
  public void close() {
    children().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
