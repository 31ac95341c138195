package dev.converge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A JVM that can be killed and started again. Its output is in {@code NAME.log}. */
final class Child implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(4);

  private final Path log;
  private final ProcessBuilder builder;
  private Process process;

  Child(Path directory, String name, List<String> classPath, String... mainAndArguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dfile.encoding=UTF-8"));
    command.add(Tethered.class.getName());
    command.addAll(List.of(mainAndArguments));
    log = directory.resolve(name + ".log");
    builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(key -> key.startsWith("CONVERGE_"));
    builder
        .environment()
        .put(
            "CLASSPATH",
            location(Tethered.class)
                + File.pathSeparator
                + String.join(File.pathSeparator, classPath));
  }

  /** Returns the jar or directory of a class. */
  static String location(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  static int freePorts(int count) {
    return FreePorts.row(count, new Random());
  }

  static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200));
  }

  /** Works like {@link #await}, for requests that fail until this JVM listens. */
  ConditionFactory awaitStart() {
    return await("the start of " + log)
        .failFast(() -> assertThat(process.isAlive()).as(this::tail).isTrue())
        .ignoreExceptions();
  }

  Child start() throws IOException {
    process = builder.start();
    return this;
  }

  /** Waits for a successful end. */
  void finish() throws InterruptedException {
    assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(this::tail).isTrue();
    assertThat(process.exitValue()).as(this::tail).isZero();
  }

  /** Sends SIGTERM. Unlike {@link Process#destroy}, the handle leaves standard input open. */
  void stop() {
    process.toHandle().destroy();
    process.onExit().join();
  }

  /** Sends SIGKILL. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String tail() {
    String output = output();
    return log + " ends with: " + output.substring(Math.max(0, output.length() - 4_000));
  }

  @Override
  public void close() {
    if (process != null) {
      kill();
    }
  }
}
