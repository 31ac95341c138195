package dev.converge.examples.readmodel;

import dev.converge.client.ConvergeClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A process that consumes the feed until its standard input is closed. Its arguments are the
 * database file, the initial cursor for a new database, and the node URLs.
 */
public final class Follower {
  private static final long PAUSE_MILLIS = 20;

  private Follower() {}

  /** Runs the consumer. */
  public static void main(String[] args) throws Exception {
    List<URI> nodes = Arrays.stream(args).skip(2).map(URI::create).toList();
    Thread parent = new Thread(Follower::endWithInput, "parent");
    parent.setDaemon(true);
    parent.start();
    try (ConvergeClient client = ConvergeClient.builder().nodes(nodes).build();
        CartTables tables = CartTables.open(Path.of(args[0]), args[1])) {
      Projection projection = new Projection(client, tables, Projection.PAGE);
      System.out.println("FOLLOWS");
      while (true) {
        if (!projection.step()) {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
    }
  }

  private static void endWithInput() {
    try {
      while (System.in.read() >= 0) {
        // Block until the parent process closes the stream or exits.
      }
    } catch (IOException e) {
      // Treat a read error as the end of input.
    }
    Runtime.getRuntime().halt(0);
  }

  /** Starts a consumer process and waits until it is ready. */
  static Process start(Path database, String from, List<URI> nodes) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dconverge.log.level=WARN",
                Follower.class.getName(),
                database.toString(),
                from));
    nodes.forEach(node -> command.add(node.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    try {
      Process process = builder.start();
      String line = process.inputReader().readLine();
      if (!"FOLLOWS".equals(line)) {
        process.destroyForcibly();
        throw new IOException("the consumer process exited during startup");
      }
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the consumer process", e);
    }
  }
}
