package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.cli.launch.JvmOptions;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.DataFolderLock;
import dev.converge.node.security.AtomicFiles;
import dev.converge.replica.journal.DatabaseAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The PostgreSQL server of local regions that were given no database. It listens on loopback,
 * requires a generated password, and keeps its files below the cluster's data directory. A {@link
 * PostgresKeeper} runs it, and also stops it if this JVM is killed. Thread-safe.
 */
final class LocalPostgres implements AutoCloseable {
  /** Its directory in the cluster's data directory. */
  static final String FOLDER = "local-postgresql";

  static final String USER = "converge";
  private static final String SETTINGS = "connection.conf";
  private static final long STOP_SECONDS = 20;

  /** Covers a worker's pools, and those of a killed predecessor that are not yet closed. */
  private static final int CONNECTIONS_PER_WORKER = 50;

  private static final int SPARE_CONNECTIONS = 50;

  private final Process keeper;
  private final DataFolderLock lock;
  private final DatabaseAddress address;

  private LocalPostgres(Process keeper, DataFolderLock lock, DatabaseAddress address) {
    this.keeper = keeper;
    this.lock = lock;
    this.address = address;
  }

  /** Returns the settings in HOCON that connect a worker to a schema of the started server. */
  static String configText(Path data, String schema) {
    Path file = data.resolve(FOLDER).resolve(SETTINGS).toAbsolutePath();
    return ("include required(file(" + LocalLayout.quoted(file) + "))\n")
        + ("converge.database.url = ${" + FOLDER + ".url}")
        + (ConfigUtil.quoteString("?currentSchema=" + schema) + "\n");
  }

  /**
   * Starts the server, after creating its files if necessary, and waits until it accepts
   * connections.
   *
   * @param programs see {@link PostgresPrograms#find}
   */
  static LocalPostgres start(Path programs, LocalLayout layout) throws StartupException {
    Path folder = layout.data().resolve(FOLDER);
    DataFolderLock lock = DataFolderLock.acquire(folder);
    try {
      int port = freePort(layout);
      String url = "jdbc:postgresql://" + LocalLayout.HOST + ":" + port + "/postgres";
      String password = password(folder.resolve("password"));
      writeSettings(folder, url, password);
      int connections = SPARE_CONNECTIONS + CONNECTIONS_PER_WORKER * layout.nodes();
      Process keeper = run(folder, programs, port, connections);
      return new LocalPostgres(keeper, lock, DatabaseAddress.postgresql(url, USER, password));
    } catch (IOException e) {
      lock.close();
      throw new StartupException(
          ("PostgreSQL failed to start in " + folder + " (" + e.getMessage() + ").")
              + " Remove the cause, delete the data with --fresh, or name a running server with"
              + " --database.",
          e);
    }
  }

  /** Writes the file that {@link #configText} includes. Only its owner can read it. */
  static void writeSettings(Path folder, String url, String password) throws IOException {
    String text =
        (FOLDER + ".url = " + ConfigUtil.quoteString(url) + "\n")
            + ("converge.database { kind = postgresql, user = " + USER)
            + (", password = " + ConfigUtil.quoteString(password) + " }\n");
    AtomicFiles.write(folder.resolve(SETTINGS), text.getBytes(UTF_8), true);
  }

  /** Returns a free port, other than those on which the workers are about to listen. */
  private static int freePort(LocalLayout layout) {
    Random random = new Random();
    int port;
    do {
      port = FreePorts.row(1, random);
    } while (layout.usesPort(port) || layout.signInPort().orElse(0) == port);
    return port;
  }

  /** Returns the password in a file, which the first start generates. */
  private static String password(Path file) throws IOException {
    if (!Files.exists(file)) {
      AtomicFiles.write(file, (UUID.randomUUID() + "\n").getBytes(UTF_8), true);
    }
    return Files.readString(file).strip();
  }

  private static Process run(Path folder, Path programs, int port, int connections)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                PostgresKeeper.class.getName(),
                programs.toString(),
                folder.toAbsolutePath().toString(),
                Integer.toString(port),
                Integer.toString(connections))
            .redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().keySet().removeAll(JvmOptions.VARIABLES); // they are meant for nodes
    Process keeper = builder.start();
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = keeper.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals(PostgresKeeper.STARTED)) {
          return keeper;
        }
        lines.add(line.strip());
      }
    }
    throw new IOException(String.join(" ", lines));
  }

  DatabaseAddress address() {
    return address;
  }

  /** Stops the server and waits for its end. Idempotent. */
  @Override
  public synchronized void close() {
    try (OutputStream input = keeper.getOutputStream()) {
      input.write('\n');
    } catch (IOException e) {
      // The keeper has already ended.
    }
    try {
      keeper.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    lock.close();
  }
}
