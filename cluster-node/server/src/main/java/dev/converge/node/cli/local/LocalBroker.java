package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.threads.Daemon;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A Mosquitto process that listens on this machine only and stores nothing, for local clusters and
 * examples. Thread-safe.
 */
public final class LocalBroker implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(30);

  /** Packages put the program where an ordinary user's PATH does not reach. */
  private static final List<String> SYSTEM_FOLDERS =
      List.of("/usr/sbin", "/usr/local/sbin", "/opt/homebrew/sbin");

  private final Process process;
  private final int port;

  private LocalBroker(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Tells whether Mosquitto is on this machine. */
  public static boolean isInstalled() {
    return program().isPresent();
  }

  private static Optional<File> program() {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.concat(Stream.of(path.split(File.pathSeparator)), SYSTEM_FOLDERS.stream())
        .flatMap(
            folder -> Stream.of(new File(folder, "mosquitto"), new File(folder, "mosquitto.exe")))
        .filter(file -> file.isFile() && file.canExecute())
        .findFirst();
  }

  /** Starts a broker on a free port. */
  public static LocalBroker start() throws StartupException, InterruptedException {
    return start(FreePorts.row(1, new Random()));
  }

  /**
   * Starts a broker, and waits until it listens.
   *
   * @param settings further lines of {@code mosquitto.conf}
   * @throws StartupException if Mosquitto is missing or does not start
   */
  public static LocalBroker start(int port, String... settings)
      throws StartupException, InterruptedException {
    File program =
        program()
            .orElseThrow(() ->
                new StartupException(
                    "The Mosquitto MQTT broker was not found. Install it: apt install mosquitto,"
                        + " or brew install mosquitto."));
    List<String> lines =
        new ArrayList<>(
            List.of(
                "listener " + port + " " + LocalLayout.HOST,
                "allow_anonymous true",
                "set_tcp_nodelay true",
                "connection_messages false",
                "user " + System.getProperty("user.name")));
    lines.addAll(List.of(settings));
    try {
      Path config = Files.write(Files.createTempFile("converge-mosquitto-", ".conf"), lines);
      try {
        LocalBroker broker =
            new LocalBroker(
                new ProcessBuilder(program.getPath(), "-c", config.toString())
                    .redirectErrorStream(true)
                    .start(),
                port);
        Runtime.getRuntime().addShutdownHook(new Thread(broker::close, "stop broker"));
        broker.awaitRunning();
        return broker;
      } finally {
        Files.delete(config);
      }
    } catch (IOException | ExecutionException e) {
      throw new StartupException(
          "Mosquitto failed to start on port " + port + ": " + e.getMessage());
    }
  }

  private void awaitRunning() throws IOException, ExecutionException, InterruptedException {
    CompletableFuture<String> failure = new CompletableFuture<>();
    Daemon.thread("mosquitto", () -> readLog(failure)).start();
    String why =
        failure.completeOnTimeout("timed out", START_LIMIT.toSeconds(), TimeUnit.SECONDS).get();
    if (!why.isEmpty()) {
      close();
      throw new IOException(why);
    }
  }

  /**
   * Completes {@code failure} with the empty text once the broker runs, and else with its last
   * words.
   */
  private void readLog(CompletableFuture<String> failure) {
    String last = "the process exited";
    try (BufferedReader log = process.inputReader(UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        if (line.endsWith(" running")) {
          failure.complete("");
        } else if (line.contains("Error")) {
          last = line.substring(line.indexOf("Error"));
        }
      }
    } catch (IOException e) {
      last = e.toString();
    }
    failure.complete(last);
  }

  /** Returns the address for nodes and devices. */
  public String url() {
    return url(port);
  }

  static String url(int port) {
    return "mqtt://" + LocalLayout.HOST + ":" + port;
  }

  /** Kills the broker, and waits for its end. */
  @Override
  public void close() {
    // The shutdown hook closes it again, when its process id may belong to another process.
    if (process.isAlive()) {
      ChildProcess.exitCode(process.destroyForcibly()).join();
    }
  }
}
